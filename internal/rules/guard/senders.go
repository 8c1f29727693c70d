package guard

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// damageToSender returns the worst damage to any sample alert of a sender that exists after the change.
func (c *comparison) damageToSender(name string) Kind {
	old, existed := c.old.Inbound[name]
	next := c.next.Inbound[name]
	found := map[Kind]bool{}
	for _, alert := range sampleAlerts(old.Rules, next.Rules) {
		was := route{none: true} // A new sender has had no problem.
		if existed {
			was = routeOf(&old, &alert)
		}
		c.compareRoutes(was, routeOf(&next, &alert), found)
	}
	for _, k := range audienceKinds {
		if found[k.kind] {
			return k.kind
		}
	}
	return ""
}

// routeOf returns what a sender's file says about the recipients of an alert.
func routeOf(sender *events.Inbound, alert *events.Alert) route {
	if _, rule := sender.RulesFor(alert); rule != nil && rule.As == events.AsIgnored {
		return route{none: true}
	}
	named, none := sender.RecipientsFor(alert)
	return route{named, none}
}

// compareRoutes adds the damage to an alert, whichever host it is about.
func (c *comparison) compareRoutes(was, is route, found map[Kind]bool) {
	if was.byAlertDir() && is.byAlertDir() && c.alertDirIsNoWorse() {
		return
	}
	if !was.byAlertDir() { // Some host is in no pattern, and no host fares worse.
		found[damageTo(c.old.of(was, anyCheck), c.next.of(is, anyCheck))] = true
		return
	}
	if !is.byAlertDir() { // The alerts leave alert.d, and no check's damage stands for that.
		next := c.next.of(is, anyCheck)
		for _, sample := range c.allTopics() {
			found[damageTo(sample.was, next)] = true
		}
		return
	}
	for _, sample := range c.alertTopics() {
		found[damageTo(sample.was, sample.is)] = true
	}
}

// anyCheck is wanted only by the files in alert.d that take everything.
var anyCheck = events.Check{Host: unnamed + unnamed, Test: unnamed + unnamed}

// topic has the audiences that alert.d gives to the alerts about one host and test, before and after the change.
type topic struct{ was, is audience }

// findAlertTopics returns what alerts may be about, to judge by the old files in alert.d.
//
// A pattern that matches no check is there for alerts. One that decides about checks is judged by those, so that a host can be removed
// together with its pattern. But all patterns of a rota count if the change ends that rota.
func (c *comparison) findAlertTopics() []topic {
	samples, hosts := []events.Check{anyCheck}, map[string]bool{}
	for check, d := range c.old.Checks {
		if (route{d.Recipients, d.NoRecipients}).byAlertDir() {
			hosts[strings.ToLower(check.Host)] = true
		}
	}
	for _, file := range c.old.Recipients {
		ends := c.endsRota(file.Address)
		for _, pattern := range orEvery(file.Hosts) {
			part := file
			part.Hosts = []string{pattern}
			namesCheckedHost := hosts[strings.ToLower(pattern)] && len(file.Tests) == 0 // It spares a search in a long list of hosts.
			if pattern == noHost || namesCheckedHost && !ends {
				continue
			}
			if ends || !c.old.hasCheckFor(&part) {
				samples = append(samples, sampleChecks(&part)...)
			}
		}
	}
	return c.topicsOf(samples)
}

// findAllTopics returns a topic for every pattern in the old files of alert.d.
func (c *comparison) findAllTopics() []topic {
	samples := []events.Check{anyCheck}
	for _, file := range c.old.Recipients {
		if !slices.Equal(file.Hosts, []string{noHost}) {
			samples = append(samples, sampleChecks(&file)...)
		}
	}
	return c.topicsOf(samples)
}

func (c *comparison) topicsOf(samples []events.Check) (all []topic) {
	for _, check := range samples {
		all = append(all, topic{c.old.of(route{}, check), c.next.of(route{}, check)})
	}
	return all
}

// noHost is the pattern in "hosts: off".
const noHost = "off"

// endsRota reports whether a recipient is a rota that has worked, and now doesn't, or has no file in alert.d that wants any host.
func (c *comparison) endsRota(recipient string) bool {
	if events.RotaOf(recipient) == "" || !c.old.works(recipient) {
		return false
	}
	file := c.next.file(recipient)
	return file == nil || slices.Equal(file.Hosts, []string{noHost}) || !c.next.works(recipient)
}
