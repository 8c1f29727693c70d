package imports

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/sqlite"
)

// kuma is the content of a database or a backup. The keys of a monitor are the columns of the database; those of a backup get the same names.
type kuma struct {
	*draft
	monitors map[string]*tree
	proxies  map[string]*tree
	people   map[string][]string // recipients by the notification's id
	notified map[string][]string // ids of notifications by the monitor's
	planned  map[string][]*tree  // maintenance by the monitor's id

	certDays, domainDays string // before it expires, Kuma first notifies people
}

func newKuma(o Options, file string) *kuma {
	k := &kuma{
		draft: newDraft(o, "Kuma", file), monitors: map[string]*tree{}, proxies: map[string]*tree{}, people: map[string][]string{},
		notified: map[string][]string{}, planned: map[string][]*tree{}, certDays: "21", domainDays: "21",
	}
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
	tables, values := map[string][]*tree{}, 0
	for _, name := range []string{"monitor", "notification", "monitor_notification", "proxy", "maintenance", "monitor_maintenance", "status_page", "setting"} {
		if !s.Has(name) { // Later versions have added it.
			continue
		}
		err = errors.Join(err, s.Rows(name, func(r sqlite.Row) error {
			row := &tree{}
			for _, column := range r.Columns() {
				values++
				if values > 5*maxValues {
					return errTooMany
				}
				if text := r.Text(column); text != "" || column == "auth_method" || column == "timezone" { // Old versions lack these columns.
					row.add(column, text)
				}
			}
			tables[name] = append(tables[name], row)
			return nil
		}))
	}
	if err != nil {
		return Result{}, fmt.Errorf("%s: %w", file, err)
	}
	return newKuma(o, file).tables(tables), nil
}

// tables converts the rows of a database.
func (k *kuma) tables(tables map[string][]*tree) Result {
	for _, link := range tables["monitor_notification"] {
		k.notified[link.str("monitor_id")] = append(k.notified[link.str("monitor_id")], link.str("notification_id"))
	}
	for _, s := range tables["setting"] {
		k.setting(s.str("key"), s.get("value").unpack().texts())
	}
	plans := map[string]*tree{}
	for _, plan := range tables["maintenance"] {
		plans[plan.str("id")] = plan
	}
	for _, link := range tables["monitor_maintenance"] {
		if plan := plans[link.str("maintenance_id")]; plan != nil {
			k.planned[link.str("monitor_id")] = append(k.planned[link.str("monitor_id")], plan)
		}
	}
	for range tables["status_page"] {
		k.left("status page", "not converted")
	}
	return k.convert(tables["monitor"], tables["notification"], tables["proxy"])
}

// setting remembers one that counts for all monitors.
func (k *kuma) setting(key string, values []string) {
	first := 0
	for _, value := range values {
		days, _ := strconv.Atoi(value)
		first = max(first, days)
	}
	switch {
	case key == "serverTimezone" && len(values) == 1:
		k.Zone = values[0]
	case key == "tlsExpiryNotifyDays" && first > 0:
		k.certDays = strconv.Itoa(first)
	case key == "domainExpiryNotifyDays" && first > 0:
		k.domainDays = strconv.Itoa(first)
	}
}

// KumaBackup converts a backup, as Uptime Kuma exported it before version 2.
func KumaBackup(o Options, file string, data []byte) (Result, error) {
	backup, err := parseJSON(file, readText(data))
	if err != nil {
		return Result{}, fmt.Errorf("%w; want kuma.db, or a backup in JSON", err)
	}
	if !backup.has("monitorList") {
		return Result{}, inputError(file, 0, "no \"monitorList\"; is it a backup of Uptime Kuma?")
	}
	k := newKuma(o, file)
	k.noises = []noise{noiseMaintenance}
	monitors, notifications, proxies := backup.get("monitorList").items(), backup.get("notificationList").items(), backup.get("proxyList").items()
	backup.ignore("version")
	for _, t := range backup.kids {
		if !t.used || t.refused {
			k.reportUnused(&tree{kids: []*tree{t}}, k.at(t), "backup")
		}
	}
	for _, m := range slices.Concat(monitors, notifications, proxies) {
		for _, t := range m.kids {
			t.key = snake(t.key)
		}
	}
	for _, m := range monitors {
		ids := m.get("notification_id_list") // {"1": true} or, as some versions write it, [1]
		for _, t := range ids.children(ids.list) {
			if ids.list || t.true() {
				k.notified[m.str("id")] = append(k.notified[m.str("id")], cmp.Or(t.key, t.text))
			}
		}
	}
	return k.convert(monitors, notifications, proxies), nil
}

