//! Access keys, and tokens for one customer.

use acquaint_api::keys::customer_tokens::{CustomerTokenBody, CustomerTokenRequest};
use acquaint_api::keys::{KeySecretBody, KeysBody, NewKeyBody, RotateKeyBody};
use reqwest::Method;

use crate::{Client, ClientError};

impl Client {
    /// Returns the access keys of the workspace, without their secrets.
    pub async fn keys(&self) -> Result<KeysBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "keys"])).await
    }

    /// Creates an access key. The response is the only one with its secret.
    pub async fn create_key(&self, key: &NewKeyBody) -> Result<KeySecretBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "keys"]).json(key)).await
    }

    /// Exchanges the token for a short-lived one that reads and changes one customer.
    pub async fn create_customer_token(
        &self,
        request: &CustomerTokenRequest,
    ) -> Result<CustomerTokenBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "customer-tokens"]).json(request)).await
    }

    /// Gives an access key a new secret. The earlier ones are accepted for a time.
    pub async fn rotate_key(
        &self,
        id: &str,
        rotation: &RotateKeyBody,
    ) -> Result<KeySecretBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "keys", id]).json(rotation)).await
    }

    /// Revokes an access key. Revoking it twice is not an error.
    pub async fn revoke_key(&self, id: &str) -> Result<(), ClientError> {
        self.command(self.authorized(Method::DELETE, &["v1", "keys", id])).await
    }
}
