// Package feature has the one rule by which new features wait for the last node:
//
//   - While a node or prober that a feature needs is older than the feature, nobody can begin to use it. A node that is down counts with
//     the format that it had last, until somebody forgets it.
//   - A feature that some source uses already stays on. An older node that is up is then an urgent problem.
//
// A new feature needs one row in All. If it is a file, confdir.Snapshot.Without must know that file.
//
// Web checks, heartbeat checks and the secrets of checks are older than this rule. They compile to reserved names of plugins, and a node
// abstains from a plugin that it lacks (events.IsReserved).
package feature

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/problem"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Feature is something that older nodes would get wrong.
type Feature struct {
	Name    string // as in "NAME needs an upgrade"
	Format  int    // the first that has it
	Probers bool   // remote probers need it, too
	// Files returns the files of a source that use the feature; "." if the source as a whole does.
	Files func(*events.Contribution) []string

	replacedBy programs // the team's own program for that channel replaces it
}

// All lists the features.
var All = []Feature{
	{Name: "dmonitor apply", Format: 4, Files: func(c *events.Contribution) []string {
		if c.Source.Kind != events.SourceApplied {
			return nil
		}
		return []string{"."}
	}},
	{Name: "the key methods", Format: 4, Files: limitingMethods},
	{Name: "the role admin", Format: 4, Files: func(c *events.Contribution) (files []string) {
		for _, p := range c.Logins.People {
			if p.Role == events.Admin {
				files = append(files, confdir.PersonFile(p.Name))
			}
		}
		return files
	}},
	{Name: "the new syntax of web checks", Format: 4, Probers: true, Files: newWebSyntax},
	{Name: "trust_claim", Format: 4, Files: func(c *events.Contribution) []string {
		if p := c.Logins.Provider; p == nil || p.TrustClaim == "" {
			return nil
		}
		return []string{confdir.LoginFile}
	}},
	{Name: "a secret by name", Format: 4, Files: namingSecrets},
	{Name: confdir.ClusterFile, Format: 4, Files: func(c *events.Contribution) []string {
		if c.Cluster == nil {
			return nil
		}
		return []string{confdir.ClusterFile}
	}},
	{Name: "a status page's own language or words", Format: 4, Files: ownWords},
	{Name: "a status page's subscribe link", Format: 4, Files: subscribeLinks},
	{Name: "a component with a name or without checks", Format: 4, Files: newComponents},
	{Name: "a person with steps or absences", Format: 5, Files: peopleOnCall},
	{Name: "a person as a recipient", Format: 5, Files: namingOthers, replacedBy: ownPerson},
	{Name: "the channel call", Format: 5, Files: calling, replacedBy: ownCall},
	{Name: "a swap or an absence", Format: 5, Files: func(c *events.Contribution) []string {
		if len(c.Swaps)+len(c.Absences) == 0 {
			return nil
		}
		return []string{"."}
	}},
	{Name: "receiving alerts", Format: 5, Files: func(c *events.Contribution) (files []string) {
		for _, in := range c.Inbound {
			files = append(files, confdir.InboundDir+"/"+in.Name)
		}
		return files
	}},
	{Name: "the setting tries", Format: 6, Files: ringingAgain, replacedBy: ownCall},
	{Name: "smtp_oauth", Format: 6, Files: withOAuth},
	{Name: "an API key for Twilio", Format: 6, Files: withAPIKey},
	{Name: "recipients: none", Format: 6, Files: wantingNobody},
	{Name: "heartbeat_url", Format: 6, Files: withHeartbeat},
	{Name: "public_listen", Format: 6, Files: withPublicListen},
	{Name: "public_url", Format: 6, Files: withPublicURL},
	{Name: "a sender with rules or host_labels", Format: 6, Files: routingByLabel},
	{Name: "the setting warnings with hours", Format: 6, Files: timingWarnings},
	{Name: "the setting for", Format: 6, Files: waitingFirst},
	{Name: "a rota with turns by hours", Format: 6, Files: turnsByHours},
	{Name: "subscribe: mail", Format: 6, Files: subscribingByMail},
	{Name: "Slack with answers or mention", Format: 7, Files: interactiveSlack, replacedBy: ownSlack},
}

// namingSecrets returns the files in which an older node would take {{secret.NAME}} for the secret itself.
func namingSecrets(c *events.Contribution) (files []string) {
	for _, r := range c.Channels {
		if len(r.Secrets) > 0 {
			files = append(files, confdir.AlertDir+"/"+r.Address)
		}
	}
	if p := c.Logins.Provider; p != nil && len(p.Secrets) > 0 {
		files = append(files, confdir.LoginFile)
	}
	return files
}

// unsaid is the format of a node that doesn't say which it has.
const unsaid = 3

// Node is a node or a remote prober.
type Node struct {
	Name   string
	Format int
	Prober bool // it only runs checks
	Down   bool

	own programs // see WithPrograms
}

// lacks reports whether the node needs a feature and doesn't have it.
func (n Node) lacks(f Feature) bool {
	return n.Format < f.Format && (f.Probers || !n.Prober) && f.replacedBy&n.own == 0
}

func (f Feature) isUsed(sources []events.Contribution) bool {
	for i := range sources {
		if len(f.Files(&sources[i])) > 0 {
			return true
		}
	}
	return false
}

// begun returns the features that next uses, and that none of the sources in force does.
func begun(next *events.Contribution, inForce []events.Contribution) []Feature {
	return slices.DeleteFunc(slices.Clone(All), func(f Feature) bool { return len(f.Files(next)) == 0 || f.isUsed(inForce) })
}

// Begins reports whether next uses a feature that none of some sources does.
func Begins(next *events.Contribution, sources ...events.Contribution) bool {
	return len(begun(next, sources)) > 0
}

// Refused returns a problem for each file of next that would begin to use a feature which a node lacks.
func Refused(next *events.Contribution, inForce []events.Contribution, nodes []Node) (problems confdir.Problems) {
	for _, f := range begun(next, inForce) {
		var older, down []string
		for _, n := range nodes {
			if n.lacks(f) {
				older = append(older, n.Name)
			}
			if n.lacks(f) && n.Down {
				down = append(down, n.Name)
			}
		}
		if len(older) == 0 {
			continue
		}
		remedy := "finish the upgrade"
		if len(down) > 0 {
			remedy += fmt.Sprintf("; if %s is gone for good: dmonitor nodes forget %[1]s", down[0])
		}
		for _, file := range f.Files(next) {
			problems = append(problems, confdir.Problem{
				File: file, Message: fmt.Sprintf("%s needs a newer dmonitor on %s", f.Name, strings.Join(older, ", ")), Remedy: remedy,
			})
		}
	}
	return problems
}

// Behind returns a problem for each node that is up and lacks a feature in use, by the node's name.
func Behind(inForce []events.Contribution, nodes []Node) map[string]events.Problem {
	all := map[string]events.Problem{}
	for _, n := range nodes {
		var names []string
		for _, f := range All {
			if !n.Down && n.lacks(f) && f.isUsed(inForce) {
				names = append(names, f.Name)
			}
		}
		if len(names) > 0 {
			all[n.Name] = problem.New(problem.NodeLacksFeatures, events.Problem{
				Subject: n.Name, Cause: strings.Join(names, ", "),
				Node: n.Name, Urgent: true, Remedy: "upgrade " + n.Name + ", or stop it",
				Text: fmt.Sprintf("%s runs an older dmonitor, which lacks features that are in use: %s", n.Name, strings.Join(names, ", ")),
			})
		}
	}
	return all
}
