package guard

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// lostDuties returns the damage of renaming or removing a rota or a person that a swap or an absence names.
func lostDuties(c Change) []Damage {
	before := roster.Voids(c.Before, c.Now)
	var lost []string
	for _, v := range roster.Voids(c.After, c.Now) {
		if !slices.ContainsFunc(before, func(old roster.Void) bool { return old.ID == v.ID }) {
			lost = append(lost, v.What)
		}
	}
	if len(lost) == 0 {
		return nil
	}
	return []Damage{{Duty, phrase.ShortList(lost, mostNames) + " would have no effect, because a rota or a person would be renamed or removed"}}
}

// JobsAtRisk returns the heartbeat checks whose address a change takes away, sorted. Only of these the guard must know whether they have reported.
func JobsAtRisk(before, after events.Catalog) (all []events.Check) {
	specs, stays := beat.Specs{}, map[string]bool{}
	for _, d := range after.Checks {
		if beat.Is(d.Run) {
			stays[nameAddress(d.Check)] = true
			stays[jobAddress(specs, d.Run)] = true
		}
	}
	for check, d := range before.Checks {
		if beat.Is(d.Run) && !stays[jobAddress(specs, d.Run)] {
			all = append(all, check)
		}
	}
	slices.SortFunc(all, events.Check.Compare)
	return all
}

// lostJobs returns the damage of taking their addresses from jobs that have reported.
func lostJobs(c Change) []Damage {
	if len(c.Reported.Jobs) == 0 {
		return nil
	}
	var lost []string
	for _, check := range JobsAtRisk(c.Before, c.After) {
		if c.Reported.Jobs[check] {
			lost = append(lost, check.String())
		}
	}
	if len(lost) == 0 {
		return nil
	}
	return []Damage{{Job, fmt.Sprintf("%s in use (%s) would be removed or get another address, so the address in a crontab would stop working",
		events.Count(len(lost), "job"), phrase.ShortList(lost, mostNames))}}
}

// jobAddress returns what a job's address is made from: its id, or else the name of its check.
func jobAddress(specs beat.Specs, r events.Run) string {
	if spec, err := specs.Of(r); err == nil && spec.ID != "" {
		return spec.ID
	}
	return nameAddress(r.Check)
}

func nameAddress(c events.Check) string { return strings.ToLower(c.Host) + "/" + c.Test }
