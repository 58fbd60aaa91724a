//! Fuzz targets: sealed objects, and the URL of a target.

use acquaint_config::BackupUrl;
use acquaint_fuzz::Target;

use crate::BackupKey;

#[test]
fn backup_objects() {
    let key = BackupKey([7; 32]);
    let plain = b"a row, a row, a row, and another row";
    let corpus = [key.seal_with([1; 32], "head", plain)];
    Target::new("backup_objects", corpus, 2_000).test(|input| {
        assert_eq!(key.open("page", &key.seal("page", input)).ok().as_deref(), Some(input));
        key.open("head", input).inspect(|opened| assert_eq!(opened, plain)).is_ok()
    });
}

#[test]
fn backup_urls() {
    let corpus = ["file:///mnt/backup", "s3://bucket", "s3://my.bucket/shop/eu"].map(str::to_owned);
    Target::new("backup_urls", corpus, 2_000).test(|input| {
        let url = String::from_utf8_lossy(input).parse::<BackupUrl>();
        url.inspect(|url| assert_eq!(url.to_string().parse().as_ref(), Ok(url))).is_ok()
    });
}
