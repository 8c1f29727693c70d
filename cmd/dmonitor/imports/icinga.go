package imports

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// icinga is the content of an object list.
type icinga struct {
	*draft
	items    map[string]map[string]*item // by kind and name
	groups   map[string][]string         // users by group
	about    map[string][]*item          // notifications and downtimes by the name of their host or service
	commands map[*item]bool              // that converted checks use
}

// Icinga converts the output of "icinga2 object list", in which all templates and rules are applied.
func Icinga(o Options, file string, data []byte) (Result, error) {
	all, warnings, err := parseObjectList(file, readText(data))
	if err != nil {
		return Result{}, err
	}
	n := &icinga{
		draft: newDraft(o, "Icinga", file), items: map[string]map[string]*item{}, groups: map[string][]string{},
		about: map[string][]*item{}, commands: map[*item]bool{},
	}
	for _, text := range warnings {
		n.todo(file, "icinga2 object list", "Icinga warns: %s", text)
	}
	n.people = true
	n.noises = []noise{noiseRuntime}
	for _, x := range all {
		if n.items[x.kind] == nil {
			n.items[x.kind] = map[string]*item{}
		}
		n.items[x.kind][x.name], x.where = x, cmp.Or(x.where, file)
	}
	for _, x := range all {
		n.learn(x)
	}
	for _, x := range all {
		switch x.kind {
		case "Dependency":
			n.dependency(x)
		case "Host", "Service":
			n.check(x)
		}
	}
	for _, x := range all { // only now, since any check may use a variable of its host
		n.account(x)
	}
	return n.finish(), nil
}

// learn remembers what checks refer to.
func (n *icinga) learn(x *item) {
	switch x.kind {
	case "Host":
		h := n.host(x.name, x.where)
		h.title = cmp.Or(x.str("display_name"), x.name)
		h.address, h.note, h.runbook = cmp.Or(x.str("address"), x.str("address6")), x.str("notes"), x.str("notes_url")
		for _, name := range n.groupsOf(x) {
			g := n.hostGroup(name)
			g.members = append(g.members, x.name)
		}
	case "HostGroup":
		n.hostGroup(x.name)
	case "User":
		for _, g := range n.groupsOf(x) {
			n.groups[g] = append(n.groups[g], x.name)
		}
	case "TimePeriod":
		n.periods[x.name] = newPeriod(x.kind, x.name, x.get("ranges"), len(x.get("includes").texts())+len(x.get("excludes").texts()) > 0)
		x.get("update").isFunction()
	case "Notification", "ScheduledDowntime":
		of := strings.TrimSuffix(x.str("host_name")+"!"+x.str("service_name"), "!")
		n.about[of] = append(n.about[of], x)
		n.left(x.kind, map[string]string{"Notification": "their users are recipients", "ScheduledDowntime": "converted to _maintenance, unless a note says otherwise"}[x.kind])
	case "CheckCommand":
		n.left(x.kind, "those that checks use are part of them")
	case "UserGroup":
		n.left(x.kind, "their members are recipients")
	case "IcingaApplication":
		for _, key := range []string{"enable_notifications", "enable_host_checks", "enable_service_checks"} {
			x.usual(key, "true")
		}
	case "Service", "Dependency":
	default:
		n.list("objects that are not needed", x.kind)
		x.skip()
	}
}

// groupsOf returns the groups of a host or a user. A group may be in others; then its members are, too.
func (n *icinga) groupsOf(x *item) (names []string) {
	seen := map[string]bool{}
	for open := x.get("groups").texts(); len(open) > 0; open = open[1:] {
		if name := open[0]; !seen[name] {
			seen[name], names = true, append(names, name)
			if g := n.items[x.kind+"Group"][name]; g != nil {
				open = append(open, g.get("groups").texts()...)
			}
		}
	}
	return names
}

// hostGroup returns the group with a name. Hosts that a rule assigns to it are not in the list.
func (n *icinga) hostGroup(name string) *hostGroup {
	if i := slices.IndexFunc(n.draft.groups, func(g *hostGroup) bool { return g.name == name }); i >= 0 {
		return n.draft.groups[i]
	}
	g := &hostGroup{kind: "HostGroup", name: name}
	n.draft.groups = append(n.draft.groups, g)
	return g
}

// icingaHarmless are the keys that mean nothing for a check or a recipient, by the kind of their object. Those that are read only of the
// objects that a converted check has are among them.
var icingaHarmless = map[string]string{
	"":                  "__name name type package zone templates display_name groups notes notes_url action_url icon_image icon_image_alt",
	"Host":              icingaChecks,
	"Service":           icingaChecks,
	"User":              "email pager enable_notifications period states types",
	"Notification":      "command command_endpoint interval period states types times users user_groups",
	"ScheduledDowntime": "author comment child_options duration fixed",
	"TimePeriod":        "prefer_includes",
	"IcingaApplication": "enable_event_handlers enable_flapping enable_perfdata environment",
}

