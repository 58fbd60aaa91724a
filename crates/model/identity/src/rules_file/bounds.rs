//! The limits of the values in a rules file.

use serde::de::{Deserialize, Deserializer, Error};

/// The highest cap of neighbours. A task reads all linked neighbours, so this bounds a task.
pub(super) const NEIGHBOURS_MAX: u32 = 10_000;
/// The highest limit of values in one profile. A profile is read whole.
pub(super) const PROFILE_MAX: u32 = 10_000;
/// The highest limit of vertices in the first attempt of a repair.
pub(super) const REGION_MAX: u32 = 100_000;
/// The highest budget of rows per command. With a larger one other commands would wait too long.
pub(super) const WORK_MAX: u32 = 1_000_000;
/// The lowest budget of rows per command. With a smaller one steps would mostly load and store
/// tasks.
pub(super) const WORK_MIN: u32 = 100;
/// The highest ratio. A higher one would mean "never" without saying so.
pub(super) const RATIO_MAX: u32 = 1_000;
/// The highest number of days of a threshold: ten years.
pub(super) const DAYS_MAX: u32 = 3_650;
/// The highest number of customers' identifiers that makes a login one of staff.
pub(super) const FOREIGN_MAX: u32 = 1_000;
/// The highest number of edits in a typing error. With more, any two short addresses would be
/// similar.
pub(super) const EDITS_MAX: u32 = 4;
/// The weakest tier of links. Vertices that were only seen with the same asset have the tiers after
/// it.
pub(super) const TIER_MAX: u32 = 99;
/// The number of layers of assets.
pub(super) const LAYER_MAX: u32 = 3;

/// The limit of values in a list of blocked values.
pub(super) const BLOCKED_MAX: usize = 1_000;
/// The limit of a blocked value. Longer identifiers are not accepted anyway.
pub(super) const BLOCKED_BYTES_MAX: usize = 512;
/// The limit of patterns per kind. Each is matched against every new value.
pub(super) const PATTERNS_MAX: usize = 64;
/// The limit of the text of a pattern.
pub(super) const PATTERN_BYTES_MAX: usize = 256;
/// The limit of titles, of stand-ins and of default birth dates.
pub(super) const NAME_LIST_MAX: usize = 1_000;
/// The limit of groups of nicknames. A comparison of names searches all of them.
pub(super) const NICKNAME_GROUPS_MAX: usize = 500;
/// The limit of names in a group.
pub(super) const NICKNAMES_MAX: usize = 32;
/// The limit of a nickname, a title and a stand-in.
pub(super) const NICKNAME_BYTES_MAX: usize = 64;

/// A whole number from `MIN` to `MAX`, both allowed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Within<const MIN: u32, const MAX: u32>(pub(super) u32);

impl<'de, const MIN: u32, const MAX: u32> Deserialize<'de> for Within<MIN, MAX> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let number = i64::deserialize(deserializer)?;
        match u32::try_from(number) {
            Ok(within) if (MIN..=MAX).contains(&within) => Ok(Self(within)),
            _ => {
                Err(D::Error::custom(format!("{number} is out of range: expected {MIN} to {MAX}")))
            }
        }
    }
}
