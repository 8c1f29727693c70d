package imports

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// icinga is the content of an object list.
type icinga struct {
	*draft
	items  map[string]map[string]*item // by kind and name
	groups map[string][]string         // users by group
	mail   map[string][]string         // valid mail addresses by user
	people map[string][]notified       // by the name of a host or service
}

// notified is somebody who is notified of a host or service.
type notified struct {
	address string
	hours   *period
}

// Icinga converts the output of "icinga2 object list", in which all templates and rules are applied.
func Icinga(o Options, file string, data []byte) (Result, error) {
	all, err := parseObjectList(file, readText(data))
	if err != nil {
		return Result{}, err
	}
	n := &icinga{
		draft: newDraft(o, "Icinga", file), items: map[string]map[string]*item{}, groups: map[string][]string{}, mail: map[string][]string{},
		people: map[string][]notified{},
	}
	n.draft.people = true
	for _, x := range all {
		if n.items[x.kind] == nil {
			n.items[x.kind] = map[string]*item{}
		}
		n.items[x.kind][x.name] = x
		x.where = cmp.Or(x.where, file)
		switch x.kind {
		case "Host":
			h := n.host(x.name, x.where)
			h.address, h.note, h.runbook = cmp.Or(x.get("address").text, x.get("address6").text), x.get("notes").text, x.get("notes_url").text
		case "User":
			for _, g := range x.get("groups").list {
				n.groups[g] = append(n.groups[g], x.name)
			}
		case "TimePeriod":
			n.period(x)
		case "Service", "Notification", "Dependency", "HostGroup":
		default:
			n.left(x.kind, cmp.Or(icingaKinds[x.kind], "not needed"))
		}
	}
	n.hostGroups(all)
	for _, x := range all {
		switch x.kind {
		case "Notification":
			n.notification(x)
		case "Dependency":
			n.dependency(x)
		}
	}
	for _, x := range all {
		if x.kind == "Host" || x.kind == "Service" {
			n.check(x)
		}
	}
	return n.finish(), nil
}

// icingaKinds says why kinds of objects aren't converted.
var icingaKinds = map[string]string{
	"CheckCommand":      "those that checks use are part of them",
	"UserGroup":         "their members are recipients",
	"ScheduledDowntime": "not converted; see _maintenance in docs/configuration.md",
}

// period reads a TimePeriod. The keys of its ranges are days of the week, or dates, which can't be converted.
func (n *icinga) period(x *item) {
	days, more := map[string]string{}, len(x.get("includes").list)+len(x.get("excludes").list) > 0
	for key, value := range x.get("ranges").fields {
		days[key] = value.text
		more = more || !slices.Contains(weekdays, key)
	}
	n.periods[x.name] = newPeriod(x.kind, x.name, days, more)
}

// hostGroups finds the members of groups. A group may be in others; then its hosts are, too. Hosts that a rule assigns are not in the list.
func (n *icinga) hostGroups(all []*item) {
	groups := map[string]*hostGroup{}
	for _, x := range all {
		if x.kind == "HostGroup" {
			groups[x.name] = &hostGroup{kind: x.kind, name: x.name}
			n.draft.groups = append(n.draft.groups, groups[x.name])
		}
	}
	for _, x := range all {
		if x.kind != "Host" {
			continue
		}
		names := slices.Clone(x.get("groups").list)
		for i := 0; i < len(names); i++ {
			if slices.Contains(names[:i], names[i]) || groups[names[i]] == nil {
				continue
			}
			groups[names[i]].members = append(groups[names[i]].members, x.name)
			names = append(names, n.items["HostGroup"][names[i]].get("groups").list...)
		}
	}
}

