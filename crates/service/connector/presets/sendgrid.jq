# SendGrid's Event Webhook: deliveries, opens, clicks, bounces and opt-outs, in Segment's names.

# The input of `track`.
def step($properties):
  {
    id: (.sg_event_id // hash),
    time: (.timestamp | from_seconds),
    customer: customer({email}),
    channel: "email",
    properties: ({campaign_name: (.singlesend_name // .marketing_campaign_name)} + $properties)
  };

def list_id: (.asm_group_id | values | tostring) // null;

# The path and the query of a link can hold a token that signs the customer in.
def site: (.url | strings | capture("^https?://(?<host>[^/?#]+)").host) // null;

# The return to one group is no consent to all mail, so it needs a purpose in the option `lists`.
def return_to_group($options):
  ($options.lists[list_id // ""] // ignore("the group has no purpose in `lists`")) as $purpose
  | step({})
  | consent($purpose; true);

def global_opt_out($options): step({}) | opt_out_of_all("Unsubscribed"; $options);

# After a report of spam, SendGrid sends the address no mail of any group.
def complaint($options):
  step({list_id: list_id}) | opt_out_of_all("Email Marked as Spam"; $options);

# A mail is also dropped for an opt-out that is older than the connector.
def drop($options):
  (.reason // "" | ascii_downcase | contains("unsubscribe")) as $has_left
  | if $has_left and list_id then step({list_id: list_id}) | track("Unsubscribed")
    elif $has_left or .reason == "Spam Reporting Address" then global_opt_out($options)
    else step({reason}) | track("Email Dropped")
    end;

.options as $options
| .body
| arrays[]
| if .event == "delivered" then step({}) | track("Email Delivered")
  elif .event == "open" and .sg_machine_open == true then ignore("a machine has opened the mail")
  elif .event == "open" then step({}) | track("Email Opened")
  elif .event == "click" then step({link_host: site}) | track("Email Link Clicked")
  elif .event == "bounce" then step({reason: (.reason | clipped)}) | track("Email Bounced")
  elif .event == "dropped" then drop($options)
  elif .event == "spamreport" then complaint($options)
  elif .event == "group_unsubscribe" then step({list_id: list_id}) | track("Unsubscribed")
  elif .event == "group_resubscribe" then return_to_group($options)
  elif .event == "unsubscribe" then global_opt_out($options)
  else ignore_type(.event)
  end
