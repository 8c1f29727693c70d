// Package chance tests how often lost requests alone wake somebody, and how soon a real fault does. It runs the real decisions of the prober
// (retry) and of the arbiter (round, findings) with seeded failures and a simulated clock. "go test -v -tags large" prints the figures.
//
// The failures are independent of each other, and the bus neither delays nor loses anything. For a bus that does, see tests/sim.
package chance
