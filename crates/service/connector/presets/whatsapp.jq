# WhatsApp's Cloud API: messages, calls, marketing preferences and changed numbers.
#
# A user with a user name can hide the number, and then has only an id. The id of a message encodes
# the number, so only its hash is stored.

def purpose: "whatsapp_marketing";

def phone: strings | select(test("^[0-9]+$")) | "+\(.)" | dialled;

# The user with this number or id, completed from the contacts of the same change.
def person($contacts; $number; $user_id):
  ($contacts[$user_id // ""] // $contacts[$number // ""]) as $contact
  | customer("whatsapp"; $user_id // $contact.user_id; {
      phone: (($number | phone) // ($contact.wa_id | phone) // null),
      nickname: $contact.profile.name
    });

def contacts_by_key:
  [.contacts[]? | {key: (.wa_id, .user_id | present), value: .}] | from_entries;

# The input of `track` for an item with an id and a time.
def step($customer; $properties):
  {
    id: ([.id, .status] | hash),
    time: (.timestamp | from_seconds),
    $customer,
    channel: "whatsapp",
    $properties
  };

def text:
  .text.body
  // .button.text
  // (.interactive | .button_reply.title // .list_reply.title)
  // (.image // .video // .document).caption
  // "[\(.type)]"
  | clipped;

# A notice of the system is read by `notice`.
def speech:
  select(.type != "system")
  | require(.group_id == null; "the message is one of a group")
  | if .type | IN("reaction", "edit", "revoke", "request_welcome") then ignore_type(.type) end;

def incoming($contacts):
  speech
  | step(person($contacts; .from; .from_user_id); {from: "customer", text: text})
  | if (.properties.text | opt_out("whatsapp")) == "keyword" then consent(purpose; false)
    else track("Message Received"), texted_refusal
    end;

# Joins the former and the present number or id of a user, so that a refusal stays.
def moved($former_number; $number; user_ids):
  (customer("whatsapp"; user_ids; {phone: (($number | phone) // null)})
   | .externalIds += [$former_number | phone | {type: "phone", id: .}]) as $customer
  | {time: (.timestamp | from_seconds), $customer}
  | identify
  | follow_up;

# Some notices have the former id only in their text.
def notice:
  select(.type == "system")
  | require(.system.type // "" | test("changed_(number|user_id)$"); "the notice changes no id")
  | .system as $new
  | ([.from_user_id, $new.previous_user_id, $new.user_id,
      ($new.body // "" | capture(" from (?<id>[A-Z]{2}[.][0-9A-Za-z]+) to [^ ]+$").id)]
     | unique) as $ids
  | moved(.from; $new.wa_id // $new.new_wa_id; $ids[]);

# An echo is a message that an employee wrote in the WhatsApp Business app.
def echo($contacts):
  speech
  | step(person($contacts; .to; .to_user_id); {from: "agent", text: text})
  | track("Message Sent");

# A status has no text, and does not tell an employee from a bot. Templates are no service.
def status($contacts; $options):
  require(.recipient_type != "group"; "the message is one of a group")
  | person($contacts; .recipient_id; .recipient_user_id) as $customer
  | if any(.errors[]?.code; is_opt_out_error) then
      step($customer; {}) | consent(purpose; false)
    elif .status == "failed" then
      step($customer; {reason: .errors[0].title}) | track("Notification Failed")
    elif .status == "sent" and .pricing.category == "service" and $options.agents_reply then
      step($customer; {from: "agent"}) | track("Message Sent")
    elif .status == "delivered" then step($customer; {}) | track("Message Delivered")
    else ignore("the status of a message is not read: \(.status)")
    end;

def call($contacts):
  require(.event == "terminate"; "the call has not ended")
  | (.direction == "USER_INITIATED") as $is_inbound
  | (if .duration > 0 then "Call Completed"
     elif $is_inbound then "Call Missed"
     else ignore("the customer has not taken the call")
     end) as $name
  | (if $is_inbound then person($contacts; .from; .from_user_id)
     else person($contacts; .to; .to_user_id)
     end) as $customer
  | (if $is_inbound then "inbound" else "outbound" end) as $direction
  | step($customer; {$direction, duration_seconds: .duration})
  | track($name);

def preference($contacts):
  require(
    .category == "marketing_messages" and (.value | IN("stop", "resume", "signup"));
    "the preference is not about marketing"
  )
  | (.value != "stop") as $granted
  | step(person($contacts; .wa_id; .user_id); {}) + {id: hash}
  | consent(purpose; $granted);

.options as $options
| .body.entry[]?.changes[]?
| if .field | IN("messages", "smb_message_echoes", "calls", "user_preferences", "user_id_update")
  then .value
  else ignore_type(.field)
  end
| contacts_by_key as $contacts
| (.messages[]? | incoming($contacts), notice),
  (.user_id_update[]? | moved(null; .wa_id; .user_id | .previous, .current)),
  (.message_echoes[]? | echo($contacts)),
  (.statuses[]? | status($contacts; $options)),
  (.calls[]? | call($contacts)),
  (.user_preferences[]? | preference($contacts))
