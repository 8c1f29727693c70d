// Package oncall decides whom to notify of an outage, and when: it applies the hours and the delay of each recipient, and the rotas. It is
// pure: the merged configuration and moments go in, steps come out. So every node computes the same steps, and nothing has to be stored
// while people wait for their turn.
//
// What holds:
//
//   - A recipient is notified at the first moment that lies in its hours, once its delay is over.
//   - A rota stands for whoever is on call at that moment. If nobody is, it stands for everybody in it. A rota that doesn't exist stands for
//     the operators, or for everybody if there are none.
//   - Whoever comes on call is due from then on. With Next, one more person of the rota is due at each step, in the order of Following.
//   - Somebody who is on call is notified whatever the hours and the delay in their own file: those are for what they get as themselves.
//   - A person stands for her own steps. Their delays count from when she became due, in whichever way.
//   - Whoever is away is skipped. If a file names her directly, her else or the operators are notified, or she herself if they are away, too.
//     That also holds for an address that is only her step, but a chat, an incident manager or a machine is still notified.
//   - If the hours of all recipients are over for good, they don't count.
//   - If an address fails, others stand in, in the order of FallbackList. After a missed call that goes on until a person's steps begin.
//   - Nobody gets two steps of one outage: the earliest counts.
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
// "Remind me" gives back no round that has begun. The search is in fallback.go, and the rounds are in again.go.
package oncall
