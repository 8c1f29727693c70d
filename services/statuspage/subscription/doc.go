// Package subscription takes the forms with which customers subscribe to a status page, and sends their mails. Package subscriber decides.
//
// Every node watches what is due (watch.go). While something is, the nodes compete for the page's lease. Its holder sends a few mails, stores
// how far it has come, and waits as the page's pace demands (send.go). While a page has subscribers, a probe of its account is due now and
// then, too (probe.go).
//
// Guarantees:
//
//   - It uses neither the queue, the connections nor the account of the operators' notifications.
//   - If the sender dies, another node goes on. subscriber.MostAtOnce mails may come twice then, with the same Message-ID.
//   - A node that can't store its position sends no further mail. So sending waits for a majority.
//   - A node whose mails all fail gives the lease up, so that another one can try.
//   - However many visitors there are, they keep the bus busy with two requests at a time: one for the form, and one for links.
//   - No address is in a log, a problem or an answer.
//   - While a list is empty, no timer runs for it, unless its account fails or mails were lost.
//
// What may go wrong: a probe sends nothing, so only a mail finds a quota that is used up, or a server that refuses to relay.
// Whoever unsubscribes may still get the mail that is under way.
//
// The login and the sender are tried without a mail: at a start, after an edit of the account, and hourly while the page has subscribers.
// Incidents go before maintenance. An update that the server puts off is tried for a day, and a link for twenty minutes; a visitor whose
// link was never sent can ask again at once. If the sending node dies, up to four mails may come twice. For three days, status counts the
// mails that were given up.
package subscription
