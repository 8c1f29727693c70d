package imports

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/sqlite"
)

// monitor is a monitor of Uptime Kuma: its columns in the database. Those of a backup have the same names here.
type monitor map[string]string

// kuma is the content of a database or a backup.
type kuma struct {
	*draft
	monitors map[string]monitor
	people   map[string][]string // recipients by the notification's id
	notified map[string][]string // ids of notifications by the monitor's
}

func newKuma(o Options, file string) *kuma {
	k := &kuma{draft: newDraft(o, "Kuma", file), monitors: map[string]monitor{}, people: map[string][]string{}, notified: map[string][]string{}}
	k.draft.people = true
	return k
}

// KumaDatabase converts the SQLite database of Uptime Kuma. Log is the file -wal beside it, or nil.
func KumaDatabase(o Options, file string, db io.ReaderAt, length int64, log io.ReaderAt) (Result, error) {
	s, err := sqlite.Open(db, length, log)
	if err != nil {
		return Result{}, fmt.Errorf("%s: %w", file, err)
	}
	if !s.Has("monitor") {
		return Result{}, inputError(file, 0, "no table \"monitor\"; is it kuma.db from the data folder of Uptime Kuma?")
	}
	k := newKuma(o, file)
	var all []monitor
	err = errors.Join(
		s.Rows("monitor", func(r sqlite.Row) error {
			m := monitor{}
			for _, c := range r.Columns() {
				m[c] = r.Text(c)
			}
			all = append(all, m)
			return nil
		}),
		s.Rows("notification", func(r sqlite.Row) error {
			k.notification(r.Text("id"), r.Text("name"), r.Text("config"))
			return nil
		}),
		s.Rows("monitor_notification", func(r sqlite.Row) error {
			m := r.Text("monitor_id")
			k.notified[m] = append(k.notified[m], r.Text("notification_id"))
			return nil
		}),
	)
	if err != nil {
		return Result{}, fmt.Errorf("%s: %w", file, err)
	}
	return k.convert(all), nil
}

// KumaBackup converts a backup, as Uptime Kuma exported it before version 2.
func KumaBackup(o Options, file string, data []byte) (Result, error) {
	var backup struct {
		Monitors      []map[string]json.RawMessage `json:"monitorList"`
		Notifications []struct {
			ID     json.Number `json:"id"`
			Name   string      `json:"name"`
			Config string      `json:"config"`
		} `json:"notificationList"`
	}
	if err := json.Unmarshal([]byte(readText(data)), &backup); err != nil {
		return Result{}, inputError(file, 0, "neither an SQLite database nor a backup in JSON: %v", err)
	}
	if backup.Monitors == nil {
		return Result{}, inputError(file, 0, "no \"monitorList\"; is it a backup of Uptime Kuma?")
	}
	k := newKuma(o, file)
	for _, n := range backup.Notifications {
		k.notification(n.ID.String(), n.Name, n.Config)
	}
	var all []monitor
	for _, raw := range backup.Monitors {
		m := monitor{}
		for key, value := range raw {
			m[snake(key)] = plainJSON(value)
		}
		if codes := m["accepted_statuscodes"]; codes != "" {
			m["accepted_statuscodes_json"] = codes
		}
		k.notified[m["id"]] = notificationIDs(raw["notificationIDList"])
		all = append(all, m)
	}
	return k.convert(all), nil
}

// notificationIDs reads {"1": true} or, as some versions write it, [1].
func notificationIDs(raw json.RawMessage) (ids []string) {
	var list []json.Number
	if json.Unmarshal(raw, &list) == nil {
		for _, id := range list {
			ids = append(ids, id.String())
		}
		return ids
	}
	var set map[string]bool
	if json.Unmarshal(raw, &set) == nil {
		for id, yes := range set {
			if yes {
				ids = append(ids, id)
			}
		}
	}
	return ids
}

