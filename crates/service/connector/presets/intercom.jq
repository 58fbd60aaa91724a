# Intercom: conversations with notes and ratings, contacts, and their opt-outs.
#
# Several topics can deliver one part of a conversation. A part is thus named by its own id and by
# the id of the contact only, and the address is in a message of its own.

def is_customer: .type | IN("user", "lead", "contact", "visitor");

def side($options):
  if is_customer then "customer"
  elif .type == "admin" and .from_ai_agent != true then .id | staff_side($options)
  else "bot"
  end;

def channel:
  {email: "email", sms: "sms", whatsapp: "whatsapp", facebook: "social", instagram: "social"}
    [.source.type // ""] // "chat";

# The input of `track` for something with `created_at` in a conversation.
def step($conversation; $id; $properties):
  {
    $id,
    time: (.created_at // $conversation.updated_at | from_seconds),
    customer: customer("intercom"; $conversation.contacts.contacts[0].id; {}),
    channel: ($conversation | channel),
    properties: ({conversation_id: "intercom-\($conversation.id)"} + $properties)
  };

# A visitor can type any name and address. One address alone joins no two customers.
def person:
  (if (.email // "") != "" then {email} else {phone: (.phone | dialled)} end) as $address
  | customer("intercom"; .id, .merged_from.id; $address + {nickname: .name});

def author:
  select(.author | is_customer)
  | {time: (.created_at | from_seconds), customer: (.author | person)}
  | select(.customer.traits != {})
  | identify;

def words($conversation; $id; $options):
  ((.body | present | clipped) // (.attachments[0] | values | "[attachment]")) as $text
  | (if .delivered_as | IN("automated", "campaigns_initiated", "operator_initiated") then "bot"
     else .author | side($options)
     end) as $side
  | {$text, subject, agent_name: (if $side == "agent" then .author.name else null end)} as $words
  | if .part_type // "" | contains("note") then
      step($conversation; $id; $words + {internal: true}) | track("Note Added")
    else
      step($conversation; $id; $words + {from: $side})
      | track(if $side == "customer" then "Message Received" else "Message Sent" end)
    end;

def opening($options):
  . as $conversation
  | .source + {created_at}
  | words($conversation; "conversation:\($conversation.id)"; $options), author;

def parts($options):
  . as $conversation
  | .conversation_parts.conversation_parts[]?
  | words($conversation; "part:\(.id)"; $options), author;

def ending($notification):
  . as $conversation | $notification | step($conversation; .id; {}) | track("Conversation Ended");

def rating:
  . as $conversation
  | .conversation_rating
  | select(.rating)
  | {survey: "csat", score: .rating, touchpoint: "support", text: (.remark | clipped)} as $answer
  | step($conversation; "rating:\($conversation.id):\(.rating)"; $answer)
  | track("Survey Answered");

def opt_out($notification):
  {
    id: $notification.id,
    time: ($notification.created_at | from_seconds),
    customer: (.contact // . | select(is_customer) | person),
    channel: "email"
  }
  | track("Unsubscribed");

def is_about_contact:
  IN("contact.user.created", "contact.user.updated", "contact.lead.created", "contact.lead.updated",
     "contact.lead.added_email", "contact.email.updated", "contact.merged");

def has_parts:
  IN("conversation.user.replied", "conversation.admin.replied", "conversation.operator.replied",
     "conversation.admin.noted");

.options as $options
| .body as $notification
| $notification.topic as $topic
| $notification.data.item
| if $topic | has_parts then parts($options)
  elif $topic | IN("conversation.user.created", "conversation.admin.single.created") then
    opening($options), parts($options)
  elif $topic == "conversation.admin.closed" then parts($options), ending($notification)
  elif $topic == "conversation.rating.added" then rating
  elif $topic == "contact.unsubscribed" then
    opt_out($notification) // error("the opt-out names no contact")
  elif $topic | is_about_contact then
    {time: ($notification.created_at | from_seconds), customer: person} | identify
  else empty
  end
