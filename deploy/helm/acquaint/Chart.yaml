apiVersion: v2
name: acquaint
description: A cluster of Acquaint, the customer profile store
type: application
# Both are the version in Cargo.toml.
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.27.0-0"