const icingaChecks = `max_check_attempts retry_interval enable_event_handler enable_flapping enable_passive_checks enable_perfdata flapping_threshold
	flapping_threshold_high flapping_threshold_low flapping_ignore_states address6 check_command check_interval check_period check_timeout command_endpoint
	enable_active_checks enable_notifications`

// account makes notes of what nothing has used of an object.
func (n *icinga) account(x *item) {
	if x.kind == "CheckCommand" && !n.commands[x] {
		return
	}
	x.ignore(strings.Fields(icingaHarmless[""] + " " + icingaHarmless[x.kind])...)
	x.get("source_location").ignore("path", "first_line", "first_column", "last_line", "last_column")
	x.get("times").ignore("begin", "end")
	x.usual("volatile", "false")
	if x.str("enable_event_handler") == "false" {
		x.ignore("event_command")
	}
	if x.kind == "ScheduledDowntime" {
		x.get("ranges").skip() // Its checks have the notes.
	}
	vars := x.get("vars")
	if inLibrary(x) {
		vars.skip()
	} else {
		n.listUnused(vars, "variables that no converted command uses")
	}
	name := strings.ReplaceAll(x.name, "!", "/")
	if x.kind != "Host" && x.kind != "Service" {
		name = x.kind + " " + name
	}
	n.reportUnused(x.tree, x.where, name)
}

// dependency makes a host the parent of another one.
func (n *icinga) dependency(x *item) {
	child, parent := x.str("child_host_name"), x.str("parent_host_name")
	name := strings.TrimSuffix(child+"/"+x.str("child_service_name"), "/") + " on " + strings.TrimSuffix(parent+"/"+x.str("parent_service_name"), "/")
	x.ignore("disable_checks", "ignore_soft_states", "redundancy_group", "states")
	switch always := n.hoursIn(x.str("period")) == nil; {
	case x.str("disable_notifications") == "false" && x.str("disable_checks") != "true":
		n.left(x.kind, "not needed, since it suppresses nothing")
	case x.str("child_service_name")+x.str("parent_service_name") != "" || child == parent || !always || n.items["Host"][child] == nil:
		n.addDifference(x.where, name, notParent)
	default:
		n.left(x.kind, "between hosts, so the files _host have parents")
		h := n.host(child, x.where)
		h.parents = append(h.parents, parent)
	}
}

// check converts a service, or the check of a host.
func (n *icinga) check(x *item) {
	host, c := x, &check{where: x.where, name: strings.Replace(x.name, "!", "/", 1)}
	if x.kind == "Service" {
		host, c.source = n.items["Host"][x.str("host_name")], x.tree
		c.tests = []string{testName(cmp.Or(x.str("name"), x.name[strings.Index(x.name, "!")+1:]))}
		c.titles = []string{cmp.Or(x.str("display_name"), x.str("name"))}
		c.note = strings.TrimSpace(x.str("notes") + "\n" + x.str("notes_url"))
	}
	name, agent := x.str("check_command"), x.str("command_endpoint")
	command := n.items["CheckCommand"][name]
	switch {
	case host == nil:
		n.fail(c, "its host is not in the file")
	case x == host && name == "dummy":
		n.left("host", "has no check of its own (dummy)")
	case x.str("enable_active_checks") == "false":
		n.off(c, "switched off in Icinga, or passive")
	case name == "passive":
		n.fail(c, "%s", passive(n.tool))
	case agent != "":
		n.fail(c, "an agent of Icinga runs it (command_endpoint); dmonitor has no agents, but can use check_nrpe or check_by_ssh")
	case command == nil:
		n.fail(c, "its command %s is not in the file; import the whole list, not only some types", name)
	case command.str("execute", "name") != "Internal#PluginCheck" && command.get("command").empty():
		n.fail(c, "%s is a check of Icinga itself", name)
	default:
		c.host = n.host(host.name, "")
		n.convert(c, &macros{host: host, service: x, command: command, read: map[string]bool{}})
	}
}

