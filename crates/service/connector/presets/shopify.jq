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

def payment_status:
  if .financial_status == "voided" then "voided"
  elif .financial_status | IN("pending", "partially_paid", "expired") then "awaiting_payment"
  else "paid"
  end;

# A payment or an edit places the order again, at the same time. The payment and the highest total
# then hold, and the products of the highest id: an edit only adds lines.
def placement($buyer):
  payment_status as $status
  | ("00\(.line_items | length)" | .[-3:]) as $lines
  | {
      id: "order:\(.id):\($lines):\($status):\(.total_price)",
      time: .created_at,
      customer: $buyer,
      channel: (if .source_name == "pos" then "pos" else "web" end),
      properties: {
        order_id: .name,
        revenue: (.total_price | tonumber),
        currency,
        payment_status: $status,
        products: [.line_items[:products_max][]? | product]
      }
    }
  | track("Order Completed");

def shipment($order_id; $buyer):
  {order_id: $order_id, tracking_number: .tracking_numbers, carrier: .tracking_company} as $parcel
  | {id: "shipment:\(.id):\($parcel | hash)", time: .created_at, customer: $buyer}
  | .properties = $parcel
  | track("Order Shipped");

def delivery($order_id; $buyer):
  select(.shipment_status == "delivered")
  | {
      id: "delivery:\(.id):\(.updated_at)",
      time: .updated_at,
      customer: $buyer,
      properties: {order_id: $order_id}
    }
  | track("Order Delivered");

def parcels($buyer):
  .name as $order_id
  | .fulfillments[]?
  | select(.status == "success")
  | shipment($order_id; $buyer), delivery($order_id; $buyer);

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

# A refund without money only puts goods back into stock.
def refunds($buyer; $options):
  . as $order
  | [.refunds[]? | select(refunded($order) > 0)]
  | (map(.id) | min) as $first
  | .[]
  | {
      id: "refund:\(.id)",
      time: .created_at,
      customer: $buyer,
      properties: {
        order_id: $order.name,
        refund_id: (if .id == $first then first_refund_id else "\(.id)" end),
        refund_amount: refunded($order),
        currency: $order.currency,
        reason: (.note | clipped),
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

# The states `not_subscribed` and `pending` are no decisions.
def decision($purpose; customer_of_address):
  select(.state == "subscribed" or .state == "unsubscribed")
  | (.state == "subscribed") as $granted
  | {time: .consent_updated_at, customer: customer_of_address}
  | .id = "consent:\([., $purpose, $granted] | hash)"
  | consent($purpose; $granted);

def consents:
  {id: (.customer_id // .id), email: (.email_address // .email), phone} as {$id, $email, $phone}
  | (.email_marketing_consent | decision("email_marketing"; customer("shopify"; $id; {$email}))),
    (.sms_marketing_consent | decision("sms_marketing"; customer("shopify"; $id; {$phone})));

def contact:
  {email, phone, firstName: .first_name, lastName: .last_name} as $traits
  | {time: .updated_at, customer: customer("shopify"; .id; $traits)}
  | identify;

# A parcel after the cancellation would lift it.
def order($options):
  buyer as $buyer
  | placement($buyer),
    if .cancelled_at then cancellation($buyer) else parcels($buyer) end,
    refunds($buyer; $options),
    (.customer | values | contact, consents);

# The fulfilments of the order #1001 have names such as #1001.1 or #1001-F1.
def fulfilment:
  select(.status == "success") | delivery(.name | sub("(\\.|-F)[0-9]+$"; ""); customer({email}));

def is_about_order:
  IN("orders/updated", "orders/create", "orders/paid", "orders/cancelled", "orders/fulfilled",
     "orders/partially_fulfilled");

def is_about_consent:
  IN("customers_email_marketing_consent/update", "customers_marketing_consent/update");

.options as $options
| (.headers["x-shopify-topic"] // error("the header X-Shopify-Topic is missing")) as $topic
| select($options.test or (.body.test != true and .headers["x-shopify-test"] != "true"))
| .body
| if $topic | is_about_order then order($options)
  elif $topic == "fulfillments/update" then fulfilment
  elif $topic | IN("customers/create", "customers/update") then contact, consents
  elif $topic | is_about_consent then consents
  else empty
  end
