//! The bytes that many records have. Frozen: another dictionary needs another format.

/// Parts of rows, as they are encoded: a text follows its length.
const WORDS: &[&[u8]] = &[
    // Identifiers, and the members of messages.
    b"\x01\x07user_id",
    b"\x0Canonymous_id",
    b"\x09anonymous\x00\x02",
    b"\x05email\x04",
    b"\x05phone\x04",
    b"\x09firstName\x04",
    b"\x08lastName\x04",
    b"\x04name\x04",
    b"\x04city\x04",
    b"\x01\x07channel\x04\x03web",
    b"\x07library",
    b"\x04page",
    b"\x04path",
    b"\x05title",
    b"\x08referrer",
    b"\x03url\x04",
    b"https://www.",
    b"@gmail.com\x00\x00\x01\xFB",
    b"\x01\x01\x0EProduct Viewed\x03web\xFD",
    b"\x0FOrder Completed\x01\x01\xFD",
    b"\x08order_id\x04",
    b"\x0Aproduct_id\x04",
    b"\x08currency\x04\x03",
    b"\x05total",
    b"\x05price",
    b"\x0Fconversation_id\x04",
    b"\x09ticket_id\x04",
    b"\x04text\x04",
    // Rollups. A time of these decades ends with 3, 0, 0.
    b"\x04\x00\x01\x01\xFD",
    b"\x03\x00\x00\x00\x01\x03web\x01\x01\xFD",
    b"\x03\x00\x00\x00\x00\x01\x00\x01\x01\xFD",
    b"\x03\x00\x00\x01\xFD",
    b"\x03\x00\x00\xFD",
    // Vertices: the start of rows, and the key of the days of a login.
    b"\x01\x00\x02d\x00",
    b"\x01\x00\x01\x01\x00\x01\x00\x00",
    b"\x01\x00\x06\x01\x00\x00\x01\xFB",
    b"\x01f\x11h\x6C\x62\x27\x2E\x07\xBB\x01\x42\x62\xB8\x21\x75\x62\x95\xC5\x8D",
    b"h\x004\x01\x00\x09",
    b"\x01\x00i0",
    &[0; 23],
];

/// The size that a place of one byte reaches.
pub(super) const DICTIONARY_BYTES: usize = 512;

/// The words, each at an even place, and zeros after them.
pub(super) static DICTIONARY: [u8; DICTIONARY_BYTES] = {
    let (mut bytes, mut end, mut word) = ([0; DICTIONARY_BYTES], 0, 0);
    while word < WORDS.len() {
        let place = bytes.split_at_mut(end).1.split_at_mut(WORDS[word].len()).0;
        place.copy_from_slice(WORDS[word]);
        end += WORDS[word].len().next_multiple_of(2);
        word += 1;
    }
    bytes
};
