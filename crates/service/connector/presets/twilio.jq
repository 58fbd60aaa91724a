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
    else empty
    end;

# The second leg of a call usually leads to an employee.
def call:
  select((.ParentCallSid // "") == "")
  | select(.CallStatus | IN("completed", "busy", "no-answer", "failed", "canceled"))
  | (.Direction == "inbound") as $is_inbound
  | (if .CallStatus == "completed" then "Call Completed"
     elif $is_inbound then "Call Missed"
     else empty
     end) as $name
  | {
      id: "\(.CallSid):\(.CallStatus)",
      time: (if .Timestamp then .Timestamp | fromdate | todate else null end),
      customer: party(if $is_inbound then .From else .To end),
      channel: "phone",
      properties: {
        call_id: .CallSid,
        direction: (if $is_inbound then "inbound" else "outbound" end),
        duration_seconds: ((.CallDuration | present | tonumber) // null)
      }
    }
  | track($name);

.options as $options
| .body
| if .CallSid then call
  elif .MessageSid == null then empty
  elif (.MessageStatus // .SmsStatus // "received") == "received" then incoming
  else outgoing($options)
  end
