//! Fuzz targets: files to import.

use std::io::Cursor;

use acquaint_fuzz::Target;

use crate::error::Error;
use crate::file::File;
use crate::mapping::Mapping;
use crate::messages::Lines;
use crate::tables::workbook::ods_extent;
use crate::tables::workbook::parts::Parts;
use crate::tables::workbook::zeros::ZeroFormat;
use crate::text::{Source, to_utf8};

/// Reads a file to its end. Returns whether it has a message.
fn has_message(file: &[u8], open: impl FnOnce(Source) -> Result<Lines, Error>) -> bool {
    let source = to_utf8(Box::new(Cursor::new(file.to_vec())), None).map(|(text, _)| text);
    let Ok(lines) = source.map_err(Error::from).and_then(open) else { return false };
    let entries = lines.map(|item| item.expect("memory is readable"));
    // The whole file is read, so this does not stop at the first.
    entries.filter(Result::is_ok).count() > 0
}

#[test]
fn json_files() {
    let utf16 = "\u{feff}{\"messageId\":\"a\",\"event\":\"Käse\"}\n"
        .encode_utf16()
        .flat_map(u16::to_le_bytes);
    let corpus = [
        b"{\"type\":\"page\",\"userId\":\"u\"}\n\n{\"messageId\":\"b\",\"traits\":{\"email\":\"a@b.example\"}}".to_vec(),
        b"\xef\xbb\xbf[\n  {\n    \"messageId\": \"a\"\n  },\n  {\"messageId\": \"b\"}\n]\n".to_vec(),
        b"{\"profile\":{\"id\":\"pf_x\"}}\r\n{\"interaction\":{\"messageId\":\"m\"}}\r\n{\"fact\":{}}".to_vec(),
        utf16.collect(),
    ];
    Target::new("JSON files", corpus, 10_000).test(|input| has_message(input, Lines::json));
}

#[test]
fn csv_files() {
    let corpus = [
        "userId,type,event,timestamp,properties.revenue:number\nu,track,Order Completed,2026-01-31T12:00:00Z,25.5\n",
        "type,id.loyalty_id,traits.email,traits.vip:bool,properties.items:json\r\n\"identify\",L1,\"a@b.example\nc@d.example\",yes,\"[1,\"\"x\"\"]\"\r\n",
        "userId,traits.birthday:date,timestamp:time\nu,1990-01-31,2026-01-31 12:00:00+01:00\n",
    ];
    Target::new("CSV files", corpus, 3_000)
        .test(|input| has_message(input, |source| Lines::csv(source, b',', Mapping::default())));
}

#[test]
fn proposed_mappings() {
    let corpus = [
        "sep=;\nTitle\nOrder;Date;Mail;Item;Qty;Price\n1;31 Oct 25 2:05 pm +01;a@b.c;x;2;(1.234,5 €)\n;;;y;1;n/a\nSum;;;;3;\n",
        "id,dob,Phone,Newsletter,Unsubscribed at,Tags\n'07,30818,+1202555 ::: 2025550,x,20250131140500,\"[\"\"a\"\"]\"\n",
    ];
    let settings = crate::file_tests::proposing();
    Target::new("proposed mappings", corpus, 300)
        .test(|input| has_message(input, |source| Ok(File::open(&settings, source)?.lines)));
}

#[test]
fn ods_extents() {
    let row = r#"<table:table-row table:number-rows-repeated="90"><table:table-cell office:value="1" table:number-columns-repeated="7"><text:s text:c="3"/></table:table-cell></table:table-row>"#;
    Target::new("extents of ods files", [crate::file_tests::ods_content(row)], 1_000)
        .test(|input| ods_extent::check(input).is_ok());
}

#[test]
fn workbook_parts() {
    let corpus = [
        &br#"<workbook><calcPr calcId="1" fullCalcOnLoad="1"/></workbook>"#[..],
        b"<sst><si><t>a</t></si><si/></sst>",
        b"\x9f\x01\x08\x02\0\0\0\x01\0\0\0",
    ];
    Target::new("parts of workbooks", corpus, 1_000).test(|input| {
        let names = ["workbook.xml", "sharedStrings.xml", "sharedStrings.bin"];
        names.map(|name| Parts::default().examine(name, input).is_ok()).contains(&true)
    });
}

#[test]
fn number_formats() {
    let corpus = ["0000000", "[<=99999]00000;00000\\-0000", "[Red]\"K-\"0#\" \"##_);@"];
    Target::new("number formats", corpus, 3_000).test(|input| {
        let Some(format) = ZeroFormat::parse(&String::from_utf8_lossy(input)) else { return false };
        let shown = format.show(987_654);
        let mut characters = shown.chars();
        assert!("987654".chars().all(|digit| characters.any(|one| one == digit)), "{shown}");
        true
    });
}

#[test]
fn mbox_files() {
    let mail = "From: a@x.example\nTo: b@shop.example\nDate: 3 May 2026 10:00 GMT\n\
                Message-ID: <1@x>\nIn-Reply-To: <2@x>\n\n>From here\n";
    let corpus = [format!("From a Sun May 3 10:00:00 2026\n{mail}\nFrom \r\n{mail}"), mail.into()];
    let company = vec!["shop.example".to_owned()];
    let settings = crate::Settings { name: "a.mbox".into(), company, ..Default::default() };
    Target::new("mbox files", corpus, 500)
        .test(|input| has_message(input, |source| Ok(File::open(&settings, source)?.lines)));
}
