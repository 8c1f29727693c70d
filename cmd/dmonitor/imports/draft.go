package imports

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// draft is the configuration of another tool, in terms that all tools share.
type draft struct {
	Options
	tool string // as people write its name
	file string // the input

	hosts    []*host
	byName   map[string]*host
	checks   []*check
	groups   []*hostGroup
	people   bool // the tool says who is notified of which check
	rest     map[leftover]int
	programs map[string]*Program
	wrappers map[string]string  // scripts in plugins/, by name
	settings map[string]string  // of recipients that are no mail addresses: secret lines of their files
	periods  map[string]*period // by name
	used     map[string]bool    // what the files of recipients say about hours
	result   Result
}

// host is one that the other tool knows.
type host struct {
	where, name string
	address     string
	parents     []string // names in the other tool
	note        string
	runbook     string

	id     string // its name in dmonitor
	checks []*check
}

// check is one that can be converted.
type check struct {
	where, name string
	host        *host
	tests       []string // possible names, the best first; valid or empty
	plugin      string
	args        []string
	login       string // user:password, for a login file
	secret      bool   // the arguments have a password
	alone       bool   // it checks the node itself
	alive       bool   // it only asks whether the host answers
	interval    time.Duration
	timeout     time.Duration
	people      []string           // recipients, sorted
	hours       map[string]*period // in which each of them is notified
	note        string
	address     bool // the plugin gets the host's address besides its arguments

	test   string   // its name in dmonitor
	also   []string // names of checks that do the same
	groups int      // that have it instead of the host's folder
}

// leftover is a kind of objects that are not converted, and why.
type leftover struct{ kind, why string }

func newDraft(o Options, tool, file string) *draft {
	return &draft{
		Options: o, tool: tool, file: file, byName: map[string]*host{}, rest: map[leftover]int{}, programs: map[string]*Program{},
		wrappers: map[string]string{}, settings: map[string]string{}, periods: map[string]*period{}, used: map[string]bool{},
	}
}

// host returns the host with this name, and creates it if necessary.
func (d *draft) host(name, where string) *host {
	key := strings.ToLower(name)
	if h := d.byName[key]; h != nil {
		return h
	}
	h := &host{where: where, name: name}
	d.hosts, d.byName[key] = append(d.hosts, h), h
	return h
}

func (d *draft) at(line int) string {
	if line <= 0 {
		return d.file
	}
	return fmt.Sprintf("%s:%d", d.file, line)
}

// maxMore is how many arguments a check may get when it is written: its host and a login file.
const maxMore = 4

// add adds a check that can be converted.
func (d *draft) add(c *check) {
	if len(c.args) > events.MaxArgs-maxMore {
		d.fail(c.where, c.name, "it has %d arguments; write a script plugins/check_NAME that contains them", len(c.args))
		return
	}
	for _, a := range c.args {
		if strings.Contains(a, "\x00") || !utf8.ValidString(a) {
			d.fail(c.where, c.name, "one of its arguments is no text")
			return
		}
		if len(a) > events.MaxArgLen {
			d.fail(c.where, c.name, "one of its arguments has %d bytes; write a script plugins/check_NAME that contains it", len(a))
			return
		}
	}
	d.result.Total++
	d.result.Converted++
	d.checks = append(d.checks, c)
}

// fail adds a check that can't be converted.
func (d *draft) fail(where, name, format string, args ...any) {
	d.result.Total++
	d.todo(where, name, format, args...)
}

// off adds a check that was switched off.
func (d *draft) off(where, name, format string, args ...any) {
	d.result.Total++
	d.result.Off = append(d.result.Off, note(where, name, format, args...))
}

// todo adds something that needs somebody.
func (d *draft) todo(where, name, format string, args ...any) {
	d.result.Todo = append(d.result.Todo, note(where, name, format, args...))
}

// addDifference adds something that is converted, but different from before.
func (d *draft) addDifference(where, name, format string, args ...any) {
	d.result.Look = append(d.result.Look, note(where, name, format, args...))
}

