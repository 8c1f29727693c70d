package main

import (
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/internal/rules/pingsecret"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type inboundCmd struct {
	Name string `arg:"" optional:"" help:"A file in inbound.d: also print the lines to paste into the sender's configuration."`
	JSON bool   `name:"json" help:"Print as JSON."`
}

// inboundView is the output of `dmonitor inbound --json`.
type inboundView struct {
	Senders    []senderView  `json:"senders"`
	Addresses  []string      `json:"addresses"`            // of the nodes, without a path
	Nodes      []string      `json:"nodes"`                // that have said what they have heard
	UnknownKey store.Request `json:"unknown_key,omitzero"` // the last request that no sender's key was found in
	note       string        // about the addresses
}

// senderView is one file in inbound.d.
type senderView struct {
	Name       string   `json:"name"`
	Source     string   `json:"source"`
	Key        string   `json:"key,omitempty"`
	NoKey      string   `json:"no_key,omitempty"` // why it isn't shown, or doesn't work
	Recipients []string `json:"recipients"`       // empty: as alert.d says
	Expire     string   `json:"expire,omitempty"` // as in the file
	For        string   `json:"for,omitempty"`    // as in the file
	Problems   []string `json:"problems"`         // of its file that validate reports, too
	store.LastRequests

	NoRecipients bool `json:"no_recipients,omitempty"` // its file says that nobody is wanted

	Rules      []ruleView `json:"rules,omitempty"`
	HostLabels []string   `json:"host_labels,omitempty"`
}

// Run lists the senders of alerts. Whoever can read the secrets of the keys could change the files, too.
func (c inboundCmd) Run(a *app) error {
	b, e, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	catalog, err := c.catalog(a, b, &e)
	if err != nil {
		return err
	}
	receptions := store.AskReceptions(a.ctx, b)
	v := viewReceptions(b, &e, receptions)
	ring, _ := e.LoadKey() // Without it, the files on this host count.
	for _, s := range inbound.Senders(catalog.Inbound, func(name string) (events.SecretValue, error) {
		return proc.OpenSecret(catalog, name, ring, e.Config)
	}) {
		if c.Name == "" || c.Name == s.Name {
			one := viewSender(s, &e, receptions)
			one.Problems = flawsOfSender(catalog, s.Inbound)
			v.Senders = append(v.Senders, one)
		}
	}
	switch {
	case c.JSON:
		return printJSON(a.stdout, v, nil)
	case c.Name == "":
		v.printAll(a.stdout)
	default:
		v.printOne(a.stdout, v.Senders[0])
	}
	return nil
}

// catalog returns a configuration that has the sender. If a key must be derived, and the cluster has no secret for that, it creates one.
func (c inboundCmd) catalog(a *app, b *bus.Bus, e *proc.Env) (events.Catalog, error) {
	catalog, err := c.awaitSender(a, b, e)
	if err != nil || catalog.Secrets[events.BeatSecret].Name != "" {
		return catalog, err
	}
	needsSecret := func(in events.Inbound) bool {
		return pingsecret.SenderNeeds(in) && (isOnNode(e) || hasSenderFile(e, in.Name))
	}
	if !slices.ContainsFunc(slices.Collect(maps.Values(catalog.Inbound)), needsSecret) {
		return catalog, nil
	}
	a.provideBeatSecret(e)
	return c.awaitSender(a, b, e) // Another node may have been first with the secret.
}

// awaitSender returns the merged configuration. If the sender has a new file on this host, it waits until that is in force.
func (c inboundCmd) awaitSender(a *app, b *bus.Bus, e *proc.Env) (events.Catalog, error) {
	hasSender := func(catalog events.Catalog) bool { return c.Name == "" || catalog.Inbound[c.Name].Name != "" }
	isHere := hasSenderFile(e, c.Name)
	catalog, err := a.awaitCatalog(b, func(catalog events.Catalog) bool { return hasSender(catalog) || !isHere })
	if err != nil || hasSender(catalog) {
		return catalog, err
	}
	return catalog, unknownSender(c.Name, catalog, e, isHere)
}

func hasSenderFile(e *proc.Env, name string) bool {
	_, err := os.Stat(filepath.Join(e.Config, confdir.InboundDir, name))
	return err == nil && events.ValidateTest(name) == nil
}

