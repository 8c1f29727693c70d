// Package reach answers what only our own services and views ask about whom an outage reaches. It builds on internal/rules/oncall, and is pure.
//
// # Missed calls
//
// Suppose Ann misses her call, or her SMS isn't delivered. Her remaining steps start at once. If she has none, and no other call of hers is
// under way, dmonitor looks for another person. It tries the `else` of her call, of herself and of the rota, then the operators, and then
// the rest of her rota, one at a time.
//
// Mail addresses and chats on the way are notified, but don't end the search. Nor does a person who is due anyway, or who has had all her
// steps. A person with only mail or push messages ends it, because dmonitor can't tell whether she has read them.
//
// If nobody is left, the search begins again after 15 minutes. An outage gets three such rounds, and a problem of dmonitor itself gets one.
// "Remind me" gives back no round that has begun. The search is in internal/rules/oncall, and the rounds are in again.go.
package reach
