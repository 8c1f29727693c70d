package imports

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// robotColumns are the titles of columns, which differ between exports: only letters and digits count.
var robotColumns = map[string]string{
	"name":         "friendlyname name monitorname monitor",
	"url":          "urlip url urliphost target domain website",
	"type":         "type monitortype",
	"interval":     "interval monitoringinterval intervalmin intervalminutes intervalsec intervalseconds checkinterval",
	"timeout":      "timeout requesttimeout timeoutsec timeoutseconds",
	"keyword":      "keywordvalue keyword",
	"keyword type": "keywordtype",
	"keyword case": "keywordcasetype keywordcase",
	"method":       "httpmethod method",
	"headers":      "customhttpheaders httpheaders headers",
	"body":         "postvalue requestbody body",
	"port":         "port",
	"subtype":      "subtype porttype",
	"status":       "status state",
	"user":         "httpusername username httpuser",
	"password":     "httppassword password",
	"contacts":     "alertcontacts alertcontact contacts notification notifications email",
}

// robotHistory matches the titles of columns that say what has happened, not what to check.
var robotHistory = pattern.Lazy(`^(?:monitor)?id$|uptime|ratio$|^creat|^last|^average|^responsetime$|^tags?$|^logs$`)

// robotRuns matches the status of a monitor that isn't paused.
var robotRuns = pattern.Lazy(`^(?:|[1289]|up|ok|active|started|preparing|(?:seems|looks)?down|notchecked(?:yet)?)$`)

// Limits of a file in CSV, and of UptimeRobot.
const (
	maxCSV        = 32 << 20 // bytes
	robotInterval = 30 * time.Second
)

// robot is a list of monitors.
type robot struct {
	*draft
	titles []string      // of the columns; our names for those that are known
	unit   time.Duration // of intervals without one
}

// UptimeRobot converts the list of monitors as CSV.
func UptimeRobot(o Options, file string, data []byte) (Result, error) {
	rows, lines, err := readCSV(file, readText(data))
	if err != nil {
		return Result{}, err
	}
	r := &robot{draft: newDraft(o, "UptimeRobot", file)}
	for len(rows) > 0 && r.titles == nil {
		r.header(rows[0])
		rows, lines = rows[1:], lines[1:]
	}
	if r.titles == nil {
		return Result{}, inputError(file, 0, "no line with the titles of the columns, such as \"Friendly Name,URL/IP,Type\"; want the list of monitors, not that of events")
	}
	r.noises = []noise{noiseRobot, noiseReminders, noiseMaintenance}
	r.people = slices.Contains(r.titles, "contacts")
	var monitors []*tree
	for i, row := range rows {
		m := &tree{line: int32(lines[i])}
		for column, text := range row {
			title := fmt.Sprintf("number %d", column+1)
			if column < len(r.titles) {
				title = cmp.Or(r.titles[column], title)
			}
			if text = strings.TrimSpace(text); text != "" {
				m.add(title, text)
			}
		}
		if !m.empty() {
			monitors = append(monitors, m)
		}
	}
	r.intervals(monitors)
	for _, m := range monitors {
		r.monitor(m)
	}
	return r.finish(), nil
}

// readCSV reads the rows of a file whose values are separated by commas, semicolons or tabs.
func readCSV(file, text string) (rows [][]string, lines []int, err error) {
	first, _, _ := strings.Cut(strings.TrimLeft(text, "\n"), "\n")
	c := csv.NewReader(strings.NewReader(text))
	c.FieldsPerRecord, c.LazyQuotes = -1, true
	for _, comma := range ";\t" {
		if strings.Count(first, string(comma)) > strings.Count(first, string(c.Comma)) {
			c.Comma = comma
		}
	}
	if len(text) > maxCSV || strings.Count(text, string(c.Comma))+strings.Count(text, "\n") > maxValues {
		return nil, nil, inputError(file, 0, "too large: a file in CSV can have %d MB and %d values", maxCSV>>20, maxValues)
	}
	for {
		row, err := c.Read()
		if errors.Is(err, io.EOF) {
			return rows, lines, nil
		}
		if err != nil {
			return nil, nil, fmt.Errorf("%s: not CSV: %w", file, err)
		}
		line, _ := c.FieldPos(0)
		rows, lines = append(rows, row), append(lines, line)
	}
}

var notLetter = pattern.Lazy(`[^a-z0-9]+`)

func bareTitle(title string) string { return notLetter().ReplaceAllString(strings.ToLower(title), "") }