func unknownSender(name string, c events.Catalog, e *proc.Env, isHere bool) error {
	hint := "create the file " + filepath.Join(e.Config, confdir.InboundDir, events.Excerpt(name)) + "; it may be empty"
	if isHere {
		hint = "its file is not in force; dmonitor status says why"
	} else if meant := confdir.Nearest(name, slices.Sorted(maps.Keys(c.Inbound))); meant != "" {
		hint = "did you mean " + meant + "?"
	}
	return hintError{fmt.Errorf("there is no sender %q", events.Excerpt(name)), hint}
}

func viewReceptions(b *bus.Bus, e *proc.Env, all []store.Reception) inboundView {
	v := inboundView{Senders: []senderView{}, Nodes: []string{}}
	var answers []beat.Answer
	for _, r := range all {
		answers, v.Nodes = append(answers, beat.Answer{Node: r.Node, Entrance: r.Entrance}), append(v.Nodes, r.Node)
		v.UnknownKey = v.UnknownKey.Later(r.Stranger)
	}
	slices.Sort(v.Nodes)
	v.Addresses, v.note = addressesFor("senders", e, entrancesIn(answers, b))
	return v
}

func viewSender(s inbound.Sender, e *proc.Env, receptions []store.Reception) senderView {
	v := senderView{Name: s.Name, Source: s.From, Key: s.Key.Reveal(), Recipients: list(s.Recipients), NoRecipients: s.NoRecipients}
	v.Rules = viewRules(&s.Inbound, receptions)
	v.HostLabels = s.HostLabels
	if own := confdir.InboundKey(os.DirFS(e.Config), s.Name).Reveal(); beat.HashID(own) == s.KeyHash {
		v.Key = own
	}
	switch {
	case s.Err != nil:
		v.NoKey = s.Err.Error()
	case s.SameAs != "":
		v.Key, v.NoKey = "", s.SameAs+" has the same key, and gets the alerts"
	case v.Key == "":
		v.NoKey = "it stands in the file on " + s.From
	}
	if s.Forever {
		v.Expire = "never"
	} else if s.Expire > 0 {
		v.Expire = confdir.Duration(s.Expire.Duration())
	}
	if s.For > 0 {
		v.For = confdir.Duration(s.For.Duration())
	}
	for _, r := range receptions {
		h := r.Senders[s.Name]
		v.Accepted, v.Refused = v.Accepted.Later(h.Accepted), v.Refused.Later(h.Refused)
		v.Ignored, v.Unclear = v.Ignored.Later(h.Ignored), v.Unclear.Later(h.Unclear)
		v.Elsewhere = v.Elsewhere.Later(h.Elsewhere)
	}
	return v
}

// flawsOfSender returns what can never work in one file. Flaws would name only the first of several files with the same flaw.
func flawsOfSender(c events.Catalog, in events.Inbound) []string {
	all := []string{}
	c.Checks, c.Inbound = nil, map[string]events.Inbound{in.Name: in}
	for _, p := range slices.Concat(confdir.Flaws(c, nil, 0), source.UnwarnedSenders(c)) {
		if p.File == confdir.InboundDir+"/"+in.Name {
			all = append(all, p.Message+"; "+p.Remedy)
		}
	}
	return all
}

func (v *inboundView) printAll(w io.Writer) {
	if len(v.Senders) == 0 {
		fmt.Fprintln(w, "no senders; a tool that sends alerts needs a file in "+confdir.InboundDir+", which may be empty")
		v.printUnknownKey(w)
		return
	}
	var rows [][]string
	for _, s := range v.Senders {
		rows = append(rows, []string{s.Name, s.key(), s.recipients(), requestText(s.Accepted)})
	}
	table(w, []string{"SENDER", "KEY", "RECIPIENTS", "LAST REPORT"}, rows)
	for _, s := range v.Senders {
		s.printProblems(w)
		if s.Refused.Reason != "" {
			fmt.Fprintf(w, "last refused of %s: %s\n", s.Name, requestText(s.Refused))
		}
	}
	v.printUnknownKey(w)
	for _, s := range v.Senders {
		s.printRules(w)
	}
	fmt.Fprintln(w, "\nLines to paste into a sender's configuration: dmonitor inbound "+v.Senders[0].Name)
}