// snake converts ignoreTls to ignore_tls, and childrenIDs to children_ids.
func snake(s string) string {
	var b strings.Builder
	for i, r := range strings.ReplaceAll(s, "ID", "Id") {
		if unicode.IsUpper(r) && i > 0 {
			b.WriteByte('_')
		}
		b.WriteRune(unicode.ToLower(r))
	}
	return b.String()
}

// notification remembers whom a notification reaches.
func (k *kuma) notification(n *tree) {
	id, name, settings := n.str("id"), n.str("name"), n.get("config").unpack()
	where, title, kind := k.at(n), "notification "+name, settings.str("type")
	n.ignore("active", "user_id", "is_default")
	settings.ignore("id", "name", "active", "userId", "isDefault", "applyExisting")
	others := append(slices.Collect(maps.Keys(kumaChannels())), "smtp", "webhook")
	for _, t := range settings.kids { // The form keeps what was entered for other types.
		if slices.ContainsFunc(others, func(other string) bool {
			return other != kind && strings.HasPrefix(strings.ToLower(t.key), strings.ToLower(other))
		}) {
			t.skip()
		}
	}
	switch kind {
	case "":
		k.people[id] = nil
		k.todo(where, title, "its settings can't be read")
		return
	case "smtp":
		k.people[id] = k.addresses(settings.str("smtpTo")+","+settings.str("smtpCC")+","+settings.str("smtpBCC"), where, title)
		k.list("mail servers, which are not converted (set DMONITOR_SMTP_URL)", cmp.Or(settings.str("smtpHost"), "that of Kuma"))
		settings.ignore(strings.Fields(`smtpPort smtpSecure smtpIgnoreTLSError smtpIgnoreSTARTTLS smtpUsername smtpPassword smtpFrom customSubject customBody
			htmlBody smtpDkimDomain smtpDkimHashAlgo smtpDkimKeySelector smtpDkimPrivateKey smtpDkimheaderFieldNames smtpDkimskipFields`)...)
	default:
		k.people[id] = k.channel(kumaChannels(), kind, name, where, title, settings)
	}
	k.reportUnused(n, where, title)
}

func (k *kuma) convert(monitors, notifications, proxies []*tree) Result {
	for _, n := range notifications {
		k.notification(n)
	}
	for _, p := range proxies {
		k.proxies[p.str("id")] = p
	}
	for _, m := range monitors {
		k.monitors[m.str("id")] = m
	}
	for _, m := range monitors {
		k.monitor(m)
	}
	return k.finish()
}

// withGroups returns a monitor and the groups in which it is. A group is down if any of its monitors is.
func (k *kuma) withGroups(m *tree) (all []*tree) {
	for ; m != nil && !slices.Contains(all, m) && len(all) < maxDepth; m = k.monitors[cmp.Or(m.str("parent"), "none")] {
		all = append(all, m)
	}
	return all
}

