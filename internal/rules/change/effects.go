package change

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// pair is two configurations. Its methods say what an edit of one file means, in sentences for people.
type pair struct {
	before, after *events.Catalog
	now           time.Time
}

// overall returns what no single file explains.
func (p pair) overall() []string {
	switch {
	case len(p.before.Recipients) > 0 && len(p.after.Recipients) == 0:
		return []string{"no recipient is left in alert.d"}
	case len(p.before.Operators()) > 0 && len(p.after.Operators()) == 0:
		return []string{"nobody is notified of problems of dmonitor itself any more"}
	}
	return nil
}

func (p pair) recipient(address string, action Action) []string {
	switch action {
	case Added:
		return []string{fmt.Sprintf("%s is notified of %s", address, events.Count(checksOf(p.after, address), "check"))}
	case Removed:
		return p.removedRecipient(address)
	default:
		if was, is := checksOf(p.before, address), checksOf(p.after, address); was != is {
			return []string{fmt.Sprintf("%s is notified of %s instead of %d", address, events.Count(is, "check"), was)}
		}
		return nil
	}
}

// removedRecipient says what is left of a recipient without its file, and how many of the remaining checks lose it.
func (p pair) removedRecipient(address string) []string {
	channel, _ := events.ChannelOf(address)
	needsFile := channel != "" && channel != events.RotaChannel && channel != events.PersonChannel
	effects := []string{address + " is not notified any more"}
	if !needsFile && isNamed(p.after, address) {
		effects = []string{address + " is notified only where another file names it"}
	}
	had, keeps := notifies(p.before, address), notifies(p.after, address)
	lost := 0
	for check := range p.after.Checks {
		if had(check) && (needsFile || !keeps(check)) {
			lost++
		}
	}
	switch {
	case lost == 1:
		effects = append(effects, "1 check loses it")
	case lost > 1:
		effects = append(effects, events.Count(lost, "check")+" lose it")
	}
	return effects
}

// notifies returns a function that reports whether the outages of a check may reach an address, also through a rota or a person. It is
// oncall.IsNotified for many checks.
func notifies(c *events.Catalog, address string) func(events.Check) bool {
	known := map[string]bool{}
	leadsThere := func(recipient string) bool {
		if _, ok := known[recipient]; !ok {
			known[recipient] = oncall.MayReach(*c, recipient, address)
		}
		return known[recipient]
	}
	files := slices.DeleteFunc(slices.Clone(c.Recipients), func(r events.Recipient) bool { return !leadsThere(r.Address) })
	return func(check events.Check) bool {
		d, exists := c.Checks[check]
		if !exists || d.NoRecipients || len(d.Recipients) > 0 {
			return slices.ContainsFunc(d.Recipients, leadsThere)
		}
		return slices.ContainsFunc(files, func(r events.Recipient) bool { return r.Wants(check) })
	}
}

// checksOf counts the checks whose outages may reach an address.
func checksOf(c *events.Catalog, address string) (n int) {
	reaches := notifies(c, address)
	for check := range c.Checks {
		if reaches(check) {
			n++
		}
	}
	return n
}

// isNamed reports whether a check, a sender, a rota, a status page or another recipient names a recipient.
func isNamed(c *events.Catalog, address string) bool {
	for _, d := range c.Checks {
		if has(d.Recipients, address) {
			return true
		}
	}
	for _, in := range c.Inbound {
		if has(in.Everybody(), address) {
			return true
		}
	}
	if len(oncall.Owners(*c, address)) > 0 {
		return true
	}
	for _, r := range c.Rotas {
		if has(r.Everybody(), address) {
			return true
		}
	}
	return slices.ContainsFunc(c.Recipients, func(r events.Recipient) bool { return has(r.Else, address) }) ||
		slices.ContainsFunc(c.Pages, func(p events.StatusPage) bool { return has(p.Recipients, address) })
}

func has(recipients []string, one string) bool {
	return slices.ContainsFunc(recipients, func(r string) bool { return events.SameRecipient(r, one) })
}

func (p pair) person(name string, action Action) []string {
	if name == "" { // login.yaml
		return map[Action][]string{Added: {"people can log in by single sign-on"}, Removed: {"nobody can log in by single sign-on any more"}}[action]
	}
	return append(p.rights(name, action), p.steps(name)...)
}

// steps warns if somebody who is still named loses her steps.
func (p pair) steps(name string) []string {
	recipient := events.PersonRecipient(name)
	_, had := p.before.PersonOf(recipient)
	_, has := p.after.PersonOf(recipient)
	if had && !has && (isNamed(p.after, recipient) || !p.after.Recipient(recipient).Edited.IsZero()) {
		return []string{name + " can't be notified any more, although other files name her"}
	}
	return nil
}

func (p pair) rights(name string, action Action) []string {
	old, _ := p.before.Logins.Person(name)
	next, _ := p.after.Logins.Person(name)
	switch {
	case action == Added && next.Group != "":
		return []string{fmt.Sprintf("everybody in the group %s can log in as %s", next.Group, next.Role)}
	case action == Added:
		return []string{fmt.Sprintf("%s can log in as %s", name, next.Role)}
	case action == Removed && old.Group != "":
		return []string{fmt.Sprintf("the group %s doesn't give the role %s any more", old.Group, old.Role)}
	case action == Removed:
		if warning := StillAdmitted(p.after.Logins, cmp.Or(old.Login, name)); warning != "" {
			return []string{fmt.Sprintf("the tokens and sessions of %s end, but %s", name, warning)}
		}
		return []string{name + " can't log in any more"}
	}
	return nil
}

