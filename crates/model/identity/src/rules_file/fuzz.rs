//! Fuzz target: the text of a rules file.

use acquaint_fuzz::Target;

use super::STANDARD_RULES;
use crate::model::Rules;

const NAMESPACES: [(&str, bool); 4] =
    [("user_id", true), ("email", false), ("phone", false), ("anonymous_id", false)];

#[test]
fn rules_files() {
    let corpus = [
        STANDARD_RULES,
        "[ratios]\nowner_dominance = 2\n[kinds.mailbox.neighbours_max]\nbrowser = 50\n",
        "[namespaces]\nemail = \"phone\"\n[tiers.account]\nmailbox = 7\n",
        "[kinds.phone]\nalso_blocked = [\"+15555555555\"]\nalso_blocked_patterns = [\"^.1800\"]\n",
        "[nicknames]\nalso_groups = [[\"johann\", \"hans\"]]\n[names]\nalso_titles = [\"ing\"]\n",
    ];
    Target::new("rules files", corpus, 1_000).test(|input| {
        let rules = Rules::parse(&String::from_utf8_lossy(input), &NAMESPACES);
        if let Ok(rules) = &rules {
            assert_eq!(rules.changes_to(rules), []);
        }
        rules.is_ok()
    });
}