func (k *kuma) monitor(m *tree) {
	c := &check{where: k.at(m), name: m.str("name"), source: m, note: m.str("description")}
	c.titles = []string{c.name}
	chain := k.withGroups(m)
	paused := slices.ContainsFunc(chain, func(t *tree) bool { return t.get("active").isFalse() })
	k.harmless(m)
	c.interval = c.seconds(m.get("interval"), time.Second)
	c.timeout = c.seconds(m.get("timeout"), time.Second)
	if c.timeout == 0 && isKumaWeb(m) {
		c.timeout = c.interval * 8 / 10 // as Kuma does
	}
	m.ignore("resend_interval") // It is read if the monitor has notifications.
	switch {
	case m.str("type") == "group":
		k.left("group", "its monitors are converted, and notify its recipients")
		m.usual("upside_down", "0", "false")
		k.reportUnused(m, c.where, c.name)
		return
	case paused:
		k.off(c, "paused in Uptime Kuma")
		return
	}
	if problem := k.run(c, m); problem != "" {
		k.fail(c, "%s", problem)
		return
	}
	c.wait = k.untilDown(c, m)
	// Kuma says when a certificate or a domain expires; here that is a warning.
	warns := m.get("domain_expiry_notification").true() && k.domain(c, cmp.Or(c.host.address, c.host.name), "-w", k.domainDays, "-c", "0") ||
		m.get("expiry_notification").true() && strings.HasPrefix(m.peek("url").text, "https://") && isKumaWeb(m) && !m.get("ignore_tls").true()
	c.muted = true
	for _, t := range chain {
		for _, id := range k.notified[t.str("id")] {
			c.muted = false
			c.remindEvery(k.resending(c, t))
			if isGroup := t != m; isGroup && t.get("maxretries").number() > 0 {
				c.louder(noiseGroupRetries)
			}
			to, known := k.people[id]
			if !known {
				c.differs("its notification with the number %s is not in the file", id)
			}
			for _, address := range to {
				c.notify(address, notified{warnings: warns && t == m})
			}
		}
		for _, plan := range k.planned[t.str("id")] {
			k.maintenance(c, plan)
		}
	}
	m.ignore("expiry_notification")
	k.add(c)
}

// resending returns the time between the reminders of a monitor or a group.
func (*kuma) resending(c *check, m *tree) time.Duration {
	interval := cmp.Or(c.seconds(m.get("interval"), time.Second), defaultInterval)
	return cmp.Or(c.seconds(m.get("resend_interval"), interval), never)
}

// seconds returns a number of seconds, or of another unit; 0 if there is none. One that can't be read becomes a note.
func (c *check) seconds(t *tree, unit time.Duration) time.Duration {
	n, err := strconv.ParseFloat(t.text, 64)
	if t.text != "" && (err != nil || !(n >= 0 && n*unit.Seconds() < 1e9)) {
		t.refuse()
		return 0
	}
	return time.Duration(n * float64(unit)).Round(time.Millisecond)
}

// maintenance adds the window of a plan, if dmonitor can say it.
func (k *kuma) maintenance(c *check, plan *tree) {
	if plan.get("active").isFalse() {
		return
	}
	minutes := func(key string) string { // without the seconds
		text := strings.Replace(plan.str(key), "T", " ", 1)
		return text[:min(len(text), strings.Index(text, ":")+3)]
	}
	zone := "UTC" // Old versions stored all times in it.
	if plan.has("timezone") {
		zone = cmp.Or(strings.TrimPrefix(plan.str("timezone"), "SAME_AS_SERVER"), k.Zone, zone)
	}
	if end, ok := dateIn(minutes("end_date"), zone); ok && end.Before(k.Now) {
		k.list("maintenance that has ended", plan.str("title"))
		return
	}
	days, times := "", ""
	switch plan.str("strategy") {
	case "single":
		times = minutes("start_date") + " to " + minutes("end_date")
	case "recurring-interval":
		days = map[string]string{"1": "daily"}[plan.str("interval_day")]
	case "recurring-weekday":
		var names []string
		for _, day := range plan.get("weekdays").unpack().texts() {
			if n, err := strconv.ParseUint(day, 10, 3); err == nil {
				names = append(names, weekdays[(n+6)%7][:3])
			}
		}
		days = strings.Join(names, ",")
	}
	if days != "" {
		if plan.str("end_date") != "" { // A line in _maintenance would suppress outages for ever.
			c.differs("its maintenance %s repeats only until %s; add its dates to _maintenance", plan.str("title"), minutes("end_date"))
			return
		}
		if start, ok := dateIn(minutes("start_date"), zone); ok && start.After(k.Now) {
			c.differs("its maintenance %s repeats only from %s; add it to _maintenance then", plan.str("title"), minutes("start_date"))
			return
		}
		times = days + " " + minutes("start_time") + " to " + minutes("end_time")
	}
	line, ok := window(times, zone, plan.str("title"))
	if !ok {
		c.differs("its maintenance %s (%s) is not converted; see _maintenance in docs/reference/configuration.md", plan.str("title"), plan.str("strategy"))
		return
	}
	c.windows = append(c.windows, line)
}
