# Raw mail. The body is the message that the mail reader has made of it.
.body
