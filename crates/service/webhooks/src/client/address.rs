//! The addresses that webhooks may reach.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use reqwest::Url;
use reqwest::dns::{Addrs, Name, Resolve, Resolving};

use crate::client::Error;

/// Looks up host names, and refuses those that point into a private network.
#[derive(Debug)]
pub(crate) struct PublicHosts;

impl Resolve for PublicHosts {
    fn resolve(&self, name: Name) -> Resolving {
        Box::pin(async move {
            let found = tokio::net::lookup_host((name.as_str(), 0)).await?;
            let found: Vec<SocketAddr> = found.collect();
            if !found.iter().all(|address| is_public(address.ip())) {
                return Err("the host name points to a private address".into());
            }
            Ok(Box::new(found.into_iter()) as Addrs)
        })
    }
}

/// Checks the text of an address. Without `allow_private`, it needs TLS, and must not name an
/// address of a private network.
pub(crate) fn check(url: &Url, allow_private: bool) -> Result<(), Error> {
    let refuse = |reason| Err(Error::Address(reason));
    if !url.username().is_empty() || url.password().is_some() {
        return refuse("it contains a user name or a password");
    }
    match url.scheme() {
        "https" => {}
        "http" if allow_private => {}
        _ => return refuse("expected https://"),
    }
    // The resolver sees names only.
    let host = url.host_str().unwrap_or_default();
    let literal = host.trim_start_matches('[').trim_end_matches(']').parse::<IpAddr>();
    match literal {
        Ok(address) if !allow_private && !is_public(address) => {
            refuse("private addresses are refused (see `changes.private_webhooks`)")
        }
        _ if host.is_empty() => refuse("expected a host"),
        _ => Ok(()),
    }
}

/// Whether an address is reachable from anywhere, by the special-purpose registries of IANA:
/// RFC 6890 and its updates.
fn is_public(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(address) => is_public_v4(address),
        IpAddr::V6(address) => match embedded_v4(address) {
            Some(inner) => is_public_v4(inner),
            None => is_public_v6(address),
        },
    }
}

fn is_public_v4(address: Ipv4Addr) -> bool {
    let [a, b, c, _] = address.octets();
    !(address.is_private()
        || address.is_loopback()
        || address.is_link_local()
        || address.is_documentation()
        || matches!((a, b, c), (0, ..) | (100, 64..=127, _) | (192, 0, 0) | (198, 18..=19, _))
        // Multicast, reserved addresses and the broadcast.
        || a >= 224)
}

fn is_public_v6(address: Ipv6Addr) -> bool {
    let [a, b, ..] = address.segments();
    // Only 2000::/3 is assigned to the public. Some parts of it are not for hosts.
    a & 0xE000 == 0x2000 && (a, b) != (0x2001, 0x0DB8) && !(a == 0x2001 && b < 0x0200)
}

/// The IPv4 address that a translator or a tunnel would reach.
fn embedded_v4(address: Ipv6Addr) -> Option<Ipv4Addr> {
    let [a, b, c, d, e, f, g, h] = address.segments();
    let v4 = |high: u16, low: u16| Ipv4Addr::from_bits(u32::from(high) << 16 | u32::from(low));
    match (a, b, c, d, e, f) {
        (0, 0, 0, 0, 0, 0xFFFF) | (0x64, 0xFF9B, 0, 0, 0, 0) => Some(v4(g, h)),
        (0x2002, ..) => Some(v4(b, c)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn private_addresses_are_refused_in_every_notation() {
        for address in [
            "https://127.0.0.1/",
            "https://2130706433/",
            "https://0x7f.1/",
            "https://10.0.0.1/",
            "https://172.16.5.5/",
            "https://192.168.1.1/",
            "https://169.254.169.254/latest/meta-data",
            "https://100.64.0.1/",
            "https://0.0.0.0/",
            "https://255.255.255.255/",
            "https://[::1]/",
            "https://[::]/",
            "https://[fd00::1]/",
            "https://[fe80::1]/",
            "https://[::ffff:10.0.0.1]/",
            "https://[64:ff9b::7f00:1]/",
            "https://[2002:7f00:1::]/",
            "https://[2001:db8::1]/",
        ] {
            let url = Url::parse(address).unwrap();
            assert!(check(&url, false).is_err(), "{address}");
            assert!(check(&url, true).is_ok(), "{address}");
        }
        for address in
            ["https://93.184.215.14/", "https://[2606:2800:21f::1]/", "https://a.example/"]
        {
            assert!(check(&Url::parse(address).unwrap(), false).is_ok(), "{address}");
        }
    }

    #[test]
    fn an_address_needs_tls_and_has_no_credentials() {
        for (address, allow_private) in [
            ("http://shop.example.com/", false),
            ("ftp://shop.example.com/", true),
            ("https://user@shop.example.com/", true),
        ] {
            assert!(check(&Url::parse(address).unwrap(), allow_private).is_err(), "{address}");
        }
    }
}
