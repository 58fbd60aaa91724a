//! The words of opt-outs in English, German, French, Spanish, Portuguese, Italian and Dutch.

use std::sync::LazyLock;

/// A set of media. An empty one means that none is named.
pub(super) type Media = u8;

pub(super) const SMS: Media = 1;
pub(super) const WHATSAPP: Media = 2;
pub(super) const EMAIL: Media = 4;
pub(super) const PHONE: Media = 8;

/// The part that a word can have in an opt-out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Word {
    Stop,
    /// It asks for nothing else, as `unsubscribe`.
    Unsubscribe,
    Cancel,
    /// It is a keyword if it stands alone, as `end`.
    End,
    Remove,
    RemoveMe,
    /// The negation of a verb. It gives an order.
    Dont,
    No,
    More,
    Want,
    Send,
    Receive,
    /// A kind of message, or the verb for it.
    Medium(Media),
    List,
    Consent,
    Number,
    WrongNumber,
    /// It begins the instruction in a footer, which a customer only quotes.
    Click,
    /// These have a meaning only in the pairs of [`Word::before`].
    Do,
    Opt,
    Out,
    Leave,
    Alone,
    Why,
    Wrong,
    I,
    Me,
    All,
    /// It changes no request, as `please`.
    Filler,
    Other,
}

/// The words in lower case and without accents. An apostrophe divides a word.
const WORDS: &[(Word, &str)] = &[
    (
        Word::Stop,
        "stop stopp stoppen quit cease revoke arret arrete arreter arretez cessez pare parar paren parem \
         deja dejen dejar detener basta smetti smettete aufhoren стоп",
    ),
    (
        Word::Unsubscribe,
        "unsubscribe unsub unsuscribe unsubcribe unsubscibe optout stopall abbestellen austragen \
         desabonner desabonnez desabonnement desinscrire desinscrivez desinscription desuscribir \
         desuscribirme descadastrar descadastre disiscrivimi disiscrivermi uitschrijven \
         отписаться 退订 配信停止",
    ),
    (Word::Cancel, "cancel cancelar annuler abmelden afmelden"),
    (Word::End, "end ende fin baja alto sair"),
    (
        Word::Remove,
        "remove delete erase take lose withdraw entfernen loschen streichen nehmen \
         widerrufe retirez supprimez darme denme eliminen borren quiten remova rimuovete verwijder",
    ),
    (Word::Dont, "don dont"),
    (Word::No, "no not never nicht kein keine keinen keinerlei nie ne pas nao non geen niet"),
    (Word::More, "more anymore again further longer mehr weitere weiteren plus mas mais piu meer"),
    (
        Word::Want,
        "want wish mochte wunsche veux souhaite quiero deseo quero voglio desidero wil wens",
    ),
    (
        Word::Send,
        "send sending schicken senden zusenden envoyer envoyez enviar enviarme envien envie mandar \
         mandarme manden mande inviare inviarmi mandarmi sturen stuur",
    ),
    (
        Word::Receive,
        "receive receiving get getting erhalten bekommen recevoir recibir receber ricevere \
         ontvangen hear",
    ),
    (Word::Medium(SMS), "text texts texting txt txts txting sms textos"),
    (Word::Medium(WHATSAPP), "whatsapp whatsapps"),
    (
        Word::Medium(EMAIL),
        "email emails emailing mail mails mailings newsletter newsletters courriels correos \
         nieuwsbrief",
    ),
    (
        Word::Medium(PHONE),
        "call calls calling phone phoning anrufe anrufen rufen appeler appels llamar llamarme \
         llamen llamadas ligar chiamare chiamarmi bellen",
    ),
    (
        Word::Medium(0),
        "message messages messaging msg msgs contact contacted contacting communication \
         communications marketing promotion promotions promotional promo promos offers ads \
         advertising spam spamming bothering harassing werbung nachrichten kontaktieren schreiben \
         contacter publicite pub mensajes publicidad promociones escribirme mensagens promocoes \
         messaggi pubblicita berichten reclame",
    ),
    (Word::List, "list lists database subscription verteiler liste lista listas lijst"),
    (Word::Consent, "consent einwilligung consentement consentimiento"),
    (Word::Number, "number nummer numero"),
    (Word::Click, "click reply press tap klicken cliquez"),
    (Word::Do, "do"),
    (Word::Opt, "opt opting"),
    (Word::Out, "out"),
    (Word::Leave, "leave"),
    (Word::Alone, "alone"),
    (Word::Why, "why"),
    (Word::Wrong, "wrong"),
    (Word::I, "i"),
    (Word::Me, "me us mich moi mij"),
    (Word::All, "all"),
    (
        Word::Filler,
        "please pls plz kindly thanks thank thx ty you u your ur my our the a an this that these \
         those it them any anything to from off of with by and or now just ever can could would \
         will d t m like be immediately asap ok okay hi hello yes mailing damn stupid annoying \
         fucking bitte danke ich sie mir ihre ihren ihrem ihrer meine den dem die vom von aus zu \
         und je de des du la le les vos votre s il vous plait svp merci por favor gracias su sus \
         mi los las ya obrigado obrigada da per favore grazie di dalla ik van uw graag e \
         said told asked already ve",
    ),
];

