// Package desk is the kit that the desks in its folders share. A desk changes what a person asks for: it checks her rights, lets a package
// of rules decide, and stores the result. The command line, the API and the web page all go through the same desk.
//
// Two desks leave the rights to the API and the web page, so a new way in must check them itself: the one for applies, whose commands need
// the cluster key, and the one for incidents, whose commands the bus checks when they arrive (internal/bus/door.go).
//
// Guarantees:
//
//   - A desk refuses with a refusal.Error, and has then changed nothing. After any other error, the change may or may not be stored.
//   - An operator may not write to the bus, so her command asks a node through a Remote. She gets the result, refusal or error that she
//     would get on that node. The bytes of requests and answers are the same in every release.
//   - The entry for a stored change is in the audit once, also if the audit can't be written just then, or if the writer dies.
//
// # The audit
//
// The stored record is the truth, and no journal has the entry. An entry has an id that follows from its record, and the audit lists an
// id once. So any node may write the entry, at any time, and more than once.
//
// A desk stores its change, and then calls Audit. Each node runs an Auditor, which follows the records through one Trail for each desk, and
// writes the entries that are still missing a minute later. The records of checks and swaps need no Trail: they note which entries are
// missing, and package publish writes those.
//
// Two changes leave no record that says who has made them: dropping a source, and applying files that are stored already, as after a drop.
// Their desk writes the entry first, and changes nothing if it can't. The price is an entry too many if the command dies or fails in between,
// and the person doesn't repeat it. Her repetition has the same id, so the audit shows the time of her first attempt.
//
// An apply that changes nothing has an entry, too. If that can't be written, the person gets a note. Forgetting a node goes through no desk,
// and has no entry that names the person.
//
// What may go wrong, if the desk itself couldn't write the entry:
//
//   - An entry that a node adds has only what the record has. It doesn't say who has corrected an update, or on which node somebody has
//     applied a folder. Alerts that were closed together get an entry each.
//   - An alert beyond the limit of people's alerts has no record, and opens no outage of its own. It gets no entry.
//   - An update keeps only its last correction.
//   - A change is left out if it is dated more than 30 days before its record was stored, or before the oldest entry that the audit has kept.
//   - Releases up to format 5 gave entries random ids. Such an entry counts for every change like it within five minutes.
//
// The audit lists only files that come into force. A copy that loses a conflict has no entry, nor has a file that moves to another source
// unchanged.
package desk
