// Package subscriber decides who is on the list of a status page, and who gets which mail next. It is pure.
//
// Each list has a random Secret, from which the ids of its addresses and the tokens in links follow. So any node can check a link, and links
// outlive the cluster key. A List is sorted by id. A Mailing has one Position in that order for each incident or maintenance.
//
// Guarantees:
//
//   - An address gets updates only after its owner has confirmed, or the team has added it. It gets none from before that.
//   - The form treats a subscriber like anybody else, so neither its answer nor its duration shows who is on the list.
//   - An address that doesn't confirm gets one mail a day at most, and all spellings of a mailbox get three.
//   - A newer update replaces the older one for all who still wait. It goes on from that one's position, and wraps around.
//   - An address that the server puts off holds up nobody else.
//   - One address is no Failure, unless the reply blames our sender or our quota.
//   - A server that refuses most of the list is a Failure. It sets only those aside of whom it says that the mailbox doesn't exist, and
//     three in a row at most.
//
// What may go wrong: a mail that the server puts off for a day is given up, and so is an update that is a week old. Loss has their
// number. A mail that was put off may arrive after a later one about another topic. An update that is stored late, behind a newer one of its
// incident, is not sent.
package subscriber
