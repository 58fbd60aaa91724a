//! The calls of the [plain operations](acquaint_api::operations).

use acquaint_api::operations::bodies::*;
use reqwest::{Method, RequestBuilder};

use crate::client::parameters;
use crate::{Client, ClientError};

/// Defines the method of a plain operation.
macro_rules! call {
    (
        $(#[$doc:meta])+
        fn $name:ident($($argument:ident: $type:ty,)*) -> $response:ty;
        read [$($at:ident $tagging:ident)?]
        scope $scope:ident
        route [$method:ident $path:literal $status:literal]
        segments [$($segment:ident: $segment_type:ty = $about:tt,)*]
        query [$($query:ident: $query_type:ty)?]
        body [$($body:ident: $body_type:ty = $example:tt)?]
        $($rest:tt)*
    ) => {
        $(#[$doc])+
        #[allow(clippy::needless_lifetimes, reason = "the types of arguments name the lifetime")]
        pub async fn $name<'a>(
            &'a self,
            $($argument: $type,)*
            $($at: &'a ReadOptions)?
        ) -> Result<$response, ClientError> {
            let call = self.declared(Method::$method, $path, &[$($segment.to_string()),*]);
            self.read(call $(.query($query))? $(.query(&parameters($at)))? $(.json($body))?).await
        }
    };
}

impl Client {
    acquaint_api::for_each_operation!(call);

    /// A request with the token, for a path whose variable segments get these values in order.
    fn declared(&self, method: Method, path: &str, values: &[String]) -> RequestBuilder {
        let mut values = values.iter();
        let segments = path.split('/').skip(1).map(|segment| match segment.starts_with('{') {
            true => values.next().expect("a declaration has each segment of its path").as_str(),
            false => segment,
        });
        self.authorized(method, &Vec::from_iter(segments))
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn each_value_fills_one_segment() {
        let client = Client::new("http://127.0.0.1:8080/base/").unwrap();
        let values = ["social:a/b".to_owned(), "{key}".to_owned()];
        let request = client.declared(Method::GET, "/v1/profiles/{key}/segments/{name}", &values);
        let path = request.build().unwrap().url().path().to_owned();
        assert_eq!(path, "/base/v1/profiles/social:a%2Fb/segments/%7Bkey%7D");
    }
}