// notification remembers who is notified by mail.
func (n *icinga) notification(x *item) {
	if command := x.get("command").text; !strings.Contains(strings.ToLower(command), "mail") {
		n.left("Notification", "through "+command+"; see docs/channels.md for other ways than mail")
		return
	}
	n.left("Notification", "by mail; their users are recipients")
	of := x.get("host_name").text
	if s := x.get("service_name").text; s != "" {
		of += "!" + s
	}
	users := slices.Clone(x.get("users").list)
	for _, g := range x.get("user_groups").list {
		users = append(users, n.groups[g]...)
	}
	for _, name := range users {
		user := n.items["User"][name]
		if user == nil || user.get("enable_notifications").text == "false" {
			continue
		}
		if _, known := n.mail[name]; !known {
			n.mail[name] = n.addresses(user.get("email").text, user.where, "user "+name)
		}
		for _, address := range n.mail[name] {
			n.people[of] = append(n.people[of], notified{address, both(n.hoursIn(x.get("period").text), n.hoursIn(user.get("period").text))})
		}
	}
}

// dependency makes a host the parent of another one.
func (n *icinga) dependency(x *item) {
	child, parent := x.get("child_host_name").text, x.get("parent_host_name").text
	if x.get("child_service_name").text != "" || x.get("parent_service_name").text != "" || child == parent {
		n.left("Dependency", "between services; see parents in docs/quiet.md")
		return
	}
	n.left("Dependency", "between hosts, so the files _host have parents")
	h := n.host(child, x.where)
	h.parents = append(h.parents, parent)
}

// check converts a service, or the check of a host.
func (n *icinga) check(x *item) {
	host, c := x, &check{where: x.where, name: strings.Replace(x.name, "!", "/", 1)}
	if x.kind == "Service" {
		host = n.items["Host"][x.get("host_name").text]
		c.tests = []string{testName(cmp.Or(x.get("name").text, x.name[strings.Index(x.name, "!")+1:]))}
		c.note = strings.TrimSpace(x.get("notes").text + "\n" + x.get("notes_url").text)
	}
	if host == nil {
		n.fail(c.where, c.name, "its host is not in the file")
		return
	}
	c.host = n.host(host.name, "")
	if seconds, err := strconv.ParseFloat(x.get("check_interval").text, 64); err == nil && seconds > 0 && seconds < 1e9 {
		c.interval = time.Duration(seconds * float64(time.Second)).Round(time.Millisecond)
	}
	name := x.get("check_command").text
	command := n.items["CheckCommand"][name]
	agent := x.get("command_endpoint").text
	switch {
	case x.get("enable_active_checks").text == "false":
		n.off(c.where, c.name, "switched off in Icinga, or passive")
	case name == "passive":
		n.fail(c.where, c.name, "a passive check: another program sends its results to Icinga; dmonitor runs all checks itself")
	case agent != "":
		n.fail(c.where, c.name, "the Icinga agent on %s runs it; dmonitor has no agents, but can use check_nrpe or check_by_ssh", agent)
	case command == nil:
		n.fail(c.where, c.name, "its command %s is not in the file; import the whole list, not only some types", name)
	case command.get("execute", "name").text != "Internal#PluginCheck" && len(command.get("command").list) == 0:
		n.fail(c.where, c.name, "%s is a check of Icinga itself", name)
	default:
		n.convert(c, &macros{host: host, service: x, command: command})
	}
}

func (n *icinga) convert(c *check, m *macros) {
	argv, problem := m.commandLine()
	if problem == "" {
		problem = n.command(c, argv)
	}
	if problem != "" {
		n.fail(c.where, c.name, "%s", problem)
		return
	}
	if m.service.kind == "Host" {
		c.beAlive()
	}
	if len(m.undecided) > 0 {
		n.addDifference(c.where, c.name, "a function decides whether its command has %s; left out", strings.Join(m.undecided, ", "))
	}
	if m.service.get("enable_notifications").text != "false" {
		for _, to := range n.people[m.service.name] {
			c.notify(to.address, to.hours)
		}
	}
	if p := n.hoursIn(m.service.get("check_period").text); p != nil && p.name != "24x7" {
		n.addDifference(c.where, c.name, "Icinga checked only in the period %s; dmonitor always checks", p.name)
	}
	n.add(c)
}
