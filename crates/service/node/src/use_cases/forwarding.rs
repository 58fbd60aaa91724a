//! The use cases that only pass the caller and their arguments to a part of the node.
//!
//! Each is one line of a table: its name, its arguments, its response, and the method of the part.

/// Declares reads, which take a guarantee as their last argument and wait for it.
macro_rules! reads {
    ($(
        $(#[$doc:meta])*
        $name:ident($($argument:ident: &$type:ty),*) -> $body:ty = $($method:ident).+;
    )*) => {$(
        $(#[$doc])*
        pub fn $name<'a>(
            &'a self,
            $($argument: &'a $type,)*
            at: &'a acquaint_replica::ReadGuarantee,
        ) -> super::authorized::Reading<'a, $body> {
            self.read(at, self.node.$($method).+(&self.caller $(, $argument)*))
        }
    )*};
}

/// Declares use cases without a guarantee.
macro_rules! calls {
    ($(
        $(#[$doc:meta])*
        $name:ident($($argument:ident: &$type:ty),*) -> $body:ty = $($method:ident).+;
    )*) => {$(
        $(#[$doc])*
        pub fn $name<'a>(
            &'a self $(, $argument: &'a $type)*
        ) -> super::authorized::Running<'a, $body> {
            Box::pin(self.node.$($method).+(&self.caller $(, $argument)*))
        }
    )*};
}

/// Declares reads that show customers and take no guarantee. They get the default one.
macro_rules! recent_reads {
    ($(
        $(#[$doc:meta])*
        $name:ident($($argument:ident: &$type:ty),*) -> $body:ty = $($method:ident).+;
    )*) => {$(
        $(#[$doc])*
        pub fn $name<'a>(
            &'a self $(, $argument: &'a $type)*
        ) -> super::authorized::Running<'a, $body> {
            self.recent(self.node.$($method).+(&self.caller $(, $argument)*))
        }
    )*};
}

pub(super) use {calls, reads, recent_reads};
