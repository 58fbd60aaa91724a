//! The readable form of keys, as `acquaint inspect` prints them.

use std::fmt;

use super::Key;

/// The readable form. Of an access key it contains only the first bytes of the digest.
impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Head { slot, workspace, anchor } => {
                write!(f, "{slot} head workspace={workspace} anchor={anchor}")
            }
            Self::Vertex { group, workspace, epoch, vertex } => {
                write!(f, "{group} vertex workspace={workspace} epoch={epoch} {vertex}")
            }
            Self::Interaction { slot, workspace, anchor, time, row } => write!(
                f,
                "{slot} interaction workspace={workspace} anchor={anchor} time={time} row={row}"
            ),
            Self::Seen { slot, workspace, anchor, message, strand } => {
                write!(f, "{slot} seen workspace={workspace} anchor={anchor} message={message} ")?;
                match strand {
                    Some(strand) => write!(f, "strand={strand}"),
                    None => f.write_str("strand=smallest"),
                }
            }
            Self::Rollup { slot, workspace, anchor, day } => {
                write!(f, "{slot} rollup workspace={workspace} anchor={anchor} ")?;
                match day {
                    Some(day) => write!(f, "day={}", day.0),
                    None => f.write_str("whole"),
                }
            }
            &Self::RollupOverflow { slot, workspace, anchor, day } => {
                write!(f, "{} overflow", Self::Rollup { slot, workspace, anchor, day })
            }
            Self::Strand { slot, workspace, anchor, strand } => {
                write!(f, "{slot} strand workspace={workspace} anchor={anchor} strand={strand}")
            }
            Self::StrandInteraction { slot, workspace, anchor, strand, time, row } => {
                write!(f, "{slot} strand interaction workspace={workspace} anchor={anchor} ")?;
                write!(f, "strand={strand} time={time} row={row}")
            }
            Self::Notable { slot, workspace, anchor, public, shelf, time, row } => {
                write!(f, "{slot} notable workspace={workspace} anchor={anchor} ")?;
                write!(f, "public={public} shelf={shelf:?} time={time} row={row}")
            }
            Self::OfThing { group, workspace, thing, tie, anchor, time, row } => {
                write!(f, "{group} of thing workspace={workspace} thing={thing} tie={tie:?} ")?;
                write!(f, "anchor={anchor} time={time} row={row}")
            }
            Self::Aliases { group, workspace } => {
                write!(f, "{group} aliases workspace={workspace}")
            }
            Self::Outbox { group, index, seq } => write!(f, "{group} outbox {index}.{seq}"),
            Self::Watermark { identity, from } => write!(f, "{identity} watermark of {from}"),
            Self::Identity { group, workspace, epoch, row } => {
                write!(f, "{group} graph workspace={workspace} epoch={epoch} {row:?}")
            }
            Self::Workspace { id } => write!(f, "registry workspace {id}"),
            Self::WorkspaceName { name } => write!(f, "registry workspace name {name}"),
            Self::AccessKey { digest } => write!(f, "registry access key {digest}"),
            Self::Setting { name } => write!(f, "registry setting {name}"),
            Self::Node { node } => write!(f, "registry node {node}"),
            Self::Source { workspace, source, node } => {
                write!(f, "registry source workspace={workspace} source={source} node={node}")
            }
            Self::Erasure { workspace, id } => {
                write!(f, "registry erasure workspace={workspace} id={id}")
            }
            Self::Fence { group } => write!(f, "{group} fence"),
            Self::Refolds { group } => write!(f, "{group} refolds"),
            Self::RefoldSums { group } => write!(f, "{group} refold sums"),
            Self::Slots { group } => write!(f, "{group} slots"),
            Self::Quotas { workspace } => write!(f, "registry quotas workspace={workspace}"),
            Self::StoredBytes { group, workspace } => {
                write!(f, "{group} stored bytes workspace={workspace}")
            }
            Self::FeedEntry { group, index } => write!(f, "node feed {group} {index}"),
            Self::FeedChange { workspace, group, index } => {
                write!(f, "node feed workspace={workspace} {group} {index}")
            }
            Self::FeedMark { time } => write!(f, "node feed at {time}"),
            Self::AuditRecord { workspace, class, time, id } => {
                write!(f, "registry audit record workspace={workspace} {class} time={time} ")?;
                write!(f, "id={id:016x}")
            }
            Self::AuditedCustomer { workspace, customer, time, id, class } => {
                write!(f, "registry audited customer workspace={workspace} customer={customer} ")?;
                write!(f, "time={time} id={id:016x} {class}")
            }
            Self::AuditExtent { workspace, class } => {
                write!(f, "registry audit extent workspace={workspace} {class}")
            }
            Self::Webhook { workspace, id } => {
                write!(f, "registry webhook workspace={workspace} id={id:016x}")
            }
            Self::Attempts { workspace, webhook } => {
                write!(f, "registry attempts workspace={workspace} webhook={webhook:016x}")
            }
            Self::Delivery { workspace, webhook } => {
                write!(f, "registry delivery workspace={workspace} webhook={webhook:016x}")
            }
            Self::Transitions { workspace, number } => {
                write!(f, "registry transitions workspace={workspace} number={number}")
            }
            Self::Subscription { workspace, webhook } => {
                write!(f, "registry subscription workspace={workspace} webhook={webhook:016x}")
            }
            Self::Standings { workspace, profile } => {
                write!(f, "registry standings workspace={workspace} profile={profile}")
            }
            Self::DeadLetter { workspace, webhook, number } => {
                write!(f, "registry dead letter workspace={workspace} webhook={webhook:016x} ")?;
                write!(f, "{number}")
            }
        }
    }
}
