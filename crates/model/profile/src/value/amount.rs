//! Amounts of money as shops format them for their readers.
//!
//! An amount is only read if it has one meaning. `1.000` is a thousand in Germany and one in a
//! program, so it is refused.

use super::{Currency, Money, Value, decimal::Decimal};

/// An amount, and the currency that its text names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Amount {
    pub(crate) money: Money,
    pub(crate) currency: Option<Currency>,
}

/// The longest text that a condition reads as a number.
const NUMBER_BYTES_MAX: usize = 64;

/// Marks of currencies. `None` marks several currencies.
const MARKS: [(&str, Option<&str>); 31] = [
    ("US$", Some("USD")),
    ("CA$", Some("CAD")),
    ("AU$", Some("AUD")),
    ("NZ$", Some("NZD")),
    ("HK$", Some("HKD")),
    ("MX$", Some("MXN")),
    ("R$", Some("BRL")),
    ("S$", None),
    ("C$", None),
    ("A$", None),
    ("$", None),
    ("€", Some("EUR")),
    ("£", None),
    ("¥", None),
    ("￥", None),
    ("₹", Some("INR")),
    ("₩", Some("KRW")),
    ("₽", Some("RUB")),
    ("₺", Some("TRY")),
    ("₴", Some("UAH")),
    ("₪", Some("ILS")),
    ("₫", Some("VND")),
    ("₱", Some("PHP")),
    ("฿", Some("THB")),
    ("₦", Some("NGN")),
    ("zł", Some("PLN")),
    ("Kč", Some("CZK")),
    ("Ft", Some("HUF")),
    ("kr.", None),
    ("kr", None),
    ("Fr.", Some("CHF")),
];

/// The codes that are read in an amount. Other letters may be a unit.
const CODES: &str = "AED ARS AUD BGN BHD BRL CAD CHF CLP CNY COP CZK DKK EGP EUR GBP HKD HUF IDR \
                     ILS INR ISK JOD JPY KES KRW KWD MAD MXN MYR NGN NOK NZD OMR PEN PHP PKR PLN \
                     QAR RON RSD RUB SAR SEK SGD THB TND TRY TWD UAH USD VND XOF ZAR";

impl Amount {
    /// Whether it can be in the currency of its message. An amount in euros is none in dollars.
    pub(crate) fn fits(&self, stated: Option<Currency>) -> bool {
        stated.is_none() || self.currency.is_none_or(|own| Some(own) == stated)
    }

    /// Reads a number, or text with a number and a mark or code of its currency on either side.
    pub(crate) fn parse(value: &Value) -> Option<Self> {
        let Value::String(text) = value else {
            return Some(Amount { money: Money::parse(value)?, currency: None });
        };
        let (signed, currency) = number_and_currency(text)?;
        Some(Amount { money: Money::parse(&Value::Decimal(signed))?, currency })
    }
}

impl Value {
    /// The number that it is, or that it spells as an amount with one meaning.
    pub fn to_number(&self) -> Option<Self> {
        match self {
            Self::Int(_) | Self::Decimal(_) => Some(self.clone()),
            Self::String(text) if text.len() <= NUMBER_BYTES_MAX => {
                let (number, _) = number_and_currency(text)?;
                Some(Decimal::parse(&number)?.to_value())
            }
            _ => None,
        }
    }
}

/// The number of a text in the notation of [`Decimal`], and the currency that the text names.
fn number_and_currency(text: &str) -> Option<(String, Option<Currency>)> {
    let mut currency = None;
    let (mut is_negative, mut rest) = sign(text.trim());
    while let Some((mark, inner)) = mark(rest) {
        if mark.is_some() && currency.is_some() && mark != currency {
            return None;
        }
        currency = currency.or(mark);
        rest = inner.trim();
    }
    if !is_negative {
        (is_negative, rest) = sign(rest);
    }
    let number = plain_number(rest)?;
    let signed = if is_negative { format!("-{number}") } else { number };
    Some((signed, currency))
}

/// Whether a minus sign is at the start, and the text after the sign.
fn sign(text: &str) -> (bool, &str) {
    match text.strip_prefix(['-', '−']) {
        Some(rest) => (true, rest.trim_start()),
        None => (false, text.strip_prefix('+').unwrap_or(text)),
    }
}

/// The currency of a mark or code at the start or the end, and the text without it.
fn mark(text: &str) -> Option<(Option<Currency>, &str)> {
    for (mark, code) in MARKS {
        if let Some(rest) = text.strip_prefix(mark).or_else(|| text.strip_suffix(mark)) {
            return Some((code.and_then(Currency::parse), rest));
        }
    }
    let is_code = |code: &str| CODES.split(' ').any(|known| known.eq_ignore_ascii_case(code));
    let front = text.split_at_checked(3);
    let back = text.len().checked_sub(3).and_then(|at| text.split_at_checked(at));
    let sides = [front, back.map(|(rest, code)| (code, rest))];
    let (code, rest) = sides.into_iter().flatten().find(|(code, _)| is_code(code))?;
    Some((Currency::parse(code), rest))
}

