//! Closing thanks: a text that only thanks or says goodbye, and needs no reply.
//!
//! Every word must be known. A doubt leaves the customer waiting, which costs an employee one look,
//! while a wrong guess would lose a request.
//!
//! A bare `OK` can accept an offer. It closes only after an agent has taken leave.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::{Deserialize, Serialize};

/// The words that thank or say goodbye.
const CLOSING: &str = "thanks thank thankyou thanx thx thnx thks ty tysm tyvm cheers appreciate \
    appreciated bye goodbye byebye danke dank dankeschön tschüss tschüs merci revoir gracias adiós \
    adios grazie arrivederci obrigado obrigada tchau bedankt dankjewel dankuwel tack tak takk \
    kiitos dziękuję dzięki děkuji díky teşekkürler teşekkür спасибо благодарю дякую ありがとう \
    ありがとうございます ありがとうございました 谢谢 谢谢你 謝謝 감사합니다 감사해요 감사드립니다 고맙습니다 고마워요 \
    수고하세요 شكرا شكراً agradeço remercie igualmente gleichfalls ebenfalls hetzelfde insgelijks \
    pareillement doei likewise equally";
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
    works wow you u your ahead beautiful efforts far going happy holidays job moment pleasant re \
    try welcome wish \
    alles antwort das die dir einen es euch freundlichen funktioniert für geklappt gut hat \
    herzlichen hilfe ihnen ihre info jetzt klar liebe mit nein noch prima schnelle schön schönen \
    sehr tag viele vielen \
    auch dann gern in ist nichts ordnung passt soweit war wars wäre weiter wochenende \
    aussi accord c ça ce est rien sera soirée tout \
    dat dag fijne goed het hoor nee niets oke oké top \
    bom boa certo dia eu isso mais mesmo nada não noite ótimo para que só também tarde tudo você \
    네 넵 아니요 아뇨 알겠습니다 없습니다 없어요 괜찮습니다 \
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
    excellent day|lovely day|beautiful day|pleasant day|nice evening|nice weekend|re welcome|\
    wish you|schönen tag|bonne journée|fijne dag|você também|vous aussi|ihnen auch|dir auch";
/// The pairs of fillers that complain or ask, also without a question mark.
const OBJECTIONS: &str = "for nothing|no help|no reply|no response|no update|no good|no info|\
    no information|no support|no service|nothing works|nothing worked|nothing helped|nothing helps|\
    nothing is|nothing was|need help|need assistance|need support|need a|need an|need the|need to|\
    need it|need this|need info|need information|need you|need your|need my|can you|can u|can i|\
    will you|will it|do you|do it|do that|did you|have you|is it|is that|help me|\
    update my|no one|got nothing|nichts funktioniert|funktioniert nichts|hat nichts|ist nichts|\
    est rien|wish to|wish it";
/// The words with which an agent takes leave, or asks whether anything is left.
const LEAVES: &str = "anything else|something else|any other question|further question|nice day|\
    good day|great day|wonderful day|lovely day|good night|great rest|take care|\
    excellent day|excellent evening|any further assistance|other issue|\
    goodbye|sonst noch|noch etwas|noch weitere|weitere fragen|schönen tag|schönen abend|\
    wiedersehen|autre chose|autres questions|bonne journée|bonne soirée|au revoir|algo más|\
    buen día|algo mais|mais alguma|ótimo dia|nog iets|iets anders|fijne dag|\
    fijne avond|qualcos'altro|buona giornata|좋은 하루|다른 문의|더 도와";
/// The end of an agent's text in which they stand.
const LEAVE_CHARS_MAX: usize = 160;
/// The fillers that agree or decline, and the longest text of them.
const ASSENTS: &str = "ok okay alright fine good great perfect no nope nothing super nein gut klar \
    prima passt ordnung non parfait accord bien perfecto vale perfetto não certo perfeito ótimo nee \
    oke oké goed top 네 넵 아니요 아뇨 알겠습니다 없습니다 없어요 괜찮습니다 好的";
const ASSENT_WORDS_MAX: usize = 6;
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

/// The meaning of a customer's text in which every word is known.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Courtesy {
    /// It thanks or says goodbye.
    Thanks,
    /// It only agrees or declines, as `OK` and `No, all good` do.
    Assent,
}

/// Whether an agent's text ends with a farewell, or with the offer of further help.
pub(crate) fn takes_leave(text: &str) -> bool {
    let start = text.char_indices().rev().nth(LEAVE_CHARS_MAX).map_or(0, |(place, _)| place);
    let end = text[start..].to_lowercase();
    LEAVES.split('|').any(|words| end.contains(words))
}

/// The courtesy in a text that has nothing else but names.
pub(crate) fn courtesy(text: &str) -> Option<Courtesy> {
    let is_letter = |letter: char| letter.is_alphanumeric() || letter == '\u{64b}';
    let words = text.split(|letter| !is_letter(letter)).filter(|word| !word.is_empty());
    let (mut closes, mut previous) =
        (text.trim().trim_end_matches(|c| ('🏻'..='🏿').contains(&c)) == "👍", "");
    let (mut names_left, mut count) = (0, 0);
    for given in words {
        count += 1;
        let Some((word, kind)) = WORDS.get_key_value(given.to_lowercase().as_str()) else {
            if names_left == 0 || !is_name(given) {
                return None;
            }
            (names_left, previous) = (names_left - 1, "");
            continue;
        };
        match PAIRS.get(&(previous, *word)) {
            // The pair can span two sentences, as in "All I need. You too!", and still waits.
            Some(false) => return None,
            Some(true) => closes = true,
            None => {}
        }
        if *kind == Word::Request {
            return None;
        }
        if *kind == Word::SignOff {
            let end = given.as_ptr().addr() - text.as_ptr().addr() + given.len();
            is_signature(&text[end..]).then_some(())?;
            break;
        }
        closes |= *kind == Word::Closing;
        // A name also follows "thank you", "thanks again" and "thanks for your help".
        let follows_thanks = names_left > 0 && matches!(*word, "you" | "again")
            || closes && matches!(*word, "help" | "reply" | "response" | "support" | "much");
        names_left = if *kind != Word::Filler || follows_thanks { NAME_WORDS_MAX } else { 0 };
        previous = word;
    }
    match count {
        _ if text.contains(['?', '？']) => None,
        _ if closes => Some(Courtesy::Thanks),
        // Many harmless words can make a request, and so can "help" or "hello" alone.
        1..=ASSENT_WORDS_MAX if text.split(|one| !is_letter(one)).any(is_assent) => {
            Some(Courtesy::Assent)
        }
        _ => None,
    }
}

fn is_assent(word: &str) -> bool {
    let word = word.to_lowercase();
    ASSENTS.split(' ').any(|known| known == word)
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
