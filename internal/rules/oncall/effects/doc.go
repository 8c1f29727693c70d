// Package effects says what a change does to those who are on call: who gains or loses time, when nobody is left, and when one person is on
// call in two rotas for the same checks. An edit, a swap and an absence are all judged alike, by the configurations before and after. It is
// pure.
//
// An edit of a person's absences or steps counts as an edit of her rota. A node's start, an upgrade and a restore are no edits. The people
// of a rota hear nothing until a recipient uses it.
//
// If an edit leaves nobody on call, everybody in the rota who isn't away is notified, because each outage wakes them then.
//
// Whoever gains time on call also hears of it by a second channel, in case the first is broken. That is mail, unless mail is her first
// channel or she has none. It is never a call, an SMS, an incident manager, a webhook or MQTT.
package effects
