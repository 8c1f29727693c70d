// Package acme tests https: auto on real nodes, with a real authority: Debian's Pebble, and its DNS server for tests.
//
// The tests have the build tag "acme", so that they run only on request: make test-acme. Pebble is downloaded and unpacked, not installed.
// Everything listens on loopback, and no test uses the default authority. If Pebble can't be downloaded, the tests fail.
package acme
