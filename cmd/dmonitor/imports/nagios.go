package imports

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// nagios is the content of objects.cache. An object is a tree whose key is its kind.
type nagios struct {
	*draft
	commands    map[string]string // command lines by name
	hostObjects map[string]*tree
	contacts    map[string]*tree
	groups      map[string][]string // contacts by group
	nested      map[string][]string // groups by the group in which they are
	mail        map[string][]string // valid mail addresses by kind of check and contact
	escalations map[string][]*tree  // by the name of a check
}

// maxFields is how many values objects.cache or an object list can have. 100,000 checks have 4 million.
const maxFields = 12_000_000

// Nagios converts objects.cache, in which Nagios, Naemon and Icinga 1 write their objects with all templates expanded.
func Nagios(o Options, file string, data []byte) (Result, error) {
	all, err := parseObjects(file, readText(data))
	if err != nil {
		return Result{}, err
	}
	n := &nagios{
		draft: newDraft(o, "Nagios", file), commands: map[string]string{}, hostObjects: map[string]*tree{}, contacts: map[string]*tree{},
		groups: map[string][]string{}, nested: map[string][]string{}, mail: map[string][]string{}, escalations: map[string][]*tree{},
	}
	n.people = true
	n.noises = []noise{noiseRuntime}
	for _, x := range all {
		n.learn(x)
	}
	for _, x := range all {
		switch x.key {
		case "host":
			n.hostCheck(x)
		case "service":
			n.service(x)
		case "hostdependency", "servicedependency":
			n.dependency(x)
		}
	}
	for _, x := range all { // only now, since any check may use a variable of any host
		n.account(x)
	}
	return n.finish(), nil
}

// parseObjects reads the objects of a file. It refuses configuration files, in which most checks only name a template.
func parseObjects(file, text string) (all []*tree, err error) {
	if strings.Count(text, "\n") > maxFields {
		return nil, inputError(file, 0, "too large: it has more than %d lines", maxFields)
	}
	var x *tree
	i := 0
	for line := range strings.Lines(text) {
		i++
		line = strings.TrimSpace(line)
		rest, begins := strings.CutPrefix(line, "define ")
		switch {
		case line == "" || line[0] == '#' || line[0] == ';':
		case begins && x == nil:
			x = &tree{key: strings.TrimSpace(strings.TrimSuffix(strings.TrimSpace(rest), "{")), line: int32(i)}
		case line == "{" && x != nil:
		case line == "}" && x != nil:
			all, x = append(all, x), nil
		case x == nil:
			return nil, inputError(file, i, "want objects such as \"define host {\"; is it the file that object_cache_file in nagios.cfg names?")
		case len(x.kids) == maxKeys:
			return nil, inputError(file, i, "too large: this %s has more than %d settings", x.key, maxKeys)
		default:
			key, value := line, ""
			if at := strings.IndexAny(line, "\t "); at > 0 {
				key, value = line[:at], strings.TrimSpace(line[at:])
			}
			if key == "use" || key == "register" {
				return nil, inputError(file, i, "this is a configuration file with templates; import objects.cache, in which Nagios has expanded them "+
					"(object_cache_file in nagios.cfg names it)")
			}
			x.add(key, value)
		}
	}
	if x != nil {
		return nil, inputError(file, int(x.line), "this %s has no end: the file is not complete", x.key)
	}
	if len(all) == 0 {
		return nil, inputError(file, 0, "no objects; want the file that object_cache_file in nagios.cfg names")
	}
	return all, nil
}

// objectName returns how notes call an object.
func objectName(x *tree) string {
	host, service := x.str("host_name"), x.str("service_description")
	switch {
	case service != "":
		return host + "/" + service
	case host != "":
		return host
	}
	return x.key + " " + x.str(x.key+"_name")
}

