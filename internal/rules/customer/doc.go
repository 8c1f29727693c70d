// Package customer decides what a status page says: the state of its components, its incidents and its maintenance. It is pure.
//
// What a page has said is a stored fact: a Record. Facts.Advance adds to it what has happened since, and Facts.Pages shows it.
//
// Each page has one Record, with its components, incidents, maintenance and finished days. Every node computes what to add, and the first write
// counts. Pages, feeds and mails show only what is stored. An edit of a component changes nothing that is in the Record: its new checks count
// from then on (component.go).
//
// People's texts are stored beside the Record, as Updates.
//
// Guarantees:
//
//   - A Page has no name of a host, test or node, and no output of a plugin.
//   - An entry that is in a Record keeps its id, its time and its words. Only a person can correct her own text. Edits change the future.
//   - dmonitor ends an incident once. It claims a recovery only if it has seen one. A person may open it again.
//   - People can declare a worse state than the measured one, never a better one.
//   - An outage that is in a Record is never added again, and a finished day never changes, whatever the clock says.
//   - The first Record of a page gets the past from the log of outages, with the ids that format 3 computed. A group has
//     its hosts there for the time that they were in it.
//
// What may go wrong: an outage whose events are committed only after a later change of its component is in no incident. It still counts for the
// availability. A clock that is months ahead completes planned maintenance, and once it is confirmed makes a page drop its past. An incident
// that is open when the clock is set back by days gets that moment as its beginning.
//
// The monthly report is made of the Record's days and incidents, so it says what the page has said (monthly.go).
//
// Maintenance on several days of the week is announced to subscribers in one mail, as daily or with its next 14 days. Later subscribers see
// it only on the page.
package customer
