//! Makes groups fit together that ended at different moments.
//!
//! - The facts of the identity group decide what the anchors revoke.
//! - The strands of the anchors decide what evidence the identity group has.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_identity::{Evidence, FactId, Reader, RowPrefix, RowValue, Statement};
use acquaint_profile::{IdentifierId, StrandId, WorkspaceId};
use acquaint_replica::{Epochs, FIRST_EPOCH};
use acquaint_storage::command::{
    AnchorsCommand, IdentityCommand, IdentityOutcome, ObserveRow, RevokeMessage, RevokeStatements,
};
use acquaint_storage::row::{
    Causes, FeedPosition, IdentityRow, OutboxRecord, OutboxRow, RefoldsRow, RevokedScope,
    WatermarkRow,
};
use acquaint_storage::{Anchor, Graph, GroupId, Key, KeyRange, MessageHash, Read, Slot};

use super::{Offline, PAGE_ROWS};
use crate::Error;

fn inputs(identity: GroupId, workspace: WorkspaceId, prefix: &RowPrefix) -> KeyRange {
    KeyRange::identity(identity, workspace, FIRST_EPOCH, prefix)
}

fn without_rules() -> Error {
    Error::Refused(
        "the data has messages of a new workspace, but not its identity rules: use another restore \
         point or another node"
            .to_owned(),
    )
}

impl Offline {
    /// Completes the revocations of the facts in force, and ends all others.
    pub fn align_revocations(&mut self) -> Result<(), Error> {
        let mut in_force = BTreeSet::new();
        for (workspace, identity) in self.workspaces()? {
            let mut sources = BTreeSet::new();
            self.for_pages(inputs(identity, workspace, &RowPrefix::Facts), |offline, rows| {
                for (_, IdentityRow(row)) in rows {
                    let RowValue::Fact(row) = row else { continue };
                    let (fact, revoked) = (row.fact.id, row.undone.is_none());
                    match &row.fact.statement {
                        Statement::RevokeStatements(source) if revoked => {
                            sources.insert((RevokedScope::parse(&source.0), fact));
                        }
                        Statement::RevokeMessage(named) => {
                            in_force.extend(revoked.then_some((workspace, fact)));
                            let message = MessageHash::of(&named.message_id);
                            for (anchor, strand) in &named.strands {
                                let (anchor, strand) = (IdentifierId(anchor.0), StrandId(strand.0));
                                offline.revoke(RevokeMessage {
                                    workspace,
                                    anchor,
                                    strand,
                                    message,
                                    fact,
                                    revoked,
                                })?;
                            }
                        }
                        _ => {}
                    }
                }
                Ok(())
            })?;
            self.align_sources(workspace, &sources)?;
        }
        for message in std::mem::take(&mut self.revocations) {
            if !in_force.contains(&(message.workspace, message.fact)) {
                self.revoke(RevokeMessage { revoked: false, ..message })?;
            }
        }
        Ok(())
    }

    /// A refusal, as for a message that the anchors lack, leaves nothing to do.
    fn revoke(&mut self, message: RevokeMessage) -> Result<(), Error> {
        let group = self.slot_map.group_of(Slot::of(&message.anchor));
        if self.current.contains(&group) {
            self.apply(group, &AnchorsCommand::Revoke(message))?;
        }
        Ok(())
    }

    fn align_sources(
        &mut self,
        workspace: WorkspaceId,
        wanted: &BTreeSet<(RevokedScope, FactId)>,
    ) -> Result<(), Error> {
        for group in self.current.clone() {
            let row = self.store.view().get::<RefoldsRow>(&Key::Refolds { group })?;
            let sources = row.and_then(|mut row| row.revoked.remove(&workspace));
            let mut known = BTreeSet::new();
            for (scope, revocation) in sources.unwrap_or_default() {
                known.extend(revocation.facts.into_iter().map(|fact| (scope.clone(), fact)));
            }
            for pair in known.difference(wanted).chain(wanted.difference(&known)) {
                let ((scope, fact), revoked) = (pair.clone(), wanted.contains(pair));
                let change = RevokeStatements { workspace, scope, fact, revoked };
                self.apply(group, &AnchorsCommand::Refold(Some(change)))?;
            }
        }
        Ok(())
    }

    /// Delivers the outbox rows that the identity groups lack.
    pub fn drain_outboxes(&mut self) -> Result<(), Error> {
        let workspaces = self.workspaces()?;
        for group in self.current.clone() {
            self.for_undelivered(group, |offline, rows| {
                let mut divided = BTreeMap::<_, Vec<_>>::new();
                for OutboxRow { workspace, evidence, .. } in rows {
                    let identity = workspaces.get(&workspace).ok_or_else(without_rules)?;
                    divided.entry(*identity).or_default().push((workspace, evidence));
                }
                for (identity, evidence) in divided {
                    offline.observe(identity, group, evidence.into_iter())?;
                }
                Ok(())
            })?;
        }
        Ok(())
    }

