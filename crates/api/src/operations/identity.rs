//! The operations for facts, their review, duplicates and rules.

#[doc(hidden)]
#[macro_export]
macro_rules! identity_operations {
    ($each:ident) => {
        $crate::declare_operations! {
            $each, tag: "identity", class: Bounded;

            /// List the facts in force, in the order in which they were stated.
            facts {
                route: GET "/v1/facts",
                id: "list",
                scope: FactsRead,
                read: Untagged,
                response: 200 FactsBody = "The facts.",
            }

            /// State a fact. Lookups after the response follow it.
            state_fact {
                route: POST "/v1/facts",
                id: "state",
                scope: FactsWrite,
                body: FactRequest,
                example: {
                    "a": "email:ada@example.com",
                    "author": "support",
                    "b": "email:grace@example.com",
                    "kind": "never_link",
                    "reason": "two customers with one phone",
                },
                response: 201 FactBody = "The fact and its id.",
                error: 400 = "The fact is invalid.",
            }

            /// State a fact of an export again, with its id, author and time.
            restore_fact {
                route: PUT "/v1/facts/{id}",
                id: "restore",
                scope: Restore,
                path: id: &str = "The id of the fact.",
                example: "0000019b76da7c0000000000acc0a147",
                body: FactBody,
                example: {
                    "a": "email:ada@example.com",
                    "author": "support",
                    "b": "email:grace@example.com",
                    "id": "0000019b76da7c0000000000acc0a147",
                    "kind": "never_link",
                    "reason": "two customers with one phone",
                    "time": "2026-01-01T00:00:00Z",
                },
                response: 200 FactBody = "The fact is in force, or has been undone since.",
                error: 400 = "The fact is invalid, or another one has the id.",
            }

            /// Undo a fact. The profiles are then the same as if it had never been stated.
            undo_fact {
                route: DELETE "/v1/facts/{id}",
                id: "undo",
                scope: FactsWrite,
                path: id: &str = "The id of the fact.",
                example: "0000019b76da7c0000000000acc0a147",
                response: 204 () = "The fact is undone.",
                error: 404 = "The workspace has no such fact.",
            }

            /// List the refused links that no operator has decided on.
            merge_candidates {
                route: GET "/v1/identity/candidates",
                id: "list_candidates",
                scope: FactsRead,
                query: ReviewQuery,
                read: Untagged,
                response: 200 MergeCandidatesBody = "A page. Only the last one has no `next`.",
                error: 429 = "The workspace exceeds its quota of lookups.",
            }

            /// List the identifiers that occur with too many others to link them.
            hubs {
                route: GET "/v1/identity/hubs",
                id: "list_hubs",
                scope: FactsRead,
                query: ReviewQuery,
                read: Untagged,
                response: 200 HubsBody = "A page. Only the last one has no `next`.",
                error: 429 = "The workspace exceeds its quota of lookups.",
            }

            /// List the merges with their times, rules and messages, the doubtful ones first.
            merges {
                route: GET "/v1/identity/merges",
                id: "list_merges",
                scope: FactsRead,
                query: MergesQuery,
                read: Untagged,
                response: 200 MergesBody = "A page. Only the last one has no `next`.",
                error: 429 = "The workspace exceeds its quota of lookups.",
            }

            /// Get the signed report on two customers who were one: since when, which data each
            /// profile had of the other, and who received it. Its reads need `audit:read` too.
            wrong_merge {
                route: GET "/v1/identity/wrong-merge",
                id: "report_wrong_merge",
                scope: Export,
                query: WrongMergeQuery,
                response: 200 WrongMergeBody = "The report. It has no periods if the two were \
never one.",
                error: 400 = "A key is invalid, or the two are still one customer.",
                error: 404 = "A key is unknown.",
                error: 409 = "A key is shared or blocked.",
                error: 429 = "The workspace exceeds its quota of lookups.",
            }

            /// Compute the effect of a fact without stating it.
            preview_fact {
                route: POST "/v1/identity/preview",
                scope: FactsRead,
                body: FactStatement,
                example: {"key": "phone:+12015550100", "kind": "split"},
                read: Untagged,
                response: 200 PreviewBody = "The profiles and consents that the fact would change.",
                error: 429 = "The workspace exceeds its quota of lookups.",
            }

            /// List the profiles that are probably one person, the most likely first.
            duplicates {
                route: GET "/v1/duplicates",
                id: "list_duplicates",
                scope: FactsRead,
                query: DuplicatesQuery,
                read: Untagged,
                response: 200 DuplicatesBody = "A page. Only the last one has no `next`.",
                error: 429 = "The workspace exceeds its quota of lookups.",
            }

            /// Compute a step of a bulk merge without doing it.
            preview_duplicates {
                route: POST "/v1/duplicates/preview",
                scope: FactsRead,
                body: BulkMergeRequest,
                example: {"above": 0.99},
                read: Untagged,
                response: 200 BulkMergeBody = "A step. Only the last one has no `next`.",
                error: 429 = "The workspace exceeds its quota of lookups.",
            }

            /// Do a step of a bulk merge.
            merge_duplicates {
                route: POST "/v1/duplicates/runs",
                scope: FactsWrite,
                body: BulkMergeRequest,
                // No pair is certain, so this merges none.
                example: {"above": 1},
                response: 200 BulkMergeBody = "A step. Only the last one has no `next`.",
                error: 429 = "The workspace exceeds its quota of lookups.",
            }

            /// List the bulk merges, latest first.
            merge_runs {
                route: GET "/v1/duplicates/runs",
                id: "list_merge_runs",
                scope: FactsRead,
                read: Untagged,
                response: 200 MergeRunsBody = "The runs.",
            }

            /// Undo a bulk merge, or the next part of a large one.
            undo_merge_step {
                route: DELETE "/v1/duplicates/runs/{id}",
                id: "undo_merge_run",
                scope: FactsWrite,
                path: id: &str = "The id of the run.",
                example: "0000019b76da7c00",
                response: 200 MergeRunBody = "The run. Repeat the request until `links` is 0.",
                error: 404 = "No run has the id.",
            }

            /// List the epochs of the identity rules: serving, building, previous.
            rules {
                route: GET "/v1/identity/rules",
                id: "list_rules",
                scope: FactsRead,
                response: 200 RulesBody = "The epochs.",
            }

            /// Get the rules file of an epoch.
            rules_text {
                route: GET "/v1/identity/rules/{epoch}",
                id: "text",
                scope: FactsRead,
                path: epoch: u32 = "The number of the epoch.",
                // The next epoch of a new workspace, which the example of `build_rules` builds.
                example: 2,
                response: 200 RulesTextBody = "The text of the file.",
                error: 400 = "The rules of this epoch are no longer stored.",
            }

            /// Build a new epoch from other rules, beside the serving one.
            build_rules {
                route: POST "/v1/identity/rules",
                id: "build",
                scope: Admin,
                body: RulesRequest,
                example: {"author": "data team", "epoch": 1, "reason": "try the first rules again"},
                response: 202 EpochBody = "The build has started.",
                error: 400 = "The rules are invalid.",
                error: 409 = "Another epoch is being built or removed.",
            }

            /// Switch to a complete epoch. Lookups after the response follow its rules.
            switch_rules {
                route: POST "/v1/identity/rules/{epoch}/switch",
                id: "switch",
                scope: Admin,
                path: epoch: u32 = "The number of the new epoch.",
                // Switching to the serving epoch changes nothing.
                example: 1,
                response: 200 RulesBody = "The epochs after the switch.",
                error: 409 = "The epoch is not complete.",
            }

            /// Cancel the build of an epoch.
            cancel_rules {
                route: DELETE "/v1/identity/rules/{epoch}",
                id: "cancel",
                scope: Admin,
                path: epoch: u32 = "The number of the epoch that is being built.",
                example: 2,
                response: 204 () = "The build is canceled.",
                error: 409 = "The epoch is not being built.",
            }

            /// Derive a part of the identity evidence again from the stored interactions.
            rebuild_identity {
                route: POST "/v1/identity/rebuild",
                id: "rebuild",
                scope: Admin,
                body: RebuildRequest,
                example: {},
                response: 200 RebuildBody = "The progress. The rebuild is complete when there is \
no cursor.",
                error: 400 = "The cursor is invalid.",
            }
        }

        $crate::declare_operations! {
            $each, tag: "profiles", class: Bounded;

            /// Find the customers who may be a person, by name, birth date and address.
            match_person {
                route: POST "/v1/match",
                scope: ProfilesRead,
                body: MatchRequest,
                example: {"traits": {"name": "Elena Yuong", "phone": "201 555 0100"}},
                read: Untagged,
                response: 200 MatchesBody = "The likely customers.",
                error: 400 = "The traits are invalid, or too few.",
                error: 429 = "The workspace exceeds its quota of lookups.",
            }
        }
    };
}
