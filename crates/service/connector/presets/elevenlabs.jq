# ElevenLabs: the start of a call. It asks for the context of the caller, and stores nothing.
.body.caller_id
| require(type == "string"; "the call has no number")
| {type: "context", key: "phone:\(.)"}
