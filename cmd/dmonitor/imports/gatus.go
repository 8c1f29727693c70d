package imports

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// gatus is the configuration of Gatus.
type gatus struct {
	*draft
	alerting *tree
	people   map[*tree][]string // recipients by the settings of an alert type, or by those for one group
	windows  []string           // of maintenance, for all endpoints
}

// Gatus converts config.yaml, together with the files in Options.More.
func Gatus(o Options, file string, data []byte) (Result, error) {
	g := &gatus{draft: newDraft(o, "Gatus", file), people: map[*tree][]string{}}
	all := &tree{}
	for _, s := range append([]Source{{file, data}}, o.More...) {
		docs, err := parseYAML(s.Name, markVariables(readText(s.Data)))
		if err != nil {
			return Result{}, err
		}
		for _, doc := range docs {
			g.setVariables(doc)
			if doc.list || doc.text != "" {
				return Result{}, inputError(s.Name, int(doc.line), "want keys such as endpoints; is it the configuration of Gatus?")
			}
			all.kids = append(all.kids, doc.kids...)
		}
	}
	all.join()
	g.alerting = all.get("alerting")
	g.providers()
	g.windows = g.maintenance(all.get("maintenance"))
	for _, e := range slices.Concat(all.get("endpoints").items(), all.get("services").items()) { // as they were called before version 3
		g.endpoint(e)
	}
	for _, s := range all.get("suites").items() {
		g.suite(s)
	}
	for _, e := range all.get("external-endpoints").items() {
		g.external(e)
	}
	if g.result.Total == 0 {
		return Result{}, inputError(file, 0, "no endpoints; is it the configuration of Gatus?")
	}
	g.others(all)
	return g.finish(), nil
}

// join makes one of the keys with the same name, as Gatus does with the files in a folder. Texts stay apart, so a second one becomes a note.
func (t *tree) join() {
	first := map[string]*tree{}
	t.kids = slices.DeleteFunc(t.kids, func(kid *tree) bool {
		other := first[kid.key]
		if other == nil || other.text != "" || kid.text != "" || other.list != kid.list && len(other.kids) > 0 && len(kid.kids) > 0 {
			first[kid.key] = kid
			return false
		}
		other.kids, other.list = append(other.kids, kid.kids...), other.list || kid.list
		return true
	})
	for _, kid := range t.kids {
		if !kid.list {
			kid.join()
		}
	}
}

// others accounts for the keys outside of endpoints.
func (g *gatus) others(all *tree) {
	for _, t := range all.kids {
		switch {
		case slices.Contains([]string{
			"web", "ui", "storage", "security", "metrics", "debug", "concurrency", "connectivity", "announcements", "tunneling",
			"skip-invalid-config-update", "disable-monitoring-lock",
		}, t.key):
			g.list("settings about Gatus itself", t.key)
			t.skip()
		case !t.used && (t.anchor || slices.ContainsFunc(t.kids, func(kid *tree) bool { return kid.anchor })):
			g.list("templates, which count where they are used", t.key)
			t.skip()
		}
		g.reportUnused(&tree{kids: []*tree{t}}, g.at(t), "Gatus")
	}
}

func (g *gatus) newCheck(e *tree) *check {
	name := e.str("name")
	if group := e.str("group"); group != "" {
		name = group + "/" + name
	}
	return &check{where: g.at(e), name: name, titles: []string{name}, source: e, windows: slices.Clone(g.windows)}
}

func (g *gatus) endpoint(e *tree) {
	c := g.newCheck(e)
	if e.get("enabled").isFalse() {
		g.off(c, "switched off in Gatus")
		return
	}
	c.interval, c.timeout = c.duration(e.get("interval")), c.duration(e.get("client", "timeout"))
	if problem := g.run(c, e); problem != "" {
		g.fail(c, "%s", problem)
		return
	}
	g.finishEndpoint(c, e)
}

// finishEndpoint adds a check with the maintenance and the recipients of its endpoint.
func (g *gatus) finishEndpoint(c *check, e *tree) {
	for _, w := range e.get("maintenance-windows").items() {
		c.windows = append(c.windows, g.maintenance(w)...)
	}
	c.muted = true // unless it has an alert
	g.alerts(c, e, e.str("group"))
	c.waitForFirst()
	g.add(c)
}

// duration returns a time such as 90s; 0 if there is none. One that can't be read becomes a note.
func (c *check) duration(t *tree) time.Duration {
	d, err := confdir.ParseDuration(t.text)
	if t.text != "" && (err != nil || d < 0) {
		c.differs("its %s %s can't be read; dmonitor's default applies", t.key, events.Excerpt(t.text))
		return 0
	}
	return d
}

