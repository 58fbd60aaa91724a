//! The operations for measures, journeys, queues and annotation.

#[doc(hidden)]
#[macro_export]
macro_rules! measures_operations {
    ($each:ident) => {
        $crate::declare_operations! {
            $each, tag: "experience", class: Bounded;

            /// Get all measures of a population.
            measures {
                route: GET "/v1/measures",
                scope: ProfilesRead,
                query: PopulationQuery,
                read: Untagged,
                response: 200 MeasuresBody = "All measures of a population.",
                error: 400 = "The request is invalid.",
                error: 404 = "The segment is unknown.",
            }

            /// Get a measure of a population, whole and by groups.
            measure {
                route: GET "/v1/measures/{name}",
                scope: ProfilesRead,
                path: name: &str = "The name of the measure.",
                example: "nps",
                query: MeasureQuery,
                read: Untagged,
                response: 200 MeasureBody = "A measure of a population, whole and by groups.",
                error: 400 = "The request is invalid.",
                error: 404 = "The segment is unknown.",
            }

            /// Get a page of the customers behind a measure.
            measure_customers {
                route: GET "/v1/measures/{name}/customers",
                scope: ProfilesRead,
                path: name: &str = "The name of the measure.",
                example: "nps",
                query: MeasureQuery,
                read: Untagged,
                response: 200 MembersBody = "A page of the customers behind a measure.",
                error: 400 = "The request is invalid.",
                error: 404 = "The segment is unknown.",
            }

            /// Get the sorted customers behind a measure, with their values and comments.
            measure_ranking {
                route: GET "/v1/measures/{name}/customers/{order}",
                scope: ProfilesRead,
                path: name: &str = "The name of the measure.",
                example: "nps",
                path: order: &str = "`highest`, `lowest`, `newest` or `oldest` first.",
                example: "lowest",
                query: MeasureQuery,
                read: Untagged,
                response: 200 RankingBody = "A page of the sorted customers.",
                error: 400 = "The request is invalid.",
                error: 404 = "The segment is unknown.",
                error: 410 = "The list has changed, and must be read from its first page.",
            }

            /// Get the stages and the touchpoints of a population.
            journey {
                route: GET "/v1/journey",
                scope: ProfilesRead,
                query: PopulationQuery,
                read: Untagged,
                response: 200 JourneyBody = "The stages and the touchpoints of a population.",
                error: 400 = "The request is invalid.",
                error: 404 = "The segment is unknown.",
            }

            /// Get the recent comments of dissatisfied customers.
            comments {
                route: GET "/v1/comments",
                scope: ProfilesRead,
                query: PopulationQuery,
                read: Untagged,
                response: 200 CommentsBody = "The recent comments of dissatisfied customers.",
                error: 400 = "The request is invalid.",
                error: 404 = "The segment is unknown.",
            }

            /// Get the customers who wait for a reply or a promise, oldest first.
            queues {
                route: GET "/v1/queues",
                scope: ProfilesRead,
                query: QueuesQuery,
                read: Untagged,
                response: 200 QueuesBody = "The sizes of the queues, and a page.",
                error: 400 = "The request is invalid.",
            }

            /// Get the customers whose messages read like opt-outs, oldest first.
            opt_outs {
                route: GET "/v1/queues/opt-outs",
                scope: ProfilesRead,
                query: OptOutsQuery,
                read: Untagged,
                response: 200 OptOutsBody = "The size of the queue, and a page.",
                error: 400 = "The request is invalid.",
            }

            /// Get the settings of journeys and measures, and the forecast.
            experience {
                route: GET "/v1/experience",
                scope: ProfilesRead,
                response: 200 ExperienceBody = "The settings of journeys and measures, and the \
forecast.",
            }

            /// Replace the settings of journeys and measures.
            set_experience {
                route: PUT "/v1/experience/settings",
                scope: Admin,
                body: ExperienceSettings,
                example: {},
                response: 200 ExperienceBody = "The stored result.",
                error: 400 = "The request is invalid.",
                error: 409 = "Other requests keep changing the definitions.",
            }

            /// Fit the forecast of orders to the stored ones.
            fit_forecast {
                route: POST "/v1/experience/forecast",
                scope: Admin,
                body: ForecastRequest,
                example: {},
                response: 200 ForecastBody = "The stored result.",
                error: 400 = "The request is invalid.",
                error: 409 = "Other requests keep changing the definitions.",
            }

            /// Get the model, its lag, the tokens of today, and the progress of the history.
            annotation {
                route: GET "/v1/annotation",
                scope: Admin,
                response: 200 AnnotationStatusBody = "The status.",
            }

            /// Count the stored texts without an annotation, and their tokens.
            preview_annotation_history {
                route: POST "/v1/annotation/history/preview",
                scope: Admin,
                body: AnnotationHistoryRequest,
                example: {"days": 90},
                response: 200 AnnotationPreviewBody = "The volume. Nothing was sent.",
            }

            /// Begin to send the stored texts to the model. Their annotations fire no trigger.
            annotate_history {
                route: POST "/v1/annotation/history",
                scope: Admin,
                body: AnnotationHistoryRequest,
                example: {"days": 90},
                response: 200 AnnotationStatusBody = "The status.",
                error: 409 = "Annotation is off.",
            }

            /// Stop sending stored texts. Their annotations so far stay.
            cancel_annotation_history {
                route: DELETE "/v1/annotation/history",
                scope: Admin,
                response: 200 AnnotationStatusBody = "The status.",
            }
        }
    };
}
