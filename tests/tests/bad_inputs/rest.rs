//! Reads, facts and routes: all of the API except tracking.

use serde_json::json;

use super::row::{As, Expect, Row, request, send_json};
use Expect::Error;

pub(crate) fn rows() -> Vec<Row> {
    let mut rows = keys();
    rows.extend(options());
    rows.extend(bodies());
    rows.extend(facts());
    rows.extend(access());
    rows
}

fn keys() -> Vec<Row> {
    let get =
        |name, key: &str, expect| request(name, "GET", &format!("/v1/profiles/{key}"), expect);
    vec![
        get("a key without namespace", "nobody", Error(400, "invalid_key")),
        get("an unknown namespace", "nope:1", Error(400, "invalid_key")),
        get("an empty namespace", ":1", Error(400, "invalid_key")),
        get("an empty value", "user_id:", Error(400, "invalid_key")),
        get("a value with a NUL", "user_id:a%00b", Error(400, "invalid_key")),
        get("a value that is not UTF-8", "user_id:%ff", Error(400, "invalid_key")),
        get(
            "a value of 2,000 bytes",
            &format!("user_id:{}", "x".repeat(2_000)),
            Error(400, "invalid_key"),
        ),
        get("an invalid email address", "email:nobody", Error(400, "invalid_key")),
        get("a truncated profile id", "pf_abc", Error(400, "invalid_key")),
        get(
            "a profile id with a wrong letter",
            "pf_00000000000000000000000000",
            Error(400, "invalid_key"),
        ),
        get("a placeholder as the value", "user_id:null", Error(409, "identifier_blocked")),
        get("an unknown identifier", "user_id:nobody", Error(404, "profile_not_found")),
        get(
            "an unknown profile id",
            "pf_aaaaaaaaaaaaaaaaaaaaaaaaaa",
            Error(404, "profile_not_found"),
        ),
    ]
}

fn options() -> Vec<Row> {
    let get = |name, rest: &str, expect| {
        request(name, "GET", &format!("/v1/profiles/user_id:u{rest}"), expect)
    };
    let invalid = || Error(400, "invalid_request");
    vec![
        get("an unknown field", "?fields=shoes", invalid()),
        get("too many interactions", "?interactions=100000", invalid()),
        get("a number of interactions that is text", "?interactions=many", invalid()),
        get("a boolean that is text", "?verbose=perhaps", invalid()),
        get("an invalid position", "?after=tomorrow", Error(400, "invalid_token")),
        get("a timeline with limit 0", "/timeline?limit=0", invalid()),
        get("a timeline with a negative limit", "/timeline?limit=-1", invalid()),
        get("a timeline with too high a limit", "/timeline?limit=100000", invalid()),
        get("an invalid page token", "/timeline?page=abc", Error(400, "invalid_token")),
        get("an invalid time", "/timeline?from=yesterday", invalid()),
        get("identifiers of an unknown profile", "/identifiers", Error(404, "profile_not_found")),
        request("explain with one key", "GET", "/v1/explain?a=user_id:u", invalid()),
        request(
            "explain with an invalid key",
            "GET",
            "/v1/explain?a=u&b=v",
            Error(400, "invalid_key"),
        ),
    ]
}

fn bodies() -> Vec<Row> {
    let too_many = json!({"keys": vec!["user_id:u"; 1_001]}).to_string();
    let lookup = "/v1/profiles/lookup";
    let invalid = || Error(400, "invalid_request");
    vec![
        send_json("lookup of 1,001 keys", lookup, too_many, Error(413, "too_large")),
        send_json("lookup without keys", lookup, "{}", invalid()),
        send_json("lookup with a number as a key", lookup, r#"{"keys":[7]}"#, invalid()),
        send_json("lookup with an unknown member", lookup, r#"{"keys":[],"key":1}"#, invalid()),
        send_json("lookup with truncated JSON", lookup, r#"{"keys":["#, Error(400, "invalid_json")),
        send_json(
            "lookup with a body of 2 MB",
            lookup,
            "x".repeat(2 << 20),
            Error(413, "too_large"),
        ),
    ]
}

fn facts() -> Vec<Row> {
    let fact = |value: serde_json::Value| value.to_string();
    let invalid = || Error(400, "invalid_request");
    vec![
        send_json(
            "a fact without a kind",
            "/v1/facts",
            fact(json!({"author": "ops", "reason": "r"})),
            invalid(),
        ),
        send_json(
            "a fact of an unknown kind",
            "/v1/facts",
            fact(
                json!({"kind": "merge", "a": "user_id:a", "b": "user_id:b", "author": "o", "reason": "r"}),
            ),
            invalid(),
        ),
        send_json(
            "a fact without an author",
            "/v1/facts",
            fact(json!({"kind": "block", "key": "user_id:a", "reason": "r"})),
            invalid(),
        ),
        send_json(
            "a fact about an invalid key",
            "/v1/facts",
            fact(json!({"kind": "block", "key": "nope", "author": "o", "reason": "r"})),
            Error(400, "invalid_key"),
        ),
        send_json(
            "a split with an invalid key",
            "/v1/facts",
            fact(json!({"kind": "split", "key": "nope", "author": "o", "reason": "r"})),
            Error(400, "invalid_key"),
        ),
        send_json(
            "a revoked source with a blank name",
            "/v1/facts",
            fact(json!({"kind": "revoke", "source": " ", "author": "o", "reason": "r"})),
            invalid(),
        ),
        request(
            "undo of an unknown fact",
            "DELETE",
            "/v1/facts/nope",
            Error(404, "fact_not_found"),
        ),
    ]
}

fn access() -> Vec<Row> {
    let profile = "/v1/profiles/user_id:u";
    let not_found = || Error(404, "not_found");
    vec![
        request("a read without credentials", "GET", profile, Error(401, "unauthorized"))
            .by(As::Anonymous),
        request("a read with a wrong token", "GET", profile, Error(401, "unauthorized"))
            .by(As::Header("Bearer wrong-token")),
        request("a read with a write key", "GET", profile, Error(403, "forbidden"))
            .by(As::ServerKey),
        request("an export without the scope", "GET", "/v1/export", Error(403, "forbidden"))
            .by(As::Reader),
        request(
            "the evidence without the export scope",
            "GET",
            "/v1/identity/evidence",
            Error(403, "forbidden"),
        )
        .by(As::Reader),
        request("facts without the scope", "GET", "/v1/facts", Error(403, "forbidden"))
            .by(As::Reader),
        request("an unknown route", "GET", "/v1/nothing", not_found()),
        request("an unknown API version", "GET", "/v2/profiles/user_id:u", not_found()),
        request("a path with ..", "GET", "/v1/../../etc/passwd", not_found()),
        request("DELETE of a profile", "DELETE", profile, Error(405, "method_not_allowed")),
        request("POST of health", "POST", "/health/live", Error(405, "method_not_allowed")),
    ]
}
