// Package beats runs the real decisions about a heartbeat check on three simulated nodes: the book of each node (internal/rules/beat), its arbiter
// (services/arbiter/round), and what that reports to the operators (services/arbiter/trouble). A seed decides what happens.
//
// Nodes are killed, lose what they haven't synced, freeze, lose their network, and are cut off from the others while the job still reaches
// them, or only them. All of them go down at once. Most faults are aimed at the time when the job reports. Messages get lost. The job stops, fails or
// hangs, and recovers.
//
// These promises are checked all the time:
//
//   - No outage begins while the job works.
//   - A job that doesn't work has an outage, or the operators know that its check is blind, once a majority has been up for long enough.
//   - No outage ends unless the job has reported a success, and each one ends after that.
package beats
