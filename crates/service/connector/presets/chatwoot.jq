# Chatwoot: conversations with notes and ratings, contacts, and opt-outs by text.
#
# Each installation counts its contacts from 1. The option `installation` keeps two apart.

# A visitor can type any name and address. Each message therefore only claims it.
def person($system):
  (if (.email // "") != "" then {email} else {phone: (.phone_number | dialled)} end) as $address
  | customer($system; .id; $address + {nickname: .name});

# An inbox of Twilio has one type for both of its channels.
def channel:
  if .contact_inbox.source_id // "" | tostring | startswith("whatsapp:") then "whatsapp"
  else
    {Email: "email", Sms: "sms", TwilioSms: "sms", Whatsapp: "whatsapp", FacebookPage: "social",
     Instagram: "social"}[.channel // "" | ltrimstr("Channel::")] // "chat"
  end;

def instant: if type == "number" then from_seconds else . end;

# The input of `track` for a conversation. Its bare number could be that of a ticket elsewhere.
def step($system; $id; $time; $properties):
  {
    $id,
    time: ($time | instant),
    customer: (.meta.sender | person($system)),
    channel: channel,
    properties: ({conversation_id: "\($system)-\(.id)"} + $properties)
  };

# Chatwoot moves the chat of a visitor who types a known address to that contact, without an event.
def is_anonymous_chat:
  channel == "chat" and all(.meta.sender | .email, .phone_number; (. // "") == "");

# The same for a part of the exchange, which follows an anonymous chat to its later contact.
def turn($system; $id; $time; $properties):
  . as $conversation
  | step($system; $id; $time; $properties)
  | if $conversation | is_anonymous_chat then in_conversation($system; $conversation.id) end;

def claim($system):
  select(channel == "chat" and (is_anonymous_chat | not))
  | {id, created_at} as {$id, $created_at}
  | {customer: (.meta.sender | person($system))}
  | claim_conversation($system; $id; $created_at | instant);

def is_automatic:
  .message_type == "template"
  or .content_attributes.automation_rule_id
  or .additional_attributes.campaign_id;

# An echo is a reply that an employee wrote in the app of the channel.
def side($options):
  if .message_type == "incoming" then "customer"
  elif is_automatic then "bot"
  elif .sender.type == "user" then .sender.id | staff_side($options)
  elif .content_attributes.external_echo then "agent"
  else "bot"
  end;

def message($system; $options):
  require(.message_type != "activity"; "the message is a notice of an activity")
  | . as $message
  | side($options) as $side
  | {
      text: ((.content | present | clipped) // "[\(.attachments[0].file_type // "attachment")]"),
      subject: .conversation.additional_attributes.mail_subject,
      agent_name: (if $side == "agent" then .sender.name else null end)
    } as $words
  | def sent($properties):
      .conversation | turn($system; "message:\($message.id)"; $message.created_at; $properties);
    if .private then sent($words + {internal: true}) | track("Note Added")
    elif .content_type == "input_csat" then
      sent({}) | .properties = {survey: "csat"} | track("Survey Sent")
    elif $side == "customer" then
      ((.content_attributes.email.auto_reply | select(. == true)) // null) as $automatic
      | sent($words + {from: $side, $automatic})
      | track("Message Received"), texted_refusal
    elif $side == "agent" then sent($words + {from: $side}) | track_for_all("Message Sent")
    else sent($words + {from: $side}) | track("Message Sent")
    end;

# A message that has failed gets the code and the text of its provider's error.
def blocked($system):
  require(
    any(.content_attributes.external_error | strings | scan("[0-9]{5,}"); is_opt_out_error);
    "the update of a message is no rating and no opt-out"
  )
  | . as $message
  | .conversation
  | step($system; "message:\($message.id)"; $message.created_at; {})
  | require(.channel == "sms" or .channel == "whatsapp"; "the error is not that of a text")
  | refusal;

# The question is updated with the score, and again with a comment or another score. Each id has the
# version of the question, so that a return to an earlier answer is no duplicate. Only the
# conversation has the time of the update, and only while the question is its last message.
def rating($system; $delivery):
  . as $message
  | (first(.conversation.messages[]? | select(.id == $message.id) | .updated_at) // null) as $updated
  | (($updated // $delivery | values | ":\(.)") // "") as $version
  | .content_attributes.submitted_values.csat_survey_response as $answer
  | require($answer.rating; "the rating has no score")
  | .conversation
  | .meta.sender |= {id}
  | def answered($id; $properties):
      step($system; "rating:\($message.id):\($id)\($version)"; $updated // $message.created_at;
           $properties)
      | .channel = "survey";
    ( answered($answer.rating; {survey: "csat", score: $answer.rating, touchpoint: "support"})
      | track("Survey Answered")
    ),
    ( ($answer.feedback_message | present | clipped) as $comment
      | answered($comment | hash; {$comment})
      | track("Survey Commented")
    );

def ending($system):
  require(.status == "resolved"; "the new status does not end the conversation")
  | (.updated_at // .timestamp) as $time
  | turn($system; "end:\(.id):\($time)"; $time; {})
  | track_for_all("Conversation Ended");

# Each visit updates a contact. Only a new address is news.
def new_address($system):
  (.changed_attributes // [] | add) as $changed
  | require($changed.email or $changed.phone_number; "the contact has no new address")
  | {time: $changed.updated_at.current_value, customer: person($system)}
  | identify;

.options as $options
| ($options.installation // "chatwoot") as $system
| .headers["x-chatwoot-delivery"] as $delivery
| .body
| (.conversation // .) as $conversation
| if .event == "message_created" then message($system; $options), (.conversation | claim($system))
  elif .event == "message_updated" and .content_type == "input_csat" then rating($system; $delivery)
  elif .event == "message_updated" and .content_type == "input_email" then
    (.conversation | claim($system)) // ignore("the chat has no known contact")
  elif .event == "message_updated" then blocked($system)
  elif .event == "conversation_status_changed" then (ending($system), claim($system)) | follow_up
  elif .event == "contact_updated" then new_address($system) | follow_up
  else ignore_type(.event)
  end
| typed_on($conversation | channel; $options)