/// The number in the notation of [`Decimal`], if its separators have one meaning.
fn plain_number(text: &str) -> Option<String> {
    if text.contains(['e', 'E']) {
        return Decimal::parse(text).map(|_| text.to_owned());
    }
    // Dashes in place of cents: `49,-`.
    let text = match text.trim_end_matches(['-', '–', '—']) {
        whole if whole.len() < text.len() => whole.strip_suffix([',', '.'])?,
        _ => text.strip_suffix('.').unwrap_or(text),
    };
    let (mut groups, mut separators) = (vec![String::new()], Vec::new());
    for character in text.chars() {
        match character {
            '0'..='9' => groups.last_mut()?.push(character),
            '.' | ',' => separators.push(character),
            ' ' | '\u{a0}' | '\u{2009}' | '\u{202f}' => separators.push(' '),
            '\'' | '’' => separators.push('\''),
            _ => return None,
        }
        if !character.is_ascii_digit() {
            groups.push(String::new());
        }
    }
    let last = separators.last().copied();
    let is_repeated = separators.iter().filter(|one| Some(**one) == last).count() > 1;
    let fraction = match last {
        Some('.' | ',') if !is_repeated => groups.pop().filter(|_| separators.pop().is_some()),
        _ => None,
    };
    if !separators.is_empty() {
        let is_uniform = separators.windows(2).all(|pair| pair[0] == pair[1]);
        if !is_uniform || !are_thousands(&groups) {
            return None;
        }
    }
    let whole = groups.concat();
    let may_be_thousands = separators.is_empty() && (1..=3).contains(&whole.len());
    match fraction {
        Some(fraction) if fraction.is_empty() => None,
        Some(fraction) if may_be_thousands && fraction.len() == 3 && !whole.starts_with('0') => {
            None
        }
        Some(fraction) => Some(format!("0{whole}.{fraction}")),
        None => Some(whole).filter(|whole| !whole.is_empty()),
    }
}

/// Whether digits are grouped by thousands, as in `1 234 567`, or as in India, `12,34,567`.
fn are_thousands(groups: &[String]) -> bool {
    let [first, middle @ .., last] = groups else {
        return false;
    };
    let is_grouped = |length| {
        (1..=length).contains(&first.len()) && middle.iter().all(|group| group.len() == length)
    };
    last.len() == 3 && (is_grouped(3) || is_grouped(2))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Option<String> {
        let Amount { money, currency } = Amount::parse(&Value::String(text.to_owned()))?;
        Some(currency.map_or(money.to_string(), |currency| format!("{money} {currency}")))
    }

    #[test]
    fn an_amount_with_one_meaning_is_read() {
        for (text, expected) in [
            ("49.90", "49.90"),
            ("$99.90", "99.90"),
            ("1,000.50", "1000.50"),
            ("12,50", "12.50"),
            ("1.000,50 €", "1000.50 EUR"),
            ("USD 49.90", "49.90 USD"),
            ("49.90usd", "49.90 USD"),
            ("US$ 1,234.5 USD", "1234.50 USD"),
            ("-$5", "-5.00"),
            ("€ -5,00", "-5.00 EUR"),
            ("1 000,50", "1000.50"),
            ("1\u{202f}000\u{a0}€", "1000.00 EUR"),
            ("CHF 1'234.50", "1234.50 CHF"),
            ("1,234,567", "1234567.00"),
            ("1.234.567,891", "1234567.891"),
            ("₹12,34,567.00", "1234567.00 INR"),
            ("49,- €", "49.00 EUR"),
            ("0.125", "0.125"),
            ("0,5", "0.50"),
            (".5", "0.50"),
            ("1234.567", "1234.567"),
            ("1.2345", "1.2345"),
            ("1e3", "1000.00"),
            ("5.", "5.00"),
            ("0", "0.00"),
            ("100 kr", "100.00"),
            ("R$ 10,00", "10.00 BRL"),
        ] {
            assert_eq!(read(text).as_deref(), Some(expected), "{text}");
        }
    }

    #[test]
    fn an_amount_with_several_meanings_is_refused() {
        for text in [
            "1.000",
            "1,000",
            "€ 12.345",
            "12,345",
            "12 50",
            "1,00,0",
            "1.000.50",
            "1,000,50",
            "1,000.50.10",
            "1.000 50",
            "1'000,500'000",
            "",
            " ",
            "€",
            "-",
            ",",
            "a lot",
            "10%",
            "49.90 pcs",
            "€5 USD",
            "5-10",
            "5.00-",
            "10 EUR 20",
            "1e30",
            "NaN",
            "--5",
            "1/2",
            "٤٩",
        ] {
            assert_eq!(read(text), None, "{text}");
        }
    }
}
