//! The size and the seed of a sample.

/// The maximum number of customers; a sample is built in memory.
pub const CUSTOMERS_MAX: u32 = 200_000;
/// The maximum number of interactions; a sample is built in memory.
pub const INTERACTIONS_MAX: u32 = 5_000_000;

/// The size and the seed of a sample.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options {
    /// Customers, at most [`CUSTOMERS_MAX`].
    pub customers: u32,
    /// Distinct messages, at most [`INTERACTIONS_MAX`] and at least one per customer.
    pub interactions: u32,
    /// Each seed gives another shop.
    pub seed: u64,
}

impl Default for Options {
    fn default() -> Self {
        Self { customers: 2_000, interactions: 60_000, seed: 1 }
    }
}

impl Options {
    /// Checks the ranges.
    ///
    /// # Errors
    /// A number is out of its range; the message names the option of the command line.
    pub fn check(&self) -> Result<(), String> {
        if self.customers == 0 || self.customers > CUSTOMERS_MAX {
            let customers = self.customers;
            return Err(format!("invalid --customers {customers}: expected 1 to {CUSTOMERS_MAX}"));
        }
        if self.interactions < self.customers || self.interactions > INTERACTIONS_MAX {
            return Err(format!(
                "invalid --interactions {}: expected {} (one per customer) to {INTERACTIONS_MAX}",
                self.interactions, self.customers
            ));
        }
        Ok(())
    }
}