// snake converts ignoreTls to ignore_tls.
func snake(s string) string {
	var b strings.Builder
	for i, r := range s {
		if unicode.IsUpper(r) && i > 0 {
			b.WriteByte('_')
		}
		b.WriteRune(unicode.ToLower(r))
	}
	return b.String()
}

// plainJSON returns a text without quotes, 1 and 0 for true and false, and everything else as it is.
func plainJSON(raw json.RawMessage) string {
	var s string
	if json.Unmarshal(raw, &s) == nil {
		return s
	}
	switch string(raw) {
	case "true":
		return "1"
	case "false":
		return "0"
	}
	return string(raw)
}

// notification remembers whom a notification reaches.
func (k *kuma) notification(id, name, config string) {
	var settings map[string]any
	if err := json.Unmarshal([]byte(config), &settings); err != nil {
		k.todo(k.file, "notification "+name, "its settings can't be read")
		return
	}
	setting := func(key string) string {
		if v := settings[key]; v != nil {
			return strings.TrimSpace(fmt.Sprint(v))
		}
		return ""
	}
	if setting("type") == "smtp" {
		k.people[id] = k.addresses(setting("smtpTo")+","+setting("smtpCC")+","+setting("smtpBCC"), k.file, "notification "+name)
		return
	}
	recipient, problem := k.channel(kumaChannels(), setting("type"), name, setting)
	if problem != "" {
		k.todo(k.file, "notification "+name, "%s", problem)
		return
	}
	k.people[id] = []string{recipient}
}

func (k *kuma) convert(all []monitor) Result {
	for _, m := range all {
		k.monitors[m["id"]] = m
	}
	for _, m := range all {
		c := &check{where: k.file, name: m["name"], interval: m.seconds("interval"), timeout: m.seconds("timeout"), note: m["description"]}
		if m["type"] == "group" {
			k.left("group", "not needed; their monitors are converted")
			continue
		}
		if k.switchedOff(m) {
			k.off(c.where, c.name, "paused in Uptime Kuma")
			continue
		}
		if problem := k.run(c, m); problem != "" {
			k.fail(c.where, c.name, "%s", problem)
			continue
		}
		for _, id := range k.notified[m["id"]] {
			c.people = append(c.people, k.people[id]...)
		}
		slices.Sort(c.people)
		c.people = slices.Compact(c.people)
		k.add(c)
	}
	return k.finish()
}

// switchedOff reports whether a monitor, or a group in which it is, is paused.
func (k *kuma) switchedOff(m monitor) bool {
	for range 20 { // Groups can be in groups.
		if m == nil {
			return false
		}
		if m["active"] == "0" {
			return true
		}
		m = k.monitors[m["parent"]]
	}
	return false
}

func (m monitor) seconds(key string) time.Duration {
	s, err := strconv.ParseFloat(m[key], 64)
	if err != nil || s <= 0 || s > 1e9 {
		return 0
	}
	return time.Duration(s * float64(time.Second)).Round(time.Millisecond)
}

// run sets what a monitor runs. It returns why that isn't possible.
func (k *kuma) run(c *check, m monitor) (problem string) {
	if m["upside_down"] == "1" {
		return "it is upside down: it wants the host not to answer; write a plugin for that, see docs/own-plugins.md"
	}
	name, port := strings.TrimSpace(m["hostname"]), m["port"]
	at := func(plugin, usual string, args ...string) string {
		if name == "" {
			return "it has no host"
		}
		c.host, c.plugin, c.address, c.tests = k.host(name, c.where), plugin, true, []string{plugin, testName(plugin + "-" + port)}
		if port != "" && port != "0" && port != usual {
			c.args = []string{"-p", port}
		}
		c.args = append(c.args, args...)
		return ""
	}
	switch m["type"] {
	case "http", "keyword", "json-query":
		return k.web(c, m)
	case "port":
		if name == "" || port == "" {
			return "it has no host or no port"
		}
		k.connection(c, name, port)
		return ""
	case "ping":
		port = ""
		return at("ping", "")
	case "smtp":
		return at("smtp", "25")
	case "ntp":
		return at("ntp", "123")
	case "dns":
		server, _, _ := strings.Cut(m["dns_resolve_server"], ",")
		args := []string{"-T", m["dns_resolve_type"]}
		if server == "" {
			return "it names no DNS server"
		}
		return at("dns", "53", append(args, "-s", strings.TrimSpace(server))...)
	case "mysql", "postgres", "redis":
		return k.database(c, m)
	case "push":
		return "another program sends its results to Uptime Kuma; dmonitor runs all checks itself"
	}
	return "no included plugin checks " + m["type"] + "; see docs/own-plugins.md"
}

