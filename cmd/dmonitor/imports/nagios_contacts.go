package imports

import (
	"cmp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Keys that notify reads of those contacts and escalations that a converted check has. Of the others they mean nothing.
var (
	contactKeys = strings.Fields(`email pager address1 address2 address3 address4 address5 address6 host_notifications_enabled service_notifications_enabled
		host_notification_period service_notification_period host_notification_options service_notification_options host_notification_commands
		service_notification_commands`)
	escalationKeys = strings.Fields(`contacts contact_groups first_notification last_notification notification_interval escalation_period escalation_options`)
)

// states are those of which somebody is notified.
type states struct{ outages, warnings, unknown, recoveries bool }

func (s states) and(o states) states {
	return states{
		outages: s.outages && o.outages, warnings: s.warnings && o.warnings, unknown: s.unknown && o.unknown, recoveries: s.recoveries && o.recoveries,
	}
}

// silent reports whether neither outages nor warnings are among the states.
func (s states) silent() bool { return !s.outages && !s.warnings }

// nagiosStates reads options such as w,c,r. Without any, people are notified of everything.
func nagiosStates(options string) states {
	has := func(letter string) bool {
		return options == "" || slices.Contains(list(options), letter) || slices.Contains(list(options), "a")
	}
	return states{outages: has("c") || has("d"), warnings: has("w"), unknown: has("u"), recoveries: has("r")}
}

// notifyOf adds a recipient if it is notified of any state. Hosts have no warnings, and their "u" means unreachable.
func (c *check) notifyOf(address string, s states, isHost bool, n notified) {
	atNoTime := n.hours != nil && n.hours.never
	if s.unknown && !isHost && !atNoTime {
		c.unknownTo = append(c.unknownTo, address)
	}
	s.warnings = s.warnings && !isHost
	if s.silent() {
		return
	}
	n.warnings = s.warnings
	n.noWarnings = !s.warnings && !isHost
	n.onlyWarnings = !s.outages
	c.notify(address, n)
	if !s.recoveries {
		c.louder(noiseRecovery)
	}
	if s.warnings && c.wait+n.after > 0 {
		c.louder(noiseWarnsAtOnce)
	}
}

// notify adds those who are notified of a check, at once or by an escalation.
func (n *nagios) notify(c *check, x *tree) {
	if x.str("notifications_enabled") == "0" {
		c.muted = true
		return
	}
	wanted, hours := nagiosStates(x.str("notification_options")), n.hoursIn(x.str("notification_period"))
	atNoTime := hours != nil && hours.never
	c.muted = atNoTime || wanted.silent()
	delay, again := c.seconds(x.get("first_notification_delay"), n.unit()), c.seconds(x.get("notification_interval"), n.unit())
	// Some versions count the delay from the first failure, others from the last attempt. The earlier time is the safe one.
	delay = max(delay-c.wait, 0)
	if x.has("notification_interval") {
		c.remind = cmp.Or(again, never)
	}
	n.notifyContacts(c, x.key, x, wanted, notified{hours: hours, after: delay})
	all := n.escalationsOf(c, wanted)
	for _, e := range all {
		wait, reached := e.begins(all, again)
		if !reached {
			c.differs("Nagios stops notifying before one of its escalations begins, so that one is left out")
			continue
		}
		c.louder(noiseEscalation) // It takes the place of the check's own contacts and interval.
		if e.interval > 0 && e.states.outages {
			c.remindEvery(e.interval)
		}
		n.notifyContacts(c, x.key, e.source, e.states, notified{hours: both(hours, e.hours), after: delay + wait})
	}
}

// notifyContacts adds the contacts of a host, a service or an escalation.
func (n *nagios) notifyContacts(c *check, kind string, x *tree, wanted states, how notified) {
	names, groups := list(x.str("contacts")), list(x.str("contact_groups"))
	seen := map[string]bool{}
	for i := 0; i < len(groups); i++ {
		if _, known := n.nested[groups[i]]; !known {
			c.differs("its contactgroup %s is not in the file", groups[i])
		}
		if !seen[groups[i]] {
			seen[groups[i]], names, groups = true, append(names, n.groups[groups[i]]...), append(groups, n.nested[groups[i]]...)
		}
	}
	for _, name := range names {
		contact := n.contacts[name]
		if contact == nil {
			c.differs("its contact %s is not in the file", name)
			continue
		}
		s := wanted.and(nagiosStates(contact.str(kind + "_notification_options")))
		if contact.str(kind+"_notifications_enabled") == "0" || s.silent() && !s.unknown {
			continue
		}
		to := how
		to.hours = both(how.hours, n.hoursIn(contact.str(kind+"_notification_period")))
		for _, address := range n.mailOf(contact, kind) {
			c.notifyOf(address, s, kind == "host", to)
		}
	}
}

// mailOf returns the addresses that the commands of a contact mail for a host or for a service, and notes what else they do.
func (n *nagios) mailOf(x *tree, kind string) []string {
	name, where := objectName(x), n.at(x)
	if addresses, known := n.mail[kind+" "+name]; known {
		return addresses
	}
	var to []string
	other := false
	for _, call := range list(x.str(kind + "_notification_commands")) {
		command, args := splitCommand(call)
		m := readMailing(cmp.Or(n.commands[command], command), func(word string) string { return n.expandContact(word, x, args) })
		n.reportMailing(m, where, name, command)
		to, other = append(to, m.to...), other || m.other
		if m.script != "" && len(m.to) == 0 { // It has the macros in its environment.
			to = append(to, x.str("email"))
		}
	}
	if len(to) == 0 { // Mail is better than nothing.
		to = []string{x.str("email")}
	}
	if strings.Join(to, "") == "" && !other {
		n.todo(where, name, "has no mail address; see docs/reference/channels.md for other ways to notify people")
	}
	n.mail[kind+" "+name] = n.addresses(strings.Join(to, ","), where, name)
	return n.mail[kind+" "+name]
}

var nagiosMacro = pattern.Lazy(`\$[A-Za-z_][A-Za-z0-9_]*\$`)

// expandContact replaces the macros that may have an address of a contact. Others stay.
func (n *nagios) expandContact(word string, contact *tree, args []string) string {
	room := maxBody
	return nagiosMacro().ReplaceAllStringFunc(word, func(macro string) string {
		name, value := strings.Trim(macro, "$"), macro
		key, ofContact := strings.CutPrefix(strings.ToLower(name), "contact")
		switch custom, isCustom := strings.CutPrefix(name, "_CONTACT"); {
		case isCustom:
			value = customField(contact, custom)
		case ofContact && (key == "email" || key == "pager" || strings.HasPrefix(key, "address")):
			value = contact.str(key)
		case strings.HasPrefix(name, "ARG"):
			value, _ = n.macro(name, contact, contact, args)
			value = strings.ReplaceAll(value, "$CONTACTEMAIL$", events.Cut(contact.str("email"), events.MaxArgLen))
		case strings.HasPrefix(name, "USER") && (name == "USER1" || strings.ContainsAny(n.Macros[name], "@/")): // The others may be passwords.
			value, _ = n.macro(name, contact, contact, nil)
		}
		room -= len(value)
		if room < 0 {
			return macro
		}
		return value
	})
}
