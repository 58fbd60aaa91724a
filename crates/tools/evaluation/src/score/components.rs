//! The components of linked vertices: a union-find forest with path halving.

/// Numbered vertices, and the component of each.
#[derive(Clone, Debug)]
pub(super) struct Components {
    parents: Vec<u32>,
}

impl Components {
    /// Each vertex in a component of its own.
    pub(super) fn new(count: u32) -> Self {
        Self { parents: (0..count).collect() }
    }

    /// The number of vertices, and so the first number that no component has.
    pub(super) fn len(&self) -> u32 {
        u32::try_from(self.parents.len()).expect("they are numbered with 32 bits")
    }

    /// The smallest vertex of the component.
    pub(super) fn component(&mut self, vertex: u32) -> u32 {
        let mut at = vertex as usize;
        while self.parents[at] as usize != at {
            let next = self.parents[at] as usize;
            self.parents[at] = self.parents[next];
            at = next;
        }
        self.parents[at]
    }

    /// Links two vertices.
    pub(super) fn join(&mut self, a: u32, b: u32) {
        let (a, b) = (self.component(a), self.component(b));
        self.parents[a.max(b) as usize] = a.min(b);
    }
}
