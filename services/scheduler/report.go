package scheduler

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	keyPublish = "config " // of a problem that isn't in a file
	keyKnown   = "config sites"
	maxReports = 20 // problems of files that are reported; the others are counted
)

// reporter keeps the process's list of problems up to date with the configuration folder.
type reporter struct {
	to       problem.Reporter // nil: nowhere
	dir      string
	reported map[string]bool // keys of the problems in files
	flaws    map[string]bool // keys of the problems in the merged configuration
	waits    map[string]bool // keys of the lists of hosts that wait
}

// update reports the folder's present problems and resolves its former ones.
func (r *reporter) update(problems confdir.Problems, inForce events.Catalog) {
	if r.to == nil {
		return
	}
	now := map[string]events.Problem{}
	problems = slices.DeleteFunc(slices.Clone(problems), func(p confdir.Problem) bool { return p.File == confdir.NodesFile }) // The process reports it.
	for i, p := range problems {
		if i == maxReports {
			now["config and more"] = problem.New(problem.MoreFilesInvalid, events.Problem{
				Subject: r.dir, Cause: problem.Facts(len(problems) - i),
				Text: fmt.Sprintf("%s has %d more problems", r.dir, len(problems)-i), Remedy: "to list them all: dmonitor validate",
			})
			break
		}
		now["config "+p.String()] = problemOf(r.dir, p, inForce)
	}
	r.reported = r.replace(r.reported, now)
}

// updateFlaws does the same for entries of the merged configuration that are valid but can never work. One node reports them for all.
func (r *reporter) updateFlaws(flaws confdir.Problems, inForce events.Catalog) {
	if r.to == nil {
		return
	}
	now := map[string]events.Problem{}
	for i, p := range flaws {
		if i >= maxReports && !isUrgent(p) {
			continue
		}
		found := flawOf(p, &inForce)
		if source := sourceOf(p.File, &inForce); i < maxReports && isApart(source, &inForce) {
			found = inSource(found, source)
		}
		now["flaw "+p.String()] = found
	}
	r.flaws = r.replace(r.flaws, now)
}

// flawOf returns a flaw of the merged configuration as a problem.
func flawOf(p confdir.Problem, inForce *events.Catalog) events.Problem {
	where := p.File
	if p.Line > 0 {
		where = fmt.Sprintf("%s:%d", where, p.Line)
	}
	found := func(code problem.Code, subject, cause string) events.Problem {
		return problem.New(code, events.Problem{
			Subject: subject, Cause: cause, Text: where + ": " + p.Message, Remedy: p.Remedy, Node: holderOf(p.File, inForce), Urgent: isUrgent(p),
		})
	}
	switch top, name, _ := strings.Cut(p.File, "/"); {
	case top == confdir.AlertDir && p.MissingSecret != "": // The mailers report the same recipient and secret.
		return found(problem.FileLacksSecret, name, p.MissingSecret)
	case top == confdir.SecretsDir: // A secret can have no other flaw.
		return found(problem.SecretDiffers, p.File, causeIn(p, ""))
	default:
		return found(problem.FileFlawed, where, causeIn(p, ""))
	}
}

// causeIn returns what is wrong in a file, without the recipient or check that the file is named after.
func causeIn(p confdir.Problem, effect string) string {
	cause := problem.Facts(p.Message+effect, p.Remedy)
	if top, name, _ := strings.Cut(p.File, "/"); top == confdir.AlertDir || top == confdir.HostsDir {
		return problem.Gist(cause, name)
	}
	return cause
}

// isUrgent reports whether a flaw is that copies of the heartbeats' secret differ. Then jobs may report to addresses that no node knows.
func isUrgent(flaw confdir.Problem) bool {
	return flaw.File == confdir.SecretsDir+"/"+events.BeatSecret
}

