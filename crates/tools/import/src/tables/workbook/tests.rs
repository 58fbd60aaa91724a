//! Workbooks as libraries write them, up to the rows of their table.

#![allow(clippy::unwrap_used)]

use std::io::{Cursor, Write};

use zip::write::SimpleFileOptions;

use super::*;
use crate::mapping::Assignment;

const DEFERRED: &str = r#"<calcPr fullCalcOnLoad="1"/>"#;

fn archive(parts: &[(&str, &str)]) -> Vec<u8> {
    let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, text) in parts {
        archive.start_file(*name, SimpleFileOptions::default()).unwrap();
        archive.write_all(text.as_bytes()).unwrap();
    }
    archive.finish().unwrap().into_inner()
}

/// A table with the columns `userId` and `Value`. Style 1 is `00000`, and style 2 a date.
fn xlsx(settings: &str, rows: &[(&str, &str)]) -> Vec<u8> {
    let text = |text: &str| format!(r#"<c t="inlineStr"><is><t>{text}</t></is></c>"#);
    let row = |(user, cell): &(&str, &str)| format!("<row>{}{cell}</row>", text(user));
    let rows = row(&("userId", &text("Value"))) + &rows.iter().map(row).collect::<String>();
    let links = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
    let link = |kind: &str, target: &str| {
        format!(
            r#"<Relationships><Relationship Id="r1" Type="{links}/{kind}" Target="{target}"/></Relationships>"#
        )
    };
    let sheets = r#"<sheets><sheet name="A" sheetId="1" r:id="r1"/></sheets>"#;
    let styles = r#"<styleSheet><numFmts><numFmt numFmtId="164" formatCode="00000"/></numFmts>
        <cellXfs><xf numFmtId="0"/><xf numFmtId="164"/><xf numFmtId="14"/></cellXfs></styleSheet>"#;
    archive(&[
        ("_rels/.rels", &link("officeDocument", "xl/workbook.xml")),
        ("xl/_rels/workbook.xml.rels", &link("worksheet", "worksheets/a.xml")),
        (
            "xl/workbook.xml",
            &format!(r#"<workbook xmlns:r="{links}">{settings}{sheets}</workbook>"#),
        ),
        ("xl/styles.xml", styles),
        ("xl/worksheets/a.xml", &format!("<worksheet><sheetData>{rows}</sheetData></worksheet>")),
    ])
}

/// The rows, and then the warnings.
fn read(book: &[u8], target: &str, keeps_zeros: bool) -> Result<Vec<String>, Reason> {
    let (map, warnings) = ([Assignment::new("Value", target)], Warnings::default());
    let mapping = Mapping { map: &map, ..Mapping::default() };
    let unpack = Unpack {
        sheet: None,
        delimiter: None,
        is_upload: false,
        mapping: &mapping,
        warnings: &warnings,
    };
    let text = unpack.read(Box::new(Cursor::new(book.to_vec())), keeps_zeros)?.text;
    let shape = Shape { is_sheet: true, ..Shape::default() };
    let mut table = Table::open(text, shape, &mapping, warnings.clone())?;
    let mut rows = Vec::new();
    while let Some(row) = table.next()? {
        rows.push(row.cells.unwrap().iter().collect::<Vec<_>>().join(","));
    }
    Ok([rows, warnings.all()].concat())
}

fn rows(book: &[u8]) -> Vec<String> {
    read(book, "traits.value", false).unwrap_or_else(|error| vec![error.to_string()])
}

#[test]
fn leading_zeros_are_kept_or_dropped_on_request() {
    let code = r#"<c s="1"><f>A1</f><v>2139</v></c>"#;
    let book =
        xlsx("", &[("a", "<c><v>7</v></c>"), ("b", code), ("c", r#"<c s="1"><v>1.5</v></c>"#)]);
    assert_eq!(read(&book, "traits.zip", true).unwrap(), ["a,7", "b,02139", "c,1.5"]);
    let source = Box::new(Cursor::new(book.clone()));
    let mut proposed = crate::File::open(&crate::file_tests::proposing(), source).unwrap();
    assert!(proposed.words().join(" ").contains("--leading-zeros keep"));
    assert_eq!(proposed.preview(false).unwrap().lines[1]["message"]["traits"]["value"], "02139");
    let unasked = crate::File::open(&Default::default(), Box::new(Cursor::new(book.clone())));
    let error = unasked.err().unwrap().to_string();
    assert!(error.contains("keep or drop: the number in row 3, column 2"), "{error}");
    assert_eq!(rows(&book)[1], "b,2139");
}

#[test]
fn a_login_that_can_have_lost_its_zeros_is_a_question() {
    let questions = |header: [&str; 2], keeps_zeros| {
        let text = |text: &str| format!(r#"<table:table-cell office:string-value="{text}"/>"#);
        let row = |cells: String| format!("<table:table-row>{cells}</table:table-row>");
        let table = row(header.map(text).concat())
            + &row(text("a@b.example") + r#"<table:table-cell office:value="123"/>"#);
        let book = archive(&[
            ("mimetype", "application/vnd.oasis.opendocument.spreadsheet"),
            ("META-INF/manifest.xml", "<manifest:manifest/>"),
            ("content.xml", &format!(r#"<table:table table:name="A">{table}</table:table>"#)),
        ]);
        let settings = crate::Settings { keeps_zeros, ..crate::file_tests::proposing() };
        crate::File::open(&settings, Box::new(Cursor::new(book))).unwrap().questions().len()
    };
    assert_eq!(questions(["Email", "Customer ID"], None), 1);
    assert_eq!(questions(["Email", "Customer ID"], Some(false)), 0);
    assert_eq!(questions(["Email", "Points"], None), 0);
}

#[test]
fn a_formula_without_a_result_ends_the_import_only_where_it_matters() {
    let first = ("a", "<c><v>0</v></c>");
    for (settings, cell) in [
        ("", "<c><f>1+1</f><v/></c>"),
        ("", r#"<c t="str"><f>A1</f></c>"#),
        (DEFERRED, "<c><f>1+1</f><v>0</v></c>"),
        (DEFERRED, r#"<c s="2"><f>TODAY()</f><v>0</v></c>"#),
        (r#"<calcPr calcOnSave="0"/>"#, "<c><f>1+1</f><v>0</v></c>"),
    ] {
        let book = xlsx(settings, &[first, ("b", cell), ("", cell)]);
        assert!(rows(&book)[0].contains("row 3, column `Value`, has no saved result"), "{cell}");
        assert_eq!(read(&book, "-", false).unwrap(), ["a,0", "b,"], "{cell}");
        let with_total = rows(&xlsx(settings, &[first, ("Total", cell)]));
        assert_eq!(with_total, ["a,0", "line 3 is a row of totals, and is skipped: Total,"]);
    }
    for (settings, cell, expected) in [
        ("", "<c><f>1-1</f><v>0</v></c>", "a,0"),
        ("", r#"<c t="str"><f>C1</f><v></v></c>"#, "a,"),
        (DEFERRED, "<c><f>1+1</f><v>2</v></c>", "a,2"),
    ] {
        assert_eq!(rows(&xlsx(settings, &[("a", cell)])), [expected]);
    }
}

#[test]
fn an_ods_file_has_results_if_one_formula_has() {
    let ods = |result: &str| {
        let row = |user: &str, attributes: &str| {
            format!(
                r#"<table:table-row><table:table-cell office:string-value="{user}"/><table:table-cell {attributes}/></table:table-row>"#
            )
        };
        let table = row("userId", r#"office:string-value="Value""#)
            + &row("a", r#"table:formula="of:=[.C1]""#)
            + &row("b", &format!(r#"table:formula="of:=1+1" {result}"#));
        archive(&[
            ("mimetype", "application/vnd.oasis.opendocument.spreadsheet"),
            ("META-INF/manifest.xml", "<manifest:manifest/>"),
            ("content.xml", &format!(r#"<table:table table:name="A">{table}</table:table>"#)),
        ])
    };
    assert!(rows(&ods(""))[0].contains("row 2, column `Value`, has no saved result"));
    let calculated = rows(&ods(r#"office:value="2""#));
    assert_eq!(calculated[..2], ["a,", "b,2"]);
    assert!(calculated[2].starts_with("number formats are read only from xlsx"));
}

#[test]
fn a_date_can_lie_before_the_epoch_of_its_workbook() {
    let from_1904 = r#"<workbookPr date1904="1"/>"#;
    for (settings, days, expected) in [
        (from_1904, "-240", "a,1903-05-06"),
        (from_1904, "-1.25", "a,1903-12-30 18:00:00"),
        (from_1904, "0.5", "a,12:00:00"),
        ("", "-1", "a,1899-12-29"),
        ("", "-1e9", "a,-1000000000"),
    ] {
        let cell = format!(r#"<c s="2"><v>{days}</v></c>"#);
        assert_eq!(rows(&xlsx(settings, &[("a", &cell)])), [expected]);
    }
}

#[test]
fn what_takes_memory_is_limited() {
    let styles = "<xf/>".repeat(1_000_001);
    for (name, part) in [
        ("xl/styles.xml", styles.as_bytes()),
        ("xl/sharedStrings.bin", b"\x9f\x01\x08\0\0\0\0\0\0\0\x01"),
    ] {
        let error = Parts::default().examine(name, part).unwrap_err();
        assert!(error.to_string().contains("exceeds limit"), "{name}");
    }
    let far = SheetText::new(b',', None, false, super::BYTES_MAX).put_missing_result((0, u32::MAX));
    assert!(far.unwrap_err().to_string().contains("columns exceeds limit 16384"));
}
