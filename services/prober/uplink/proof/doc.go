// Package proof decides whether a failed try counts, or whether the node's own network may be to blame. It is pure.
//
// A check is outside if it last had a public address, or if all its parents are outside. Its silence counts only if a look shows that the
// node reaches the Internet. In a look, a resolver answers the canary, which is a random name that no cache can have. If that fails, one of
// the public addresses must reply that have lately answered checks.
//
// Guarantees:
//
//   - Until a canary has been answered, every try counts. So a network without the Internet is judged without this package.
//   - A reply of the host always counts, and so does every failure of a check that isn't outside.
//   - People's own plugins don't say how they have failed. So each of their failures needs the proof, and a resolver that answers the first
//     canary. If that packet is lost, the failure counts in the next run.
//   - The proof is fresh: its look began during the try, and at most a second before its end. If a look has failed during the run, or the
//     node was offline when the run began, the whole run abstains.
//   - While all checks are up, there are no looks, apart from one in ten minutes until the first answer. At most four begin in a second.
//   - The node is offline only while it runs checks that are outside.
//
// What may go wrong: a loss of the uplink that is over before a look begins goes unnoticed. Only retries make up for that. And a router may
// answer for its own public address without an uplink. That is taken for proof if it has never answered within 2 ms, or if no included plugin
// has ever reached a host farther away.
package proof
