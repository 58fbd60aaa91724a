# Twilio: text messages, their opt-outs, and the ends of calls.
#
# A text message has no time, and gets that of its receipt. A late START could thus pass a STOP, so
# it grants nothing.

# Withheld numbers arrive as words such as ANONYMOUS, spelled on a keypad.
def is_withheld: IN("+266696687", "+7378742833", "+86282452253", "+2562533", "+8656696");

def number: select(startswith("+") and (is_withheld | not)) | dialled;

# A user of WhatsApp can hide the number, and then has only an id such as `US.123`.
def user_id: strings | select(test("^whatsapp:[A-Z]{2}[.]")) | ltrimstr("whatsapp:");

# Other addresses, such as `client:mo`, are those of employees and programs.
def party($address):
  (($address // "" | ltrimstr("whatsapp:") | ltrimstr("rcs:") | number) // null) as $phone
  | customer("whatsapp"; first($address, .ExternalUserId | user_id); {$phone});

def channel: if . // "" | startswith("whatsapp:") then "whatsapp" else "sms" end;

def is_opt_in: .OptOutType == "START" or (.Body | keyword | IN("start", "unstop"));

# The button "Cancel" of a booking is about the booking, unless Twilio has blocked the number.
def is_opt_out($certainty):
  .OptOutType == "STOP"
  or $certainty == "clear"
  or $certainty == "ambiguous" and (.ButtonText // .ButtonPayload) == null;

# Only a keyword that can mean nothing else waits for no reply.
def incoming:
  {id: .MessageSid, customer: party(.From), channel: (.From | channel)} as $step
  | (.Body | opt_out($step.channel)) as $certainty
  | if $certainty == "keyword" then $step | refusal
    elif is_opt_in then $step | track("Opt-In Requested")
    else
      ( $step + {properties: {from: "customer", text: ((.Body | present) // "[attachment]")}}
        | track("Message Received")
      ),
      (select(is_opt_out($certainty)) | $step | refusal)
    end;

# A status has no text, and does not tell a reply from a campaign.
def outgoing($options):
  {id: "\(.MessageSid):\(.MessageStatus)", customer: party(.To), channel: (.To | channel)}
    as $step
  | if .ErrorCode | is_opt_out_error then $step | refusal
    elif .MessageStatus | IN("failed", "undelivered") then
      $step + {properties: {error_code: .ErrorCode}} | track("Notification Failed")
    elif .MessageStatus == "sent" and $options.agents_reply then
      $step + {properties: {from: "agent"}} | track("Message Sent")
    elif .MessageStatus == "delivered" then $step | track("Message Delivered")
    else ignore("the status of a message is not read: \(.MessageStatus)")
    end;

def is_end: IN("completed", "answered", "busy", "no-answer", "failed", "canceled");

# The input of `track` for a step of the call with this id.
def step($id; $call_id; $is_inbound):
  {
    $id,
    time: (if .Timestamp then .Timestamp | fromdate | todate else null end),
    customer: party(if $is_inbound then .From else .To end),
    channel: "phone",
    properties: {$call_id, direction: (if $is_inbound then "inbound" else "outbound" end)}
  };

# A menu or a voicemail completes a call too.
def call:
  require(.CallStatus | is_end; "the call has not ended")
  | (.Direction == "inbound") as $is_inbound
  | (if .CallStatus == "completed" then "Call Completed"
     elif $is_inbound then "Call Missed"
     else ignore("the customer has not taken the call")
     end) as $name
  | ((.CallDuration | present | tonumber) // null) as $duration_seconds
  | step("\(.CallSid):\(.CallStatus)"; .CallSid; $is_inbound)
  | .properties += {$duration_seconds}
  | track($name);

# The attempt to pass an incoming call to an employee. A taken one answers the missed ones.
def handover($call_id; $leg_id; $status):
  require($status | is_end; "the call has not ended")
  | step("\($leg_id // $call_id):leg:\($status)"; $call_id; true)
  | if $status | IN("completed", "answered") then
      .properties.from = "agent" | track("Call Answered")
    else track("Call Missed")
    end;

# A second leg does not say who has begun the call, so its URL must.
def second_leg($query):
  require($query.leg == "employee"; "the second leg of a call has no `?leg=employee` in its URL")
  | handover(.ParentCallSid; .CallSid; .CallStatus);

.options as $options
| .query as $query
| .body
| if (.ParentCallSid // "") != "" then second_leg($query)
  elif .DialCallStatus and .Direction == "inbound" then
    handover(.CallSid; .DialCallSid; .DialCallStatus)
  elif .CallSid then call
  elif .MessageSid == null then ignore("it is neither a message nor a call")
  elif (.MessageStatus // .SmsStatus // "received") == "received" then incoming
  else outgoing($options)
  end
