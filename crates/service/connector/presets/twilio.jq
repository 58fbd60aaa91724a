# Twilio: text messages, their opt-outs, and the ends of calls.
#
# A text message has no time, and gets that of its receipt. A late START could thus pass a STOP, so
# it grants nothing.

def error_of_unsubscribed: "21610";

# Withheld numbers arrive as words such as ANONYMOUS, spelled on a keypad.
def is_withheld: IN("+266696687", "+7378742833", "+86282452253", "+2562533", "+8656696");

# Other addresses, such as `client:mo`, are those of employees and programs.
def party:
  . // "" | ltrimstr("whatsapp:") | ltrimstr("rcs:")
  | select(startswith("+") and (is_withheld | not))
  | customer({phone: dialled});

def channel: if . // "" | startswith("whatsapp:") then "whatsapp" else "sms" end;

def refusal: .id += ":refusal" | consent("\(.channel)_marketing"; false);

def is_opt_out:
  .OptOutType == "STOP"
  or (.Body | keyword
      | IN("stop", "stopall", "stop all", "unsubscribe", "cancel", "end", "quit", "revoke",
           "optout", "opt out", "arret"));

def is_opt_in: .OptOutType == "START" or (.Body | keyword | IN("start", "unstop"));

def incoming:
  {id: .MessageSid, customer: (.From | party), channel: (.From | channel)} as $step
  | if is_opt_out then $step | refusal
    elif is_opt_in then $step | track("Opt-In Requested")
    else
      $step + {properties: {from: "customer", text: ((.Body | present) // "[attachment]")}}
      | track("Message Received")
    end;

# A status has no text, and does not tell a reply from a campaign.
def outgoing($options):
  {id: "\(.MessageSid):\(.MessageStatus)", customer: (.To | party), channel: (.To | channel)}
    as $step
  | if .ErrorCode == error_of_unsubscribed then $step | refusal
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
      customer: (if $is_inbound then .From else .To end | party),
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
