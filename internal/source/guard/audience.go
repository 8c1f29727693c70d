package guard

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// hearing is who hears of an outage or an alert. A greater value is worse.
type hearing int

const (
	asWanted      hearing = iota // its recipients, or nobody on purpose
	operatorsOnly                // as the last resort
	noOne
)

// audience is whom the files notify of a check, or of some alerts of a sender.
type audience struct {
	hearing   hearing
	onPurpose bool     // recipients: none
	rotas     []string // those among its recipients that reach somebody, in lower case
	deadRotas []string // those that don't
}

// losesRota reports whether nobody on call is notified any more, or a rota that is still named has stopped working.
func (was audience) losesRota(is audience) bool {
	if len(was.rotas) == 0 || is.onPurpose {
		return false
	}
	worked := func(rota string) bool { return slices.Contains(was.rotas, rota) }
	return len(is.rotas) == 0 || slices.ContainsFunc(is.deadRotas, worked)
}

// directory says whom the files of one configuration can reach.
type directory struct {
	events.Catalog
	known      map[string]bool // the answers of works
	lastResort hearing         // of what no recipient gets
}

func newDirectory(c events.Catalog) *directory {
	d := &directory{Catalog: c, known: map[string]bool{}, lastResort: noOne}
	if slices.ContainsFunc(c.Operators(), d.worksOrElse) {
		d.lastResort = operatorsOnly
	}
	return d
}

// ofCheck returns the audience of a check that the configuration has.
func (d *directory) ofCheck(check events.Check) audience {
	def := d.Checks[check]
	return d.of(def.Recipients, def.NoRecipients, func(r *events.Recipient) bool { return r.Wants(check) })
}

// ofAlerts returns the audience of the alerts that a sender or one of its rules routes. They may be about any host, so if it names no
// recipients, only the files in alert.d count that take everything.
func (d *directory) ofAlerts(named []string, none bool) audience {
	every := func(patterns []string) bool { return len(patterns) == 0 || slices.Contains(patterns, "*") }
	return d.of(named, none, func(r *events.Recipient) bool { return every(r.Hosts) && every(r.Tests) })
}

// of returns the audience of a list of recipients. If the list is empty, the files in alert.d count that want the outage.
func (d *directory) of(named []string, none bool, wants func(*events.Recipient) bool) audience {
	if none {
		return audience{onPurpose: true}
	}
	a := audience{hearing: d.lastResort}
	for _, recipient := range named {
		d.add(&a, recipient)
	}
	if len(named) > 0 {
		return a
	}
	for i := range d.Recipients {
		if wants(&d.Recipients[i]) {
			d.add(&a, d.Recipients[i].Address)
		}
	}
	return a
}

func (d *directory) add(a *audience, recipient string) {
	if d.worksOrElse(recipient) {
		a.hearing = asWanted
	}
	switch rota := strings.ToLower(events.RotaOf(recipient)); {
	case rota == "":
	case d.works(recipient):
		a.rotas = append(a.rotas, rota)
	default:
		a.deadRotas = append(a.deadRotas, rota)
	}
}

// worksOrElse reports whether a recipient works, or somebody whom its file names as else.
func (d *directory) worksOrElse(recipient string) bool {
	return d.works(recipient) || slices.ContainsFunc(d.Recipient(recipient).Else, d.works)
}

// works reports whether the files say how to reach a recipient.
func (d *directory) works(recipient string) bool {
	if answer, known := d.known[recipient]; known {
		return answer
	}
	d.known[recipient] = false // in case that rotas or people name each other
	d.known[recipient] = d.lookUp(recipient)
	return d.known[recipient]
}

func (d *directory) lookUp(recipient string) bool {
	if isMail(recipient) { // It needs no file, and each node may have a mail server of its own.
		return true
	}
	if name := events.RotaOf(recipient); name != "" {
		rota := d.Rotas[strings.ToLower(name)]
		return slices.ContainsFunc(rota.Everybody(), d.works)
	}
	if person, hasSteps := d.PersonOf(recipient); hasSteps {
		return slices.ContainsFunc(person.Steps, func(s events.PersonStep) bool { return d.works(s.To) })
	}
	return d.channelWorks(recipient)
}

// channelWorks reports whether a recipient has a file, and the secrets that the file names.
func (d *directory) channelWorks(recipient string) bool {
	i := slices.IndexFunc(d.Recipients, func(r events.Recipient) bool { return events.SameRecipient(r.Address, recipient) })
	if i < 0 {
		return false
	}
	file := &d.Recipients[i]
	if hasSettings := file.Sealed+file.Holder != ""; events.PersonName(recipient) != "" && !hasSettings {
		return false // With settings, the file is for a program named person.
	}
	return !slices.ContainsFunc(file.Secrets, func(name string) bool { return d.Secrets[name].Name == "" })
}
