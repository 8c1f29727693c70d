package imports

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// upptime is the configuration of Upptime.
type upptime struct {
	*draft
	interval time.Duration
}

// Upptime converts .upptimerc.yml. Options.Macros has the secrets of its repository.
func Upptime(o Options, file string, data []byte) (Result, error) {
	docs, err := parseYAML(file, strings.NewReplacer(unsetStart, "", unsetEnd, "").Replace(readText(data)))
	if err != nil {
		return Result{}, err
	}
	docs = slices.DeleteFunc(docs, (*tree).empty)
	if len(docs) != 1 || len(docs[0].get("sites").items()) == 0 {
		return Result{}, inputError(file, 0, "no sites; is it the .upptimerc.yml of Upptime?")
	}
	u, all := &upptime{draft: newDraft(o, "Upptime", file)}, docs[0]
	u.noises = []noise{noiseReminders, noiseMaintenance}
	u.schedule(all.get("workflowSchedule"))
	for _, s := range all.get("sites").items() {
		u.site(s)
	}
	u.assignees(all)
	u.todo(file, "notifications", "Upptime has them in the secrets of its repository, so nobody is notified yet; create files in alert.d")
	all.get("notifications").skip()
	if all.has("status-website") {
		all.get("status-website").skip()
		u.left("status page", "not converted; see docs/guides/status-pages.md")
	}
	for _, t := range all.kids {
		if t.key == "sites" && !t.used { // YAML has it twice.
			u.reportUnused(&tree{kids: []*tree{t}}, u.at(t), "Upptime")
		}
	}
	u.listUnused(all, "settings about Upptime itself")
	return u.finish(), nil
}

// regular matches the lines of cron that mean every so many minutes, or hours.
var regular = pattern.Lazy(`^(?:\*(?:/([1-9]\d?))? \*|\d+ \*(?:/([1-9]\d?))?) \* \* \*$`)

// schedule sets the interval of all sites. The other schedules are for graphs and pages.
func (u *upptime) schedule(all *tree) {
	line := all.peek("uptime")
	u.interval = 5 * time.Minute
	all.skip()
	switch m := regular().FindStringSubmatch(strings.Join(strings.Fields(line.text), " ")); {
	case m != nil:
		n, _ := strconv.Atoi(cmp.Or(m[1]+m[2], "1"))
		u.interval = time.Duration(n) * map[bool]time.Duration{true: time.Minute, false: time.Hour}[m[0][0] == '*']
	case line.text != "":
		u.addDifference(u.at(line), "workflowSchedule", "its schedule %q is no interval; dmonitor checks every 5m", events.Excerpt(line.text))
	}
}

func (u *upptime) assignees(t *tree) {
	for _, name := range t.get("assignees").texts() {
		u.list("assignees, who are users of GitHub and have no address in the file", name)
	}
}

// degradingKeys are those by which a site can become a warning.
var degradingKeys = []string{"maxResponseTime", "__dangerous__body_degraded", "__dangerous__body_degraded_if_text_missing"}

func (u *upptime) site(s *tree) {
	c := &check{where: u.at(s), name: cmp.Or(s.str("name"), s.str("slug"), shownURL(s.str("url"))), source: s, interval: u.interval}
	c.titles = []string{s.str("name")}
	s.ignore("slug", "icon", "verbose", "location")
	c.wait = u.untilDown(c, s)
	if slices.ContainsFunc(degradingKeys, s.has) {
		c.louder(noiseWarnsAtOnce)
	}
	for _, tag := range s.get("tags").texts() {
		u.list("tags, which are not converted", tag)
	}
	u.assignees(s)
	u.variables(c, s)
	if problem := cmp.Or(unsetIn(s.peek("port").text), u.run(c, s)); problem != "" {
		u.fail(c, "%s", problem)
		return
	}
	u.add(c)
}

// secretOfRepository matches a variable. GitHub writes the names of secrets in capitals, so $filter in a query is none.
var secretOfRepository = pattern.Lazy(`\$[A-Z_][A-Z0-9_]*`)

// variables replaces those in a site. All are secrets, but a check can't hide its host.
func (u *upptime) variables(c *check, s *tree) {
	for _, t := range s.kids {
		if !slices.Contains([]string{"url", "port", "headers", "body"}, t.key) && !strings.HasPrefix(t.key, "__dangerous__body_") {
			continue
		}
		t.walk(func(t *tree) {
			host := authority(t.text)
			t.text = secretOfRepository().ReplaceAllStringFunc(t.text, func(name string) string {
				if name == "$DYNAMIC_RANDOM_NUMBER" || name == "$DYNAMIC_ALPHANUMERIC_STRING" {
					c.differs("Upptime sent another value for %s each time; dmonitor always sends 1", name)
					return "1"
				}
				value, known := u.Macros[name[1:]]
				switch {
				case !known || value == "":
					return unsetStart + name[1:] + unsetEnd
				case t.key == "port", t.key == "url" && (strings.Contains(host, name) || strings.ContainsAny(value, "/?&%")): // A secret would be escaped.
					c.secret = true
				case t.key == "" && t.text == name: // It is a whole header.
					_, text, _ := strings.Cut(value, ":")
					u.secrets.outside[strings.TrimSpace(text)] = name[1:]
				default:
					u.secrets.outside[value] = name[1:]
				}
				u.list("variables whose values were used", name[1:])
				return value
			})
		})
	}
}

// authority returns the host of a URL with its port, as it is written.
func authority(address string) string {
	if _, rest, ok := strings.Cut(address, "://"); ok {
		address = rest
	}
	address = address[:strings.IndexAny(address+"/", "/?")]
	return address[strings.LastIndex(address, "@")+1:]
}
