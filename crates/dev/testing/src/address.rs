//! Addresses for servers that bind them later.

use std::net::{SocketAddr, TcpListener, TcpStream};

/// A free address on loopback. Linux gives its port to no other socket for a minute, unless the
/// socket asks for this port with `SO_REUSEADDR`, as servers do.
pub fn free_address() -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").expect("loopback has a free port");
    let address = listener.local_addr().expect("a bound socket has an address");
    // The side that closes first stays in TIME_WAIT, which reserves the port.
    let _client = TcpStream::connect(address).expect("loopback can be reached");
    drop(listener.accept().expect("the connection can be accepted"));
    address
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// Of so many ports without a reservation, about twenty would be given twice.
    #[test]
    #[cfg(target_os = "linux")]
    fn addresses_differ_and_can_be_bound() {
        let addresses: BTreeSet<_> = (0..500).map(|_| free_address()).collect();
        assert_eq!(addresses.len(), 500);
        for address in addresses {
            TcpListener::bind(address).expect("the address is free");
        }
    }
}
