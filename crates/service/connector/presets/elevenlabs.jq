# ElevenLabs: the start of a call. It asks for the context of the caller, and stores nothing.
.body.caller_id | strings | {type: "context", key: "phone:\(.)"}
