// Package alertmanager tests that real nodes take the alerts of Debian's Alertmanager, in each of its three formats, and those of curl.
//
// The tests have the build tag "alertmanager", so that they run only on request: make test-alertmanager. Alertmanager is downloaded and
// unpacked, not installed. It listens on loopback, has no peers, and knows no other address than those of the nodes.
package alertmanager