/// The words in the order of their keys.
static SORTED: LazyLock<Vec<(u128, Word)>> = LazyLock::new(|| {
    let keyed = |(word, spellings): &'static (Word, &str)| {
        spellings.split_whitespace().map(|spelling| (key(spelling), *word))
    };
    let mut sorted = Vec::from_iter(WORDS.iter().flat_map(keyed));
    sorted.sort_by_key(|(key, _)| *key);
    debug_assert!(sorted.is_sorted_by(|a, b| a.0 < b.0), "a word has two parts");
    sorted
});

impl Word {
    pub(super) fn of(spelling: &str) -> Self {
        let found = SORTED.binary_search_by_key(&key(spelling), |(key, _)| *key);
        found.map_or(Self::Other, |place| SORTED[place].1)
    }

    /// The one word that this one makes with the next.
    pub(super) fn before(self, next: Self) -> Option<Self> {
        Some(match (self, next) {
            (Self::Opt, Self::Out) | (Self::Leave, Self::Alone) => Self::Unsubscribe,
            (Self::Remove, Self::Me) => Self::RemoveMe,
            (Self::Do, Self::No) => Self::Dont,
            (Self::Medium(PHONE), Self::Number) => Self::Number,
            (Self::Wrong, Self::Number) => Self::WrongNumber,
            // "Why don't you call me" and "no I want texts" ask for the opposite.
            (Self::Why, Self::Dont) => Self::Other,
            (Self::No, Self::I) => Self::Filler,
            // A wish list
            (Self::Want, Self::List) => Self::Other,
            _ => return None,
        })
    }

    /// Whether a request means the same without it.
    pub(super) fn is_filler(self) -> bool {
        matches!(self, Self::Filler | Self::I | Self::Me | Self::All | Self::Out)
    }

    /// Whether it is about something else.
    pub(super) fn is_other(self) -> bool {
        use Word::{Alone, Click, Do, Leave, Opt, Other, Why, Wrong};
        matches!(self, Other | Click | Do | Opt | Leave | Alone | Why | Wrong)
    }
}

/// Whether a character is a part of a word. An accent can follow its letter as a character.
pub(super) fn is_letter(character: char) -> bool {
    character.is_alphanumeric() || is_accent(character)
}

fn is_accent(character: char) -> bool {
    ('\u{300}'..='\u{36f}').contains(&character)
}

/// The last 16 bytes of a word in its plain form. Every text is read, so this allocates nothing.
fn key(spelling: &str) -> u128 {
    let add = |key: u128, byte: u8| key << 8 | u128::from(byte);
    if spelling.is_ascii() {
        return spelling.bytes().map(|byte| byte.to_ascii_lowercase()).fold(0, add);
    }
    let letters = spelling.chars().flat_map(char::to_lowercase).filter(|one| !is_accent(*one));
    letters.map(plain).fold(0, |key, letter| letter.encode_utf8(&mut [0; 4]).bytes().fold(key, add))
}

fn plain(letter: char) -> char {
    match letter {
        'à'..='å' => 'a',
        'ç' => 'c',
        'è'..='ë' => 'e',
        'ì'..='ï' => 'i',
        'ñ' => 'n',
        'ò'..='ö' => 'o',
        'ù'..='ü' => 'u',
        other => other,
    }
}
