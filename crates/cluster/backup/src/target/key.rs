//! The key of a backup, and the sealed form of an object.
//!
//! ```text
//! "ACQB" 1 │ key id (8) │ salt (32) │ length (4) │ LZ4 block under AES-256-GCM │ tag (16)
//! ```
//!
//! - Each object has its own key, derived from the salt by HKDF-SHA256. So its nonce is constant.
//! - The tag covers the name and the length: an object cannot stand in for another one.
//! - Nothing is decompressed before it is authenticated.

use std::fs::{File, OpenOptions};
use std::io::{Read, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use data_encoding::HEXLOWER_PERMISSIVE as HEX;
use lz4_flex::block::{compress_into, decompress_into, get_maximum_output_size};
use ring::aead::{AES_256_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use ring::{hkdf, hmac};

use crate::Error;

const MAGIC: &[u8; 5] = b"ACQB\x01";

/// The part of a key file that is read.
const FILE_BYTES_MAX: u64 = 1_024;

/// The secret that encrypts a backup.
#[derive(Clone)]
pub struct BackupKey(pub(crate) [u8; 32]);

impl BackupKey {
    /// Writes a new key to a file that only its owner can read. The file must not exist.
    pub fn create(path: &Path) -> Result<Self, Error> {
        let key = Self(rand::random());
        let write = || {
            let mut file =
                OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)?;
            writeln!(file, "{}", HEX.encode(&key.0))?;
            file.sync_all()?;
            File::open(path.with_file_name("."))?.sync_all()
        };
        write().map_err(Error::io("create the key file", path))?;
        Ok(key)
    }

    /// Reads a key file.
    pub fn read(path: &Path) -> Result<Self, Error> {
        let mut text = Vec::new();
        let read =
            File::open(path).and_then(|file| file.take(FILE_BYTES_MAX).read_to_end(&mut text));
        read.map_err(Error::io("read the key file", path))?;
        let bytes = HEX.decode(text.trim_ascii()).ok().and_then(|bytes| bytes.try_into().ok());
        bytes.map(Self).ok_or_else(|| {
            Error::Refused(format!(
                "invalid key file {}: expected 64 hexadecimal digits, as `acquaint backup key` \
                 writes them",
                path.display()
            ))
        })
    }

    /// Compresses and encrypts the content of an object.
    pub(crate) fn seal(&self, name: &str, plain: &[u8]) -> Vec<u8> {
        self.seal_with(rand::random(), name, plain)
    }

    /// The same with a given salt, which must never be used twice.
    pub(crate) fn seal_with(&self, salt: [u8; 32], name: &str, plain: &[u8]) -> Vec<u8> {
        let length = u32::try_from(plain.len()).expect("a page is bounded").to_be_bytes();
        let mut sealed = [&MAGIC[..], &self.id(), &salt, &length].concat();
        let start = sealed.len();
        sealed.resize(start + get_maximum_output_size(plain.len()), 0);
        let size = compress_into(plain, &mut sealed[start..]).expect("there is room for any block");
        sealed.truncate(start + size);
        let (key, nonce, bound) = self.cipher(name, &salt, length);
        let tag = key.seal_in_place_separate_tag(nonce, bound, &mut sealed[start..]);
        sealed.extend(tag.expect("a page is bounded").as_ref());
        sealed
    }

    /// The content of a sealed object.
    pub(crate) fn open(&self, name: &str, sealed: &[u8]) -> Result<Vec<u8>, Error> {
        let damaged = |reason| Error::Damaged { name: name.to_owned(), reason };
        let short = || damaged("it is too short");
        let rest = sealed.strip_prefix(MAGIC).ok_or_else(|| damaged("its header is unknown"))?;
        let (id, rest) = rest.split_first_chunk().ok_or_else(short)?;
        let (salt, rest) = rest.split_first_chunk().ok_or_else(short)?;
        let (length, body) = rest.split_first_chunk().ok_or_else(short)?;
        let ((key, nonce, bound), mut body) = (self.cipher(name, salt, *length), body.to_vec());
        let block = match (key.open_in_place(nonce, bound, &mut body), *id == self.id()) {
            (Ok(block), true) => block,
            (Err(_), false) => return Err(Error::WrongKey(name.to_owned())),
            _ => return Err(damaged("it was changed, cut off or renamed")),
        };
        let mut plain = vec![0; u32::from_be_bytes(*length) as usize];
        match decompress_into(block, &mut plain) {
            Ok(size) if size == plain.len() => Ok(plain),
            _ => Err(damaged("it cannot be decompressed")),
        }
    }

    /// A keyed hash, which reveals nothing of its input.
    pub(crate) fn fingerprint(&self, input: &[u8]) -> u64 {
        let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &self.0), input);
        u64::from_be_bytes(*tag.as_ref().first_chunk().expect("a tag has 32 bytes"))
    }

    /// The id, which tells a wrong key from a damaged object.
    fn id(&self) -> [u8; 8] {
        self.fingerprint(b"key id").to_be_bytes()
    }

    fn cipher(
        &self,
        name: &str,
        salt: &[u8; 32],
        length: [u8; 4],
    ) -> (LessSafeKey, Nonce, Aad<Vec<u8>>) {
        let secret = hkdf::Salt::new(hkdf::HKDF_SHA256, salt).extract(&self.0);
        let info = [&MAGIC[..]];
        let key = UnboundKey::from(secret.expand(&info, &AES_256_GCM).expect("a key is short"));
        let bound = Aad::from([&length[..], name.as_bytes()].concat());
        (LessSafeKey::new(key), Nonce::assume_unique_for_key([0; 12]), bound)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: BackupKey = BackupKey([7; 32]);

    #[test]
    fn every_change_is_damage_and_only_another_key_is_wrong() {
        let plain = b"ada@example.com ".repeat(100);
        let sealed = KEY.seal("a", &plain);
        assert!(sealed.len() < plain.len() / 4 && !sealed.windows(4).any(|part| part == b"ada@"));
        assert_ne!(sealed, KEY.seal("a", &plain));
        assert_eq!(KEY.open("a", &sealed).ok(), Some(plain));
        let is_damaged =
            |name, bytes: &[u8]| matches!(KEY.open(name, bytes), Err(Error::Damaged { .. }));
        for place in 0..sealed.len() {
            let mut changed = sealed.clone();
            changed[place] ^= 1;
            assert!(is_damaged("a", &changed) && is_damaged("a", &sealed[..place]), "{place}");
        }
        assert!(is_damaged("b", &sealed));
        assert!(matches!(BackupKey([8; 32]).open("a", &sealed), Err(Error::WrongKey(_))));
    }
}
