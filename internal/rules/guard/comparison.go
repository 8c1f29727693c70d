package guard

import (
	"maps"
	"slices"
	"sync"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// comparison compares the audiences before and after a change. Matching every check with every file in alert.d takes seconds in a large
// cluster, so it does that only for the checks that the change may harm.
type comparison struct {
	old, next   *directory
	edits       []edit
	alertTopics func() []topic // findAlertTopics, called at most once
	allTopics   func() []topic // findAllTopics, likewise
}

// edit is a file in alert.d that may serve fewer checks after the change.
type edit struct {
	old  *events.Recipient
	next *events.Recipient // nil: it is gone, or its recipient has stopped working
}

func compare(before, after events.Catalog) *comparison {
	c := &comparison{old: newDirectory(before), next: newDirectory(after)}
	c.alertTopics = sync.OnceValue(c.findAlertTopics)
	c.allTopics = sync.OnceValue(c.findAllTopics)
	for i := range before.Recipients {
		old := &before.Recipients[i]
		switch next := c.next.file(old.Address); {
		case next == nil, c.breaks(old.Address):
			c.edits = append(c.edits, edit{old, nil})
		case !wantTheSame(old, next):
			c.edits = append(c.edits, edit{old, next})
		}
	}
	return c
}

// breaks reports whether a recipient stops working, or those who stand in for it.
func (c *comparison) breaks(recipient string) bool {
	stops := c.old.works(recipient) && !c.next.works(recipient)
	losesElse := c.old.worksOrElse(recipient) && !c.next.worksOrElse(recipient)
	return stops || losesElse
}

// wantTheSame reports whether two files have the same patterns, and their groups the same hosts.
func wantTheSame(a, b *events.Recipient) bool {
	groupDiffers := func(pattern string) bool {
		group := events.GroupOf(pattern)
		return !maps.Equal(a.Groups[group], b.Groups[group])
	}
	return slices.Equal(a.Hosts, b.Hosts) && slices.Equal(a.Tests, b.Tests) && !slices.ContainsFunc(a.Hosts, groupDiffers)
}

// drops reports whether the file has served a check, and no longer does.
func (e edit) drops(check events.Check) bool {
	return e.old.Wants(check) && (e.next == nil || !e.next.Wants(check))
}

// losesLastResort reports whether the change leaves no operator who can be reached.
func (c *comparison) losesLastResort() bool { return c.next.lastResort > c.old.lastResort }

// alertDirIsNoWorse reports whether alert.d surely serves every host as well as before.
func (c *comparison) alertDirIsNoWorse() bool { return len(c.edits) == 0 && !c.losesLastResort() }

// alertDirMayFail reports whether alert.d may serve a check worse than before.
func (c *comparison) alertDirMayFail(check events.Check) bool {
	return c.losesLastResort() || slices.ContainsFunc(c.edits, func(e edit) bool { return e.drops(check) })
}

// damageToCheck returns the worst damage to a check that exists after the change.
func (c *comparison) damageToCheck(check events.Check) Kind {
	was := route{none: true} // A new check has had no problem.
	if old, existed := c.old.Checks[check]; existed {
		was = route{old.Recipients, old.NoRecipients}
	}
	next := c.next.Checks[check]
	is := route{next.Recipients, next.NoRecipients}
	if was.byAlertDir() && is.byAlertDir() && !c.alertDirMayFail(check) {
		return ""
	}
	return damageTo(c.old.of(was, check), c.next.of(is, check))
}
