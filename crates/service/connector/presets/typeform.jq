# Typeform: the scores of surveys, and other forms with their answers.

def answers_max: 20;
def question_characters_max: 80;
def answer_characters_max: 250;

# A respondent can change hidden fields too. One address alone joins no two customers.
def respondent:
  first(
    (.hidden.email, .answers[]?.email | strings | select(contains("@")) | {email: .}),
    (.hidden.phone, .answers[]?.phone_number | strings | select(test("[0-9]")) | {phone: .})
  ) // {}
  | customer(.);

# The input of `track`.
def step($id; $properties):
  {
    $id,
    time: .submitted_at,
    customer: respondent,
    channel: "survey",
    properties: ({form: .definition.title} + $properties)
  };

# A number can be anything, so only the type or the reference of a question makes it a score.
def survey:
  if .type == "nps" then "nps"
  else .ref // "" | ascii_downcase | capture("^(?<name>nps|csat|ces)($|[_-])").name
  end;

def comment: [.answers[] | select(.field.type == "long_text") | .text] | join("\n") | clipped;

def scores($options):
  (.answers[]? | select(.type == "number")) as $answer
  | ($answer.field | survey) as $survey
  | step("\(.token):\($answer.field.id)"; {
      $survey,
      score: $answer.number,
      scale: $options.scales[$survey],
      text: comment,
      touchpoint: .hidden.touchpoint
    })
  | track("Survey Answered");

# Addresses, files and payments are left out.
def value:
  if .type == "choice" then .choice | .["label"] // .other
  elif .type == "choices" then [.choices | .labels[]?, .other | values] | join(", ")
  elif .type | IN("text", "number", "boolean", "date") then .[.type]
  else empty
  end
  | tostring[:answer_characters_max];

def submission:
  INDEX(.definition.fields[]?; .id) as $questions
  | [.answers[]? | "\($questions[.field.id].title // "" | .[:question_characters_max]) \(value)"]
    as $lines
  | step(.token; {summary: ($lines[:answers_max] | join("\n"))})
  | track("Form Submitted");

.options as $options
| .body
| if .event_type == "form_response" then .form_response else ignore_type(.event_type) end
| require(respondent | names_customer; "no customer is named")
| [scores($options)] as $scores
| if $scores == [] then submission else $scores[] end
