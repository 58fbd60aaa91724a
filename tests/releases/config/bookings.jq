.body
| {id, time: (.created | from_seconds), properties: {booking_id: .reference},
   customer: customer("hotel"; .guest.id; {email: .guest.email})}
| track("Room Booked")
