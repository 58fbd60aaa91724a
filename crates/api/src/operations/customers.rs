//! The operations for accounts, identifiers and sources.

#[doc(hidden)]
#[macro_export]
macro_rules! customers_operations {
    ($each:ident) => {
        $crate::declare_operations! {
            $each, tag: "profiles", class: Bounded;

            /// List or search the accounts.
            accounts {
                route: GET "/v1/accounts",
                scope: ProfilesRead,
                query: AccountsQuery,
                read: Tagged,
                response: 200 AccountsBody = "The page, with an `ETag`.",
                error: 400 = "A parameter is invalid.",
            }

            /// Get an account with a page of its members.
            account {
                route: GET "/v1/accounts/{id}",
                scope: ProfilesRead,
                path: id: &str = "The `groupId`, percent-encoded.",
                example: "summit-guides",
                query: AccountQuery,
                read: Tagged,
                response: 200 AccountBody = "The account, with an `ETag`.",
                error: 400 = "A parameter is invalid.",
                error: 404 = "No account has this id.",
            }

            /// Get all identifiers of a customer.
            identifiers {
                route: GET "/v1/profiles/{key}/identifiers",
                scope: ReadOne,
                path: key: &str = "An identifier `namespace:value` or a profile id `pf_…`, \
percent-encoded.",
                example: "email:young_elena0@example.net",
                read: Tagged,
                response: 200 IdentifiersBody = "The identifiers, with an `ETag`.",
                error: 404 = "No customer has this key.",
                error: 409 = "The identifier is shared by many customers, or blocked.",
            }
        }

        $crate::declare_operations! {
            $each, tag: "tracking", class: Bounded;

            /// List the write keys and imports with their messages by verdict, reason and note.
            sources {
                route: GET "/v1/sources",
                id: "list_sources",
                scope: FactsRead,
                response: 200 SourcesBody = "The sources, by name.",
            }
        }
    };
}
