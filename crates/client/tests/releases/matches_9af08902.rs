//! Matches without a wildcard for release 9af08902. A further variant fails the build.

use acquaint_api::profiles::FactStatement;

fn subjects(statement: FactStatement) -> Vec<String> {
    match statement {
        FactStatement::MustLink { a, b } | FactStatement::NeverLink { a, b } => vec![a, b],
        FactStatement::Block { key } | FactStatement::Split { key } => vec![key],
        FactStatement::RevokeMessage { key, message } => vec![key, message],
        FactStatement::Revoke { source }
        | FactStatement::RevokeStatements { source, effect: _ } => vec![source],
    }
}
