//! The amount of an order that has no total of its own: its items, less the discounts.

use serde_json::Value;

/// The sum of the items, less the discount of the order. `None` if no item has an amount.
pub(super) fn of(
    items: &[Value],
    discount: Option<&Value>,
    remarks: &mut Vec<String>,
) -> Result<Option<f64>, String> {
    let mut amounts = Vec::new();
    for item in items {
        amounts.extend(amount(item)?);
    }
    if amounts.len() < items.len() {
        remarks.push("an item has no price, and is not in the total".to_owned());
    }
    if amounts.is_empty() {
        return Ok(None);
    }
    // Amounts are exact to a millionth.
    let millionths: f64 = amounts.iter().map(|amount| (amount * 1e6).round()).sum();
    Ok(Some(less(millionths, (size(discount) * 1e6).round()) / 1e6))
}

/// The total of an item is final. Discounts lower only its price times its quantity.
fn amount(item: &Value) -> Result<Option<f64>, String> {
    if let Some(total) = item["total"].as_f64() {
        return Ok(Some(total));
    }
    let quantity = item.get("quantity").map_or(Some(1.0), Value::as_f64);
    let Some((price, quantity)) = item["price"].as_f64().zip(quantity) else { return Ok(None) };
    let gross = price * quantity;
    let share = size(item.get("discount_rate")) + size(item.get("discount_percent")) / 100.0;
    if share > 1.0 {
        return Err("the discount exceeds 100 percent".to_owned());
    }
    // A shop rounds a share to the cent.
    let of_share = (gross.abs() * share * 100.0).round() / 100.0;
    Ok(Some(less(gross, of_share + size(item.get("discount")))))
}

/// A discount also makes a refund smaller, and never turns an order into one.
fn less(amount: f64, discount: f64) -> f64 {
    (amount.abs() - discount).max(0.0).copysign(amount)
}

/// Shops write a discount as `30`, `-30` or `30%`. Another text, such as a coupon, has no size.
fn size(discount: Option<&Value>) -> f64 {
    let text = discount.and_then(Value::as_str).unwrap_or_default().replace(',', ".");
    let of_text = text.trim_end_matches('%').trim().parse::<f64>().ok();
    let number = discount.and_then(Value::as_f64).or(of_text);
    number.filter(|number| number.is_finite()).map_or(0.0, f64::abs)
}
