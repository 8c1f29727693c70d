package sim

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// These are the files of the stories about dmonitor validate --since. Each kind of time has a second of its own in the minute. Otherwise
// the latency of a message would decide whether somebody is notified just before an outage ends.
const (
	opensAt, parentOpensAt, closesAt = 5 * time.Second, 11 * time.Second, 52 * time.Second
	answersAfter                     = 15 * time.Second
	windowEndsAt, silenceEndsAt      = 25 * time.Second, 28 * time.Second
	hoursBeginAt, hoursEndAt         = 31 * time.Second, 34 * time.Second
	swapBeginsAt, swapEndsAt         = 37 * time.Second, 41 * time.Second

	// Until 21 s after an outage has opened, it is chance whether a mailer takes it for covered from its beginning.
	coverBeginsAt = 46 * time.Second

	// After "Remind me", short outages add up anew. If they came to exactly five minutes, a latency would decide whether that is news.
	remindMeAfter = 4*time.Minute + time.Millisecond
)

const (
	pastMinutes = 100
	sender      = "prometheus"
)

var (
	gateway    = events.Check{Host: "gw", Test: "ping"}
	pastChecks = []events.Check{gateway, {Host: "www", Test: "http"}, {Host: "www", Test: "ssh"}, {Host: "db", Test: "ssh"}, {Host: "lab", Test: "ssh"}}
	pastPeople = []string{"ida", "joe", "kim"}
)

// dice makes the choices of one part of a story.
type dice struct{ *rand.Rand }

func newDice(seed uint64) dice { return dice{rand.New(rand.NewPCG(seed, 0x70617374))} }

func oneOf[T any](d dice, from ...T) T { return from[d.IntN(len(from))] }

func (d dice) minutes(from ...int) events.Millis {
	return events.Millis(time.Duration(oneOf(d, from...)) * time.Minute)
}

// window returns some minutes of the story, which begin and end in these seconds.
func (d dice) window(begins, ends time.Duration) events.Window {
	from := start.Add(time.Duration(d.IntN(pastMinutes-20)) * time.Minute)
	return events.Window{From: from.Add(begins), Until: from.Add(d.minutes(4, 15, 40).Duration() + ends)}
}

// settings are the parts of the files that an edit may change. Each has dice of its own.
var settings = []func(dice, *events.Contribution){
	setChecks, setWaits, setReminders, setParents, setMaintenance, setRecipients, setDelays, setHours, setRota, setSteps, setSender, setRules,
}

// filesOf returns the files that some seeds stand for, one for each of the settings.
func filesOf(seeds []uint64) events.Contribution {
	c := events.Contribution{Node: "n0", Time: longAgo}
	for i, set := range settings {
		set(newDice(seeds[i]), &c)
	}
	return c
}

func setChecks(d dice, c *events.Contribution) {
	for _, check := range pastChecks {
		def := events.Definition{Check: check, Plugin: "ssh", Timeout: events.Millis(timeout), Interval: events.Millis(interval), Agree: 2}
		def.Recipients = oneOf(d, nil, nil, nil, nil, []string{rota}, []string{boss, "person/kim"})
		def.NoRecipients = def.Recipients == nil && d.IntN(8) == 0
		c.Checks = append(c.Checks, def)
	}
	c.Hosts = []events.HostFile{{Host: "www"}, {Host: "db"}}
	c.Inbound = []events.Inbound{{Name: sender}}
}

func setWaits(d dice, c *events.Contribution) {
	const odd = time.Second / 2 // Short outages add up, and must not reach `for` at the very moment at which one ends.
	for i := range c.Checks {
		c.Checks[i].For = events.Millis(oneOf(d, 0, 0, 2*time.Minute+odd, 5*time.Minute+odd))
	}
	c.Inbound[0].For = d.minutes(0, 0, 3)
}

func setReminders(d dice, c *events.Contribution) {
	for i := range c.Checks {
		c.Checks[i].Remind = events.Millis(oneOf(d, 0, 0, 13*time.Minute, 17*time.Minute) * 1002 / 1000) // They come just after what else is due.
	}
}

func setParents(d dice, c *events.Contribution) {
	for i := range c.Hosts {
		c.Hosts[i].Parents, c.Hosts[i].Edited = oneOf(d, nil, []string{gateway.Host}), longAgo
	}
}

