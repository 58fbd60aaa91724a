//! `acquaint identity doctor`: doubtful merges and problems of senders, each with its remedy.

use acquaint_api::WarningBody;
use acquaint_api::profiles::{DoctorBody, FindingBody};
use clap::Args;

use super::review;
use crate::connect::Connection;
use crate::exit::Exit;
use crate::terminal::{self, counted, printable, wrapped};

#[derive(Debug, Args)]
pub(super) struct Arguments {
    #[command(flatten)]
    connection: Connection,
    /// Print the response of the API as JSON
    #[arg(long)]
    json: bool,
}

pub(super) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let report = arguments.connection.client()?.doctor().await?;
    match arguments.json {
        true => terminal::print_json(&report)?,
        false => terminal::print(&text(&report))?,
    }
    Ok(Exit::Success)
}

fn text(report: &DoctorBody) -> String {
    let warnings = &report.warnings;
    let mut text: String = warnings.iter().map(warning).collect();
    text.extend(report.findings.iter().map(finding));
    if !warnings.is_empty() {
        text.push_str(&format!("{}, ", counted(warnings.len() as u64, "warning")));
    }
    let findings = match report.findings.len() {
        0 => "no findings".to_owned(),
        count => counted(count as u64, "finding"),
    };
    let examined = counted(report.identifiers, "identifier");
    text.push_str(&format!("{findings}, {examined} examined\n"));
    if !report.complete {
        text.push_str("this is a random part of the workspace: there can be more findings\n");
    }
    text
}

fn warning(warning: &WarningBody) -> String {
    let message = wrapped(&printable(&warning.message), "  ");
    let advice = wrapped(&format!("To do: {}", printable(&warning.advice)), "  ");
    format!("warning: {}\n{message}{advice}\n", printable(&warning.code))
}

fn finding(finding: &FindingBody) -> String {
    let source = finding.source.as_deref().unwrap_or("all sources");
    let mut text = format!("{}: {}\n", printable(source), finding.code.as_str());
    text.push_str(&wrapped(&printable(&finding.message), "  "));
    text.push_str(&wrapped(&format!("To do: {}", printable(&finding.advice)), "  "));
    for (title, samples) in
        [("Examples", &finding.sample_identifiers), ("Message ids", &finding.sample_message_ids)]
    {
        // The merges name their identifiers themselves.
        if !samples.is_empty() && finding.merges.is_empty() {
            text.push_str(&format!("  {title}: {}\n", printable(&samples.join(", "))));
        }
    }
    for merge in &finding.merges {
        text.extend(review::merge(merge).lines().flat_map(|line| ["  ", line, "\n"]));
    }
    text.push('\n');
    text
}

#[cfg(test)]
mod tests {
    use acquaint_api::profiles::FindingCode;

    use super::*;

    #[test]
    fn a_finding_is_printed_with_its_remedy() {
        let finding = FindingBody {
            code: FindingCode::AnonymousOnly,
            source: Some("web".to_owned()),
            namespace: Some("anonymous_id".to_owned()),
            count: 12,
            message: "No visitor logs in.".to_owned(),
            advice: "Call `identify`.".to_owned(),
            sample_identifiers: vec!["anonymous_id:a".to_owned(), "anonymous_id:b".to_owned()],
            sample_message_ids: Vec::new(),
            merges: Vec::new(),
        };
        let report =
            DoctorBody { findings: vec![finding], identifiers: 12, ..DoctorBody::default() };
        let expected = "\
web: anonymous_only
  No visitor logs in.
  To do: Call `identify`.
  Examples: anonymous_id:a, anonymous_id:b

1 finding, 12 identifiers examined
this is a random part of the workspace: there can be more findings
";
        assert_eq!(text(&report), expected);
        let healthy = DoctorBody { complete: true, ..DoctorBody::default() };
        assert_eq!(text(&healthy), "no findings, 0 identifiers examined\n");
    }
}
