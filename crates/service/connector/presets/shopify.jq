# Shopify: orders with parcels and refunds, customers, and their consents.
#
# Each webhook of an order has its whole state. A step therefore has its own time and an id from
# its content, so that every later webhook repeats it as a duplicate.

def products_max: 64;

# The numbers in postal addresses can be those of the receiver of a gift.
def buyer:
  customer("shopify"; .customer.id; {
    email: ((.customer.email | present) // .email),
    phone: (.customer.phone // .phone)
  });

def product: {sku, name: .title, variant: .variant_title, price, quantity} | compact;

def postal_address: [.address1, .address2, .zip, .city, .country_code | present] | join(", ");

# An authorization can expire, and no later placement could take a payment back.
def payment_status:
  if .financial_status == "voided" then "voided"
  elif .financial_status | IN("pending", "authorized", "partially_paid", "expired") then
    "awaiting_payment"
  else "paid"
  end;

def line_count: "00\(.line_items | length)" | .[-3:];

# A payment or an edit places the order again, at the same time. The payment and the highest total
# then hold, and the products of the highest id: an edit only adds lines. The version tells whose the
# order is, also if it returns to a customer for whom this placement is a duplicate.
def placement($buyer; $version):
  payment_status as $status
  | {
      id: "order:\(.id):\(line_count):\($status):\(.total_price)",
      time: .created_at,
      customer: $buyer,
      channel: (if .source_name == "pos" then "pos" else "web" end),
      properties: {
        order_id: .name,
        revenue: (.total_price | tonumber),
        currency,
        payment_status: $status,
        coupon: ([.discount_codes[]?.code | present] | join(", ")),
        shipping_address: (.shipping_address | postal_address),
        products: [.line_items[:products_max][]? | product]
      }
    }
  | track("Order Completed")
  | .context.recordVersion = $version;

# The id of the fulfilment joins it with its delivery, also if its tracking number is corrected.
def shipment($order_id; $buyer):
  "\(.id)" as $fulfillment_id
  | {order_id: $order_id, tracking_number: .tracking_numbers, carrier: .tracking_company} as $parcel
  | {id: "shipment:\(.id):\($parcel | hash)", time: .created_at, customer: $buyer}
  | .properties = $parcel + {$fulfillment_id}
  | track("Order Shipped");

# The input of `track`, without its customer.
def delivery($order_id):
  select(.shipment_status == "delivered")
  | {
      id: "delivery:\(.id):\(.updated_at)",
      time: .updated_at,
      properties: {
        order_id: $order_id,
        fulfillment_id: "\(.id)",
        tracking_number: .tracking_numbers,
        carrier: .tracking_company
      }
    };

def parcels($buyer):
  .name as $order_id
  | .fulfillments[]?
  | select(.status == "success")
  | shipment($order_id; $buyer),
    (delivery($order_id) | .customer = $buyer | track("Order Delivered"));

# A transaction is in the currency of the buyer, and the order in that of the shop.
def in_shop_currency($order):
  (.amount | tonumber) as $amount
  | if (.currency // $order.currency) == $order.currency or $amount == 0 then $amount
    else
      ($order.total_price_set.presentment_money.amount | tonumber) as $paid
      | ($amount / $paid * ($order.total_price | tonumber) * 100 | round) / 100
    end;

def refunded($order):
  [.transactions[]? | select(.kind == "refund" and (.status | IN("success", "pending")))]
  | (map(in_shop_currency($order) * 1000 | round) | add // 0) / 1000;

def has_money: any(.transactions[]?; .kind == "refund" and (.amount | tonumber) > 0);

def remaining_products($removed):
  .line_items[:products_max][]?
  | .id as $line
  | .quantity -= ([$removed[] | select(.line_item_id == $line) | .quantity] | add // 0)
  | select(.quantity > 0)
  | product;

# Removed items are a refund without money, and stay in `total_price`. The current total lacks
# refunded items too, which must not be subtracted twice.
def removal($buyer):
  . as $order
  | [.refunds[]? | select(has_money | not) | .refund_line_items[]?] as $removed
  | select($removed != [] and .current_total_price)
  | ([(.current_total_price | tonumber), (.refunds[] | refunded($order))] | add) as $before_refunds
  | ([($before_refunds * 1000 | round) / 1000, (.total_price | tonumber)] | min) as $revenue
  | (.refunds | max_by(.id)) as $latest
  | {
      id: "removal:\($latest.id):\(line_count):\($revenue)",
      time: $latest.created_at,
      customer: $buyer,
      properties: {order_id: .name, $revenue, currency, products: [remaining_products($removed)]}
    }
  | track("Order Updated");

# A pending refund counts, since its success need not cause a webhook. A failure repeats it at the
# same time, and the lowest amount then holds. Its id sorts last, so it is the latest step.
def refunds($buyer; $options):
  . as $order
  | [.refunds[]? | select(has_money)]
  | (map(.id) | min) as $first
  | .[]
  | refunded($order) as $amount
  | {
      id: "refund:\(.id):\(if $amount == 0 then "failed" else $amount end)",
      time: .created_at,
      customer: $buyer,
      properties: {
        order_id: $order.name,
        refund_id: (if .id == $first then first_refund_id else "\(.id)" end),
        refund_amount: $amount,
        currency: $order.currency,
        reason: (if $amount == 0 then "the refund has failed" else null end),
        # Shopify shows this note to staff only.
        internal_reason: (if $amount == 0 then null else .note | clipped end),
        products: [.refund_line_items[:products_max][]? | .line_item + {quantity} | product]
      }
    }
  | unless_imported($options)
  | track("Order Refunded");

def cancellation($buyer):
  {
    id: "cancellation:\(.id)",
    time: .cancelled_at,
    customer: $buyer,
    properties: {order_id: .name, reason: .cancel_reason}
  }
  | track("Order Cancelled");

# The states `not_subscribed`, `pending` and `redacted` are no decisions. One without a time is at
# most as new as its record.
def decision($purpose; $recorded; customer_of_address):
  select(.state == "subscribed" or .state == "unsubscribed")
  | (.state == "subscribed") as $granted
  | (.consent_updated_at // .updated_at) as $decided
  | {time: ($decided // $recorded), customer: customer_of_address}
  | if $granted and $decided == null then .customer.undated = true else . end
  | .id = "consent:\([., $purpose, $granted] | hash)"
  | consent($purpose; $granted)
  | if $decided then . else follow_up end;

def consents:
  {id: (.customer_id // .id), email: (.email_address // .email), phone: (.phone_number // .phone)}
    as {$id, $email, $phone}
  | .updated_at as $recorded
  | ( .email_marketing_consent
      | decision("email_marketing"; $recorded; customer("shopify"; $id; {$email}))
    ),
    ( .sms_marketing_consent
      | decision("sms_marketing"; $recorded; customer("shopify"; $id; {$phone}))
    ),
    ( .whats_app_marketing_consent
      | decision("whatsapp_marketing"; $recorded; customer("shopify"; $id; {$phone}))
    );

# A record without a time gets that of the order or the webhook around it.
def dated($time): .updated_at = (.updated_at // $time);

def contact:
  require(
    all(.email_marketing_consent, .sms_marketing_consent; .state != "redacted");
    "the customer is redacted"
  )
  | {email, phone, firstName: .first_name, lastName: .last_name} as $traits
  | {time: .updated_at, customer: customer("shopify"; .id; $traits)}
  | identify;

# A parcel after the cancellation would lift it.
def order($options; $triggered):
  buyer as $buyer
  | {created_at, updated_at} as {$created_at, $updated_at}
  | placement($buyer; [$updated_at, $triggered | present]),
    ( if .cancelled_at then cancellation($buyer) else removal($buyer), parcels($buyer) end,
      refunds($buyer; $options)
      | step_since($created_at)
    ),
    (.customer | values | dated($updated_at) | (contact | step_since($created_at)), consents);

# The fulfilments of the order #1001 have names such as #1001.1 or #1001-F1. They lack its
# customer: their address can be that of the receiver of a gift.
def fulfilment:
  require(.status == "success" and .shipment_status == "delivered"; "the parcel is not delivered")
  | delivery(.name | sub("(\\.|-F)[0-9]+$"; ""))
  | track_by_id("Order Delivered");

# An erasure cannot be undone, so an employee decides on it.
def redaction:
  (.customer | {id, email} | hash) as $digest
  | {
      id: "redaction:\($digest)",
      time: .updated_at,
      customer: (.customer | customer("shopify"; .id; {email, phone})),
      properties: {subject: "Erase this customer: Shopify has redacted their data"}
    }
  | track("Ticket Opened")
  | follow_up;

def is_about_order:
  IN("orders/updated", "orders/create", "orders/paid", "orders/cancelled", "orders/fulfilled",
     "orders/partially_fulfilled");

def is_about_consent:
  IN("customers_email_marketing_consent/update", "customers_marketing_consent/update",
     "customers_whats_app_marketing_consent/update");

.options as $options
| (.headers["x-shopify-topic"] // error("the header X-Shopify-Topic is missing")) as $topic
| require(
    $options.test or (.body.test != true and .headers["x-shopify-test"] != "true");
    "it is a test event"
  )
| .headers["x-shopify-triggered-at"] as $triggered
| .body
| dated($triggered)
| if $topic | is_about_order then order($options; $triggered)
  elif $topic == "fulfillments/update" then fulfilment
  elif $topic == "customers/create" then contact, consents
  elif $topic == "customers/update" then (contact | follow_up), consents
  elif $topic == "customers/redact" then redaction
  elif $topic | is_about_consent then consents // ignore("the state is no decision")
  else ignore_type($topic)
  end
