//! Reads every object that a restore can need, and checks that no log entry is left out.

use acquaint_storage::codec;
use acquaint_storage::row::EntryRow;
use futures::{Stream, StreamExt};

use super::Archive;
use super::objects::{Entries, Point, Rows};
use crate::Error;

/// The points whose entries are read ahead together.
const BATCH_POINTS: usize = 256;

/// The result of a verification.
#[derive(Debug, Default)]
pub struct Verification {
    /// The number of bases.
    pub bases: u64,
    /// The number of restore points.
    pub points: u64,
    /// The number of intact objects.
    pub objects: u64,
    /// The missing and the damaged objects.
    pub problems: Vec<Error>,
}

impl Verification {
    /// Counts an object, or notes its loss. Any other error ends the verification.
    fn check<T>(&mut self, read: Result<T, Error>) -> Result<Option<T>, Error> {
        match read {
            Err(error) if error.is_loss() => {
                self.problems.push(error);
                Ok(None)
            }
            read => {
                self.objects += 1;
                read.map(Some)
            }
        }
    }
}

impl Archive {
    /// Verifies the backup. `progress` gets the number of objects so far.
    pub async fn verify(&self, mut progress: impl FnMut(u64)) -> Result<Verification, Error> {
        let mut found = Verification::default();
        let head = found.check(self.head().await)?;
        let mut last = self.last_number(head.as_ref()).await?;
        let mut after = last;
        for number in self.expected_bases(head.as_ref()).await? {
            let Some(base) = found.check(self.base(number).await)? else { continue };
            (after, last) = (after.min(base.after), last.max(number));
            found.bases += 1;
            let mut pages =
                self.read::<Rows>((0..base.pages).map(|page| self.rows_name(number, page)));
            while let Some(page) = pages.next().await {
                found.check(page)?;
                progress(found.objects);
            }
        }
        if found.bases == 0 {
            found.problems.push(self.no_base());
        }
        let names = (after + 1..=last).map(|number| self.point_name(number));
        let (mut batches, mut previous) = (self.read::<Point>(names).chunks(BATCH_POINTS), None);
        while let Some(points) = batches.next().await {
            let mut names = Vec::new();
            for point in points.iter().flatten() {
                names.extend((0..point.pages).map(|page| self.entries_name(point, page)));
            }
            let mut pages = self.read(names.into_iter());
            for point in points {
                let point = found.check(point)?;
                if let Some(point) = &point {
                    found.points += 1;
                    self.verify_entries(previous, point, &mut pages, &mut found).await?;
                }
                previous = point;
                progress(found.objects);
            }
        }
        if let Some(last) = previous {
            found.check(self.ledger(&last).await)?;
        }
        let mut pages = self.read_erasures(1..=self.last_erasures().await?);
        while let Some(page) = pages.next().await {
            found.check(page)?;
            progress(found.objects);
        }
        Ok(found)
    }

    /// Takes the pages of a point from `pages`.
    async fn verify_entries(
        &self,
        previous: Option<Point>,
        point: &Point,
        pages: impl Stream<Item = Result<Entries, Error>> + Unpin,
        found: &mut Verification,
    ) -> Result<(), Error> {
        let mut reached = previous.filter(|one| one.chain == point.chain).map(|one| one.indexes);
        let mut pages = pages.take(point.pages as usize);
        while let Some(page) = pages.next().await {
            let (Some(Entries(page)), Some(indexes)) = (found.check(page)?, &mut reached) else {
                reached = None;
                continue;
            };
            for (group, entries) in page {
                for entry in entries {
                    let index = codec::decode::<EntryRow>(&entry)?.position.index;
                    if index == indexes.at(group) + 1 {
                        indexes.set(group, index);
                    }
                }
            }
        }
        if reached.is_some_and(|reached| reached != point.indexes) {
            let name = self.point_name(point.number);
            found
                .problems
                .push(Error::Damaged { name, reason: "it does not continue the point before it" });
        }
        Ok(())
    }
}
