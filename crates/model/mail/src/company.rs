//! The company's side of a mailbox.

use crate::Error;

/// The first labels of domains at which anybody can have an address.
const PROVIDERS: &str = "aol gmail gmx googlemail hotmail icloud live mail me orange outlook proton \
                         protonmail qq t-online web yahoo yandex";

/// The addresses and the domains from which the company writes.
#[derive(Clone, Debug, Default)]
pub struct Company {
    addresses: Vec<String>,
    domains: Vec<String>,
}

impl Company {
    /// Reads entries such as `help@shop.example`, `shop.example` and `@shop.example`.
    pub fn new(entries: &[String]) -> Result<Self, Error> {
        if entries.is_empty() {
            return Err(Error::NoCompany);
        }
        let mut company = Self::default();
        for given in entries {
            let entry = given.trim().to_lowercase();
            let (name, domain) = entry.split_once('@').unwrap_or(("", &entry));
            let is_label = |label: &str| {
                !label.is_empty() && label.chars().all(|c| c.is_alphanumeric() || c == '-')
            };
            let is_domain = domain.contains('.') && domain.split('.').all(is_label);
            if !is_domain || name.contains([' ', ',', '<', '*']) {
                return Err(Error::InvalidCompany(given.clone()));
            }
            match name {
                "" => company.domains.push(domain.to_owned()),
                _ => company.addresses.push(entry),
            }
        }
        Ok(company)
    }

    /// Whether an address in lower case is the company's, with any `+tag` or subdomain.
    pub fn has(&self, address: &str) -> bool {
        let (name, domain) = parts(address);
        let is_within = |own: &String| {
            domain.strip_suffix(own).is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
        };
        self.addresses.iter().any(|own| parts(own) == (name, domain))
            || self.domains.iter().any(is_within)
    }
}

/// Whether an address is at a public provider, so that its domain says nothing about its owner.
pub fn is_at_provider(address: &str) -> bool {
    PROVIDERS.split(' ').any(|label| parts(address).1.split('.').next() == Some(label))
}

/// The name of an address without its `+tag`, and its domain.
pub(crate) fn parts(address: &str) -> (&str, &str) {
    let (name, domain) = address.rsplit_once('@').unwrap_or((address, ""));
    (name.split('+').next().unwrap_or(name), domain)
}
