// Package statuspage serves the status pages for customers, stores what they say, and queues their updates for their
// recipients. Package customer decides what a page says, package site makes its files, and package subscription looks after its subscribers.
//
// Guarantees:
//
//   - A request for a file is answered from memory. It causes no work on the bus, and needs no majority.
//   - A node that doesn't know the states of the checks says so. It never shows a component as operational then.
//   - An update is shown and sent only when it is stored. A node that can't read what is stored says so.
//   - Each recipient gets each update once, however many nodes queue it.
//   - A node whose clock may be far off stores and sends nothing until the others have said what time it is.
//   - A page with login is served only behind the login of the operators' page, and never exported.
//
// The present state of the checks comes from an arbiter, so it needs no majority. A crowd of visitors can't keep the beats of jobs out: when an
// address is full, package proc gives a new connection the place of the idlest.
//
// What may go wrong: without a majority, updates are neither stored nor sent. They are sent when the majority is back, unless they are
// older than six hours by then.
package statuspage
