// Package uptime says which checks count for the availability of a host or a group, on status pages and in reports. It is pure.
//
// A certificate or a domain that expires soon fails its check while the website still works. So those checks count only where a pattern
// names the test, as in www.example.com/cert or @acme/cert.
package uptime

import (
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Match reports whether a pattern matches a check, and the check counts for it.
func Match(cat *events.Catalog, pattern string, c events.Check) bool {
	return cat.Groups.Match(pattern, c) && Counts(cat, pattern, c)
}

// Counts reports whether a check counts for a pattern that matches it.
func Counts(cat *events.Catalog, pattern string, c events.Check) bool {
	_, test, _ := strings.Cut(pattern, "/")
	namesTest := test != "" && test != "*"
	return namesTest || !WatchesExpiry(cat, c)
}

// WatchesExpiry reports whether a check is named cert or domain, or runs one of these plugins. For a check that has been removed, only its
// name tells.
func WatchesExpiry(cat *events.Catalog, c events.Check) bool {
	run, _ := cat.Checks[c].Unwrap()
	return isExpiry(c.Test) || RunsExpiry(run) || cat.Stopped[c].Expiry
}

// RunsExpiry reports whether a run has the plugin cert or domain.
func RunsExpiry(run events.Run) bool {
	run, _ = run.Unrestricted()
	return isExpiry(run.Plugin)
}

func isExpiry(name string) bool { return name == "cert" || name == "domain" }
