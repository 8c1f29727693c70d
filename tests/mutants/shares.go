package main

import (
	"slices"

	"github.com/dmonitor/dmonitor/tests/arch"
)

// A share is the part of a sample that some packages get. A package belongs to the first share that has it.
type share struct {
	name string
	size int
	has  func(dir string) bool
}

// pureShares cover every pure package. Those that decide who is woken have shares of their own, so that no sample misses them.
var pureShares = []share{
	{"round", 30, oneOf("services/arbiter/round")},
	{"quiet", 25, oneOf("services/mailer/quiet")},
	{"outbox", 45, oneOf("services/mailer/outbox")},
	{"around the core", 50, oneOf(
		"internal/rules/beat", "services/scheduler/plan", "services/arbiter/findings", "services/arbiter/trouble",
		"services/mailer/batch", "services/mailer/digest", "services/mailer/told", "internal/mail/letter",
		"internal/rules/customer", "internal/rules/history/report", "internal/rules/history/summary",
		"internal/view/board", "internal/view/graph", "internal/view/why", "services/statuspage/site",
	)},
	{"other pure packages", 300, arch.IsPure},
}

// shellShares cover the way of an outage through the services.
var shellShares = []share{
	{"shells", 50, oneOf("services/scheduler", "services/prober", "services/arbiter", "services/mailer")},
}

func oneOf(dirs ...string) func(string) bool {
	return func(dir string) bool { return slices.Contains(dirs, dir) }
}

// shareOf returns the index of a package's share, or -1.
func shareOf(dir string, shares []share) int {
	return slices.IndexFunc(shares, func(s share) bool { return s.has(dir) })
}
