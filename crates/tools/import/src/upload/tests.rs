//! The steps of an upload without a node. `surface/console_import.rs` has those with one.

#![allow(clippy::unwrap_used)]

use std::io::Write;

use super::step::Part;
use super::*;

fn upload(name: &str, bytes: impl Into<Bytes>) -> Upload {
    Upload { name: name.to_owned(), bytes: bytes.into(), ..Upload::default() }
}

#[test]
fn the_steps_together_have_the_messages_of_the_command_line() {
    // Equal events are numbered, also across steps.
    let text = "email,event\n".to_owned() + &"ada@shop.example,Called\n".repeat(1_100);
    let settings = Settings { name: "calls.csv".into(), proposes: true, ..Settings::default() };
    let whole = File::open(&settings, Box::new(Cursor::new(text.clone()))).unwrap().lines;
    let (upload, mut sent) = (upload("calls.csv", text), Vec::new());
    for is_last in [false, true] {
        let part = Part::after(sent.len(), upload.open().unwrap().lines).unwrap();
        assert_eq!(part.is_last, is_last);
        sent.extend(part.batches.into_iter().flat_map(|batch| batch.entries));
    }
    assert_eq!(sent, Vec::from_iter(whole.map(|item| item.unwrap().unwrap())));
}

#[test]
fn files_without_a_bound_are_refused() {
    let mut member = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    member.write_all(&vec![b'a'; 1 << 20]).unwrap();
    let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
    archive.start_file("a.csv", zip::write::SimpleFileOptions::default()).unwrap();
    archive.write_all(&vec![b'a'; 33 << 20]).unwrap();
    for (name, bytes, expected) in [
        ("a.csv.gz", member.finish().unwrap().repeat(33), "32 MiB"),
        ("a.zip", archive.finish().unwrap().into_inner(), "32 MiB"),
        ("a.xls", b"\xd0\xcf\x11\xe0 and so on".to_vec(), "save the table as xlsx or CSV"),
        ("a.json", b"{}".to_vec(), "no table"),
        ("a.eml", b"From: a@shop.example\n\n".to_vec(), "no table"),
        ("a.csv", Vec::new(), "empty"),
    ] {
        let error = upload(name, bytes).open().err().unwrap().to_string();
        assert!(error.contains(expected), "{name}: {error}");
    }
}

#[test]
fn no_question_warning_or_column_names_a_flag_or_a_target() {
    let internal = regex::Regex::new(r"--[a-z]|[a-z][._][a-z<]|[a-z][A-Z]|\bmap ").unwrap();
    // Relative to the crate at run time, because clones can share this program.
    let folder = "../../../tests/imports";
    let files = std::fs::read_dir(folder).unwrap().map(|entry| {
        let path = entry.unwrap().path();
        upload(&path.to_string_lossy(), std::fs::read(&path).unwrap())
    });
    let doubtful = [
        "colour,size\nred,4\n",
        "id,email,password,agreed\n1,a@shop.example,x,yes\n",
        "order,email,total\n1,a@shop.example,5\n",
        "ticket id,email,subject\n1,a@shop.example,Late\n",
    ];
    for upload in files.chain(doubtful.map(|text| upload("a.csv", text))) {
        let review = upload.summarize(upload.open().unwrap()).unwrap();
        let Review { proposal, warnings: mut texts, .. } = review;
        texts.extend(proposal.questions.iter().map(|question| plain(&question.reason)));
        texts.extend(proposal.columns.iter().map(|column| meaning(&column.target)));
        for text in texts.iter().filter(|text| !text.contains("is skipped")) {
            let own = String::from_iter(text.split('`').step_by(2));
            assert!(!internal.is_match(&own), "{}: {text}", upload.name);
        }
    }
    assert_eq!(plain("`userId; --map` is odd; --map imports it"), "`userId; --map` is odd");
}
