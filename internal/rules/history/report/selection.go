package report

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/uptime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Selection says which checks a report is about, and for which time. The zero value selects everything.
type Selection struct {
	patterns []string
	// wants reports whether a check counts while its host is in these groups.
	wants func(then events.Groups, c events.Check) bool
}

// Matching selects the checks that count for one of some patterns; without a pattern, all.
func Matching(cat events.Catalog, patterns ...string) Selection {
	if len(patterns) == 0 {
		return Selection{}
	}
	return Selection{patterns, func(then events.Groups, c events.Check) bool {
		return slices.ContainsFunc(patterns, func(p string) bool { return then.Match(p, c) && uptime.Counts(&cat, p, c) })
	}}
}

// Notifying selects the checks that a recipient is notified of.
func Notifying(cat events.Catalog, to events.Recipient) Selection {
	var patterns []string
	hearsOfAll := false
	for _, r := range cat.Recipients {
		if oncall.MayReach(cat, r.Address, to.Address) {
			patterns = append(patterns, patternsOf(r)...)
			hearsOfAll = hearsOfAll || len(r.Hosts)+len(r.Tests) == 0
		}
	}
	byFile := Matching(cat, patterns...)
	return Selection{patterns, func(then events.Groups, c events.Check) bool {
		isInFile := hearsOfAll || len(patterns) > 0 && byFile.wants(then, c)
		if d := cat.Checks[c]; !d.NoRecipients && len(d.Recipients) == 0 {
			return isInFile
		}
		isNamed := oncall.IsNotified(cat, c, to.Address)
		if !hasLeft(then, cat.Groups, c.Host) || to.Operator {
			return isNamed
		}
		// Nobody knows whom the check named while its host was in another group. That may have been another customer.
		return isInFile && (isNamed || !byFile.has(cat.Groups, c))
	}}
}

// patternsOf returns the hosts and tests of a recipient's file as patterns.
func patternsOf(r events.Recipient) (all []string) {
	orAll := func(globs []string) []string {
		if len(globs) == 0 {
			return []string{"*"}
		}
		return globs
	}
	for _, host := range orAll(r.Hosts) {
		for _, test := range orAll(r.Tests) {
			all = append(all, host+"/"+test)
		}
	}
	return all
}

// hasLeft reports whether a host is no longer in one of its former groups.
func hasLeft(then, today events.Groups, host string) bool {
	for group := range then {
		if !today.Has(group, host) {
			return true
		}
	}
	return false
}

func (s Selection) has(then events.Groups, c events.Check) bool {
	return s.wants == nil || s.wants(then, c)
}

// groups returns the groups that the selection names.
func (s Selection) groups() (all []string) {
	for _, p := range s.patterns {
		host, _, _ := strings.Cut(p, "/")
		if group := events.GroupOf(host); group != "" {
			all = append(all, group)
		}
	}
	return all
}
