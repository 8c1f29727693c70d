package imports

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// object is one "define" of objects.cache.
type object struct {
	kind   string
	line   int
	fields map[string]string
}

// nagios is the content of objects.cache.
type nagios struct {
	*draft
	commands    map[string]string // command lines by name
	hostObjects map[string]object
	contacts    map[string]object
	groups      map[string][]string // contacts by group
	mail        map[string][]string // valid mail addresses by contact
}

// Nagios converts objects.cache, in which Nagios, Naemon and Icinga 1 write their objects with all templates expanded.
func Nagios(o Options, file string, data []byte) (Result, error) {
	all, err := parseObjects(file, readText(data))
	if err != nil {
		return Result{}, err
	}
	n := &nagios{
		draft: newDraft(o, "Nagios", file), commands: map[string]string{}, hostObjects: map[string]object{}, contacts: map[string]object{},
		groups: map[string][]string{}, mail: map[string][]string{},
	}
	n.people = true
	for _, x := range all {
		n.learn(x)
	}
	for _, x := range all {
		switch x.kind {
		case "host":
			n.hostCheck(x)
		case "service":
			n.service(x)
		}
	}
	return n.finish(), nil
}

// parseObjects reads the objects of a file. It refuses configuration files, in which most checks only name a template.
func parseObjects(file, text string) (all []object, err error) {
	var x *object
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		rest, begins := strings.CutPrefix(line, "define ")
		switch {
		case line == "" || line[0] == '#' || line[0] == ';':
		case begins && x == nil:
			x = &object{kind: strings.TrimSpace(strings.TrimSuffix(strings.TrimSpace(rest), "{")), line: i + 1, fields: map[string]string{}}
		case line == "{" && x != nil:
		case line == "}" && x != nil:
			all, x = append(all, *x), nil
		case x == nil:
			return nil, inputError(file, i+1, "want objects such as \"define host {\"; is it the file that object_cache_file in nagios.cfg names?")
		default:
			key, value := line, ""
			if at := strings.IndexAny(line, "\t "); at > 0 {
				key, value = line[:at], strings.TrimSpace(line[at:])
			}
			if key == "use" || key == "register" {
				return nil, inputError(file, i+1, "this is a configuration file with templates; import objects.cache, in which Nagios has expanded them "+
					"(object_cache_file in nagios.cfg names it)")
			}
			x.fields[key] = value
		}
	}
	if x != nil {
		return nil, inputError(file, x.line, "this %s has no end: the file is not complete", x.kind)
	}
	if len(all) == 0 {
		return nil, inputError(file, 0, "no objects; want the file that object_cache_file in nagios.cfg names")
	}
	return all, nil
}

// notNeeded says why kinds of objects aren't converted.
var notNeeded = map[string]string{
	"command":      "those that checks use are part of them",
	"contactgroup": "their members are recipients",
	"servicegroup": "not needed",
}

// learn remembers what checks refer to.
func (n *nagios) learn(x object) {
	f := x.fields
	switch x.kind {
	case "host":
		n.hostObjects[f["host_name"]] = x
		h := n.host(f["host_name"], n.at(x.line))
		h.address, h.parents, h.note = f["address"], list(f["parents"]), f["notes"]
		h.runbook, _ = n.expand(f["notes_url"], x, x, nil)
		h.runbook = strings.ReplaceAll(h.runbook, " ", "%20")
		return
	case "service":
		return
	case "contact":
		n.contacts[f["contact_name"]] = x
		return
	case "command":
		n.commands[f["command_name"]] = f["command_line"]
	case "hostgroup":
		n.draft.groups = append(n.draft.groups, &hostGroup{kind: x.kind, name: f["hostgroup_name"], members: list(f["members"])})
		return
	case "contactgroup":
		n.groups[f["contactgroup_name"]] = list(f["members"])
	case "timeperiod":
		more := false // exceptions, and other periods
		for key := range f {
			more = more || !slices.Contains(weekdays, key) && key != "timeperiod_name" && key != "alias"
		}
		n.periods[f["timeperiod_name"]] = newPeriod(x.kind, f["timeperiod_name"], f, more)
		return
	}
	n.left(x.kind, cmp.Or(notNeeded[x.kind], "not converted"))
}