// maintenance returns a window as a line of _maintenance; none if it is switched off, or can't be converted.
func (g *gatus) maintenance(w *tree) []string {
	if w.empty() || w.get("enabled").isFalse() {
		w.skip()
		return nil
	}
	var days []string
	for _, day := range w.get("every").texts() {
		days = append(days, strings.ToLower(events.Cut(day, 3)))
	}
	start := w.str("start")
	if strings.Index(start, ":") == 1 {
		start = "0" + start
	}
	line, ok := window(cmp.Or(strings.Join(days, ","), "daily")+" "+start+" for "+w.str("duration"), cmp.Or(w.str("timezone"), "UTC"), "from Gatus")
	if !ok {
		w.refuse()
		return nil
	}
	return []string{line}
}

// providers finds out who gets the alerts of each type. A group of endpoints can have settings of its own.
func (g *gatus) providers() {
	for _, settings := range g.alerting.fields() {
		g.draft.people = true
		g.people[settings] = g.provider(settings.key, "gatus", settings)
		for _, group := range settings.get("overrides").items() {
			g.people[group] = g.provider(settings.key, group.str("group"), group, settings)
		}
		defaults := settings.get("default-alert")
		defaults.ignore(alertKeys...)
		defaults.ignore("enabled", "description", "minimum-reminder-interval")
		if _, known := gatusChannels()[settings.key]; !known && settings.key != "email" {
			settings.skip()
		}
		g.reportUnused(settings, g.at(settings), "alerting."+settings.key)
	}
}

// provider returns the recipients of some settings, of which the first that has a key counts.
func (g *gatus) provider(kind, name string, settings ...*tree) []string {
	where, title := g.at(settings[0]), "alerting."+kind
	if len(settings) > 1 {
		title += " " + name
	}
	if kind == "email" {
		settings[0].ignore("from", "username", "password", "host", "port")
		settings[0].get("client").ignore("insecure", "timeout")
		g.list("mail servers, which are not converted (set DMONITOR_SMTP_URL)", cmp.Or(settings[len(settings)-1].str("host"), "that of Gatus"))
		return g.addresses(firstOf(settings, "to"), where, title)
	}
	return g.channel(gatusChannels(), kind, name, where, title, settings...)
}

// alertKeys are read of each default-alert that an endpoint uses. Of the others they mean nothing.
var alertKeys = []string{"failure-threshold", "success-threshold", "send-on-resolved"}

func alertIsOff(alert, defaults *tree) bool {
	if alert.str("enabled") == "" {
		return defaults.get("enabled").isFalse()
	}
	return alert.get("enabled").isFalse()
}

// alerts adds the recipients of an endpoint.
func (g *gatus) alerts(c *check, e *tree, group string) {
	for _, a := range e.get("alerts").items() {
		kind := a.str("type")
		settings := []*tree{g.alerting.peek(kind)}
		defaults := settings[0].peek("default-alert")
		if alertIsOff(a, defaults) {
			a.skip()
			continue
		}
		c.muted = false
		overrides := settings[0].peek("overrides").kids
		if i := slices.IndexFunc(overrides, func(t *tree) bool { return t.str("group") == group }); i >= 0 {
			settings = slices.Insert(settings, 0, overrides[i])
		}
		to, known := g.people[settings[0]]
		if own := a.get("provider-override"); !own.empty() {
			g.draft.people, known = true, true
			to = g.provider(kind, c.name, slices.Insert(settings, 0, own)...)
		}
		if !known {
			g.todo(g.file, "alerting."+kind, "endpoints have alerts of this type, but it has no settings, so nobody gets them")
		}
		inherited := defaults
		if isStep := e != c.source; isStep { // Gatus gives the steps of a suite no default-alert.
			inherited = &tree{}
		}
		g.noteResolving(c, a, inherited)
		triggered := g.untilTriggered(c, a, inherited)
		c.triggered = append(c.triggered, triggered)
		for _, address := range to {
			c.notify(address, notified{after: triggered})
		}
		if text := firstOf([]*tree{a, defaults}, "description"); !strings.Contains(c.note, text) {
			c.note = strings.TrimSpace(c.note + "\n" + text)
		}
		c.remindEvery(cmp.Or(c.duration(a.get("minimum-reminder-interval")), c.duration(inherited.get("minimum-reminder-interval")), never))
	}
}