    /// Calls `page` with the rows of an outbox after the present watermarks, a few at a time.
    pub(super) fn for_undelivered(
        &mut self,
        group: GroupId,
        mut page: impl FnMut(&mut Self, Vec<OutboxRow>) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let mut delivered = BTreeMap::new();
        for (workspace, identity) in self.workspaces()? {
            delivered.insert(workspace, self.watermark(identity, group)?);
        }
        let FeedPosition { index, seq } = delivered.values().min().copied().unwrap_or_default();
        let range = KeyRange::outbox(group).after(&Key::Outbox { group, index, seq });
        self.for_pages::<OutboxRecord>(range, |offline, records| {
            let rows = records.into_iter().flat_map(|(_, OutboxRecord(rows))| rows);
            let undelivered = rows.filter_map(|(position, row)| {
                (delivered.get(&row.workspace) < Some(&position)).then_some(row)
            });
            // A page of records has many times as many rows.
            let undelivered = Vec::from_iter(undelivered);
            undelivered.chunks(PAGE_ROWS).try_for_each(|rows| page(offline, rows.to_vec()))
        })
    }

    /// Makes the evidence equal to the strands, by reading all of both. On a survivor, identity can
    /// be ahead of the anchors, or behind a trimmed outbox.
    pub fn align_evidence(&mut self) -> Result<(), Error> {
        for (workspace, identity) in self.workspaces()? {
            for evidence in [RowPrefix::Evidence, RowPrefix::AllWithheld] {
                self.retract_strays(identity, workspace, &evidence)?;
            }
            for slot in (0..Slot::COUNT).filter_map(Slot::new) {
                self.observe_strands(identity, KeyRange::heads(slot, workspace))?;
            }
        }
        Ok(())
    }

    /// Retracts the evidence in a range that no strand has.
    fn retract_strays(
        &mut self,
        identity: GroupId,
        workspace: WorkspaceId,
        range: &RowPrefix,
    ) -> Result<(), Error> {
        let rules = Epochs::default().serving_rules(&self.store.view(), identity, workspace)?;
        let Some(serving) = rules.map(|rules| rules.partition) else { return Ok(()) };
        let mut after = None;
        loop {
            let page =
                Graph::new(&self.store.view(), serving).scan(range, after.as_ref(), PAGE_ROWS)?;
            let Some((last, _)) = page.last() else { return Ok(()) };
            after = Some(*last);
            let mut retractions = Vec::new();
            for known in page.into_iter().filter_map(|(_, row)| row.into_evidence()) {
                if !self.has_strand(workspace, &known)? {
                    retractions.push((workspace, known.retraction()));
                }
            }
            self.observe(identity, GroupId::Anchors(0), retractions.into_iter())?;
        }
    }

    /// Applies the evidence of all strands under a range of heads.
    fn observe_strands(&mut self, identity: GroupId, heads: KeyRange) -> Result<(), Error> {
        let mut after = None;
        loop {
            let page = Anchor::strands_in(heads.clone(), after, PAGE_ROWS, &self.store.view())?;
            let Some(&(anchor, strand, _)) = page.last() else { return Ok(()) };
            after = Some((anchor, strand));
            let all = page.into_iter().flat_map(|(.., row)| row.sources.into_values());
            self.observe(identity, GroupId::Anchors(0), all.map(|one| (anchor.workspace, one)))?;
        }
    }

    /// Whether a strand has exactly this evidence.
    fn has_strand(&self, workspace: WorkspaceId, evidence: &Evidence) -> Result<bool, Error> {
        let anchor = Anchor::new(workspace, IdentifierId(evidence.anchor.0));
        let row = anchor.strand(StrandId(evidence.strand.0), &self.store.view())?;
        Ok(row.is_some_and(|row| row.sources.get(&evidence.source.0) == Some(evidence)))
    }

    /// Applies evidence as the next rows of an outbox. The new cluster gets new watermarks.
    pub fn observe(
        &mut self,
        identity: GroupId,
        from: GroupId,
        evidence: impl Iterator<Item = (WorkspaceId, Evidence)>,
    ) -> Result<(), Error> {
        let position = FeedPosition { index: self.watermark(identity, from)?.index + 1, seq: 0 };
        let causes = Causes::MAINTENANCE;
        let rows = evidence.map(|(workspace, evidence)| ObserveRow {
            position,
            workspace,
            evidence,
            causes,
        });
        match self.apply(identity, &IdentityCommand::Observe { from, rows: rows.collect() })? {
            IdentityOutcome::Observed { .. } => Ok(()),
            _ => Err(without_rules()),
        }
    }

    fn watermark(&self, identity: GroupId, from: GroupId) -> Result<FeedPosition, Error> {
        let key = Key::Watermark { identity, from };
        Ok(self.store.view().get::<WatermarkRow>(&key)?.unwrap_or_default().position)
    }
}