func (k *kuma) web(c *check, m monitor) (problem string) {
	r := request{url: m["url"], follow: m["maxredirects"] != "0", insecure: m["ignore_tls"] == "1", method: m["method"], body: m["body"]}
	var codes []string
	if json.Unmarshal([]byte(m["accepted_statuscodes_json"]), &codes) == nil {
		r.statuses = strings.Join(codes, ",")
	}
	switch m["auth_method"] {
	case "", "null", "basic":
		if m["basic_auth_user"] != "" && m["basic_auth_user"] != "null" {
			r.login = m["basic_auth_user"] + ":" + m["basic_auth_pass"]
		}
	default:
		return "no included plugin logs in by " + m["auth_method"]
	}
	var headers map[string]any
	if json.Unmarshal([]byte(m["headers"]), &headers) == nil {
		for name, value := range headers {
			r.headers = append(r.headers, [2]string{name, fmt.Sprint(value)})
		}
		slices.SortFunc(r.headers, func(a, b [2]string) int { return strings.Compare(a[0], b[0]) })
	}
	if r.body == "null" {
		r.body = ""
	}
	if err := k.request(c, r); err != nil {
		return err.Error()
	}
	if m["proxy_id"] != "" && m["proxy_id"] != "null" {
		k.addDifference(c.where, c.name, "Uptime Kuma used a proxy; dmonitor asks the server itself")
	}
	if c.plugin == "https" && m["expiry_notification"] == "1" && !r.insecure {
		c.args = append(c.args, "-C", "14")
	}
	switch {
	case m["type"] == "keyword" && m["invert_keyword"] == "1":
		c.args = append(c.args, "--not-string", m["keyword"])
	case m["type"] == "keyword":
		c.args = append(c.args, "-s", m["keyword"])
	case m["type"] == "json-query":
		option, ok := bodyOption([]string{"", "[BODY]." + strings.TrimPrefix(m["json_path"], "$."), "==", m["expected_value"]})
		if !ok || m["json_path_operator"] != "" && m["json_path_operator"] != "==" {
			k.addDifference(c.where, c.name, "what it wants in the JSON is not converted; see -r in docs/plugins.md")
			return ""
		}
		c.args = append(c.args, option...)
	}
	return ""
}

// database converts a check of a database, whose URL usually has a password.
func (k *kuma) database(c *check, m monitor) (problem string) {
	u, err := url.Parse(m["database_connection_string"])
	if err != nil || u.Hostname() == "" {
		return errURL.Error()
	}
	c.host, c.plugin, c.address, c.tests = k.host(u.Hostname(), c.where), m["type"], true, []string{m["type"], testName(m["name"])}
	if u.Port() != "" {
		c.args = append(c.args, "-p", u.Port())
	}
	if u.User != nil {
		password, _ := u.User.Password()
		c.login = u.User.Username() + ":" + password
	}
	if name := strings.Trim(u.Path, "/"); name != "" && m["type"] != "redis" {
		c.args = append(c.args, "-d", name)
	}
	if q := strings.TrimSpace(m["database_query"]); q != "" && q != "null" && !strings.EqualFold(strings.TrimSuffix(q, ";"), "select 1") {
		c.args = append(c.args, "-q", q)
	}
	return ""
}
