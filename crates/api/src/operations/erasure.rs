//! The operations for erasure, retention, the scrub and the runs of imports.

#[doc(hidden)]
#[macro_export]
macro_rules! erasure_operations {
    ($each:ident) => {
        $crate::declare_operations! {
            $each, tag: "erasure", class: Bounded;

            /// Show what an erasure would remove. A false merge would erase two people.
            preview_erasure {
                route: POST "/v1/erasures/preview",
                scope: Erase,
                body: ErasureRequest,
                example: {"keys": ["email:young_elena0@example.net"]},
                response: 200 ErasurePreviewBody = "The plan. Nothing was changed.",
                error: 400 = "A key is invalid.",
                error: 404 = "A profile id is unknown.",
                error: 409 = "A key is shared or blocked.",
            }

            /// Erase a person. This cannot be undone. A repeated request returns the receipt.
            erase {
                route: PUT "/v1/erasures/{id}",
                scope: Erase,
                path: id: &str = "The id that you choose, such as that of a ticket. It is kept, \
so it must not name the person.",
                example: "ticket-4711",
                body: ErasureRequest,
                example: {"keys": ["user_id:example-erased"]},
                response: 202 ErasureBody = "The receipt. Answers are free of the person once it \
is no longer pending.",
                error: 400 = "A key is invalid.",
                error: 404 = "A profile id is unknown.",
                error: 409 = "A key is shared or blocked, or the id is taken.",
            }

            /// Get the signed receipt of an erasure.
            erasure {
                route: GET "/v1/erasures/{id}",
                scope: Erase,
                path: id: &str = "The id of the erasure.",
                example: "ticket-4711",
                response: 200 ErasureBody = "The receipt.",
                error: 404 = "The workspace has no such erasure.",
            }

            /// Get the receipts, newest first, with the key that verifies them.
            erasures {
                route: GET "/v1/erasures",
                id: "list_erasures",
                scope: Erase,
                query: ErasuresQuery,
                response: 200 ErasuresBody = "A page of receipts.",
            }

            /// Lift a suppression. New messages of the person then begin a new profile.
            lift_suppression {
                route: DELETE "/v1/erasures/{id}/suppression",
                scope: Erase,
                path: id: &str = "The id of the erasure.",
                example: "ticket-4711",
                response: 200 ErasureBody = "The receipt.",
                error: 404 = "The workspace has no such erasure.",
                error: 409 = "The erasure is pending, or has the mode `forget`.",
            }

            /// Declare the profiles that a page connects with the person to be other people.
            ///
            /// A receipt names such profiles among its exceptions, and is not completed until they
            /// are erased or dismissed.
            dismiss_claimants {
                route: DELETE "/v1/erasures/{id}/claimants",
                scope: Erase,
                path: id: &str = "The id of the erasure.",
                example: "ticket-4711",
                response: 200 ErasureBody = "The receipt.",
                error: 404 = "The workspace has no such erasure.",
                error: 409 = "The erasure keeps changing.",
            }

            /// Get the periods of retention, and the progress of the latest sweep.
            retention {
                route: GET "/v1/retention",
                scope: Erase,
                response: 200 RetentionBody = "The retention.",
            }

            /// Replace all periods, and begin a sweep. Its removals cannot be undone.
            set_retention {
                route: PUT "/v1/retention",
                scope: Erase,
                body: RetentionPolicy,
                example: {},
                response: 200 RetentionBody = "The new retention.",
                error: 409 = "Other requests keep changing the retention.",
            }

            /// Count what periods would remove now.
            preview_retention {
                route: POST "/v1/retention/preview",
                scope: Erase,
                body: RetentionPolicy,
                example: {"anonymousDays": 90, "interactionsDays": 730},
                response: 200 RetentionPreviewBody = "The counts. Nothing was changed.",
            }

            /// Delete the next messages that a run of an import has added. Repeat it while there is
            /// a `next`.
            undo_import {
                route: POST "/v1/imports/{run}/undo",
                scope: Erase,
                path: run: ImportRun = "The id of the run: 12 hexadecimal digits.",
                example: "5c1d0e7a92b4",
                body: ImportUndoRequest,
                example: {"dryRun": true},
                response: 200 ImportUndoBody = "The counts of this step. An unknown run has no \
messages.",
                error: 400 = "The run or the page is invalid.",
            }

            /// Get the refusals that remain of an undone run.
            kept_refusals {
                route: GET "/v1/imports/{run}/refusals",
                scope: Erase,
                path: run: ImportRun = "The id of the run: 12 hexadecimal digits.",
                example: "5c1d0e7a92b4",
                query: KeptRefusalsQuery,
                response: 200 KeptRefusalsBody = "A page of refusals.",
                error: 400 = "The run or the page is invalid.",
            }

            /// List the runs of imports. Repeat it while there is a `next`, and add the counts of
            /// each run.
            import_runs {
                route: GET "/v1/imports",
                scope: Erase,
                query: ImportsQuery,
                response: 200 ImportRunsBody = "The runs in a part of the workspace.",
                error: 400 = "The page is invalid.",
            }

            /// Get the messages that the runs of a snapshot have added. The token must have no
            /// purposes.
            import_snapshot {
                route: GET "/v1/import-snapshots/{name}",
                scope: ProfilesRead,
                path: name: &str = "The name of the snapshot.",
                example: "members",
                query: ImportsQuery,
                response: 200 SnapshotBody = "A page of messages. An unknown snapshot has none.",
                error: 400 = "The page is invalid.",
            }
        }

        $crate::declare_operations! {
            $each, tag: "erasure", class: Administrative;

            /// Get the latest round of the scrub, with the progress of each node.
            scrub {
                route: GET "/v1/erasures/scrub",
                id: "read_scrub",
                scope: Erase,
                response: 200 ScrubBody = "The round.",
            }

            /// Let all nodes remove the bytes of erased and expired data from their files, in the
            /// background.
            begin_scrub {
                route: POST "/v1/erasures/scrub",
                scope: Erase,
                response: 200 ScrubBody = "The new round. It includes all earlier erasures.",
                error: 503 = "An erasure is still removing rows.",
            }
        }
    };
}
