package imports

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// draft is the configuration of another tool, in terms that all tools share.
type draft struct {
	Options
	tool string // as people write its name
	file string // the input

	hosts      []*host
	byName     map[string]*host
	checks     []*check
	groups     []*hostGroup
	people     bool // the tool says who is notified of which check
	rest       map[leftover]int
	lists      map[string]map[string]bool // names, by the beginning of the line that lists them
	noted      map[Note]bool
	programs   map[string]*Program
	wrappers   map[string]string // scripts in plugins/, by name
	settings   map[string]string // of recipients that are no mail addresses: secret lines of their files
	channels   map[string]string // those recipients, by their channel and lines
	recipients takenNames
	periods    map[string]*period // by name
	used       map[string]bool    // what the files of recipients say about hours
	beats      map[string]bool    // hashes of the ids of heartbeat checks
	noises     []noise            // that all checks have
	secrets    secrets
	result     Result
}

// host is one that the other tool knows.
type host struct {
	where, name string
	title       string // what the other tool shows instead of its name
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
	titles      []string // what people have called it, and the checks that do the same
	source      *tree    // its settings in the other tool; those that aren't marked become notes
	host        *host
	tests       []string // possible names, the best first; valid or empty
	plugin      string
	args        []string
	keys        string // lines of its file in place of plugin and args, as a web check has them
	secret      bool   // the arguments have a password
	heartbeat   bool   // it waits for a job; its keys have the secret part of the job's address
	alone       bool   // it checks the node itself
	once        bool   // it reports a thing only once, so no second node can confirm it
	alive       bool   // it only asks whether the host answers
	interval    time.Duration
	timeout     time.Duration
	wait        time.Duration       // from its first failure until the other tool took it for down
	triggered   []time.Duration     // that time for each of its alerts, if the tool has one for each
	remind      time.Duration       // or never; 0: dmonitor's default
	to          map[string]notified // by recipient
	muted       bool                // the other tool notified nobody of it, as people had set it up
	unused      bool                // its job has never reported, so the other tool notified nobody of it
	unknownTo   []string            // the addresses that the other tool notified of UNKNOWN
	windows     []string            // of maintenance, as lines of _maintenance
	note        string
	address     bool     // the plugin gets the host's address besides its arguments
	differences []string // notes, in case that it is converted
	lost        []string // why it would judge differently; if there are any, it is written with off: true
	caveats     []string // what differs only for some answers; one line of the notes lists all checks with each
	noises      []noise  // how it may notify more than before
	stored      []string // the placeholders for what the steps of a suite have stored so far
	beside      []*check // what the other tool does in the same check, and dmonitor in one of its own
	extra       bool     // it is one of those
	passwords   []string // that its command has from variables

	needs  []string // names of the secrets that its script gets
	test   string   // its name in dmonitor
	people []string // the recipients that its file names
	also   []string // names of checks that do the same
	groups int      // that have it instead of the host's folder
}

// never is the time between reminders if there are none.
const never = -1

// leftover is a kind of objects that are not converted, and why.
type leftover struct{ kind, why string }

func newDraft(o Options, tool, file string) *draft {
	return &draft{
		Options: o, tool: tool, file: file, byName: map[string]*host{}, rest: map[leftover]int{}, programs: map[string]*Program{},
		wrappers: map[string]string{}, settings: map[string]string{}, periods: map[string]*period{}, used: map[string]bool{},
		lists: map[string]map[string]bool{}, noted: map[Note]bool{}, beats: map[string]bool{},
		secrets: newSecrets(), channels: map[string]string{}, recipients: takenNames{},
	}
}

// host returns the host with this name, and creates it if necessary.
func (d *draft) host(name, where string) *host {
	if h := d.byName[name]; h != nil {
		return h
	}
	h := &host{where: where, name: name}
	d.hosts, d.byName[name] = append(d.hosts, h), h
	return h
}

// aim lets a check run a plugin for a name in the DNS or an address.
func (d *draft) aim(c *check, address, plugin string, args ...string) {
	c.host, c.plugin, c.args, c.address = d.host(strings.ToLower(address), c.where), plugin, args, true
	c.tests = []string{plugin}
}

// at returns the file and the line of a value.
func (d *draft) at(t *tree) string {
	file := d.file
	if t.file != nil {
		file = *t.file
	}
	if t.line <= 0 {
		return file
	}
	return fmt.Sprintf("%s:%d", file, t.line)
}

// differs adds a note about a check that only counts if the check is written. It is for what leaves the verdict alone; see loses.
func (c *check) differs(format string, args ...any) {
	c.differences = append(c.differences, fmt.Sprintf(format, args...))
}

// mayDiffer adds the check to the line of the notes that begins with kind, in case that it is converted.
func (c *check) mayDiffer(kind string) { c.caveats = append(c.caveats, kind) }

