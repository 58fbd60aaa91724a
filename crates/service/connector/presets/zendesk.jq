# Zendesk: tickets with comments and ratings, and the addresses of their requesters.
#
# A ticket names only the id of its requester. An event of this user joins the id with an address.

def system_user: "-1";

def channel:
  {mail: "email", email: "email", voice: "phone", chat: "chat", native_messaging: "chat",
   sms: "sms", whatsapp: "whatsapp"}[.detail.via.channel // "" | ascii_downcase] // "help_desk";

# The input of `track` for a step of the ticket. Its requester does not see a ticket that has no
# public comment.
def step($properties):
  (if .detail.is_public == false and .event.comment.is_public != true then {internal: true}
   else {}
   end) as $mark
  | {
    id,
    time,
    customer: customer("zendesk"; .detail.requester_id; {}),
    channel: channel,
    properties: ({ticket_id: "\(.detail.id)"} + $mark + $properties)
  };

def is_solved: . // "" | ascii_downcase | IN("solved", "closed", "archived", "deleted", "scrubbed");

def is_pending: . // "" | ascii_downcase == "pending";

def request:
  .detail | {subject, text: (if .is_public == false then null else .description | clipped end)};

def opening:
  .detail as $ticket
  | (($ticket.submitter_id // $ticket.requester_id) == $ticket.requester_id) as $is_own
  | step(request + {from: (if $is_own then "customer" else "agent" end)})
  | .time = ($ticket.created_at // .time)
  | track("Ticket Opened"), texted_refusal;

def solution: step({subject: .detail.subject}) | .id += ":solved" | track("Ticket Solved");

def side($options):
  if "\(.id)" == system_user then "bot"
  elif .is_staff then .id | staff_side($options)
  else "customer"
  end;

# The first comment is the description, which the opening has.
def is_description:
  .event.comment as $comment
  | .detail
  | $comment.body == .description
    or (.updated_at == .created_at and "\($comment.author.id)" == "\(.submitter_id)");

def comment($options):
  .event.comment as $comment
  | ($comment.author | side($options)) as $side
  | {
      text: ($comment.body | clipped),
      agent_name: (if $side == "agent" then $comment.author.name else null end)
    } as $words
  | if $comment.is_public != true then step($words + {internal: true}) | track("Note Added")
    elif is_description then ignore("the comment repeats the description")
    else
      step($words + {from: $side, subject: .detail.subject})
      | track("Ticket Replied"), texted_refusal
    end;

# The deletion of a ticket is a change of its status too. A pending one waits for its requester.
def change_of_status:
  (.event.current | if is_pending then "waiting_on_customer" else null end) as $status
  | if (.event.current | is_solved) != (.event.previous | is_solved) then
      if .event.current | is_solved then solution
      else step({subject: .detail.subject, $status}) | track("Ticket Reopened")
      end
    elif $status or (.event.previous | is_pending) then
      step({status: ($status // (.event.current // "" | ascii_downcase))}) | track("Ticket Updated")
    else ignore("the new status neither solves nor reopens the ticket")
    end;

# The ticket ends for its former requester, and begins for the new one. Neither message names the
# other person. The earlier replies stay with the former, so only a ticket that is open waits.
def change_of_requester:
  .detail as $ticket
  | ($ticket.status // "" | ascii_downcase | IN("new", "open")) as $waits
  | ( .event.previous as $former
      | step({subject: $ticket.subject, reason: "moved to another requester", moved: true})
      | .customer = customer("zendesk"; $former; {})
      | .id += ":former"
      | track("Ticket Closed")
      | follow_up
    ),
    ( .detail.requester_id = (.event.current // $ticket.requester_id)
      | (step(request + {from: (if $waits then "customer" else "agent" end)})
         | track("Ticket Opened")),
        (select($ticket.status | is_solved) | solution)
      | follow_up
    );

# The scores are those of an imported export.
def rating($options):
  .event.satisfaction_score as $rating
  | ($rating.score // "" | ascii_downcase) as $word
  | (if $word | startswith("good") then 5
     elif $word | startswith("bad") then 1
     else ignore("the rating has no score")
     end) as $score
  | step({survey: "csat", $score, touchpoint: "support", text: ($rating.comment | clipped)})
  | unless_imported($options)
  | track("Survey Answered");

# The event of a further address does not say whether it is verified, so it joins nobody. A
# user can type any number into their profile, so it is a claim.
def user($options):
  require(.detail.role // "" | test("^end.?user$"; "i"); "the user is no end user")
  | ((.event.identity | select(.type == "phone_number") | .value | dialled) // null) as $phone
  | def known_by($traits): {time, customer: customer("zendesk"; .detail.id; $traits)} | identify;
    known_by({email: .detail.email}),
    (select($phone) | known_by({email: .detail.email, $phone}) | typed($options));

# Only an address joins two ids. It can be that of the user who is gone, so it is no trait.
def merge:
  [.detail.email | present | {type: "email", id: .}] as $address
  | {time, customer: customer("zendesk"; .detail.id, .event.user.id; {})}
  | .customer.externalIds += $address
  | identify;

.options as $options
| .body
| (.type // "" | ltrimstr("zen:event-type:") | ltrimstr("zen:event-type/")) as $type
| if $type == "ticket.created" then opening, (select(.detail.status | is_solved) | solution)
  elif $type == "ticket.comment_added" then comment($options)
  elif $type == "ticket.status_changed" then change_of_status | follow_up
  elif $type == "ticket.requester_changed" then change_of_requester
  elif $type == "ticket.csat_received" then rating($options)
  elif $type | IN("user.created", "user.identity_created") then user($options)
  elif $type == "user.identity_changed" then user($options) | follow_up
  elif $type == "user.merged" then merge | follow_up
  else ignore_type($type)
  end
