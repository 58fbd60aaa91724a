//! The operations for segments and computed traits.

#[doc(hidden)]
#[macro_export]
macro_rules! segments_operations {
    ($each:ident) => {
        $crate::declare_operations! {
            $each, tag: "experience", class: Bounded;

            /// Get the segments with the numbers of their members.
            segments {
                route: GET "/v1/segments",
                scope: ProfilesRead,
                read: Untagged,
                response: 200 SegmentsBody = "The segments with the numbers of their members.",
            }

            /// Get a segment with the number of its members.
            segment {
                route: GET "/v1/segments/{name}",
                scope: ProfilesRead,
                path: name: &str = "The name of the segment.",
                example: "cart_left",
                read: Untagged,
                response: 200 SegmentBody = "A segment with the number of its members.",
                error: 400 = "The request is invalid.",
                error: 404 = "The segment is unknown.",
            }

            /// Create or replace a segment, which then covers all stored history.
            put_segment {
                route: PUT "/v1/segments/{name}",
                scope: Admin,
                path: name: &str = "The name of the segment.",
                example: "cart_left",
                body: SegmentRequest,
                example: {
                    "when": {
                        "did": "Product Added", "then_not": "Order Completed", "within": "24h",
                    },
                },
                response: 200 SegmentBody = "The stored result.",
                error: 400 = "The request is invalid.",
                error: 409 = "Other requests keep changing the definitions.",
            }

            /// Delete a segment.
            delete_segment {
                route: DELETE "/v1/segments/{name}",
                scope: Admin,
                path: name: &str = "The name of the segment.",
                // The other examples need their segment.
                example: "anniversary",
                response: 204 () = "The segment is deleted.",
                error: 400 = "Another segment uses it.",
                error: 404 = "The segment is unknown.",
                error: 409 = "Other requests keep changing the definitions.",
            }

            /// Get the names and values that a condition can compare, counted in a sample of
            /// customers.
            catalog {
                route: GET "/v1/catalog",
                scope: ProfilesRead,
                read: Untagged,
                response: 200 CatalogBody = "The names and their values.",
                error: 400 = "The request is invalid.",
            }

            /// Get the size of an unsaved segment, and up to 20 members.
            preview_segment {
                route: POST "/v1/segments/preview",
                scope: ProfilesRead,
                body: SegmentRequest,
                example: {
                    "when": {
                        "did": "Product Added", "then_not": "Order Completed", "within": "24h",
                    },
                },
                read: Untagged,
                response: 200 MembersBody = "The size of an unsaved segment, and up to 20 members.",
                error: 400 = "The request is invalid.",
            }

            /// Get the measured facts about the members of a segment.
            persona {
                route: GET "/v1/segments/{name}/persona",
                scope: ProfilesRead,
                path: name: &str = "The name of the segment.",
                example: "cart_left",
                read: Untagged,
                response: 200 PersonaBody = "The measured facts about the members of a segment.",
                error: 400 = "The request is invalid.",
                error: 404 = "The segment is unknown.",
            }

            /// Get the conditions that decide whether a customer is in a segment.
            explain_membership {
                route: GET "/v1/profiles/{key}/segments/{name}/explain",
                scope: ProfilesRead,
                path: key: &str = "An identifier `namespace:value` or a profile id `pf_…`, \
percent-encoded.",
                example: "email:young_elena0@example.net",
                path: name: &str = "The name of the segment.",
                example: "cart_left",
                read: Tagged,
                response: 200 MembershipBody = "The conditions that decide whether a customer is \
in a segment.",
                error: 400 = "The request is invalid.",
                error: 404 = "The customer or the segment is unknown.",
                error: 409 = "The identifier is shared by many customers, or blocked.",
            }

            /// Get the definitions of the computed traits.
            computed_traits {
                route: GET "/v1/computed-traits",
                scope: ProfilesRead,
                read: Untagged,
                response: 200 ComputedTraitsBody = "The traits that the caller may read.",
            }

            /// Get the definition of a computed trait.
            computed_trait {
                route: GET "/v1/computed-traits/{name}",
                scope: ProfilesRead,
                path: name: &str = "The name of the trait.",
                example: "top_category",
                read: Untagged,
                response: 200 ComputedTraitBody = "The definition, with the segments that use it.",
                error: 404 = "The trait is unknown.",
            }

            /// Create or replace a computed trait, which then covers the stored history.
            put_computed_trait {
                route: PUT "/v1/computed-traits/{name}",
                scope: Admin,
                path: name: &str = "The name of the trait.",
                example: "top_category",
                body: ComputedTraitRequest,
                example: {
                    "of": {"did": "Product Viewed", "within": "90d"},
                    "op": "most_frequent",
                    "property": "category",
                },
                response: 200 ComputedTraitBody = "The stored definition, with `warnings` if it \
reads nothing.",
                error: 400 = "The name or the definition is invalid.",
                error: 409 = "Other requests keep changing the definitions.",
            }

            /// Delete a computed trait.
            delete_computed_trait {
                route: DELETE "/v1/computed-traits/{name}",
                scope: Admin,
                path: name: &str = "The name of the trait.",
                example: "top_category",
                response: 204 () = "The trait is deleted.",
                error: 400 = "A segment or a stage uses it.",
                error: 404 = "The trait is unknown.",
                error: 409 = "Other requests keep changing the definitions.",
            }
        }
    };
}
