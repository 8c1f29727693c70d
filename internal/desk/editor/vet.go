package editor

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/publish"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins"
)

// Limits of stored checks. Files have wider ones: an editor must not be able to keep the nodes busy.
const (
	MaxText     = 12 << 10 // bytes of a check's file
	MaxChecks   = 5000
	minInterval = time.Second
	maxTimeout  = time.Minute
)

// reservedPrefix begins the names of reserved plugins, which a test's name would choose, and that of tryTest.
const reservedPrefix = "dmonitor-"

// vet returns the definition for a text, or all that is wrong with it.
func (b *batch) vet(c events.Check, text string) (confdir.CheckText, error) {
	if len(text) > MaxText {
		return confdir.CheckText{}, refusal.Newf(refusal.TooLarge, "the file has %d bytes; at most %d are allowed", len(text), MaxText)
	}
	parsed, problems := confdir.ParseCheckText(c, []byte(text), b.o.Defaults)
	if len(problems) > 0 {
		return confdir.CheckText{}, mistakes(problems)
	}
	v := vetting{CheckText: parsed, catalog: b.cat, allowed: b.allowed(), knownRecipients: b.recipients}
	v.Definition = b.cat.Resolved(parsed.Definition)
	if parsed.Lines["nodes"]+parsed.Lines["agree"] > 0 || v.CheckFrom {
		var err error
		if v.sites, err = b.sites(); err != nil {
			return confdir.CheckText{}, err
		}
	}
	if problems := v.judge(); len(problems) > 0 {
		return confdir.CheckText{}, mistakes(problems)
	}
	return parsed, nil
}

// vetting decides whether an editor may have a check that a file could have.
type vetting struct {
	confdir.CheckText
	catalog  events.Catalog
	allowed  confdir.Editors
	sites    map[string]string // of all nodes, also of those that are down; nil: the check has neither nodes nor its own agree
	problems confdir.Problems

	knownRecipients func() []string // see Recipients
}

func (v *vetting) judge() confdir.Problems {
	if strings.HasPrefix(v.Test, reservedPrefix) {
		v.report("", "names that begin with "+reservedPrefix+" are reserved", "use another name")
		return v.problems
	}
	v.limits()
	v.recipients()
	v.voters()
	if beat.Is(v.Run) {
		v.address()
	} else {
		v.plugin()
	}
	slices.SortStableFunc(v.problems, func(a, b confdir.Problem) int { return a.Line - b.Line })
	return v.problems
}

func (v *vetting) report(key, message, remedy string) {
	v.problems = append(v.problems, confdir.Problem{File: confdir.FileOf(v.Definition), Line: v.Lines[key], Message: message, Remedy: remedy})
}

func (v *vetting) limits() {
	if v.Lines["off"] > 0 {
		v.report("off", "off: only a file can switch a check off", "remove the line, and pause the check")
	}
	if v.Lines["interval"] > 0 && v.Interval.Duration() < minInterval {
		v.report("interval", "interval: too short", "write "+confdir.Duration(minInterval)+" or more")
	}
	if v.Lines["timeout"] > 0 && v.Timeout.Duration() > maxTimeout {
		v.report("timeout", "timeout: too long", "write "+confdir.Duration(maxTimeout)+" or less")
	}
	if v.Lines["remind"] > 0 && v.Remind != 0 && v.Remind.Duration() < time.Minute {
		v.report("remind", "remind: too short", "write 1m or more, or off")
	}
}

// Recipients returns those that an admin has written down, sorted. Only they may get text that an editor or an operator chooses.
func Recipients(c events.Catalog) []string {
	files := c // without the stored checks: they may still name somebody whose file was removed
	files.Checks = maps.Clone(files.Checks)
	maps.DeleteFunc(files.Checks, func(_ events.Check, d events.Definition) bool { return d.Stored() })
	known := oncall.Staff(files)
	for _, r := range c.Recipients {
		if !oncall.ForCustomers(c, &r) {
			known = append(known, r.Address)
		}
	}
	for name := range c.Rotas {
		known = append(known, events.RotaChannel+"/"+name)
	}
	for _, p := range c.Logins.People {
		if len(p.Steps) > 0 {
			known = append(known, events.PersonRecipient(p.Name))
		}
	}
	return oncall.Once(known)
}

