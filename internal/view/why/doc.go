// Package why explains why people were notified of an outage, or why they were not.
//
// Between a host that fails and a mail there are eight gates, always in the same order. Explain applies the evidence about one check
// around a given time to each gate. It names the first gate that stopped the notification, or who was notified and when. If evidence
// can't be read, or isn't stored any more, the gate is unclear: Explain never guesses.
//
// The package is pure: Evidence in, Answer out. internal/view/evidence gathers the evidence.
package why
