package source

import (
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostOrphans is how many further files one flaw names. A rename may leave thousands without recipients.
const mostOrphans = 9

// OfPage follows the name of a check that has no file, where a flaw would have the file.
const OfPage = " (page or API)"

// orphanFile is a file whose checks have no recipients. That of a group has a check for each host.
type orphanFile struct {
	path   string // empty: the check was made on the web page or by the API
	checks []events.Check
}

// OrphanedChecks returns one flaw for all checks that have no recipients and don't say none. It returns nothing for a cluster in which
// nobody is notified of anything.
func OrphanedChecks(c events.Catalog) confdir.Problems {
	if !oncall.NotifiesAnybody(c) {
		return nil
	}
	files := orphanFiles(c)
	if len(files) == 0 {
		return nil
	}
	first := files[0]
	effect := "its outages go to the operators"
	if len(c.Operators()) == 0 {
		effect = "its outages reach nobody, because there are no operators either"
	}
	message := "has no recipients" + first.hosts() + ", so " + effect
	var others []string
	for _, f := range files[1:] {
		others = append(others, f.name()+f.hosts())
	}
	remedy := `write recipients into the file ("recipients: none" if nobody is wanted), or let a file in alert.d match ` + first.checks[0].String()
	if len(others) > mostOrphans {
		remedy += "; dmonitor checks lists them all"
	}
	return confdir.Problems{{File: first.name(), Message: message + likewise(others), Remedy: remedy}}
}

// orphanFiles returns the files of the checks without recipients, in the order of their first checks.
func orphanFiles(c events.Catalog) (files []orphanFile) {
	var orphans []events.Check
	for check := range c.Checks {
		if oncall.Orphan(c, check) {
			orphans = append(orphans, check)
		}
	}
	slices.SortFunc(orphans, events.Check.Compare)
	place := map[string]int{} // in files
	for _, check := range orphans {
		path := confdir.FileOf(c.Checks[check])
		i, seen := place[path]
		if !seen || path == "" {
			i = len(files)
			place[path] = i
			files = append(files, orphanFile{path: path})
		}
		files[i].checks = append(files[i].checks, check)
	}
	return files
}

func (f orphanFile) name() string {
	if f.path == "" {
		return f.checks[0].String() + OfPage
	}
	return f.path
}

// hosts says which hosts of a group are meant. The group's other hosts may have recipients.
func (f orphanFile) hosts() string {
	if !strings.HasPrefix(f.path, confdir.GroupsDir+"/") {
		return ""
	}
	text := " on " + f.checks[0].Host
	if len(f.checks) > 1 {
		text += " and " + events.Count(len(f.checks)-1, "other host")
	}
	return text
}

// OrphanedSenders returns one flaw for all senders whose alerts may have no recipients, and then go to the operators. If there are no
// operators, confdir.Flaws reports these senders.
func OrphanedSenders(c events.Catalog) confdir.Problems {
	if len(c.Operators()) == 0 || slices.ContainsFunc(c.Recipients, wantsEverything) {
		return nil
	}
	var files []string
	for _, name := range slices.Sorted(maps.Keys(c.Inbound)) {
		if sender := c.Inbound[name]; len(sender.Recipients) == 0 && !sender.NoRecipients {
			files = append(files, confdir.InboundDir+"/"+name)
		}
	}
	if len(files) == 0 {
		return nil
	}
	return confdir.Problems{{
		File:    files[0],
		Message: "has no recipients, so its alerts go to the operators unless a file in alert.d matches them" + likewise(files[1:]),
		Remedy:  `write recipients into the file ("recipients: none" if nobody is wanted)`,
	}}
}

func wantsEverything(r events.Recipient) bool {
	every := func(patterns []string) bool { return len(patterns) == 0 || slices.Contains(patterns, "*") }
	return every(r.Hosts) && every(r.Tests)
}

// likewise names the first of the other files with the same flaw, and counts the rest.
func likewise(others []string) string {
	if len(others) == 0 {
		return ""
	}
	return " (likewise " + phrase.Few(others, mostOrphans) + ")"
}

// NoOperators returns the note on a configuration with checks and without any file in alert.d. Its checks may still name recipients.
func NoOperators(c events.Catalog) string {
	if oncall.NotifiesAnybody(c) {
		return "nobody is notified of problems of dmonitor itself"
	}
	return "nobody is notified"
}
