//! The operations for access keys, the privacy policy and webhooks.

#[doc(hidden)]
#[macro_export]
macro_rules! workspace_operations {
    ($each:ident) => {
        $crate::declare_operations! {
            $each, tag: "keys", class: Administrative;

            /// Get the access keys of the workspace, without their secrets.
            keys {
                route: GET "/v1/keys",
                id: "list_keys",
                scope: KeysAdmin,
                response: 200 KeysBody = "The keys, also the revoked ones.",
            }

            /// Create an access key. The response is the only one that has its secret. Every node
            /// accepts it within a second. The first key closes the cluster, and comes with the
            /// token `administrator`.
            create_key {
                route: POST "/v1/keys",
                scope: KeysAdmin,
                body: NewKeyBody,
                example: {"kind": "write", "name": "Web shop"},
                response: 201 KeySecretBody = "The key with its secret.",
                error: 400 = "A member of the body is invalid.",
                error: 409 = "The id or the secret belongs to another key.",
            }

            /// Give an access key a new secret. The earlier ones are accepted for the given time,
            /// so that the holders can change to the new one.
            rotate_key {
                route: POST "/v1/keys/{id}",
                scope: KeysAdmin,
                path: id: &str = "The id of the key.",
                example: "web-shop",
                body: RotateKeyBody,
                example: {"overlapSeconds": 86400},
                response: 200 KeySecretBody = "The key with its new secret.",
                error: 404 = "The workspace has no such key.",
                error: 409 = "The key is revoked.",
            }

            /// Revoke an access key. Every node refuses it within a second.
            revoke_key {
                route: DELETE "/v1/keys/{id}",
                scope: KeysAdmin,
                path: id: &str = "The id of the key.",
                example: "web-shop",
                response: 204 () = "The key is revoked.",
                error: 404 = "The workspace has no such key.",
                error: 409 = "It is the last key that can create others.",
            }
        }

        $crate::declare_operations! {
            $each, tag: "privacy", class: Administrative;

            /// Get the privacy policy of the workspace.
            privacy_policy {
                route: GET "/v1/privacy",
                id: "get_privacy_policy",
                scope: Admin,
                response: 200 PolicyBody = "The text of the file.",
            }

            /// Replace the privacy policy of the workspace. Every node follows it within a second.
            set_privacy_policy {
                route: PUT "/v1/privacy",
                scope: Admin,
                body: PolicyRequest,
                example: {"policy": "[purpose.support]\nfields = [\"traits\", \"interactions\"]\n"},
                response: 200 PolicyBody = "The new policy.",
                error: 400 = "The file is invalid.",
            }
        }

        $crate::declare_operations! {
            $each, tag: "changes", class: Administrative;

            /// Get the webhooks of the workspace, without their secrets.
            webhooks {
                route: GET "/v1/webhooks",
                id: "list_webhooks",
                scope: Admin,
                response: 200 WebhooksBody = "The webhooks with their last failures.",
            }

            /// Create a webhook, which receives the changes from now on. The response is the only
            /// one that has its secret.
            create_webhook {
                route: POST "/v1/webhooks",
                scope: Admin,
                body: NewWebhookBody,
                example: {"url": "https://shop.example.com/hooks/customers"},
                response: 201 WebhookSecretBody = "The webhook with its secret.",
                error: 400 = "The address is invalid or private.",
                error: 404 = "A segment is unknown.",
                error: 409 = "The workspace has too many webhooks.",
            }

            /// Give a webhook a new secret. The earlier ones sign its messages too for the given
            /// time, so that the receiver can change to the new one.
            rotate_webhook {
                route: POST "/v1/webhooks/{id}",
                scope: Admin,
                path: id: &str = "The id of the webhook.",
                example: "wh_00c0ffee00c0ffee",
                body: RotateKeyBody,
                example: {"overlapSeconds": 86400},
                response: 200 WebhookSecretBody = "The webhook with its new secret.",
                error: 404 = "The workspace has no such webhook.",
                error: 409 = "The webhook has too many secrets.",
            }

            /// Delete a webhook with its dead letters.
            delete_webhook {
                route: DELETE "/v1/webhooks/{id}",
                scope: Admin,
                path: id: &str = "The id of the webhook.",
                example: "wh_00c0ffee00c0ffee",
                response: 204 () = "The webhook is deleted.",
                error: 404 = "The workspace has no such webhook.",
            }

            /// Get the messages that a webhook did not deliver in time.
            dead_letters {
                route: GET "/v1/webhooks/{id}/dead-letters",
                id: "list_dead_letters",
                scope: Admin,
                path: id: &str = "The id of the webhook.",
                example: "wh_00c0ffee00c0ffee",
                response: 200 DeadLettersBody = "The messages, oldest first.",
                error: 404 = "The workspace has no such webhook.",
            }

            /// Send the dead letters of a webhook again, and enable a disabled one. After a
            /// failure, the rest waits for another request.
            replay_webhook {
                route: POST "/v1/webhooks/{id}/replay",
                scope: Admin,
                path: id: &str = "The id of the webhook.",
                example: "wh_00c0ffee00c0ffee",
                response: 204 () = "The messages are being sent.",
                error: 404 = "The workspace has no such webhook.",
            }

            /// Get the latest attempts to send a message to a webhook.
            webhook_deliveries {
                route: GET "/v1/webhooks/{id}/deliveries",
                id: "list_deliveries",
                scope: Admin,
                path: id: &str = "The id of the webhook.",
                example: "wh_00c0ffee00c0ffee",
                response: 200 DeliveriesBody = "The attempts, newest first.",
                error: 404 = "The workspace has no such webhook.",
            }

            /// Send a signed message of the type `webhook.test` once, and wait for the response.
            test_webhook {
                route: POST "/v1/webhooks/{id}/test",
                scope: Admin,
                path: id: &str = "The id of the webhook.",
                example: "wh_00c0ffee00c0ffee",
                response: 200 DeliveryBody = "The attempt, which can have failed.",
                error: 404 = "The workspace has no such webhook.",
            }
        }
    };
}
