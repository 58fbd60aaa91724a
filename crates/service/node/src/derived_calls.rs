//! The methods of the service that a part of the node has under the same name.

/// Implements them within the `Service` of a node, each with its scope.
macro_rules! derived_calls {
    () => {
        derived_calls! { with_options
            ProfilesRead segments() -> cx::SegmentsBody;
            ProfilesRead segment(name: &str) -> cx::SegmentBody;
            ProfilesRead preview_segment(request: &cx::SegmentRequest) -> cx::MembersBody;
            ProfilesRead members(name: &str, query: &cx::MembersQuery) -> cx::MembersBody;
            ProfilesRead persona(name: &str) -> cx::PersonaBody;
            ProfilesRead explain_membership(key: &str, name: &str) -> cx::MembershipBody;
            Export transitions(query: &cx::TransitionsQuery) -> cx::TransitionsBody;
            ProfilesRead measures(query: &cx::PopulationQuery) -> cx::MeasuresBody;
            ProfilesRead measure(name: &str, query: &cx::MeasureQuery) -> cx::MeasureBody;
            ProfilesRead measure_customers(name: &str, query: &cx::MeasureQuery) -> cx::MembersBody;
            ProfilesRead journey(query: &cx::PopulationQuery) -> cx::JourneyBody;
            ProfilesRead comments(query: &cx::PopulationQuery) -> cx::CommentsBody;
        }
        derived_calls! { plain lifecycle:
            Erase preview_erasure(request: &ErasureRequest) -> ErasurePreviewBody;
            Erase erase(id: &str, request: &ErasureRequest) -> ErasureBody;
            Erase erasure(id: &str) -> ErasureBody;
            Erase erasures(query: &ErasuresQuery) -> ErasuresBody;
            Erase lift_suppression(id: &str) -> ErasureBody;
        }
        derived_calls! { plain segments:
            Admin put_segment(name: &str, request: &cx::SegmentRequest) -> cx::SegmentBody;
            Admin delete_segment(name: &str) -> ();
            ProfilesRead experience() -> cx::ExperienceBody;
            Admin set_experience(request: &serde_json::Value) -> cx::ExperienceBody;
            Admin fit_forecast(request: &cx::ForecastRequest) -> cx::ForecastBody;
        }
    };
    (with_options $($scope:ident $name:ident($($argument:ident: $type:ty),*) -> $body:ty;)*) => {$(
        async fn $name(
            &self,
            $($argument: $type,)*
            at: &ReadOptions,
        ) -> Result<$body, ServiceError> {
            let caller = self.reader(Scope::$scope, at.purpose.as_deref())?;
            self.wait_for(at).await?;
            Ok(self.node.segments.$name(&caller, $($argument),*).await?)
        }
    )*};
    (plain $part:ident:
        $($scope:ident $name:ident($($argument:ident: $type:ty),*) -> $body:ty;)*
    ) => {$(
        async fn $name(&self, $($argument: $type),*) -> Result<$body, ServiceError> {
            Ok(self.node.$part.$name(self.caller(Scope::$scope)?, $($argument),*).await?)
        }
    )*};
}

pub(crate) use derived_calls;
