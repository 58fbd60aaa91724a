//! The operations for nodes, the layout, workspaces and the backup.

#[doc(hidden)]
#[macro_export]
macro_rules! cluster_operations {
    ($each:ident) => {
        $crate::declare_operations! {
            $each, tag: "cluster", class: Administrative;

            /// Get the nodes of the cluster and the replicas of this node. A node without a cluster
            /// returns only its own state.
            cluster {
                route: GET "/v1/cluster",
                id: "see_cluster",
                scope: ClusterAdmin,
                response: 200 ClusterBody = "The cluster, as this node sees it.",
            }

            /// Get the background work of this node: each worker with its state and its last error.
            workers {
                route: GET "/v1/cluster/workers",
                id: "list_workers",
                scope: ClusterAdmin,
                response: 200 WorkersBody = "The workers of this node.",
            }

            /// Admit a new node. It receives a unique id.
            admit_node {
                route: POST "/v1/cluster/nodes",
                scope: ClusterAdmin,
                body: AdmitBody,
                example: {"httpAddress": "http://127.0.0.1:8082", "peerAddress": "127.0.0.1:7402"},
                response: 201 AdmissionBody = "The body for the `join` request to the new node.",
                error: 400 = "An address is invalid.",
                error: 409 = "Another node uses one of the addresses.",
            }

            /// Start the replication to an admitted node, which does not vote yet.
            add_learner {
                route: POST "/v1/cluster/nodes/{node}/add-learner",
                scope: ClusterAdmin,
                path: node: u64 = "The id of the node.",
                example: 2,
                response: 204 () = "The node is a learner of every group, or under a layout of \
the registry and the identity groups.",
                error: 404 = "The cluster has no such node.",
                error: 409 = "Another membership change is in progress.",
            }

            /// Replicate every group to an admitted node without a vote, also under a layout.
            add_read_replica {
                route: POST "/v1/cluster/nodes/{node}/add-read-replica",
                scope: ClusterAdmin,
                path: node: u64 = "The id of the node.",
                example: 2,
                response: 204 () = "The node receives every group.",
                error: 404 = "The cluster has no such node.",
                error: 409 = "The node votes, or another membership change is in progress.",
            }

            /// Make a learner a voter. It must have caught up.
            promote_node {
                route: POST "/v1/cluster/nodes/{node}/promote",
                scope: ClusterAdmin,
                path: node: u64 = "The id of the node.",
                example: 2,
                response: 204 () = "The node votes in every group. Under a layout, its share is \
moving to it.",
                error: 404 = "The cluster has no such node.",
                error: 409 = "The node is not a learner, is configured as a read replica, or has \
not caught up.",
            }

            /// Move all leaderships away from a node before it stops, or allow it to lead again.
            drain_node {
                route: POST "/v1/cluster/nodes/{node}/drain",
                scope: ClusterAdmin,
                path: node: u64 = "The id of the node.",
                example: 2,
                body: DrainBody,
                example: {"draining": false},
                response: 204 () = "The setting is stored, and the leaderships are moving.",
                error: 404 = "The cluster has no such node.",
                error: 409 = "No other node could lead.",
            }

            /// Remove a node from the cluster permanently. Its id is never reused.
            remove_node {
                route: DELETE "/v1/cluster/nodes/{node}",
                scope: ClusterAdmin,
                path: node: u64 = "The id of the node.",
                // No cluster has so many nodes that this one is removed by accident.
                example: 1000,
                response: 204 () = "The node is removed.",
                error: 404 = "The cluster has no such node.",
                error: 409 = "The node is the last voter, or another membership change is in \
progress. Under a layout: too few nodes would remain, or its groups are still \
moving away.",
            }

            /// Move the leadership of a group to a node.
            transfer_leader {
                route: POST "/v1/cluster/groups/{group}/transfer-leader",
                scope: ClusterAdmin,
                path: group: &str = "The group, such as `registry`, `identity-0` or `anchors-3`.",
                example: "registry",
                body: TransferBody,
                example: {"to": 1},
                response: 204 () = "The node leads the group.",
                error: 404 = "The cluster has no such node.",
                error: 409 = "The group does not exist, or the node is not a voter of it, or has \
not caught up.",
            }

            /// Compare the state of all replicas of each group. A replica that differs from the
            /// majority stops.
            compare_states {
                route: POST "/v1/cluster/compare",
                scope: ClusterAdmin,
                response: 200 ComparisonsBody = "The digests of the replicas.",
            }

            /// Get all workspaces with their quotas and sizes.
            workspaces {
                route: GET "/v1/cluster/workspaces",
                id: "list_workspaces",
                scope: ClusterAdmin,
                response: 200 WorkspacesBody = "The workspaces.",
            }

            /// Replace the quotas of a workspace. They hold at once, for all nodes together.
            set_quotas {
                route: PUT "/v1/cluster/workspaces/{workspace}/quotas",
                scope: ClusterAdmin,
                path: workspace: &str = "The name of the workspace.",
                example: "default",
                body: QuotasBody,
                example: {
                    "lookupsPerSecond": 100000,
                    "messagesPerSecond": 100000,
                    "storedBytes": 0,
                },
                response: 204 () = "The quotas are stored.",
                error: 400 = "No workspace has this name.",
            }

            /// Get the nodes of each group, the moves that are left, and the plan.
            layout {
                route: GET "/v1/cluster/layout",
                id: "read_layout",
                scope: ClusterAdmin,
                response: 200 LayoutsBody = "The layout and the plan.",
            }

            /// Compute a layout, and store it as the plan. Nothing moves yet.
            plan_layout {
                route: POST "/v1/cluster/layout/plan",
                scope: ClusterAdmin,
                body: PlanLayoutBody,
                example: {"replicas": 3},
                response: 200 LayoutBody = "The plan.",
                error: 400 = "The number of replicas is invalid.",
                error: 409 = "The nodes are too few or too small.",
            }

            /// Make the plan the layout. The groups move in the background.
            apply_layout {
                route: POST "/v1/cluster/layout/apply",
                scope: ClusterAdmin,
                body: ApplyLayoutBody,
                example: {"id": "5c1d0e7a92b4"},
                response: 204 () = "The layout is stored, and the groups are moving.",
                error: 400 = "The limit is too low.",
                error: 409 = "The plan is unknown or outdated.",
            }

            /// Get the last restore point, the last base, and the progress of a base of this node.
            backup {
                route: GET "/v1/cluster/backup",
                id: "read_backup",
                scope: ClusterAdmin,
                response: 200 BackupBody = "The state of the backup.",
            }

            /// Let this node write a base in the background. This also continues a paused backup.
            create_backup {
                route: POST "/v1/cluster/backup",
                scope: ClusterAdmin,
                response: 200 BackupBody = "The base is requested.",
                error: 409 = "The node has no `backup.url`.",
            }

            /// Declare that the backups which no node writes any more are deleted.
            ///
            /// Receipts of erasures then neither wait for them nor name them. No object is deleted.
            forget_backup {
                route: DELETE "/v1/cluster/backup",
                scope: ClusterAdmin,
                response: 200 BackupBody = "The state of the backup.",
            }

            /// Get the version, the settings in force and the latest problems of this node.
            process {
                route: GET "/v1/node",
                id: "read_node",
                scope: ClusterAdmin,
                response: 200 ProcessBody = "The process of this node, without secrets.",
            }

            /// Read the configuration file of this node again, and apply the changes that need no
            /// restart.
            reload {
                route: POST "/v1/node/reload",
                id: "reload_configuration",
                scope: ClusterAdmin,
                response: 200 ReloadBody = "The differences that the file had.",
                error: 400 = "The file is invalid. Nothing has changed.",
            }
        }
    };
}
