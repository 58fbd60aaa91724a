# The definitions that every mapping can use.

# The input, unless it is null or an empty text.
def present: select(. != null and . != "");

# An object without the members that are not present.
def compact: map_values(present);

# No output. The sources of the node count the reason, so it must have no personal data.
def ignore($reason): $reason | tostring | _leave_out | empty;

# The input if it passes a test. Otherwise it is ignored for this reason.
def require(test; $reason): if test then . else ignore($reason) end;

# No output, for a type of event that the mapping does not read.
def ignore_type($type): ignore("the type of event is not read: \(($type | present) // "none")");

# The time of a number of seconds since 1970, which can be a text.
def from_seconds: if . == null then null else tonumber | floor | todate end;

# The start of a text, so that its message stays within the size limit.
def clipped: .[:4000];

# The context that names a customer by traits such as `email` and `phone`.
def customer($traits): {traits: ($traits | compact)};

# The same with the ids that a system has for the customer.
def customer($system; ids; $traits):
  {
    externalIds: [ids | present | {type: "vendor_id", id: "\($system):\(.)"}],
    traits: ($traits | compact)
  };

# A mobile number of Mexico or Brazil as it is dialled today. WhatsApp has the previous forms.
def dialled:
  if type != "string" then .
  elif test("^[+]521[0-9]{10}$") then "+52" + .[4:]
  elif test("^[+]55[0-9]{2}[6-9][0-9]{7}$") then .[:5] + "9" + .[5:]
  else .
  end;

def names_customer: .traits.email or .traits.phone or .externalIds[0];

# An event, from {id, time, customer, channel, properties}. Without a customer there is none.
def track($event):
  require(.customer | names_customer; "no customer is named")
  | {
      type: "track",
      event: $event,
      messageId: .id,
      timestamp: .time,
      channel: (.channel // "server"),
      context: .customer,
      properties: (.properties // {} | compact)
    };

# A later step of an order, a ticket or a conversation that names nobody, from the same input. It
# reaches the customers who have the id in its properties.
def track_by_id($event):
  {
    type: "track",
    event: $event,
    messageId: .id,
    timestamp: .time,
    channel: (.channel // "server"),
    properties: (.properties // {} | compact)
  };

# An event of the company in a conversation. A copy without words reaches the former customer too,
# if the conversation has moved.
def track_for_all($event):
  track($event),
  (.id += ":all" | .properties |= {conversation_id, from} | track_by_id($event));

# The traits of a customer, from {time, customer}. The id follows from the content, because a
# record can change twice in one second.
def identify:
  require(.customer | names_customer; "no customer is named")
  | {
      type: "identify",
      messageId: "customer:\(hash)",
      timestamp: .time,
      traits: .customer.traits,
      context: {externalIds: (.customer.externalIds // [])}
    };

# The vendor id of a conversation. It sorts before those of contacts, and so holds the messages.
def id_of_conversation($system; $id): {type: "vendor_id", id: "\($system)-conversation:\($id)"};

# The input of `track` for an anonymous contact, whose message follows the conversation.
def in_conversation($system; $id): .customer.externalIds += [id_of_conversation($system; $id)];

# The message that gives the anonymous part of a conversation to a known contact, from the input of
# `track`. It has no address, so it cannot join two known people.
def claim_conversation($system; $id; $began):
  select(.customer.externalIds[0] and $began)
  | {time: $began, customer: {externalIds: .customer.externalIds, traits: {}}}
  | in_conversation($system; $id)
  | identify;

# A decision on a purpose, from the input of `track`. A grant without a time lifts no refusal.
def consent($purpose; $granted):
  if $granted and .time == null then .customer.undated = true else . end
  | .properties = {purpose: $purpose, granted: $granted}
  | track("Consent Updated");

# A refusal of the marketing on a channel, from the input of `track` for what has shown it.
def refusal: .id += ":refusal" | consent("\(.channel)_marketing"; false);

# The refusal in a customer's text on SMS or WhatsApp, from the input of `track`. On SMS, carriers
# also block a number for a keyword such as CANCEL.
def texted_refusal:
  select((.channel == "sms" or .channel == "whatsapp") and .properties.from == "customer")
  | .channel as $channel
  | select(
      .properties.text | opt_out($channel)
      | . == "keyword" or . == "clear" or . == "ambiguous" and $channel == "sms"
    )
  | refusal;

# An event that refuses all mail, and so also the purpose of each list in the option `lists`.
def opt_out_of_all($event; $options):
  track($event),
  (([$options.lists[]?] | unique[]) as $purpose | .id += ":\($purpose)" | consent($purpose; false));

# The codes with which Twilio and Meta refuse a message because its receiver has opted out.
def is_opt_out_error: tostring | IN("21610", "63014", "63033", "131050");

# A message that is no act of the customer. It brings no erased person back.
def follow_up: .context.followUp = true;

# A message whose address a visitor can have typed. It only claims that address, unless the option
# `verified` says that the other system checks it.
def typed($options):
  if $options.verified or (.type == "track" and (.context | names_customer | not)) then .
  else .context.typedByVisitor = true
  end;

# The same for a message of a contact on a channel. A text proves the number that it comes from.
def typed_on($channel; $options):
  (.traits // .context.traits // {}) as $traits
  | if ($channel | IN("sms", "whatsapp")) and $traits.phone and ($traits.email | not) then .
    else typed($options)
    end;

# A message that is a step of something from this time. An erasure since then rejects it.
def step_since($time): if .timestamp and $time then .originalTimestamp = $time end;

# The input of `track`, unless its time is before the option `imported_until`.
def unless_imported($options):
  require(
    $options.imported_until == null or (.time | fromdate) >= ($options.imported_until | fromdate);
    "it is older than `imported_until`"
  );

# The id that `acquaint import` gives to a partial refund. With it, the first refund of an order is
# the same as the imported one.
def first_refund_id: "part";

# The side of a member of the staff with this id. The option `bots` lists the accounts of programs.
def staff_side($options):
  tostring as $id | if any($options.bots[]?; tostring == $id) then "bot" else "agent" end;

# A short text as a command: `Stop!` is `stop`.
def keyword: . // "" | ascii_downcase | trim | rtrimstr(".") | rtrimstr("!");
