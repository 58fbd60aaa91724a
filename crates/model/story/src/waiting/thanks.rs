//! Closing thanks: a text that only thanks or says goodbye, and needs no reply.
//!
//! Every word must be known. A doubt leaves the customer waiting, which costs an employee one look,
//! while a wrong guess would lose a request.

use std::collections::BTreeMap;
use std::sync::LazyLock;

/// The words that thank or say goodbye.
const CLOSING: &str = "thanks thank thankyou thanx thx thnx thks ty tysm tyvm cheers appreciate \
    appreciated bye goodbye byebye danke dank dankeschön tschüss tschüs merci revoir gracias adiós \
    adios grazie arrivederci obrigado obrigada tchau bedankt dankjewel dankuwel tack tak takk \
    kiitos dziękuję dzięki děkuji díky teşekkürler teşekkür спасибо благодарю дякую ありがとう \
    ありがとうございます ありがとうございました 谢谢 谢谢你 謝謝 감사합니다 شكرا شكراً";
/// The words after which a signature follows.
const SIGN_OFFS: &str = "regards sincerely grüße grüßen gruß grüsse mfg cordialement saludos \
    saluti cumprimentos groet groeten hälsningar hilsen pozdrawiam";
/// The words after which a name can follow, like all closing ones.
const GREETINGS: &str = "hi hello hey dear hallo bonjour hola ciao";
/// The words that add nothing to thanks. "Yes" and "please" are none: they can accept an offer.
const FILLERS: &str = "a again ah all alright also always amazing an and anyway as assistance \
    assisting awesome be been best brilliant can cool d day did do does else enjoy evening \
    everything excellent explanation fantastic fast fine fixed for good got great guys have help \
    helped helpful helping helps i info information is it its just kind kindly know letting ll look \
    lot lots love lovely m many me much my need needed nice night no nope nothing now of oh ok okay \
    one patience perfect perfectly prompt quick quickly really reply response rest right s same \
    service should so solved sounds super support take care that thats the then think this time to \
    today too understand understood update ve very warm was weekend well will wonderful worked \
    works wow you u your \
    alles antwort das die dir einen es euch freundlichen funktioniert für geklappt gut hat \
    herzlichen hilfe ihnen ihre info jetzt klar liebe mit nein noch prima schnelle schön schönen \
    sehr tag viele vielen \
    aide au beaucoup bien bonne journée non parfait pour réponse très votre vous \
    ayuda bueno la mil muchas perfecto por su todo tu un vale \
    aiuto mille perfetto per tante ajuda muito pela perfeito \
    hartelijk je met voor vriendelijke wel mycket så mange tusen paljon bardzo ederim çok большое \
    вам хорошо 好的";
/// The words that are no names, also with a capital letter.
const REQUESTS: &str = "cancel refund return broken damaged still not never missing wrong late but \
    please urgent stop unsubscribe yes send call where when why how what waiting order invoice \
    bitte aber nicht ja";
/// The pairs of fillers that say goodbye.
const FAREWELLS: &str = "you too|u too|take care|s all|thats all|is all|be all|was all|s it|\
    thats it|be it|nothing else|nice day|good day|great day|wonderful day|good night|good one|\
    schönen tag|bonne journée";
/// The pairs of fillers that complain or ask, also without a question mark.
const OBJECTIONS: &str = "for nothing|no help|no reply|no response|no update|no good|no info|\
    no information|no support|no service|nothing works|nothing worked|nothing helped|nothing helps|\
    nothing is|nothing was|need help|need assistance|need support|need a|need an|need the|need to|\
    need it|need this|need info|need information|need you|need your|need my|can you|can u|can i|\
    will you|will it|do you|do it|do that|did you|have you|is it|is that|help me|\
    update my|no one|got nothing";
/// The longest name, and the longest signature.
const NAME_WORDS_MAX: usize = 2;
const SIGNATURE_WORDS_MAX: usize = 30;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Word {
    Closing,
    SignOff,
    Greeting,
    Filler,
    Request,
}

static WORDS: LazyLock<BTreeMap<&str, Word>> = LazyLock::new(|| {
    let lists = [
        (FILLERS, Word::Filler),
        (REQUESTS, Word::Request),
        (GREETINGS, Word::Greeting),
        (SIGN_OFFS, Word::SignOff),
        (CLOSING, Word::Closing),
    ];
    let each = |(list, kind): (&'static str, Word)| list.split(' ').map(move |word| (word, kind));
    lists.into_iter().flat_map(each).collect()
});

static PAIRS: LazyLock<BTreeMap<(&str, &str), bool>> = LazyLock::new(|| {
    let each = |(list, closes): (&'static str, bool)| {
        list.split('|').filter_map(move |pair| Some((pair.split_once(' ')?, closes)))
    };
    [(FAREWELLS, true), (OBJECTIONS, false)].into_iter().flat_map(each).collect()
});

/// Whether a text has nothing but thanks, a farewell and names.
pub(crate) fn is_thanks(text: &str) -> bool {
    let is_letter = |letter: char| letter.is_alphanumeric() || letter == '\u{64b}';
    let words = text.split(|letter| !is_letter(letter)).filter(|word| !word.is_empty());
    let (mut closes, mut previous) =
        (text.trim().trim_end_matches(|c| ('🏻'..='🏿').contains(&c)) == "👍", "");
    let mut names_left = 0;
    for given in words {
        let Some((word, kind)) = WORDS.get_key_value(given.to_lowercase().as_str()) else {
            if names_left == 0 || !is_name(given) {
                return false;
            }
            (names_left, previous) = (names_left - 1, "");
            continue;
        };
        match PAIRS.get(&(previous, *word)) {
            // The pair can span two sentences, as in "All I need. You too!", and still waits.
            Some(false) => return false,
            Some(true) => closes = true,
            None => {}
        }
        if *kind == Word::Request {
            return false;
        }
        if *kind == Word::SignOff {
            let end = given.as_ptr().addr() - text.as_ptr().addr() + given.len();
            closes &= is_signature(&text[end..]);
            break;
        }
        closes |= *kind == Word::Closing;
        // A name also follows "thank you" and "thanks again".
        let follows_thanks = names_left > 0 && matches!(*word, "you" | "again");
        names_left = if *kind != Word::Filler || follows_thanks { NAME_WORDS_MAX } else { 0 };
        previous = word;
    }
    closes && !text.contains(['?', '？'])
}

fn is_name(word: &str) -> bool {
    let mut letters = word.chars();
    letters.next().is_some_and(char::is_uppercase) && letters.all(char::is_lowercase)
}

/// Whether the text after a sign-off is short, and has neither a sentence nor a postscript.
fn is_signature(text: &str) -> bool {
    let words =
        text.split_whitespace().map(|word| word.trim_matches(|c: char| !c.is_alphanumeric()));
    let words = Vec::from_iter(words.filter(|word| !word.is_empty()).take(SIGNATURE_WORDS_MAX + 1));
    let is_plain = |word: &&str| word.chars().all(char::is_lowercase);
    let asks = |word: &&str| {
        let word = word.to_lowercase();
        matches!(word.as_str(), "ps" | "p.s") || WORDS.get(word.as_str()) == Some(&Word::Request)
    };
    words.len() <= SIGNATURE_WORDS_MAX
        // "With regards to my order" is no sign-off.
        && !words.first().is_some_and(is_plain)
        && !words.windows(3).any(|run| run.iter().all(is_plain))
        && !words.iter().any(asks)
}
