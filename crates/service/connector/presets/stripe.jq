# Stripe: payments, refunds, subscriptions and customers.
#
# A shop reports the same purchase under another id, and so do a charge and its invoice. The option
# `orders` therefore names the one kind of object that is an order.

# Stripe writes ISK and UGX with two decimals, although they have none.
def minor_units:
  if test("^(bif|clp|djf|gnf|jpy|kmf|krw|mga|pyg|rwf|vnd|vuv|xaf|xof|xpf)$") then 1
  elif test("^(bhd|jod|kwd|omr|tnd)$") then 1000
  else 100
  end;

def money($minor): $minor / (.currency | minor_units);
def currency: .currency | ascii_upcase;

def payer:
  (.customer_email // .receipt_email // .billing_details.email) as $email
  | customer("stripe"; .customer; {$email});

# The input of `track` for the object of an event.
def step($event; $properties):
  {id: $event.id, time: ($event.created | from_seconds), customer: payer, properties: $properties};

# A charge has the id and the time that it has in an imported export of payments.
def charge($orders):
  require(.captured; "the charge is not captured")
  | money(.amount_captured // .amount) as $amount
  | if $orders == "charges" then
      step(.; {order_id: .id, revenue: $amount, currency: currency, description})
      | track("Order Completed")
    else
      step(.; {payment_id: .id, amount: $amount, currency: currency, description})
      | track("Payment Charged")
    end;

# Since the API of March 2025, only its description ties a charge to an invoice.
def hides_invoice:
  (has("invoice") | not)
  and (.description | IN("Subscription creation", "Subscription update", "Payment for Invoice"));

def failure:
  require(hides_invoice | not; "`invoice.payment_failed` reports this charge")
  | step(.; {
    payment_id: .id,
    invoice_id: .invoice,
    amount: money(.amount),
    currency: currency,
    reason: (.failure_message // .failure_code)
  })
  | track("Payment Failed");

def subscription_id: .parent.subscription_details.subscription // .subscription;

# In earlier versions of the API, an invoice and its charge name each other.
def failed_invoice($event):
  require(.charge == null; "`charge.failed` reports this invoice")
  | step($event; {
      invoice_id: .id,
      subscription_id: subscription_id,
      amount: money(.amount_due),
      currency: currency
    })
  | track("Payment Failed")
  | follow_up;

# A charge has the sum of its refunds, which tells whether an imported sum includes this one. The
# release of an uncaptured charge returns no money.
def refund($event; $orders; $options):
  ($event.data.previous_attributes.amount_refunded // 0) as $earlier
  | require(.captured and .amount_refunded > $earlier; "no money is paid back")
  | {refund_amount: money(.amount_refunded - $earlier), currency: currency} as $money
  | if $orders == "charges" then
      (if $earlier == 0 then first_refund_id else $event.id end) as $refund_id
      | step($event; $money + {order_id: .id, $refund_id, total_refunded: money(.amount_refunded)})
      | unless_imported($options)
      | track("Order Refunded")
    else
      step($event; $money + {payment_id: .id}) | track("Payment Refunded")
    end;

# A refund can fail days later. It names its charge, and in earlier versions of the API no customer.
# A later update would give the failure another time, at which the money can be paid again.
def failed_refund($event; $orders):
  require(.status == "failed" or .status == "canceled"; "the refund has not failed")
  | require(
      $event.type == "refund.failed" or ($event.data.previous_attributes // {} | has("status"));
      "the refund has failed earlier"
    )
  | require(.charge; "the refund names no charge")
  | {
      id: "refund:\(.id):failed",
      time: ($event.created | from_seconds),
      properties: {
        (if $orders == "charges" then "order_id" else "payment_id" end): .charge,
        refund_id: .id,
        refund_amount: money(.amount),
        currency: currency,
        reason: (.failure_reason // .status)
      }
    }
  | track_by_id("Refund Failed");

# Any other invoice, such as that of a trial, only gives the address of its customer.
def invoice($event; $orders):
  if $orders == "invoices" and .amount_paid > 0 then
    step($event; {
      invoice_id: .id,
      invoice_number: .number,
      subscription_id: subscription_id,
      revenue: money(.amount_paid),
      currency: currency,
      products: [.lines.data[]? | {name: .description, quantity} | compact]
    })
    | track("Invoice Paid")
  else
    {time: (.created | from_seconds), customer: payer} | identify
  end;

# A credit to the customer's balance is no refund: it lowers what the next invoice collects.
# Earlier versions of the API do not list the refunds of a credit note.
def paid_back:
  if .refunds then add(.refunds[].amount_refunded, .out_of_band_amount) // 0
  elif .type == "post_payment" and .customer_balance_transaction == null then .amount
  else 0
  end;

# A failure names the refund, so a credit note that is paid back by one alone has its id.
def id_of_credit:
  [.refunds[]?.refund // .refund | strings] as $ids
  | if ($ids | length) == 1 and (.out_of_band_amount // 0) == 0 then $ids[0] else .id end;

def credit_note($event):
  require(paid_back > 0; "no money is paid back")
  | step($event; {
      invoice_id: .invoice,
      refund_id: id_of_credit,
      refund_amount: money(paid_back),
      currency: currency,
      reason
    })
  | track("Credit Note Issued");

def is_running: .status == "active" or .status == "trialing";

def name_of_update($before):
  if $before.status == "incomplete" then select(is_running) | "Subscription Started"
  elif $before.status and .status == "unpaid" then "Subscription Suspended"
  elif $before.status == "unpaid" and is_running then "Subscription Resumed"
  elif ($before | has("pause_collection"))
    and ($before.pause_collection == null) != (.pause_collection == null) then
    if .pause_collection then "Subscription Paused" else "Subscription Resumed" end
  elif $before | has("cancel_at") or has("cancel_at_period_end") then
    if .cancel_at or .cancel_at_period_end then "Cancellation Requested"
    else "Cancellation Withdrawn"
    end
  elif $before.plan or $before.quantity then "Subscription Changed"
  else empty
  end;

# A subscription whose first payment never succeeds neither starts nor ends.
def name_of_change($event):
  ($event.type | ltrimstr("customer.subscription.")) as $change
  | if $change == "created" then select(is_running) | "Subscription Started"
    elif $change == "updated" then name_of_update($event.data.previous_attributes // {})
    elif $change == "deleted" and .status != "incomplete_expired" then
      # Only a cancellation is an act of the customer.
      if .cancellation_details.reason == "payment_failed" then "Subscription Ended"
      else "Subscription Cancelled"
      end
    elif $change == "paused" then "Subscription Paused"
    elif $change == "resumed" then "Subscription Resumed"
    else empty
    end;

def subscription($event):
  (name_of_change($event) // ignore("the change of a subscription is not read")) as $name
  | step($event; {
      subscription_id: .id,
      plan: (.items.data[0].price | .nickname // .lookup_key // .id),
      ends_at: (.cancel_at | from_seconds),
      reason: (.cancellation_details | .comment // .feedback // .reason)
    })
  | track($name)
  # The deletion of a customer cancels their subscriptions.
  | if $name == "Subscription Started" then . else follow_up end;

# The name on a bill can be that of a company, and must not replace the name from a shop.
def contact($event; $orders):
  ({email, phone} + if $orders == "charges" then {name} else {billing_name: .name} end) as $traits
  | {time: ($event.created | from_seconds), customer: customer("stripe"; .id; $traits)}
  | identify;

.options as $options
| $options.orders as $orders
| .body as $event
| ($event.type // "") as $type
| require($event.livemode != false or $options.test; "it is a test event")
| $event.data.object
| if $type == "charge.succeeded" or $type == "charge.captured" then charge($orders)
  elif $type == "charge.failed" then failure
  elif $type == "charge.refunded" then
    (.created | from_seconds) as $paid | refund($event; $orders; $options) | step_since($paid)
  elif $type | IN("refund.failed", "refund.updated", "charge.refund.updated") then
    failed_refund($event; $orders)
  elif $type == "invoice.paid" then invoice($event; $orders)
  elif $type == "invoice.payment_failed" then failed_invoice($event)
  elif $type == "credit_note.created" and $orders == "invoices" then
    credit_note($event) | follow_up
  elif $type | startswith("customer.subscription.") then subscription($event)
  elif $type == "customer.created" then contact($event; $orders)
  elif $type == "customer.updated" then contact($event; $orders) | follow_up
  else ignore_type($type)
  end
