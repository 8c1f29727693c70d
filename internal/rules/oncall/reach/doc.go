// Package reach answers what only our own services and views ask about whom an outage reaches. It builds on pkg/oncall, and is pure.
//
// # Steps, missed calls and absences
//
//   - The delays of a person's steps count from when the outage reaches the person: at its beginning, at a hand-over, or when she is next
//     or a fallback.
//   - Several people may share a step, such as a chat. The chat gets each notification once. An acknowledgement through an unshared step
//     has the person's name.
//   - Nobody can acknowledge a problem of dmonitor itself, so a lasting problem reaches all steps of an operator.
//   - Suppose ann misses her call, or her SMS isn't delivered. All her steps that weren't sent yet start at once, and nobody else is
//     notified until she misses another call, such as that of a reminder. So end your steps with the call. If no step is left, and no other
//     call of hers is under way, dmonitor goes down this list until another person's steps begin: the `else` of her call, of `person/ann`
//     and of the rota; the operators; the other people of her rota, one at a time.
//   - Mail addresses and chats on the way are notified, but don't end the search. Nor does a person who is due anyway, or who has had all
//     her steps. If bob's steps begin and he misses his call, too, the search goes on behind him. It ends with a person who has only a mail
//     or a push message, because dmonitor can't tell whether she has read it. If an operator is such a person, the rest of the rota isn't
//     called. To go on even then, set `next`.
//   - If the list is used up, dmonitor waits 15 minutes and begins again. ann gets all her steps at once. If she misses again, bob gets
//     his, and so on. The notification says `round 2 of 3`, and `dmonitor why` says when the next round begins. After the third round, only
//     reminders ring. "Remind me" doesn't give back the rounds that have begun. A problem of dmonitor itself has one round.
package reach