func setMaintenance(d dice, c *events.Contribution) {
	for i := range c.Hosts {
		c.Hosts[i].Windows, c.Hosts[i].Planned = oneOf(d, nil, []events.Window{d.window(coverBeginsAt, windowEndsAt)}), longAgo
	}
}

func setRecipients(d dice, c *events.Contribution) {
	for _, address := range []string{rota, boss, desk, pager, hook} {
		hosts := oneOf(d, nil, []string{"gw", "www", "db"}, []string{"www", "app*"}, []string{"off"})
		c.Recipients = append(c.Recipients, events.Recipient{Address: address, Hosts: hosts})
	}
	if d.IntN(3) == 0 { // Then some outages have no recipients.
		for i := range c.Recipients {
			c.Recipients[i].Hosts = oneOf(d, []string{"gw", "www"}, []string{"off"})
		}
	}
	c.Recipients = append(c.Recipients, events.Recipient{Address: operator, Hosts: []string{"off"}, Operator: true})
}

func setDelays(d dice, c *events.Contribution) {
	for i := range c.Recipients {
		c.Recipients[i].After = d.minutes(0, 0, 1, 4, 10)
	}
	c.Recipients[0].Next = d.minutes(0, 6)
}

func setHours(d dice, c *events.Contribution) {
	tomorrow := events.Window{From: start.Add(24 * time.Hour), Until: start.Add(30 * time.Hour)} // So they are never over for good.
	for i := range 3 {
		c.Recipients[i].When = oneOf(d, nil, nil, []events.Window{d.window(hoursBeginAt, hoursEndAt), tomorrow})
	}
}

func setRota(d dice, c *events.Contribution) {
	handOver := start.Add(d.minutes(20, 50, 600).Duration())
	turn := events.Turn{Days: 1, First: handOver.AddDate(0, 0, -4).Format(time.DateOnly), At: handOver.Format("15:04")}
	for _, i := range d.Perm(len(pastPeople))[:oneOf(d, 2, 3)] {
		turn.People = append(turn.People, events.PersonRecipient(pastPeople[i]))
	}
	c.Rotas = []events.Rota{{Name: "ops", Turns: []events.Turn{turn}}}
}

func setSteps(d dice, c *events.Contribution) {
	for _, name := range pastPeople {
		steps := []events.PersonStep{{To: "ntfy/" + name}, {To: "call/" + name, After: d.minutes(0, 2, 7)}}
		c.Logins.People = append(c.Logins.People, events.Person{Name: name, Steps: steps[:oneOf(d, 1, 2, 2)]})
	}
}

func setSender(d dice, c *events.Contribution) {
	c.Inbound[0].Recipients = oneOf(d, nil, []string{rota}, []string{desk})
}

func setRules(d dice, c *events.Contribution) {
	for _, label := range []events.AlertLabel{{Name: "team", Value: "db"}, {Name: "team", Value: "dev"}, {Name: "severity", Value: "warning"}} {
		rule := oneOf(d, events.AlertRule{}, events.AlertRule{Recipients: []string{boss}}, events.AlertRule{As: events.AsOutage},
			events.AlertRule{As: events.AsWarning}, events.AlertRule{As: events.AsIgnored})
		if rule.Routes() || rule.As != "" {
			rule.Labels = []events.LabelMatch{{Name: label.Name, Patterns: []string{label.Value}}}
			c.Inbound[0].Rules = append(c.Inbound[0].Rules, rule)
		}
	}
}

// justWritten returns the same files as a backtest may get them: their rota begins next week, in the same rhythm.
func justWritten(c events.Contribution) events.Contribution {
	turn := c.Rotas[0].Turns[0]
	first, _ := time.Parse(time.DateOnly, turn.First) // It is valid.
	turn.First = first.AddDate(0, 0, 12).Format(time.DateOnly)
	c.Rotas = []events.Rota{{Name: "ops", Turns: []events.Turn{turn}}}
	return c
}

// treatment returns what the sender's file makes of an alert. It uses none of the product's rules.
func treatment(c *events.Contribution, a *events.Alert) events.Treatment {
	labels := append(slices.Clone(a.Labels), events.AlertLabel{Name: "severity", Value: a.Severity})
	for _, r := range c.Inbound[0].Rules {
		if r.As != "" && slices.Contains(labels, events.AlertLabel{Name: r.Labels[0].Name, Value: r.Labels[0].Patterns[0]}) {
			return r.As
		}
	}
	if a.Severity == "warning" {
		return events.AsWarning
	}
	return events.AsOutage
}