// hostCheck converts the check of a host itself.
func (n *nagios) hostCheck(x object) {
	f := x.fields
	if f["check_command"] == "" {
		return
	}
	c := &check{where: n.at(x.line), name: f["host_name"], host: n.host(f["host_name"], "")}
	if !n.active(c, x) || !n.run(c, x, x) {
		return
	}
	n.notify(c, x, "host")
	c.beAlive()
	n.add(c)
}

func (n *nagios) service(x object) {
	f := x.fields
	name := f["host_name"] + "/" + f["service_description"]
	if _, ok := n.hostObjects[f["host_name"]]; !ok {
		n.fail(n.at(x.line), name, "its host is not in the file")
		return
	}
	c := &check{
		where: n.at(x.line), name: name, host: n.host(f["host_name"], ""), tests: []string{testName(f["service_description"])},
		note: strings.TrimSpace(f["notes"] + "\n" + f["notes_url"]),
	}
	if n.active(c, x) && n.run(c, n.hostObjects[f["host_name"]], x) {
		n.notify(c, x, "service")
		n.add(c)
	}
}

// active reports whether Nagios runs the check. If not, it notes why.
func (n *nagios) active(c *check, x object) bool {
	switch f := x.fields; {
	case f["active_checks_enabled"] != "0":
		return true
	case f["passive_checks_enabled"] == "0" || x.kind == "host":
		n.off(c.where, c.name, "switched off in Nagios")
	default:
		n.fail(c.where, c.name, "a passive check: another program sends its results to Nagios; dmonitor runs all checks itself")
	}
	return false
}

// run sets what a check runs, and how often. It reports whether that is possible, and notes why not.
func (n *nagios) run(c *check, host, x object) bool {
	minutes, err := strconv.ParseFloat(x.fields["check_interval"], 64)
	if err == nil && minutes > 0 && minutes < 1e6 {
		c.interval = time.Duration(minutes * float64(time.Minute)).Round(time.Second)
	}
	name, args := splitCommand(x.fields["check_command"])
	line, ok := n.commands[name]
	if !ok {
		n.fail(c.where, c.name, "its command %s is not in the file", name)
		return false
	}
	expanded, problem := n.expandLine(line, host, x, args)
	if problem != "" {
		n.fail(c.where, c.name, "%s", problem)
		return false
	}
	words, ok := splitShell(expanded)
	if !ok {
		n.fail(c.where, c.name, "its command needs a shell; write a script plugins/check_NAME that contains it: see %s", name)
		return false
	}
	if problem := n.command(c, words); problem != "" {
		n.fail(c.where, c.name, "%s", problem)
		return false
	}
	c.secret = c.secret || n.hasSecret(c.args)
	return true
}

// notify adds the mail addresses of those who are notified of a check.
func (n *nagios) notify(c *check, x object, kind string) {
	f := x.fields
	if f["notifications_enabled"] == "0" {
		return
	}
	if p := n.hoursIn(f["check_period"]); p != nil {
		n.addDifference(c.where, c.name, "Nagios checked only in the timeperiod %s; dmonitor always checks", p.name)
	}
	names := list(f["contacts"])
	for _, g := range list(f["contact_groups"]) {
		names = append(names, n.groups[g]...)
	}
	for _, name := range names {
		x, ok := n.contacts[name]
		if !ok || x.fields[kind+"_notifications_enabled"] == "0" || x.fields[kind+"_notification_options"] == "n" {
			continue
		}
		if _, known := n.mail[name]; !known {
			n.mail[name] = n.addresses(x.fields["email"], n.at(x.line), "contact "+name)
			if x.fields["email"] == "" {
				n.todo(n.at(x.line), "contact "+name, "has no mail address; see docs/channels.md for other ways to notify people")
			}
		}
		for _, address := range n.mail[name] {
			c.notify(address, both(n.hoursIn(f["notification_period"]), n.hoursIn(x.fields[kind+"_notification_period"])))
		}
	}
}

// list splits a list of names.
func list(s string) (names []string) {
	for n := range strings.SplitSeq(s, ",") {
		if n = strings.TrimSpace(n); n != "" {
			names = append(names, n)
		}
	}
	return names
}
