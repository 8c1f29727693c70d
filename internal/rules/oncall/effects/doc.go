// Package effects says what a change does to those who are on call: who gains or loses time, when nobody is left, and when one person is on
// call in two rotas for the same checks. An edit, a swap and an absence are all judged alike, by the configurations before and after. It is
// pure.
//
// # Who hears of a change
//
//   - An edit of `away` or of a person's steps counts as an edit of her rota, and so does adding or removing a rota.
//   - If an edit leaves nobody on call, everybody in the rota who isn't away is notified: each outage wakes them then.
//   - A rota that no recipient uses notifies nobody, so you can prepare one. Its people are notified when you begin to use it.
//   - A node's start, an upgrade and a restore are no edit. If you add or change a rota while its node is stopped, people are notified
//     after the start.
//   - Whoever gains time on call also gets the news by a second channel, at once, in case the first is broken. That is her first mail
//     address. If mail is the first channel, or she has none, it is her first step by another channel, but never a call, an SMS, an
//     incident manager, a webhook or MQTT. So give everybody two channels, such as ntfy and mail. A reminder of a turn goes only to the
//     first.
//   - A person's absence also counts where a rota, `alert.d` or `recipients` names an address that is only her step, such as
//     `ann@example.com`. An address that is a step of two people is never away. A chat, an incident manager, a webhook or MQTT in `alert.d`
//     or `recipients` may be the team's, so it is still notified, and so is her stand-in.
package effects
