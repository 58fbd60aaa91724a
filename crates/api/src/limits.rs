//! The limits of the API. The name of each limit ends with its unit.
//!
//! The first group follows the tracking API of the SDKs and cannot be configured.

/// The maximum size of a tracking message, in decompressed bytes of JSON.
pub const MESSAGE_BYTES_MAX: usize = 32_768;
/// The maximum size of a message of an export. It is larger than a tracking message, because it has
/// the `context` of its batch, and lists its identifiers.
pub const EXPORTED_MESSAGE_BYTES_MAX: usize = 262_144;
/// The maximum size of a batch that has its write key in the body, in decompressed bytes.
pub const BATCH_BYTES_MAX: usize = 512_000;
/// The same with a valid credential in the header `Authorization`. RudderStack's SDKs close a batch
/// with the message that exceeds 4 MiB.
pub const AUTHORIZED_BATCH_BYTES_MAX: usize = (4 << 20) + 2 * MESSAGE_BYTES_MAX;
/// The maximum size of the shared `context` of a batch, multiplied by the number of its messages.
/// With 2,500 messages, the context can have 3,355 bytes.
pub const BATCH_CONTEXT_BYTES_MAX: usize = 8_388_608;
/// The maximum memory of the messages of a batch after parsing, each with the shared `context`. A
/// batch within [`BATCH_BYTES_MAX`] and without a shared `context` cannot reach the limit.
pub const BATCH_PARSED_BYTES_MAX: usize = 33_554_432;
/// The maximum number of members of a batch beside each other. It bounds the time for splitting a
/// large one; one within [`BATCH_BYTES_MAX`] cannot have more.
pub const OBJECT_MEMBERS_MAX: usize = BATCH_BYTES_MAX / 5;
/// The maximum number of messages in a batch.
pub const BATCH_MESSAGES_MAX: usize = 2_500;
/// The maximum length of a message id.
pub const MESSAGE_ID_CHARS_MAX: usize = 100;
/// The longest `Retry-After` that the SDKs accept.
pub const RETRY_AFTER_SECONDS_MAX: u64 = 300;