// learn remembers what checks refer to.
func (n *nagios) learn(x *tree) {
	name := x.str(x.key + "_name")
	switch x.key {
	case "host":
		n.hostObjects[name] = x
		h := n.host(name, n.at(x))
		h.address, h.parents, h.note = x.str("address"), list(x.str("parents")), x.str("notes")
		h.title = cmp.Or(x.str("display_name"), x.str("alias"), name)
		h.runbook, _ = n.expand(x.str("notes_url"), x, x, nil)
		h.runbook = strings.ReplaceAll(h.runbook, " ", "%20")
	case "service", "hostdependency", "servicedependency":
	case "hostescalation", "serviceescalation":
		n.escalations[objectName(x)] = append(n.escalations[objectName(x)], x)
		n.left(x.key, "its contacts are recipients, with a delay (after)")
		x.ignore(escalationKeys...)
	case "contact":
		n.contacts[name] = x
		for _, group := range list(x.str("contactgroups")) {
			n.groups[group] = append(n.groups[group], name)
		}
	case "command":
		n.commands[name] = x.str("command_line")
		n.left(x.key, "those that checks use are part of them")
	case "hostgroup":
		n.draft.groups = append(n.draft.groups, &hostGroup{kind: x.key, name: name, members: list(x.str("members"))})
		x.ignore("notes", "notes_url", "hostgroup_members")
	case "contactgroup":
		n.groups[name], n.nested[name] = append(n.groups[name], list(x.str("members"))...), list(x.str("contactgroup_members"))
		n.left(x.key, "their members are recipients")
	case "timeperiod":
		x.ignore("alias")
		n.periods[name] = newPeriod(x.key, name, x, false)
	default:
		n.left(x.key, cmp.Or(map[string]string{"servicegroup": "not needed"}[x.key], "not converted"))
		x.skip()
	}
}

// nagiosHarmless are the keys that are about the pages of Nagios, about what it stores, or about how it notices flapping and stale results.
var nagiosHarmless = strings.Fields(`alias display_name hostgroups servicegroups action_url icon_image icon_image_alt vrml_image statusmap_image 2d_coords
	3d_coords initial_state parallelize_check obsess obsess_over_host obsess_over_service
	event_handler_enabled low_flap_threshold high_flap_threshold flap_detection_enabled flap_detection_options freshness_threshold check_freshness
	stalking_options process_perf_data retain_status_information retain_nonstatus_information failure_prediction_enabled can_submit_commands
	passive_checks_enabled importance hourly_value`)

// account makes notes of what nothing has used of an object.
func (n *nagios) account(x *tree) {
	x.ignore(nagiosHarmless...)
	x.usual("is_volatile", "0")
	if x.str("event_handler_enabled") == "0" {
		x.ignore("event_handler")
	}
	if x.key == "contact" {
		x.ignore(contactKeys...)
		x.usual("minimum_importance", "0")
		x.usual("minimum_value", "0")
	}
	for _, t := range x.kids {
		if strings.HasPrefix(t.key, "_") && !t.used {
			n.list("variables that no converted command uses", t.key)
			t.skip()
		}
	}
	n.reportUnused(x, n.at(x), objectName(x))
}

// hostCheck converts the check of a host itself.
func (n *nagios) hostCheck(x *tree) {
	if x.str("check_command") == "" {
		x.ignore(checkKeys...)
		return
	}
	c := &check{where: n.at(x), name: x.str("host_name"), host: n.host(x.str("host_name"), "")}
	n.convert(c, x, x)
}

// checkKeys are those of a host that are only about its own check.
var checkKeys = strings.Fields(`check_period check_interval normal_check_interval active_checks_enabled contacts contact_groups notification_period
	notification_options notifications_enabled notification_interval first_notification_delay max_check_attempts retry_interval retry_check_interval`)

func (n *nagios) service(x *tree) {
	c := &check{where: n.at(x), name: objectName(x), tests: []string{testName(x.str("service_description"))}}
	c.titles = []string{cmp.Or(x.str("display_name"), x.str("service_description"))}
	host := n.hostObjects[x.str("host_name")]
	if host == nil {
		c.source = x
		n.fail(c, "its host is not in the file")
		return
	}
	link, problem := n.expand(x.str("notes_url"), host, x, nil)
	if problem != "" {
		link = x.str("notes_url")
	}
	c.host, c.note = n.host(x.str("host_name"), ""), strings.TrimSpace(x.str("notes")+"\n"+link)
	n.convert(c, host, x)
}