func (n *icinga) convert(c *check, m *macros) {
	x := m.service
	c.interval = c.seconds(x.get("check_interval"), time.Second)
	c.wait = n.untilHard(c, x)
	c.once = x.get("volatile").true()
	argv, problem := m.commandLine()
	limit := m.command.get("timeout")
	if problem == "" {
		m.notePasswords(c)
		problem = n.command(c, argv, cmp.Or(c.seconds(x.get("check_timeout"), time.Second), c.seconds(limit, time.Second), time.Minute))
	}
	if problem != "" {
		n.fail(c, "%s", problem)
		return
	}
	m.command.get("execute").isFunction()
	n.commands[m.command], c.source = true, nil
	if x.kind == "Host" {
		c.beAlive()
	} else if m.host.str("check_command") != "dummy" {
		c.louder(noiseHostDown)
	}
	if x.str("enable_flapping") == "true" {
		c.louder(noiseFlapping)
	}
	if options := m.undecidedOptions(); len(options) > 0 {
		c.loses("a function decides whether its command has %s; compare args with what Icinga runs", strings.Join(options, ", "))
	}
	if p := n.hoursIn(x.str("check_period")); p != nil {
		c.differs("Icinga checked only in the period %s; dmonitor always checks", p.name)
	}
	enabled := x.str("enable_notifications") != "false"
	c.muted = true // unless one of its notifications can be sent
	for _, t := range n.about[x.name] {
		if t.kind == "Notification" && enabled {
			c.muted = c.muted && n.isNeverSent(t)
			n.notification(c, t, x.kind == "Host")
		}
	}
	for _, t := range slices.Concat(n.about[m.host.name], n.about[x.name]) {
		if t.kind == "ScheduledDowntime" {
			n.downtime(c, t)
		}
	}
	slices.Sort(c.windows)
	c.windows = slices.Compact(c.windows)
	n.add(c)
}

// downtime adds the windows of a ScheduledDowntime.
func (n *icinga) downtime(c *check, x *item) {
	ranges, _ := x.peek("ranges").clone()
	p := newPeriod(x.kind, x.name, ranges, x.str("fixed") == "false")
	if p.always {
		p.when = []string{"daily 00:00 to 24:00"}
	}
	converted := len(p.when) > 0 || p.never
	for _, times := range p.when {
		line, ok := window(times, cmp.Or(n.Zone, "UTC"), cmp.Or(x.str("comment"), "from Icinga"))
		converted = converted && ok
		if ok {
			c.windows = append(c.windows, line)
		}
	}
	if !converted {
		c.differs("its ScheduledDowntime %s is not converted; _maintenance has fixed times on days of the week, or on single dates",
			strings.Join(append([]string{x.name[strings.LastIndex(x.name, "!")+1:]}, p.others...), ", "))
	}
}

// icingaStates returns the states of which a notification or a user notifies. Without a filter these are all.
func icingaStates(x *item) states {
	has := func(key string, names ...string) bool {
		filter := x.get(key)
		return !filter.list || slices.ContainsFunc(filter.texts(), func(name string) bool { return slices.Contains(names, name) })
	}
	if !has("types", "Problem", "32") { // Older versions write numbers.
		return states{}
	}
	return states{
		outages: has("states", "Critical", "Down", "4", "32"), warnings: has("states", "Warning", "2"), unknown: has("states", "Unknown", "8"),
		recoveries: has("types", "Recovery", "64"),
	}
}

// isNeverSent reports whether the period or the filters of a notification leave no problem to notify of.
func (n *icinga) isNeverSent(x *item) bool {
	hours := n.hoursIn(x.str("period"))
	atNoTime := hours != nil && hours.never
	return atNoTime || icingaStates(x).silent()
}

// notification adds the users of a notification by mail.
func (n *icinga) notification(c *check, x *item, isHost bool) {
	users := x.get("users").texts()
	for _, g := range x.get("user_groups").texts() {
		users = append(users, n.groups[g]...)
		if len(n.groups[g]) == 0 {
			n.todo(n.file, "UserGroup "+g, "notifications name it, but the file lists no users in it; if a rule assigns them, create alert.d/ADDRESS for each")
		}
	}
	if x.str("times", "end") != "" {
		c.louder(noiseEscalation)
	}
	m := n.mailing(x)
	for _, name := range users {
		user := n.items["User"][name]
		switch {
		case user == nil:
			n.todo(n.file, "User "+name, "notifications name it, but it is not in the file")
		case user.str("enable_notifications") == "false":
		case m.other:
			n.reportMailing(m, user.where, "User "+name, x.str("command"))
		default:
			n.reportMailing(m, user.where, "User "+name, x.str("command"))
			how := notified{hours: both(n.hoursIn(x.str("period")), n.hoursIn(user.str("period"))), after: c.seconds(x.get("times", "begin"), time.Second)}
			for _, address := range n.mailedBy(m, x, user) {
				c.notifyOf(address, icingaStates(x).and(icingaStates(user)), isHost, how)
			}
			if x.has("interval") {
				c.remindEvery(cmp.Or(c.seconds(x.get("interval"), time.Second), never))
			}
		}
	}
}