// recipients refuses addresses that no admin has written down: dmonitor would send them text of the editor's choice.
func (v *vetting) recipients() {
	if len(v.Recipients) == 0 {
		return
	}
	known := v.knownRecipients()
	for _, r := range v.Recipients {
		switch file := v.catalog.Recipient(r); {
		case slices.ContainsFunc(known, func(k string) bool { return events.SameRecipient(k, r) }):
		case oncall.ForCustomers(v.catalog, &file):
			v.report("recipients", fmt.Sprintf("recipients: customers read what %q gets", r), "choose another recipient")
		default:
			v.report("recipients", fmt.Sprintf("recipients: there is no recipient %q", r), "ask an admin to create its file in "+confdir.AlertDir)
		}
	}
}

// voters refuses a check that could never be declared down.
func (v *vetting) voters() {
	if v.sites == nil {
		return
	}
	before := len(v.problems)
	var names, sites []string
	for node, site := range v.sites {
		names = append(names, node)
		if v.LooksFrom(node) && !slices.Contains(sites, site) {
			sites = append(sites, site)
		}
	}
	slices.Sort(names)
	remedy := "lower agree"
	if v.CheckFrom {
		remedy += ", or ask an admin to correct this host's nodes under check_from in " + confdir.ClusterFile
	}
	for _, node := range v.Nodes {
		if !slices.Contains(names, node) && !v.CheckFrom {
			v.report("nodes", fmt.Sprintf("nodes: there is no node %q", node), "the nodes are "+strings.Join(names, ", "))
		}
	}
	if len(v.problems) == before && len(sites) < v.Agree {
		key := "agree"
		if v.Lines[key] == 0 {
			key = "nodes"
		}
		v.report(key, fmt.Sprintf("%s: %d sites have to agree, but %d can run the check, so it could never be down", key, v.Agree, len(sites)), remedy)
	}
}

// address refuses a heartbeat check to which no job could report.
func (v *vetting) address() {
	if _, has := v.catalog.Secrets[events.BeatSecret]; !has && v.Lines["id"] == 0 {
		v.report("expect", "the check would have no address, because there is no file "+confdir.SecretsDir+"/"+events.BeatSecret,
			"add a line id: with a random UUID")
	}
}

// plugin asks the plugin that will run the check, as this node would call it.
func (v *vetting) plugin() {
	if len(v.Args) >= events.MaxArgs-1 {
		v.report("args", fmt.Sprintf("the check has %d arguments", len(v.Args)), fmt.Sprintf("at most %d are allowed", events.MaxArgs-2))
		return
	}
	run, err := v.allowed.Allow(publish.Restricted(v.Definition, v.catalog).Run)
	if err == nil {
		run, _ = run.Unwrap()
		err = plugins.Validate(run.Plugin, run.Host, run.Args)
	}
	if err == nil {
		return
	}
	keys := []string{"secrets", "args", "address", "url", "plugin"}
	if refused, ok := errors.AsType[*plugins.NotAllowedError](err); ok && slices.Contains(confdir.EditorOptions(), refused.Option) {
		keys = slices.Insert(keys, 0, refused.Option)
	}
	i := slices.IndexFunc(keys, func(key string) bool { return v.Lines[key] > 0 })
	remedy := ""
	if v.Lines["plugin"]+v.Lines["url"] == 0 && !plugins.Has(v.Test) {
		remedy = "without a line plugin:, url: or expect:, the check's name chooses the plugin"
	}
	v.report(keys[max(i, 0)], err.Error(), remedy)
}

func beatID(d events.Definition) string {
	if !beat.Is(d.Run) {
		return ""
	}
	spec, _ := beat.SpecOf(d.Run)
	return spec.ID
}
