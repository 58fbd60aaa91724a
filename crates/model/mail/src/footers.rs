//! The footers that lists, mail programs and companies add below the sender's words.

/// The starts of the lines in the footer of a list.
const OF_LISTS: [&str; 2] = ["to unsubscribe", "you received this message because"];
/// The starts of the last line that a program adds.
const OF_PROGRAMS: &str = "sent from my iphone|sent from my ipad|sent from my samsung|\
    sent from my galaxy|sent from my android|sent from outlook|sent from mail for windows|\
    sent from yahoo mail|sent with proton|get outlook for |von meinem iphone|von meinem ipad|\
    gesendet von outlook|envoyé de mon iphone|envoyé de mon ipad|enviado desde mi iphone|\
    inviato da iphone|verstuurd vanaf mijn iphone|[[alternative html version deleted]]";
/// The starts of a notice of confidentiality, and the two kinds of word that it has.
const NOTICES: &str = "this e-mail|this email|this message|this communication|the information|\
                       confidentiality|disclaimer|diese e-mail|diese nachricht";
const SECRET: [&str; 2] = ["confidential", "vertraulich"];
const ADDRESSED: [&str; 4] = ["intended recipient", "intended solely", "intended only", "adressat"];
/// The lines of a footer that are read.
const FOOTER_LINES: usize = 6;
/// The words of a model's name after such a start.
const MODEL_WORDS_MAX: usize = 3;

/// Whether the lines begin with the footer of a list, or with a notice of confidentiality.
/// Without words above them, they can be the sender's own, unless they tell where to unsubscribe.
pub(crate) fn begins_footer(lines: &[&str], has_words: impl Fn() -> bool) -> bool {
    let first = lines[0].trim().to_lowercase();
    let block = || {
        let own = lines.iter().take(FOOTER_LINES).filter(|line| !line.starts_with('>'));
        Vec::from_iter(own.map(|line| line.trim().to_lowercase()))
    };
    if is_separator(&first) {
        let is_of_list = |line: &String| {
            line.contains("/listinfo/") || OF_LISTS.iter().any(|start| line.starts_with(start))
        };
        let has_place = |line: &String| line.contains('@') || line.contains("://");
        return block().iter().any(|line| is_of_list(line) && (has_place(line) || has_words()));
    }
    NOTICES.split('|').any(|start| first.starts_with(start)) && has_words() && {
        // The sender's own sentence can begin in the same way, above a notice.
        let paragraph = block().into_iter().take_while(|line| !line.is_empty());
        let text = Vec::from_iter(paragraph).join(" ");
        let has = |words: &[&str]| words.iter().any(|word| text.contains(word));
        has(&SECRET) && has(&ADDRESSED)
    }
}

/// Whether a last line has no words of the sender: it is empty, drawn, or that of a program.
pub(crate) fn is_trailer(line: &str) -> bool {
    let text = line.to_lowercase();
    let is_model = |rest: &str| {
        rest.split_whitespace().count() <= MODEL_WORDS_MAX
            && !rest.contains(". ")
            && !rest.contains(',')
    };
    let mut rests = OF_PROGRAMS.split('|').filter_map(|start| text.strip_prefix(start));
    line.is_empty() || is_separator(line) || rests.any(is_model)
}

fn is_separator(line: &str) -> bool {
    !line.is_empty() && line.chars().all(|c| matches!(c, '_' | '-' | '='))
}
