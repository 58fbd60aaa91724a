//! The records of format 2, which have no compact form and no marks.
//!
//! Snapshots travel in that form, so they pass between programs of formats 2 and 3 in both ways.

use std::borrow::Cow;

use super::pack::{self, Pack};
use crate::Error;
use crate::compact::{COMPACT, Compactor, Expander, expand};
use crate::store::engine::PACKS;

/// The expanded bytes of a compact record of any column family, for a search of files. A damaged
/// record gives the part before the damage, and most other records give nothing.
pub fn expanded_record(key: &[u8], record: &[u8]) -> Vec<u8> {
    let [COMPACT | pack::VERSION, codes @ ..] = record else { return Vec::new() };
    let mut buffer = Vec::new();
    // The buffer has the key, and all that was expanded before an error.
    let _ = expand(key, codes, &mut buffer);
    buffer.split_off(key.len())
}

/// Changes the form of records, and keeps its buffers between them.
#[derive(Default)]
pub(crate) struct Forms {
    compactor: Compactor,
    expander: Expander,
}

impl Forms {
    /// A record of a column family as format 2 has it.
    pub(crate) fn plain<'a>(
        &'a mut self,
        family: &str,
        key: &[u8],
        record: &'a [u8],
    ) -> Result<Cow<'a, [u8]>, Error> {
        match family {
            PACKS => Ok(Pack::decode(key, record)?.plain_record().into()),
            _ => Ok(self.expander.value(key, record)?.into()),
        }
    }

    /// A record of format 2 in the present form.
    pub(crate) fn compact<'a>(
        &'a mut self,
        family: &str,
        key: &[u8],
        plain: &'a [u8],
    ) -> Result<&'a [u8], Error> {
        if family != PACKS {
            return Ok(self.compactor.record(key, plain));
        }
        let pack = Pack::decode(key, plain)?;
        let pack = Pack::encode_with_marks(pack.spilled(), pack.rows().collect());
        Ok(pack.record(key, &mut self.compactor).unwrap_or(plain))
    }
}
