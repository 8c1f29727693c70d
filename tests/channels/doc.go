// Package channels tests notification channels against what others have written: the library of Standard Webhooks, slack-go, and Debian's Mosquitto.
//
// The test with Mosquitto has the build tag "mta", so it runs only on request: make test-mta. Mosquitto is downloaded and unpacked, not
// installed. If it can't be downloaded, the test fails.
package channels
