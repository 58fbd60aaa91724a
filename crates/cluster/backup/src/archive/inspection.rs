//! Finds a lost object among those that a restore of the last point needs.
//!
//! It compares listings with the manifests, and reads each point once. A page is read only if it
//! has changed after its manifest. Damage that leaves size and time alone is left to `verify`.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use acquaint_storage::codec::Stored;
use futures::StreamExt;

use super::objects::{Base, Entries, Point, Rows};
use super::{Archive, number, whole};
use crate::Error;
use crate::target::Listed;

/// The results of the reads of earlier inspections.
#[derive(Default)]
pub(crate) struct Inspection {
    /// The number and the attempt of the base to which all else belongs.
    base: (u64, u64),
    points: BTreeMap<u64, KnownPoint>,
    /// The pages that are intact although they have changed, as after a copy of the target.
    intact: BTreeSet<(String, Listed)>,
    /// The number of objects in the last listings.
    pub(crate) objects: usize,
}

#[derive(Clone, Copy)]
struct KnownPoint {
    listed: Listed,
    attempt: u64,
    pages: u32,
}

impl Inspection {
    /// Fails with the first loss in a base, or in the points from it up to the number `last`.
    pub(crate) async fn check(
        &mut self,
        archive: &Archive,
        base: &Base,
        last: u64,
    ) -> Result<(), Error> {
        let id = (base.point.number, base.point.attempt);
        if self.base != id {
            *self = Self { base: id, ..Self::default() };
        }
        self.objects = 0;
        self.check_rows(archive, base).await?;
        self.read_points(archive, base.after + 1..=last).await?;
        let pages = self.list(archive, "entries").await?;
        for (number, point) in self.points.clone() {
            for page in 0..point.pages {
                let name = archive.attempt_name(number, point.attempt, page);
                self.check_page::<Entries>(archive, name, &pages, point.listed).await?;
            }
        }
        Ok(())
    }

    async fn check_rows(&mut self, archive: &Archive, base: &Base) -> Result<(), Error> {
        let (own, mut bytes) = (base.point.number, 0);
        let manifest = archive.target.list(&archive.name("bases"), number).await?.remove(&own);
        let manifest = manifest.ok_or_else(|| Error::Missing(archive.base_name(own)))?;
        let pages = self.list(archive, "rows").await?;
        for page in 0..base.pages {
            let name = archive.rows_name(own, page);
            bytes += self.check_page::<Rows>(archive, name, &pages, manifest).await?;
        }
        if bytes != base.bytes {
            let name = archive.base_name(own);
            return Err(Error::Damaged { name, reason: "its pages have another size" });
        }
        Ok(())
    }

    /// Reads the points that are new or have changed.
    async fn read_points(
        &mut self,
        archive: &Archive,
        numbers: RangeInclusive<u64>,
    ) -> Result<(), Error> {
        let listed = archive.target.list(&archive.name("points"), number).await?;
        self.objects += listed.len();
        self.points.retain(|number, known| listed.get(number) == Some(&known.listed));
        let mut unknown = Vec::new();
        for number in numbers.filter(|number| !self.points.contains_key(number)) {
            let missing = || Error::Missing(archive.point_name(number));
            unknown.push((number, *listed.get(&number).ok_or_else(missing)?));
        }
        let names = Vec::from_iter(unknown.iter().map(|(number, _)| archive.point_name(*number)));
        let mut points =
            archive.read::<Point>(names.into_iter()).zip(futures::stream::iter(unknown));
        while let Some((point, (number, listed))) = points.next().await {
            let Point { attempt, pages, .. } = point?;
            self.points.insert(number, KnownPoint { listed, attempt, pages });
        }
        Ok(())
    }

    /// The objects of a folder, by their names in the target.
    async fn list(
        &mut self,
        archive: &Archive,
        folder: &str,
    ) -> Result<BTreeMap<String, Listed>, Error> {
        let folder = archive.name(folder);
        let listed = archive.target.list(&folder, whole).await?;
        self.objects += listed.len();
        Ok(listed.into_iter().map(|(name, one)| (format!("{folder}/{name}"), one)).collect())
    }

    /// Returns the size of the page.
    async fn check_page<T: Stored + Send + 'static>(
        &mut self,
        archive: &Archive,
        name: String,
        pages: &BTreeMap<String, Listed>,
        manifest: Listed,
    ) -> Result<u64, Error> {
        let Some(&page) = pages.get(&name) else { return Err(Error::Missing(name)) };
        let seen = (name, page);
        if page.changed_us > manifest.changed_us && !self.intact.contains(&seen) {
            archive.target.get::<T>(seen.0.clone()).await?;
            self.intact.insert(seen);
        }
        Ok(page.bytes)
    }
}