func note(where, name, format string, args ...any) Note {
	return Note{Where: where, Name: events.CleanText(events.Excerpt(name), 100), Text: events.CleanText(fmt.Sprintf(format, args...), 1000)}
}

// left counts an object of a kind that isn't converted.
func (d *draft) left(kind, why string) {
	d.rest[leftover{kind, why}]++
}

// finish returns the result. It resolves names first, because everything else is written with them.
func (d *draft) finish() Result {
	d.nameHosts()
	d.nameChecks()
	d.write()
	d.leftPeriods()
	r := &d.result
	kinds := slices.SortedFunc(maps.Keys(d.rest), func(a, b leftover) int {
		return cmp.Or(strings.Compare(a.kind, b.kind), strings.Compare(a.why, b.why))
	})
	for _, l := range kinds {
		r.Rest = append(r.Rest, fmt.Sprintf("%s: %s", events.Count(d.rest[l], l.kind), l.why))
	}
	for _, name := range slices.Sorted(maps.Keys(d.programs)) {
		r.Programs = append(r.Programs, *d.programs[name])
	}
	slices.SortFunc(r.Files, func(a, b File) int { return strings.Compare(a.Path, b.Path) })
	return *r
}

// nameHosts gives each host a valid name of its own.
func (d *draft) nameHosts() {
	taken := map[string]bool{}
	for _, h := range d.hosts { // Names that are valid already stay as they are.
		if h.name != "" && h.name == hostName(h.name) && !confdir.Ignored(h.name) {
			h.id = unique(taken, events.MaxHostLen, h.name)
		}
	}
	for _, h := range d.hosts {
		if h.id == "" {
			if confdir.Ignored(hostName(h.name)) {
				h.address = cmp.Or(h.address, h.name)
			}
			h.id = unique(taken, events.MaxHostLen, folderName(h.name), cmp.Or(folderName(h.address), "host"))
		}
	}
}

// nameChecks gives each check a name that is unique on its host, and leaves out those that are the same as another one.
func (d *draft) nameChecks() {
	pings := map[*host]*check{}
	for _, c := range d.checks {
		if c.plugin == "ping" && !c.alive && pings[c.host] == nil {
			pings[c.host] = c
		}
	}
	kept := d.checks[:0]
	for _, c := range d.checks {
		other := pings[c.host]
		if i := slices.IndexFunc(c.host.checks, c.same); i >= 0 {
			other = c.host.checks[i]
		} else if !c.alive {
			other = nil
		}
		if other != nil {
			other.also = append(other.also, c.name)
			d.left("check", "the same as another one of its host")
			continue
		}
		c.host.checks, kept = append(c.host.checks, c), append(kept, c)
	}
	d.checks = kept
	for _, h := range d.hosts {
		taken := map[string]bool{}
		for _, c := range h.checks { // "disk" keeps its name, whether or not "disk /" comes first.
			if len(c.tests) > 0 && c.tests[0] != "" && strings.HasSuffix(strings.ToLower(c.name), "/"+c.tests[0]) {
				c.test = unique(taken, events.MaxTestLen, c.tests...)
			}
		}
		for _, c := range h.checks {
			if c.test == "" {
				c.test = unique(taken, events.MaxTestLen, append(slices.Clone(c.tests), cmp.Or(testName(c.plugin), "check"))...)
			}
		}
	}
}

// same reports whether another check of the same host does the same.
func (c *check) same(o *check) bool {
	return c.plugin == o.plugin && c.login == o.login && c.address == o.address && slices.Equal(c.args, o.args)
}

// beAlive makes the check of a host itself simpler if it only asks for any reply: the included ping does that without arguments.
func (c *check) beAlive() {
	critical, rest := takeOption(c.args, "-c", "--critical")
	_, rest = takeOption(rest, "-w", "--warning")
	_, rest = takeOption(rest, "-p", "--packets")
	if c.plugin == "ping" && strings.HasSuffix(critical, ",100%") && len(rest) == 0 {
		c.args, c.alive, c.timeout = nil, true, 0
	}
}
