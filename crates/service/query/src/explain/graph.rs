//! The identity graph of one customer.

use acquaint_api::ProfileKey;
use acquaint_api::profiles::{GraphBody, GraphNodeBody, OmittedBody, Share};
use acquaint_customer_view::{ReadContext, profile_id};
use acquaint_error::Error;
use acquaint_identity::{Scope, SubgraphVertex};

use super::link_body::{self, in_links, refusals_withheld};

/// The graph of the customer with this key.
pub(crate) fn graph(context: &ReadContext<'_>, key: &ProfileKey) -> Result<GraphBody, Error> {
    let view = context.profile(key)?;
    let disclosed = context.disclosed(&view)?;
    let mut body = GraphBody {
        id: profile_id(view.canonical),
        withheld: disclosed.withheld(in_links, false),
        pending: view.pending,
        own_messages_only: context.is_own_only(&view),
        claims: context.claim_ids(&view),
        ..GraphBody::default()
    };
    if !disclosed.shows_links() {
        return Ok(body);
    }
    let mut subgraph = context.resolve(|resolver| resolver.subgraph(&view))?;
    let is_narrowed = context.is_narrowed(&view);
    let is_shown = |end| !is_narrowed || view.members.iter().any(|member| member.vertex == end);
    if body.own_messages_only || !disclosed.shows_others() {
        // The other ends of refused links are other customers.
        subgraph.refused.clear();
        subgraph.refused_omitted = 0;
        subgraph.vertices.retain(|vertex| vertex.scope.is_some());
        body.withheld.extend((!disclosed.shows_others()).then(refusals_withheld));
    }
    body.refusals_omitted = subgraph.refused_omitted.into();
    body.truncated = view.truncated || subgraph.unlinked;
    body.nodes = subgraph.vertices.iter().map(|one| node(context, one)).collect();
    let links = subgraph.links.iter().enumerate();
    for (number, step) in links.filter(|(_, step)| is_shown(step.from) && is_shown(step.to)) {
        let weakest = subgraph.weakest == Some(number);
        body.links.push(link_body::accepted(context, step, weakest)?);
    }
    for refused in &subgraph.refused {
        body.refusals.push(link_body::refused(context, refused)?);
    }
    let omitted = subgraph.omitted.iter();
    body.omitted = omitted
        .map(|(rank, count)| OmittedBody {
            namespace: context.namespace(rank.0).to_owned(),
            layer: context.serving_rules().rules.namespace(*rank).layer,
            count: (*count).into(),
        })
        .collect();
    Ok(body)
}

fn node(context: &ReadContext<'_>, node: &SubgraphVertex) -> GraphNodeBody {
    let namespace = context.namespace(node.rank.0);
    let key = context.label(node.vertex, node.rank, &node.key);
    GraphNodeBody {
        value: key[namespace.len() + 1..].to_owned(),
        key,
        namespace: namespace.to_owned(),
        layer: context.serving_rules().rules.namespace(node.rank).layer,
        share: match &node.scope {
            Some(Scope::All) => Share::All,
            Some(Scope::Days(_) | Scope::Except(_)) => Share::Days,
            Some(Scope::Strands) => Share::Strands,
            None => Share::None,
        },
    }
}