// StillAdmitted warns of the groups that may let somebody in whose own file is gone. Only the provider knows who is in them. It returns an
// empty text if there is no such group.
func StillAdmitted(l events.Logins, who string) string {
	var groups []string
	for _, p := range l.People {
		if p.Group != "" {
			groups = append(groups, fmt.Sprintf("%s (%s)", p.Group, p.Role))
		}
	}
	if l.Provider == nil || len(groups) == 0 {
		return ""
	}
	return fmt.Sprintf("a group may still admit %s: %s; remove the person from each at the identity provider", who, few(groups))
}

func (p pair) secret(name string, action Action) []string {
	switch {
	case name == events.BeatSecret && action == Removed:
		return []string{"the addresses of heartbeat checks and the keys of senders that are derived from it stop working"}
	case name == events.BeatSecret && len(sendersWith(p.after, "")) > 0:
		return []string{"the addresses of heartbeat checks change", "the key changes for " + few(sendersWith(p.after, ""))}
	case name == events.BeatSecret:
		return []string{"the addresses of heartbeat checks change"}
	case action == Added:
		return nil
	}
	n := 0
	for _, d := range p.after.Checks {
		if _, secrets := d.Unwrap(); slices.Contains(secrets, name) {
			n++
		}
	}
	users := slices.Concat(sendersWith(p.after, name), pagesWith(p.after, name))
	if n > 0 {
		users = append(users, events.Count(n, "check"))
	}
	for _, r := range p.after.Recipients {
		if slices.Contains(r.Secrets, name) {
			users = append(users, r.Address)
		}
	}
	if f := p.after.Logins.Provider; f != nil && slices.Contains(f.Secrets, name) {
		users = append(users, loginFile)
	}
	if f := p.after.Cluster; f != nil && slices.Contains(slices.Concat(f.Secrets, f.HeartbeatNames), name) {
		users = append(users, clusterFile)
	}
	switch {
	case len(users) == 0:
		return nil
	case action == Removed:
		return []string{few(users) + " can't work without it"}
	}
	return []string{"it is used by " + few(users)}
}

func (p pair) cluster(string, Action) (effects []string) {
	old := cmp.Or(p.before.Cluster, &events.Cluster{})
	next := cmp.Or(p.after.Cluster, &events.Cluster{})
	if old.SMTPURL != "" && next.SMTPURL == "" {
		effects = append(effects, "nodes without DMONITOR_SMTP_URL lose their mail server")
	}
	if old.Heartbeat != "" && next.Heartbeat == "" {
		effects = append(effects, "nodes without DMONITOR_HEARTBEAT_URL stop their outgoing heartbeat")
	}
	return append(effects, lostAddresses(old, next)...)
}

func (p pair) revocation(name string, action Action) []string {
	c := p.after
	if action == Removed {
		c = p.before
	}
	r := c.Revocations[slices.IndexFunc(c.Revocations, func(r events.Revocation) bool { return r.String() == name })]
	verdict := map[bool]string{false: "refused", true: "valid again"}[action == Removed]
	return []string{fmt.Sprintf("credentials of %s %s that were issued up to %s are %s", r.Kind, r.Name, r.Before.UTC().Format(moment), verdict)}
}

// moment is how times are written.
const moment = "2006-01-02 15:04 MST"

func (p pair) group(name string, _ Action) []string {
	members := func(c *events.Catalog) (all []string) {
		for host := range c.Groups[name] {
			all = append(all, host)
		}
		return all
	}
	return comeAndGo("host", members(p.before), members(p.after))
}

func (p pair) host(name string, _ Action) []string {
	switch old, next := p.before.Hosts[name].Address, p.after.Hosts[name].Address; {
	case old == next:
		return nil
	case next == "":
		return []string{fmt.Sprintf("%s loses its address %s, so plugins get its name", name, old)}
	default:
		return []string{fmt.Sprintf("plugins get the address %s instead of %s", next, cmp.Or(old, name))}
	}
}

func (p pair) maintenance(name string, _ Action) []string {
	_, _, was := p.before.Maintenance(name, p.now)
	switch _, until, is := p.after.Maintenance(name, p.now); {
	case is && !was:
		return []string{fmt.Sprintf("%s is in maintenance now, until %s", name, until.UTC().Format(moment))}
	case was && !is:
		return []string{"the present maintenance of " + name + " ends"}
	}
	return nil
}

func (pair) off(check string, action Action) []string {
	if action == Added {
		return []string{check + " is switched off"}
	}
	return []string{check + " is not switched off any more"}
}

// comeAndGo says which names only one of two lists has.
func comeAndGo(noun string, before, after []string) (sentences []string) {
	if names := without(after, before); len(names) > 0 {
		sentences = append(sentences, fmt.Sprintf("%s (%s)", events.Count(len(names), "new "+noun), few(names)))
	}
	if names := without(before, after); len(names) > 0 {
		sentences = append(sentences, fmt.Sprintf("%s removed (%s)", events.Count(len(names), noun), few(names)))
	}
	return sentences
}

// without returns the names that others lacks, sorted.
func without(names, others []string) (rest []string) {
	known := make(map[string]bool, len(others))
	for _, name := range others {
		known[strings.ToLower(name)] = true
	}
	for _, name := range names {
		if !known[strings.ToLower(name)] {
			rest = append(rest, name)
		}
	}
	slices.Sort(rest)
	return rest
}