// add adds a check that can be written, unless dmonitor would refuse its file.
func (d *draft) add(c *check) {
	if problem := d.refused(c); problem != "" {
		d.fail(c, "%s", problem)
		return
	}
	d.result.Total++
	d.checks = append(d.checks, c)
	if text := c.keys + strings.Join(c.args, "\n"); d.hide(text) != text && !c.heartbeat {
		c.secret = true
	}
	if c.interval > events.MaxInterval {
		c.differs("its interval was %s; dmonitor checks at least once a day", confdir.Duration(c.interval))
	}
	c.secret = c.secret || masks(c.plugin, c.args...) || slices.ContainsFunc(c.args, isToken)
	for _, b := range c.beside {
		b.where, b.name, b.extra, b.remind = c.where, c.name+" ("+b.plugin+")", true, c.remind
		if problem := d.refused(b); problem != "" {
			c.loses("its check %s is not converted: %s", b.plugin, problem)
			continue
		}
		b.to = maps.Clone(c.to)
		b.muted = c.muted
		b.titles = c.titles
		d.checks = append(d.checks, b)
	}
	if c.source != nil {
		c.noteUnused(c.source, "setting", c.decides)
	}
	if c.once {
		c.differs("it reports a thing only once, so one node runs it, and decides alone")
	}
	c.noteDefaults()
	if !c.isOff() {
		d.result.Converted++
	}
	for _, text := range c.lost {
		d.todo(c.where, c.name, `%s (written with "off: true")`, text)
	}
	for _, text := range c.differences {
		d.addDifference(c.where, c.name, "%s", text)
	}
	for _, kind := range c.caveats {
		d.list(kind, c.name)
	}
}

// fail adds a check that can't be converted.
func (d *draft) fail(c *check, format string, args ...any) {
	d.result.Total++
	d.result.Todo = append(d.result.Todo, d.note(c.where, c.name, format, args...))
	if c.source != nil {
		c.source.skip()
	}
}

// off adds a check that was switched off.
func (d *draft) off(c *check, why string) {
	d.result.Total++
	d.result.Off = append(d.result.Off, d.note(c.where, c.name, "%s", why))
	if c.source != nil {
		c.source.skip()
	}
}

// todo adds something that needs somebody.
func (d *draft) todo(where, name, format string, args ...any) {
	d.once(&d.result.Todo, d.note(where, name, format, args...))
}

// addDifference adds something that is converted, but different from before.
func (d *draft) addDifference(where, name, format string, args ...any) {
	d.once(&d.result.Look, d.note(where, name, format, args...))
}

func (d *draft) once(notes *[]Note, n Note) {
	if !d.noted[n] {
		d.noted[n], *notes = true, append(*notes, n)
	}
}

func (d *draft) note(where, name, format string, args ...any) Note {
	return Note{
		Where: where, Name: events.CleanText(events.Excerpt(d.public(name)), 100), Text: events.CleanText(d.public(fmt.Sprintf(format, args...)), 1000),
	}
}

// left counts an object of a kind that isn't converted.
func (d *draft) left(kind, why string) {
	d.rest[leftover{events.CleanText(events.Excerpt(kind), 100), events.CleanText(why, 1000)}]++
}

// finish returns the result. It resolves names first, because everything else is written with them.
func (d *draft) finish() Result {
	d.nameHosts()
	d.mergeChecks()
	d.nameChecks()
	d.write()
	d.leftPeriods()
	r := &d.result
	r.Louder = d.louderNotes()
	kinds := slices.SortedFunc(maps.Keys(d.rest), func(a, b leftover) int {
		return cmp.Or(strings.Compare(a.kind, b.kind), strings.Compare(a.why, b.why))
	})
	for _, l := range kinds {
		r.Rest = append(r.Rest, fmt.Sprintf("%s: %s", events.Count(d.rest[l], l.kind), l.why))
	}
	r.Rest = append(r.Rest, d.listed()...)
	for _, name := range slices.Sorted(maps.Keys(d.programs)) {
		r.Programs = append(r.Programs, *d.programs[name])
	}
	slices.SortFunc(r.Files, func(a, b File) int { return strings.Compare(a.Path, b.Path) })
	return *r
}

// nameHosts gives each host a valid name of its own.
func (d *draft) nameHosts() {
	taken := takenNames{}
	for _, h := range d.hosts { // Names that are valid already stay as they are.
		if h.name != "" && h.name == hostName(h.name) && !confdir.Ignored(h.name) {
			h.id = taken.unique(events.MaxHostLen, h.name)
		}
	}
	for _, h := range d.hosts {
		if h.id == "" {
			h.id = taken.unique(events.MaxHostLen, folderName(h.name), cmp.Or(folderName(h.address), "host"))
		}
		if h.address == "" && isAddress(h.name) {
			h.address = h.name
		}
	}
}

// nameChecks gives each check a name that is unique on its host.
func (d *draft) nameChecks() {
	for _, h := range d.hosts {
		taken := takenNames{}
		for _, c := range h.checks { // "disk" keeps its name, whether or not "disk /" comes first.
			if len(c.tests) > 0 && c.tests[0] != "" && strings.HasSuffix(strings.ToLower(c.name), "/"+c.tests[0]) {
				c.test = taken.unique(events.MaxTestLen, c.tests...)
			}
		}
		for _, c := range h.checks {
			if c.test == "" {
				c.test = taken.unique(events.MaxTestLen, append(slices.Clone(c.tests), cmp.Or(testName(c.plugin), "check"))...)
			}
		}
	}
}