// header remembers which column is where, if a row has the titles.
func (r *robot) header(row []string) {
	if len(row) > maxKeys {
		return
	}
	titles, known := make([]string, len(row)), map[string]bool{}
	for i, title := range row {
		titles[i] = strings.TrimSuffix(`"`+strings.TrimSpace(title)+`"`, `""`)
		title = bareTitle(title)
		for name, spellings := range robotColumns {
			if known[name] || title == "" || !strings.Contains(" "+spellings+" ", " "+title+" ") {
				continue
			}
			titles[i], known[name] = name, true
			if name == "interval" && strings.Contains(title, "min") {
				r.unit = time.Minute
			}
			if name == "interval" && strings.Contains(title, "sec") {
				r.unit = time.Second
			}
		}
	}
	if known["url"] && len(known) > 1 {
		r.titles = titles
	}
}

var thousands = pattern.Lazy(`^[1-9][0-9]{0,2}(?:[.,'’ \x{a0}\x{202f}][0-9]{3})+([.,]0{1,2})?$`)

// number reads a number as spreadsheets of any language write it: 1.800 and 1,800 are 1800, and 1,5 is 1.5.
func number(s string) (n float64, ok bool) {
	if m := thousands().FindStringSubmatch(s); m != nil {
		s = notLetter().ReplaceAllString(strings.TrimSuffix(s, m[1]), "")
	}
	n, err := strconv.ParseFloat(strings.Replace(s, ",", ".", 1), 64)
	return n, err == nil && n > 0 && n < 1e6
}

// intervals finds out whether intervals without a unit are minutes or seconds. There are none below 30 seconds.
func (r *robot) intervals(monitors []*tree) {
	if r.unit != 0 || !slices.Contains(r.titles, "interval") {
		return
	}
	r.unit = time.Second
	for _, m := range monitors {
		if n, ok := number(m.str("interval")); ok && n < robotInterval.Seconds() {
			r.unit = time.Minute
		}
	}
	r.left("column of intervals", "read as "+map[time.Duration]string{time.Second: "seconds", time.Minute: "minutes"}[r.unit])
}

var robotTime = pattern.Lazy(`^(?:every )?(.*?)\s*(?:(s|sec|second|sekunde|m|min|minute|h|hr|hour|stunde|d|day)[sn]?\.?)?$`)

// robotDuration returns a time; 0 if there is none. One that can't be read, or is shorter than possible, becomes a note.
func robotDuration(c *check, t *tree, unit, shortest time.Duration) time.Duration {
	if clock, err := time.Parse(time.TimeOnly, t.text); err == nil { // as a spreadsheet writes a time
		t = &tree{key: t.key, text: fmt.Sprintf("%d s", clock.Hour()*3600+clock.Minute()*60+clock.Second())}
	}
	m := robotTime().FindStringSubmatch(strings.ToLower(t.text))
	if m != nil && m[2] != "" {
		unit = map[byte]time.Duration{'s': time.Second, 'm': time.Minute, 'h': time.Hour, 'd': 24 * time.Hour}[strings.Replace(m[2], "stunde", "h", 1)[0]]
	}
	if m != nil {
		if n, ok := number(m[1]); ok && n*unit.Seconds() >= shortest.Seconds() && n*unit.Seconds() < 1e9 {
			return time.Duration(n * float64(unit)).Round(time.Second)
		}
	}
	if t.text != "" {
		c.differs("its %s %q can't be read; dmonitor's default applies", t.key, events.Excerpt(t.text))
	}
	return 0
}

func (r *robot) monitor(m *tree) {
	c := &check{where: r.at(m), name: cmp.Or(m.str("name"), "monitor"), wait: robotRetrying}
	c.titles = []string{m.str("name")}
	if s := strings.ToLower(m.str("status")); s == "0" || strings.HasPrefix(s, "paus") {
		r.off(c, "paused in UptimeRobot")
		return
	} else if !robotRuns().MatchString(bareTitle(s)) {
		c.differs("its status %q is not known here; dmonitor runs it", events.Excerpt(s))
	}
	c.interval, c.timeout = robotDuration(c, m.get("interval"), r.unit, robotInterval), robotDuration(c, m.get("timeout"), time.Second, time.Second)
	if problem := r.run(c, m); problem != "" {
		r.fail(c, "%s", problem)
		return
	}
	if c.timeout == 0 && usualPorts[c.plugin] != "" {
		c.timeout = 30 * time.Second // as UptimeRobot has it
	}
	contacts := m.str("contacts")
	c.muted = contacts == ""
	if strings.Contains(contacts, "@") {
		for _, address := range r.addresses(contacts, c.where, c.name) {
			c.notify(address, notified{})
		}
	} else if contacts != "" {
		r.todo(c.where, c.name, "the file has only the numbers or names of its alert contacts; create alert.d/ADDRESS for each person")
	}
	for _, title := range m.unused() {
		if robotHistory().MatchString(bareTitle(title)) {
			r.list("columns that are no settings", title)
		} else {
			c.noteIf(c.decides(title), "its column %s is not converted", events.Excerpt(title))
		}
	}
	r.add(c)
}

