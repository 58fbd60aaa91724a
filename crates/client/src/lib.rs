//! The HTTP client of Acquaint.
//!
//! [`Client`] has one method per route. It also implements [`Service`](acquaint_api::Service), for
//! tools that work with a remote node and within a node alike.
//!
//! ```no_run
//! use acquaint_client::Client;
//!
//! # async fn example() -> Result<(), acquaint_client::ClientError> {
//! let client = Client::new("http://127.0.0.1:8080")?.with_token(Some("token".to_owned()));
//! client.send([r#"{"type": "identify", "userId": "u-1", "traits": {"name": "Ada"}}"#]).await?;
//! let profile = client.profile("user_id:u-1", &Default::default()).await?;
//! println!("{}: {:?}", profile.id, profile.traits);
//! # Ok(())
//! # }
//! ```

mod calls;
mod certificates;
mod client;
mod error;
mod preference_cache;
mod service;

pub use certificates::ClientCertificates;
pub use client::Client;
pub use error::ClientError;
pub use preference_cache::{CacheOptions, CacheSource, CachedPreferences, PreferenceCache};
