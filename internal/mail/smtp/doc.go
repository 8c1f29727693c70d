// Package smtp sends mails through one mail server.
//
// A Client is made from a URL and sends the mails that Encode returns. A Failure has the step at which a mail failed, and what
// is at fault: nothing that lasts, our settings, the recipient or the content. The top of replies.go explains what happens on a
// 451, and on any other reply.
package smtp
