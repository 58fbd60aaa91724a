//! The number of connections in each state, and the open files that they take.

/// The sockets of one address that are being accepted or closed.
const PASSING: usize = 8;

/// The limits of one address.
#[derive(Clone, Copy)]
pub(crate) struct Places {
    /// Connections with requests.
    pub(crate) open: usize,
}

impl Places {
    /// The most places, up to these, that fit into a number of files together with an address for
    /// health checks.
    pub(crate) fn within(self, files: usize) -> Self {
        let fits = |places: &Self| places.sockets() + places.of_health_address().sockets() <= files;
        (1..=self.open).rev().map(|open| Self { open }).find(fits).unwrap_or(Self { open: 1 })
    }

    /// Connections without a first byte.
    pub(crate) fn silent(self) -> usize {
        self.open.div_ceil(4)
    }

    /// Connections with health checks.
    pub(crate) fn health(self) -> usize {
        (self.open / 8).clamp(16, 64)
    }

    /// All sockets.
    pub(crate) fn sockets(self) -> usize {
        self.open + self.silent() + self.health() + PASSING
    }

    /// The limits of an additional address that only answers health checks.
    pub(crate) fn of_health_address(self) -> Self {
        Self { open: self.open.div_ceil(8) }
    }
}

#[cfg(test)]
mod tests {
    use acquaint_node::OpenFiles;

    use super::*;

    #[test]
    fn the_limits_are_those_of_the_manual() {
        let open = |limit| Places { open: 4_096 }.within(OpenFiles(limit).for_clients()).open;
        assert_eq!([256, 1_024, 9_000, usize::MAX].map(open), [56, 312, 4_096, 4_096]);
    }
}
