package editor

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/internal/rules/sitelist"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins"
)

const domainPlugin = "domain"

// planner decides which checks a list needs, and names them.
type planner struct {
	ListRequest
	cat      events.Catalog
	taken    map[events.Check]bool  // with hosts in lower case
	existing map[string]store.Check // by the URL or the domain that they check; that of a file has no revision
}

func newPlanner(r ListRequest, cat events.Catalog, stored []store.Check) *planner {
	p := &planner{ListRequest: r, cat: cat, taken: map[events.Check]bool{}, existing: map[string]store.Check{}}
	for _, c := range stored {
		p.note(c)
	}
	for _, d := range cat.Definitions() {
		if !d.Stored() {
			p.note(store.Check{Definition: d})
		}
	}
	return p
}

// note remembers a check that exists.
func (p *planner) note(c store.Check) {
	p.taken[inLowerCase(c.Definition.Check)] = true
	run, _ := c.Definition.Unwrap()
	if cover.AsksRegistry(run) {
		p.existing[sitelist.Domain(run.Host)] = c
	}
	if site, err := sitelist.Parse(urlOf(run)); err == nil && events.SameHost(site.Host, run.Host) {
		p.existing[site.URL] = c
	}
}

// site returns the web check of a site.
func (p *planner) site(s sitelist.Site) Item {
	it := Item{Line: s.Line, What: s.URL, Fate: FateNew, form: p.Form}
	other, exists := p.existing[s.URL]
	var path string
	if u, err := url.Parse(s.URL); err == nil { // Otherwise, saving says what is wrong.
		path = u.Path
	}
	it.Check = other.Definition.Check
	if !exists {
		it.Check = p.freeName(s.Host, TestOfPath(path), s.Port)
	}
	it.form.URL, it.form.Host, it.form.Test = s.URL, it.Check.Host, it.Check.Test
	if err := p.Who.May(access.Editor, s.Host); err != nil {
		it.refuse(err)
		return it
	}
	if exists {
		it.Fate, it.Note = p.fateOf(other)
		it.revision = other.Revision
	}
	if p.Form.Group == "" {
		return it
	}
	for other := range p.cat.Joined { // One wrong line would put a customer's site on another one's page, and into her report for good.
		if it.Fate != FateExists && p.cat.Joined.Has(other, s.Host) && !p.cat.Joined.Has(p.Form.Group, s.Host) {
			it.refuse(fmt.Errorf(`its host is in the group %s; to move it, search the overview for it, and choose "Change these"`, other))
			return it
		}
	}
	it.addNotes(otherGroups(&p.cat, s.Host, p.Form.Group, false)...)
	return it
}

// fateOf says what becomes of a check that the list has again.
func (p *planner) fateOf(c store.Check) (fate Fate, note string) {
	group := p.Form.Group
	switch {
	case group == "" || p.cat.Groups.Has(group, c.Definition.Host):
	case !c.Exists():
		return FateExists, "a file defines it; to put its host into the group, write it into " + confdir.GroupsDir + "/" + group + "/" + confdir.HostListFile
	default:
		return FateJoins, ""
	}
	if c.Pause != nil {
		return FateExists, "it stays paused"
	}
	return FateExists, ""
}

// otherGroups says what becomes of a host's other groups when a check gives it a group. It leaves those that stored checks name, if it
// moves. A file's list keeps it. The catalog can't tell whether a host that has joined a group is in that group's file, too.
func otherGroups(cat *events.Catalog, host, group string, moves bool) (notes []string) {
	for _, other := range slices.Sorted(maps.Keys(cat.Groups)) {
		file := confdir.GroupsDir + "/" + other + "/"
		list := slices.IndexFunc(cat.Lists, func(l events.GroupList) bool { return l.Group == other && l.Source != "" })
		if list >= 0 {
			file += cat.Lists[list].Source
		}
		leaves := "its host leaves the group " + other + ", with all its checks"
		switch {
		case other == group || !cat.Groups.Has(other, host):
		case !cat.Joined.Has(other, host):
			notes = append(notes, "its host stays in the group "+other+" until you remove it from "+file)
		case !moves:
		case list >= 0:
			notes = append(notes, leaves+", unless "+file+" lists it")
		default:
			notes = append(notes, leaves)
		}
	}
	return notes
}

// addNotes adds to what the person should know.
func (it *Item) addNotes(notes ...string) {
	it.Note = strings.Trim(it.Note+"; "+strings.Join(notes, "; "), "; ")
}

// freeName returns a name that no other check of the host has, and takes it. The port, or else a number, tells checks of one path apart.
func (p *planner) freeName(host, test, port string) events.Check {
	c := events.Check{Host: host, Test: test}
	stem := test[:min(len(test), events.MaxTestLen-len("-65535"))] + "-"
	if p.taken[c] && port != "" {
		c.Test = stem + port
	}
	for n := 2; p.taken[c]; n++ {
		c.Test = stem + strconv.Itoa(n)
	}
	p.taken[c] = true
	return c
}

// domains returns a check for each registered domain of the sites. It names no group, so its host stays in one only as long as its site does.
func (p *planner) domains(sites []Item) (all []Item) {
	sites = slices.DeleteFunc(slices.Clone(sites), func(it Item) bool { return it.Fate == FateRefused })
	listed, seen := map[string]bool{}, map[string]bool{}
	for _, site := range sites {
		listed[strings.ToLower(site.Check.Host)] = true
	}
	for _, site := range sites {
		domain := sitelist.Domain(site.Check.Host)
		if domain == "" || seen[domain] {
			continue
		}
		seen[domain] = true
		it := Item{Line: site.Line, What: domain, Fate: FateNew}
		if other, exists := p.existing[domain]; exists {
			it.Check, it.Fate = other.Definition.Check, FateExists
		} else {
			it.Check = p.freeName(p.hostOfDomain(domain, site.Check.Host, listed), domainPlugin, "")
			it.form = Form{Kind: KindHost, Test: it.Check.Test, Plugin: domainPlugin}
			if listed[it.Check.Host] { // Otherwise customers may share the domain, and its check outlasts this one.
				it.form.Recipients = p.Form.Recipients
			}
		}
		all = append(all, it)
	}
	return all
}

// hostOfDomain returns the host that gets the check of a domain. Whoever has its www has the domain. Any other name below it may be one
// that an agency has given a customer, and the check must outlast that customer.
func (p *planner) hostOfDomain(domain, site string, listed map[string]bool) string {
	switch {
	case !listed[domain] && listed["www."+domain]:
		return "www." + domain
	case p.Who.Can(access.Editor, domain):
		return domain
	}
	return strings.ToLower(site)
}

// askRegistries leaves out the new checks of domains that would be blind.
func (e *Editor) askRegistries(ctx context.Context, domains []Item) {
	var names []string
	var asked []*Item
	for i, it := range domains {
		if it.Fate == FateNew {
			names = append(names, it.What)
			asked = append(asked, &domains[i])
		}
	}
	for i, err := range plugins.AskRegistries(ctx, names, e.o.Registries, os.Getenv) {
		if err != nil {
			asked[i].Fate, asked[i].Note = FateLeftOut, err.Error()
		}
	}
}

// urlOf returns the URL of a web check; empty for another check.
func urlOf(run events.Run) string {
	for _, arg := range run.Args {
		if address, isURL := strings.CutPrefix(arg, "--url="); isURL && run.Plugin == events.WebPlugin {
			return address
		}
	}
	return ""
}
