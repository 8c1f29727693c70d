package imports

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// robotColumns are the titles of columns, which differ between exports: only letters and digits count.
var robotColumns = map[string][]string{
	"name":     {"friendlyname", "name", "monitorname", "monitor"},
	"url":      {"urlip", "url", "urliphost", "target", "domain", "website"},
	"type":     {"type", "monitortype"},
	"interval": {"interval", "monitoringinterval", "intervalmin", "intervalminutes", "intervalsec", "intervalseconds", "checkinterval"},
	"keyword":  {"keywordvalue", "keyword"},
	"exists":   {"keywordtype"},
	"port":     {"port"},
	"subtype":  {"subtype", "porttype"},
	"status":   {"status", "state"},
	"user":     {"httpusername", "username", "httpuser"},
	"password": {"httppassword", "password"},
	"contacts": {"alertcontacts", "alertcontact", "contacts", "notification", "notifications", "email"},
}

// robot is a list of monitors.
type robot struct {
	*draft
	columns map[string]int
	row     []string
	unit    time.Duration // of intervals without one
}

// UptimeRobot converts the list of monitors as CSV.
func UptimeRobot(o Options, file string, data []byte) (Result, error) {
	rows, lines, err := readCSV(file, readText(data))
	if err != nil {
		return Result{}, err
	}
	r := &robot{draft: newDraft(o, "UptimeRobot", file)}
	for len(rows) > 0 && r.columns == nil {
		r.header(rows[0])
		rows, lines = rows[1:], lines[1:]
	}
	if r.columns == nil {
		return Result{}, inputError(file, 0, "no line with the titles of the columns, such as \"Friendly Name,URL/IP,Type\"; want the list of monitors, not that of events")
	}
	_, r.people = r.columns["contacts"]
	r.intervals(rows)
	for i, row := range rows {
		if r.row = row; strings.TrimSpace(strings.Join(row, "")) != "" {
			r.monitor(lines[i])
		}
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

// header remembers which column is where, if a row has the titles.
func (r *robot) header(row []string) {
	columns := map[string]int{}
	for i, title := range row {
		title = notLetter().ReplaceAllString(strings.ToLower(title), "")
		for name, known := range robotColumns {
			if _, twice := columns[name]; !twice && slices.Contains(known, title) {
				columns[name] = i
				if name == "interval" && strings.Contains(title, "min") {
					r.unit = time.Minute
				}
				if name == "interval" && strings.Contains(title, "sec") {
					r.unit = time.Second
				}
			}
		}
	}
	if _, ok := columns["url"]; ok && len(columns) > 1 {
		r.columns = columns
	}
}

func (r *robot) get(name string) string {
	if i, ok := r.columns[name]; ok && i < len(r.row) {
		return strings.TrimSpace(r.row[i])
	}
	return ""
}

// intervals finds out whether intervals without a unit are minutes or seconds. There are none below 30 seconds.
func (r *robot) intervals(rows [][]string) {
	if r.unit != 0 {
		return
	}
	r.unit = time.Second
	for _, r.row = range rows {
		if n, err := strconv.Atoi(r.get("interval")); err == nil && n > 0 && n < 30 {
			r.unit = time.Minute
		}
	}
	if _, ok := r.columns["interval"]; ok {
		r.left("column of intervals", "read as "+map[time.Duration]string{time.Second: "seconds", time.Minute: "minutes"}[r.unit])
	}
}

// interval returns the interval; 0 if there is none. Ok is false if it can't be read.
func (r *robot) interval() (d time.Duration, ok bool) {
	s := strings.ToLower(r.get("interval"))
	if s == "" {
		return 0, true
	}
	number := strings.TrimRight(s, "abcdefghijklmnopqrstuvwxyz. ")
	n, err := strconv.ParseFloat(number, 64)
	if err != nil || !(n > 0 && n < 1e6) {
		return 0, false
	}
	unit := r.unit
	switch rest := strings.TrimSpace(s[len(number):]); {
	case strings.HasPrefix(rest, "s"):
		unit = time.Second
	case strings.HasPrefix(rest, "m"):
		unit = time.Minute
	case strings.HasPrefix(rest, "h"):
		unit = time.Hour
	}
	return time.Duration(n * float64(unit)).Round(time.Second), true
}

func (r *robot) monitor(line int) {
	c := &check{where: r.at(line), name: cmp.Or(r.get("name"), "monitor")}
	interval, known := r.interval()
	c.interval = interval
	if s := strings.ToLower(r.get("status")); s == "0" || strings.HasPrefix(s, "paused") {
		r.off(c.where, c.name, "paused in UptimeRobot")
		return
	}
	if problem := r.run(c); problem != "" {
		r.fail(c.where, c.name, "%s", problem)
		return
	}
	if !known {
		r.addDifference(c.where, c.name, "its interval %q can't be read; dmonitor's default applies", events.Excerpt(r.get("interval")))
	}
	if contacts := r.get("contacts"); strings.Contains(contacts, "@") {
		c.people = slices.Sorted(slices.Values(r.addresses(contacts, c.where, c.name)))
	} else if contacts != "" {
		r.left("monitor", "has alert contacts, but the file has only their numbers; create alert.d/ADDRESS for each person")
	}
	r.add(c)
}

// ports are the kinds of port monitors, and the included plugins for them.
var ports = map[string]string{"ftp": "ftp", "smtp": "smtp", "pop3": "pop3", "imap": "imap", "2": "https", "1": "http", "3": "ftp", "4": "smtp", "5": "pop3", "6": "imap"}

// run sets what a monitor runs. It returns why that isn't possible. Types can be numbers, as in the API.
func (r *robot) run(c *check) (problem string) {
	address, kind := r.get("url"), strings.ToLower(r.get("type"))
	switch {
	case kind == "5" || strings.HasPrefix(kind, "heartbeat") || strings.HasPrefix(kind, "cron"):
		return "another program sends its results to UptimeRobot; dmonitor runs all checks itself"
	case address == "":
		return "it has no URL or address"
	}
	_, rest, hasScheme := strings.Cut(address, "://")
	if !hasScheme {
		rest = address
	}
	host, port := splitTarget(rest)
	switch {
	case kind == "3" || strings.HasPrefix(kind, "ping"):
		c.host, c.plugin, c.address, c.tests = r.host(host, c.where), "ping", true, []string{"ping"}
		return ""
	case kind == "4" || strings.HasPrefix(kind, "port") || strings.HasPrefix(kind, "tcp"):
		port = cmp.Or(strings.TrimSuffix(r.get("port"), ".0"), port) // as spreadsheets write it
		if plugin := ports[strings.ToLower(r.get("subtype"))]; plugin != "" {
			c.host, c.plugin, c.address, c.tests = r.host(host, c.where), plugin, true, []string{plugin}
			return ""
		}
		if _, err := strconv.ParseUint(port, 10, 16); err != nil {
			return "it has no port"
		}
		r.connection(c, host, port)
		return ""
	case kind != "" && kind != "1" && kind != "2" && !strings.HasPrefix(kind, "http") && !strings.HasPrefix(kind, "keyword") && !strings.HasPrefix(kind, "website"):
		return "no included plugin checks " + kind
	}
	if !hasScheme {
		address = "http://" + address
	}
	q := request{url: address, follow: true, statuses: "200-399"}
	if r.get("user") != "" {
		q.login = r.get("user") + ":" + r.get("password")
	}
	if err := r.request(c, q); err != nil {
		return err.Error()
	}
	if word := r.get("keyword"); word != "" && kind != "1" && !strings.HasPrefix(kind, "http") {
		option := "-s" // "not exists" is when UptimeRobot notifies people.
		if k := strings.ToLower(r.get("exists")); k == "1" || strings.Contains(k, "exist") && !strings.Contains(k, "not") {
			option = "--not-string"
		}
		c.args = append(c.args, option, word)
	}
	return ""
}