func (n *nagios) convert(c *check, host, x *tree) {
	problem, off := "", false
	switch {
	case x.str("active_checks_enabled") != "0":
		problem = n.run(c, host, x)
	case x.str("passive_checks_enabled") == "0" || x == host:
		off = true
	default:
		problem = passive(n.tool)
	}
	x.ignore(checkKeys...)
	if off || problem != "" {
		x.ignore("check_command")
		if x != host {
			c.source = x
		}
		if off {
			n.off(c, "switched off in Nagios")
		} else {
			n.fail(c, "%s", problem)
		}
		return
	}
	if x == host {
		c.beAlive()
	} else if host.str("check_command") != "" {
		c.louder(noiseHostDown)
	}
	if x.str("flap_detection_enabled") == "1" {
		c.louder(noiseFlapping)
	}
	n.notify(c, x)
	n.add(c)
}

// run sets what a check runs, and how often. It returns why that isn't possible.
func (n *nagios) run(c *check, host, x *tree) (problem string) {
	c.interval = cmp.Or(c.seconds(x.get("check_interval"), n.unit()), c.seconds(x.get("normal_check_interval"), n.unit())).Round(time.Second)
	c.wait = n.untilHard(c, x)
	c.once = x.get("is_volatile").true()
	if c.interval == 0 && x.has("check_interval") && x != host {
		c.differs("Nagios didn't run it regularly; dmonitor does")
	}
	if p := n.hoursIn(x.str("check_period")); p != nil {
		c.differs("Nagios checked only in the timeperiod %s; dmonitor always checks", p.name)
	}
	name, args := splitCommand(x.str("check_command"))
	line, ok := n.commands[name]
	if !ok {
		return "its command " + name + " is not in the file"
	}
	expanded, problem := n.expandLine(line, host, x, args)
	if problem != "" {
		return problem
	}
	if name, _, sets := strings.Cut(expanded, "="); sets && plainName().MatchString(name) {
		expanded = "env " + expanded
	}
	words, ok := splitShell(expanded)
	if !ok {
		return "its command needs a shell; write a script plugins/check_NAME that contains it: see " + name
	}
	n.notePasswords(c, line+" "+x.str("check_command"), host, x)
	problem = n.command(c, words, time.Minute) // service_check_timeout, unless nagios.cfg sets another
	c.secret = c.secret || n.hasSecret(c.args)
	return problem
}

// dependency makes a host the parent of one that depends on it. Services have no parents.
func (n *nagios) dependency(x *tree) {
	master, host, service := objectName(x), x.str("dependent_host_name"), x.str("dependent_service_description")
	x.ignore("inherits_parent", "execution_failure_options", "execution_failure_criteria")
	when := list(cmp.Or(x.str("notification_failure_options"), x.str("notification_failure_criteria"), x.str("execution_failure_options")))
	if x.key == "hostdependency" && n.hostObjects[host] != nil && n.hoursIn(x.str("dependency_period")) == nil &&
		(slices.Contains(when, "d") || slices.Contains(when, "a")) {
		h := n.host(host, "")
		h.parents = append(h.parents, master)
		n.left(x.key, "converted to parents")
		return
	}
	x.ignore("dependency_period")
	n.addDifference(n.at(x), strings.TrimSuffix(host+"/"+service, "/")+" on "+master, notParent)
}

const notParent = "this dependency is not converted, so people are notified of both; only hosts have parents, see docs/guides/quiet.md"

// list splits a list of names.
func list(s string) (names []string) {
	for n := range strings.SplitSeq(s, ",") {
		if n = strings.TrimSpace(n); n != "" {
			names = append(names, n)
		}
	}
	return names
}
