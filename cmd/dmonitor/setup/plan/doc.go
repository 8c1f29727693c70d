// Package plan decides what "dmonitor setup" does. It is pure: what was seen on the machines and what is wanted go in, steps come out.
//
//   - A step is in the plan only if its result is missing. So a run can be repeated after any step, and a second run has no steps.
//   - A node leaves the list only if Want.Remove names it.
//   - A step that costs a running cluster its majority has a Risk.
//   - It sees the names of keys, but no key, no password and no address of a heartbeat.
//
// # The variables of a new node
//
// A new node gets the variables on which the others agree, unless they belong to one machine. So it gets DMONITOR_PUBLIC_LISTEN=:8081, but
// not 10.0.0.5:8081. It doesn't get the address of the web page from only one node. The plan also leaves out a setting that wouldn't work
// there, such as DMONITOR_SMTP_URL without its password file, and says why.
//
// If the cluster has one site and setup's line DMONITOR_AGREE=1 for 1.2, a replacement gets that site and that line.
package plan