/// The maximum number of identifiers of a message.
pub const MESSAGE_IDENTIFIERS_MAX: usize = 16;
/// The maximum number of keys of a batch lookup.
pub const LOOKUP_KEYS_MAX: usize = 1_000;
/// The maximum number of interactions of a batch lookup: keys multiplied by interactions per key.
pub const LOOKUP_INTERACTIONS_MAX: usize = 5_000;
/// The maximum size of the scopes of a batch lookup.
pub const LOOKUP_SCOPE_BYTES_MAX: usize = 256;
/// The maximum size of a key.
pub const KEY_BYTES_MAX: usize = 600;
/// The maximum size of a body that is not a tracking body.
pub const BODY_BYTES_MAX: usize = 1_048_576;
/// The maximum memory of such a body after parsing. An object counts as about 640 bytes.
pub const BODY_PARSED_BYTES_MAX: usize = 8_388_608;
/// The maximum page size of a timeline.
pub const TIMELINE_PAGE_MAX: usize = 1_000;
/// The default page size of a timeline.
pub const TIMELINE_PAGE_DEFAULT: usize = 50;
/// The maximum number of interactions with a profile.
pub const PROFILE_INTERACTIONS_MAX: usize = 100;
/// The maximum number of changes after which a page of them ends.
pub const CHANGES_PAGE_MAX: usize = 1_000;
/// The default number of changes after which a page of them ends.
pub const CHANGES_PAGE_DEFAULT: usize = 100;
/// The longest wait of a request for changes.
pub const CHANGES_WAIT_SECONDS_MAX: u64 = 30;
/// The maximum number of webhooks of a workspace.
pub const WEBHOOKS_MAX: usize = 20;
/// The maximum size of the address of a webhook.
pub const WEBHOOK_URL_BYTES_MAX: usize = 2_048;
/// The maximum number of secrets that sign a message of a webhook.
pub const WEBHOOK_SECRETS_MAX: usize = 4;
/// The maximum number of dead letters of a webhook.
pub const WEBHOOK_DEAD_LETTERS_MAX: usize = 100;
/// The latest attempts that a webhook keeps.
pub const WEBHOOK_ATTEMPTS_MAX: usize = 50;
/// The maximum number of facts in a response.
pub const FACTS_MAX: usize = 1_000;
/// The maximum size of the author or reason of a fact, and of the header `Acquaint-Reason`.
pub const FACT_TEXT_BYTES_MAX: usize = 1_000;
/// The maximum size of the text of a token.
pub const TOKEN_BYTES_MAX: usize = 2_048;
/// The maximum size of the label of an access key, and of the name of a purpose.
pub const KEY_NAME_BYTES_MAX: usize = 100;
/// The maximum number of purposes of an access key.
pub const KEY_PURPOSES_MAX: usize = 32;
/// The maximum page size of a search.
pub const SEARCH_PAGE_MAX: usize = 100;
/// The default page size of a search.
pub const SEARCH_PAGE_DEFAULT: usize = 20;
/// The shown entries of one sorted list that a node keeps for its further pages.
pub const SHOWN_ENTRIES_MAX: usize = 250_000;
/// The same for all lists of one kind. Each takes 8 bytes.
pub const SHOWN_ENTRIES_OF_NODE_MAX: usize = 2_000_000;
/// The maximum number of facets of a search.
pub const SEARCH_FACETS_MAX: usize = 10;
/// The maximum size of a page of candidates, hubs or merges.
pub const REVIEW_PAGE_MAX: usize = 100;
/// The default size of such a page.
pub const REVIEW_PAGE_DEFAULT: usize = 20;
/// The minimum budget of a context.
pub const CONTEXT_TOKENS_MIN: usize = 100;
/// The maximum budget of a context.
pub const CONTEXT_TOKENS_MAX: usize = 8_000;
/// The default budget of a context.
pub const CONTEXT_TOKENS_DEFAULT: usize = 600;
/// The default number of entries in a page of orders, matters or conversations.
pub const STORY_PAGE_DEFAULT: usize = 50;
/// The maximum number of entries in such a page.
pub const STORY_PAGE_MAX: usize = 200;

/// The longest name of a segment.
pub const SEGMENT_NAME_BYTES_MAX: usize = 64;
/// The size of all segments and settings of a workspace.
pub const DEFINITIONS_BYTES_MAX: usize = 512 << 10;
/// The default size of a page of members.
pub const MEMBERS_PAGE_DEFAULT: usize = 100;
/// The largest page of members.
pub const MEMBERS_PAGE_MAX: usize = 1_000;
/// The default size of a page of a queue.
pub const QUEUE_PAGE_DEFAULT: usize = 20;
/// The largest page of a queue.
pub const QUEUE_PAGE_MAX: usize = 100;
/// The largest page of the sorted customers of a measure. Each page reads the whole population.
pub const RANKING_PAGE_MAX: usize = 10_000;
/// The time for which transitions are kept at least. Replicas must agree on it.
pub const TRANSITIONS_KEEP_DAYS: i64 = 7;

/// The items in each list of the report of a wrong merge.
pub const WRONG_MERGE_ITEMS_MAX: usize = 500;

/// The keys in one erasure.
pub const ERASURE_KEYS_MAX: usize = 16;
/// The length of the id of an erasure.
pub const ERASURE_ID_BYTES_MAX: usize = 64;
/// The identifiers and strands in the profiles of one erasure.
pub const ERASURE_MEMBERS_MAX: usize = 20_000;
/// The latest messages of an erased person whose hashes outlast a restore.
pub const ERASURE_MESSAGES_MAX: usize = 50_000;
/// The safeguards in the preview of an erasure.
pub const ERASURE_SAFEGUARDS_SHOWN_MAX: usize = 100;
/// The longest period of retention.
pub const RETENTION_DAYS_MAX: u32 = 36_500;

/// The maximum size of the words of a search in a timeline.
pub const RECALL_QUESTION_BYTES_MAX: usize = 2_000;
/// The default number of its hits in a page.
pub const RECALL_HITS_DEFAULT: usize = 10;
/// The maximum number of its hits in a page.
pub const RECALL_HITS_MAX: usize = 100;
