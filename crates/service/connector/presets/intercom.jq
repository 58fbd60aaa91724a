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

def is_anonymous: is_customer and .type != "user" and all(.email, .phone; (. // "") == "");

# Intercom merges a lead into a user without naming the lead. The parts of an anonymous lead's chat
# therefore follow the conversation.
def turn($conversation; $id; $properties):
  (if .author | is_customer then .author else $conversation.source.author end) as $contact
  | step($conversation; $id; $properties)
  | if .channel == "chat" and ($contact | is_anonymous) then
      in_conversation("intercom"; $conversation.id)
    end;

def claim:
  select(channel == "chat")
  | {id, created_at} as {$id, $created_at}
  | {customer: customer("intercom"; .contacts.contacts[0].id; {})}
  | claim_conversation("intercom"; $id; $created_at | from_seconds);

# A visitor can type any name and address. Each message therefore only claims it.
def person:
  (if (.email // "") != "" then {email} else {phone: (.phone | dialled)} end) as $address
  | customer("intercom"; .id, .merged_from.id; $address + {nickname: .name});

def author:
  select(.author | is_customer)
  | {time: (.created_at | from_seconds), customer: (.author | person)}
  | select(.customer.traits != {})
  | identify;

def words($conversation; $id; $options):
  ((.body | present | clipped) // (.attachments[0] | values | "[attachment]")
   // ignore("a part of the conversation has no text")) as $text
  | (if .delivered_as | IN("automated", "campaigns_initiated", "operator_initiated") then "bot"
     else .author | side($options)
     end) as $side
  | {$text, subject, agent_name: (if $side == "agent" then .author.name else null end)} as $words
  | if .part_type // "" | contains("note") then
      turn($conversation; $id; $words + {internal: true}) | track("Note Added")
    else
      turn($conversation; $id; $words + {from: $side})
      | if $side == "customer" then track("Message Received"), texted_refusal
        elif $side == "agent" then track_for_all("Message Sent")
        else track("Message Sent")
        end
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
  . as $conversation
  | $notification
  | turn($conversation; .id; {})
  | track_for_all("Conversation Ended")
  | follow_up;

# A changed rating has the time of its notification, so that a return to a score is no duplicate.
def rating($notification):
  . as $conversation
  | .conversation_rating
  | .created_at = ([.created_at, $notification.created_at] | max)
  | require(.rating; "the rating has no score")
  | {survey: "csat", score: .rating, touchpoint: "support", text: (.remark | clipped)} as $answer
  | step($conversation; "rating:\($conversation.id):\(.rating):\(.created_at)"; $answer)
  | track("Survey Answered");

# The input of `track` for an opt-out of a contact. That from texts names the number.
def leaving($id; $notification; $channel):
  (if $channel == "sms" then del(.email) else . end | person) as $customer
  | {$id, time: ($notification.created_at | from_seconds), $customer, $channel};

# The same for the contact in the item of a notification, whose form Intercom does not document.
def reported($notification; $channel):
  (first(.contact, .user, . | objects | select(is_customer))
   // error("the opt-out names no contact"))
  | leaving($notification.id; $notification; $channel);

# A type of subscription is a list.
def list_opt_out($notification):
  ((.subscription_type.id // .subscription_type_id // .subscription.id | values | tostring) // null)
    as $list_id
  | reported($notification; "email") + {properties: {$list_id}}
  | track("Unsubscribed");

# Whoever has typed the address of another person must not lift their opt-out.
def subscription($options):
  if $options.verified then consent("email_marketing"; true) else track("Opt-In Requested") end;

def statistic($notification; $channel; $options):
  (.content_stat.stat_type // .stat_type // error("the statistic has no `stat_type`")) as $type
  | require($type == "unsubscribe" or $type == "spam_complaint"; "the statistic is no opt-out")
  | reported($notification; $channel)
  | if $channel == "sms" then refusal
    elif $type == "unsubscribe" then opt_out_of_all("Unsubscribed"; $options)
    else opt_out_of_all("Email Marked as Spam"; $options)
    end;

# Each update repeats these flags without their times. With one id, only the first counts, and a
# later grant stands.
def flags($notification; $options):
  def flagged($name; $channel):
    select(.[$name]) | leaving("\($name):\(.id)"; $notification; $channel);
  (flagged("unsubscribed_from_emails"; "email") | opt_out_of_all("Unsubscribed"; $options)),
  (flagged("marked_email_as_spam"; "email") | opt_out_of_all("Email Marked as Spam"; $options)),
  (flagged("unsubscribed_from_sms"; "sms") | refusal);

# The bare id of a lead would remain as a customer after its merge.
def contact($notification; $options):
  ( {time: ($notification.created_at | from_seconds), customer: person}
    | require(.customer | .traits != {} or .externalIds[1]; "the contact has no name or address")
    | identify
  ),
  flags($notification; $options);

def is_new_contact: IN("contact.user.created", "contact.lead.created", "contact.lead.added_email");

def is_changed_contact:
  IN("contact.user.updated", "contact.lead.updated", "contact.email.updated", "contact.merged");

def has_parts:
  IN("conversation.user.replied", "conversation.admin.replied", "conversation.operator.replied",
     "conversation.admin.noted");

.options as $options
| .body as $notification
| $notification.topic as $topic
| $notification.data.item
| if $topic | has_parts then parts($options), claim
  elif $topic | IN("conversation.user.created", "conversation.admin.single.created") then
    opening($options), parts($options)
  elif $topic == "conversation.admin.closed" then
    parts($options), ending($notification), (claim | follow_up)
  elif $topic == "conversation.rating.added" then rating($notification)
  elif $topic == "contact.unsubscribed" then
    reported($notification; "email") | opt_out_of_all("Unsubscribed"; $options)
  elif $topic == "contact.subscribed" then
    reported($notification; "email") | subscription($options) | follow_up
  elif $topic == "granular.unsubscribe" then list_opt_out($notification)
  elif $topic == "content_stat.email" then statistic($notification; "email"; $options)
  elif $topic == "content_stat.sms" then statistic($notification; "sms"; $options)
  elif $topic | is_new_contact then contact($notification; $options)
  elif $topic | is_changed_contact then contact($notification; $options) | follow_up
  else ignore_type($topic)
  end
| typed_on($notification.data.item | channel; $options)
