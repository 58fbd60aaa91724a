# Mailchimp's audience webhooks: subscriptions, opt-outs, names and new addresses.
#
# The body is a form without an id. Its time is in UTC, without an offset.

def field($name): .["data[\($name)]"];
def merge_field($name): .["data[merges][\($name)]"];
def time: (.fired_at | present | sub(" "; "T") + "Z") // null;

# The input of `track`.
def step:
  {
    id: hash,
    time: time,
    customer: customer({email: field("email")}),
    channel: "email",
    properties: {list_id: field("list_id")}
  };

def contact:
  {email: field("email"), firstName: merge_field("FNAME"), lastName: merge_field("LNAME")}
    as $traits
  | {time: time, customer: customer($traits)}
  | identify;

def subscription($options):
  ($options.lists[field("list_id") // ""] // "email_marketing") as $purpose
  | step
  | consent($purpose; true);

def new_address:
  {externalIds: [{type: "email", id: field("old_email")}]} as $earlier
  | {time: time, customer: (customer({email: field("new_email")}) + $earlier)}
  | identify
  | follow_up;

def refusal_of_texts:
  customer({email: field("email"), phone: field("sms_phone_number")}) as $customer
  | step + {$customer, channel: "sms"}
  | refusal;

# An administrator who deletes or archives a contact causes an `unsubscribe` too.
def is_deletion: field("action") | IN("delete", "archive");

.options as $options
| .body
| if is_deletion then ignore("the contact is deleted or archived")
  elif .type == "subscribe" then subscription($options), contact
  elif .type == "profile" then contact | follow_up
  elif .type == "sms_unsubscribe" then refusal_of_texts
  elif .type == "upemail" then new_address
  elif (.type | IN("unsubscribe", "cleaned")) and field("reason") == "abuse" then
    step | track("Email Marked as Spam")
  elif .type == "unsubscribe" then step | track("Unsubscribed")
  elif .type == "cleaned" then step | track("Email Bounced")
  else ignore_type(.type)
  end