// robotPorts are the kinds of port monitors, by name and by number.
var robotPorts = map[string]string{
	"http": "80", "https": "443", "ftp": "21", "smtp": "25", "pop3": "110", "imap": "143", "1": "80", "2": "443", "3": "21", "4": "25", "5": "110", "6": "143",
}

// run sets what a monitor runs. It returns why that isn't possible. Types can be numbers, as in the API.
func (r *robot) run(c *check, m *tree) (problem string) {
	address, kind := m.str("url"), strings.ToLower(m.str("type"))
	is := func(number string, names ...string) bool {
		return kind == number || slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(kind, name) })
	}
	host, port := splitTarget(address)
	switch {
	case is("5", "heartbeat", "cron"):
		return passive(r.tool)
	case address == "":
		return "it has no URL or address"
	case is("3", "ping"):
		r.aim(c, host, "ping")
	case is("4", "port", "tcp"):
		if n, ok := number(m.str("port")); ok {
			port = strconv.FormatFloat(n, 'f', -1, 64)
		}
		if port = cmp.Or(port, robotPorts[strings.ToLower(m.str("subtype"))]); port == "" {
			return "it has no port"
		}
		r.connection(c, host, port)
	case is("1", "http", "website"):
		m.ignore("keyword", "keyword type", "keyword case")
		return r.web(c, m, false)
	case kind == "" || is("2", "keyword"):
		return r.web(c, m, kind != "" || m.has("keyword"))
	default:
		return "no included plugin checks " + kind
	}
	m.ignore("keyword", "keyword type", "keyword case", "method", "user", "password", "port", "subtype")
	return ""
}

func (r *robot) web(c *check, m *tree, keyword bool) (problem string) {
	q := request{url: m.str("url"), redirects: usualRedirects, statuses: "200-399", method: m.str("method")}
	if !strings.Contains(q.url, "://") {
		q.url = "http://" + q.url
	}
	if n, err := strconv.ParseUint(q.method, 10, 3); err == nil {
		q.method = []string{"", "HEAD", "GET", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"}[n]
	}
	if user, password := m.str("user"), m.str("password"); user != "" {
		q.login = user + ":" + password
	}
	for _, h := range m.get("headers").unpack().fields() {
		q.headers = append(q.headers, [2]string{h.key, h.text})
	}
	if body := m.peek("body").text; body != "" && q.header("Content-Type") != "" { // Otherwise the file doesn't say how it is sent.
		q.body = m.str("body")
	}
	m.ignore("port", "subtype") // They are for port monitors.
	word, when := m.str("keyword"), strings.ToLower(m.str("keyword type"))
	present := when != "1" && (!strings.Contains(when, "exist") || strings.Contains(when, "not") || strings.Contains(when, "n't")) // It says when people are notified.
	switch ignoreCase := strings.ToLower(m.str("keyword case")); {
	case !keyword:
	case word == "":
		c.loses("the file doesn't have its keyword, so only the status counts; add -s TEXT to args")
	case ignoreCase == "1" || strings.Contains(ignoreCase, "insens"):
		q.wants = append(q.wants, wantPattern("(?i)"+regexp.QuoteMeta(word), present))
	default:
		q.wants = append(q.wants, wantText(word, present))
	}
	if len(q.wants) > 0 && when != "1" && when != "2" && !strings.Contains(when, "exist") {
		c.loses("the file doesn't say whether its keyword has to be there; dmonitor wants it. If it must not be, write --not-string in place of -s")
	}
	if asksForHead := q.method == "" && !keyword; asksForHead {
		c.louder(noiseBody)
	}
	if err := r.request(c, nil, q); err != nil {
		return err.Error()
	}
	return ""
}