// replace resolves the problems with the keys in before, unless now has them too, reports those in now, and returns their
// keys.
func (r *reporter) replace(before map[string]bool, now map[string]events.Problem) map[string]bool {
	for key := range before {
		if _, still := now[key]; !still {
			r.to.Resolve(key)
		}
	}
	keys := map[string]bool{}
	for key, p := range now {
		keys[key] = true
		r.to.Report(key, p)
	}
	return keys
}

// problemOf returns a file's problem as text for people, with its effect. It is urgent if no host is checked at all, or if
// there are no recipients at all. Other problems aren't: one bad file among many must not stop the heartbeat, which could
// not report a dead node then.
func problemOf(dir string, p confdir.Problem, inForce events.Catalog) events.Problem {
	where, effect := strings.TrimSuffix(dir, "/")+"/"+p.File, ""
	if p.File == "." {
		where = dir
	}
	if p.Line > 0 {
		where = fmt.Sprintf("%s:%d", where, p.Line)
	}
	top, name, _ := strings.Cut(p.File, "/")
	whole := p.File == "." && !p.Missing()
	noChecks := len(inForce.Checks) == 0 && (whole || top == confdir.HostsDir)
	nobody := len(inForce.Recipients) == 0 && (whole || top == confdir.AlertDir)
	check, err := events.ParseCheck(name)
	_, runs := inForce.Spelled(check)
	switch {
	case noChecks:
		effect = "; no host is monitored"
	case nobody:
		effect = "; nobody is notified of outages"
	case top == confdir.HostsDir && err == nil && !runs:
		effect = "; " + check.String() + " is not monitored"
	case top == confdir.InboundDir && name != "" && inForce.Inbound[name].Name == "":
		effect = "; its alerts are refused"
	case top == confdir.PeopleDir && fallsToGroup(name, inForce.Logins):
		effect = "; until it is corrected, a file with group may admit this person, perhaps with more rights"
	}
	return problem.New(problem.FileInvalid, events.Problem{
		Subject: where, Cause: causeIn(p, effect),
		Text: where + ": " + p.Message + effect, Remedy: p.Remedy, Urgent: noChecks || nobody,
		Check: confdir.Unmonitored(os.DirFS(dir), p, inForce),
	})
}

// fallsToGroup reports whether single sign-on may admit the owner of a file that isn't in force.
func fallsToGroup(name string, l events.Logins) bool {
	_, inForce := l.Person(name)
	return !inForce && slices.ContainsFunc(l.People, func(p events.Person) bool { return p.Group != "" })
}

// reportUnpublished reports that the configuration can't be published. It is urgent if that has lasted longer than an
// election.
func (r *reporter) reportUnpublished(err error, checks int, urgent bool) {
	if r.to == nil {
		return
	}
	r.to.Report(keyPublish, problem.New(problem.ConfigUnpublished, events.Problem{
		Subject: r.dir, Cause: problem.Facts(checks, err),
		Text:   fmt.Sprintf("can't publish the configuration in %s, so changes to its %d checks don't count: %v", r.dir, checks, err),
		Remedy: "do more than half of the nodes in nodes.txt run? If it is too large, shorten notes or use fewer args", Urgent: urgent,
	}))
}

// resolveUnpublished resolves what reportUnpublished has reported.
func (r *reporter) resolveUnpublished() {
	if r.to != nil {
		r.to.Resolve(keyPublish)
	}
}

// reportUnknownSite reports that a new node can't be added to the known ones; nil: no node waits for that.
func (r *reporter) reportUnknownSite(node string, err error, urgent bool) {
	switch {
	case r.to == nil:
	case err == nil:
		r.to.Resolve(keyKnown)
	default:
		r.to.Report(keyKnown, problem.New(problem.ConfigUnpublished, events.Problem{
			Subject: node, Cause: err.Error(),
			Text:   fmt.Sprintf("can't publish that %s runs checks, so it doesn't count as a site yet: %v", node, err),
			Remedy: "do more than half of the nodes in nodes.txt run?", Urgent: urgent,
		}))
	}
}
