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

// route is what the file of a check or a sender says about recipients.
type route struct {
	named []string
	none  bool // nobody is wanted
}

// byAlertDir reports whether the patterns in alert.d decide.
func (r route) byAlertDir() bool { return len(r.named) == 0 && !r.none }

// directory says whom the files of one configuration can reach.
type directory struct {
	events.Catalog
	files      map[string]*events.Recipient // by address in lower case
	known      map[string]bool              // the answers of works
	lastResort hearing                      // of what no recipient gets
}

func newDirectory(c events.Catalog) *directory {
	d := &directory{Catalog: c, files: map[string]*events.Recipient{}, known: map[string]bool{}, lastResort: noOne}
	for i := range c.Recipients {
		d.files[strings.ToLower(c.Recipients[i].Address)] = &c.Recipients[i]
	}
	if slices.ContainsFunc(c.Operators(), d.worksOrElse) {
		d.lastResort = operatorsOnly
	}
	return d
}

// of returns the audience of a check, or of an alert about a host and a test.
func (d *directory) of(r route, check events.Check) audience {
	if r.none {
		return audience{onPurpose: true}
	}
	a := audience{hearing: d.lastResort}
	for _, recipient := range r.named {
		d.add(&a, recipient)
	}
	if !r.byAlertDir() {
		return a
	}
	for i := range d.Recipients {
		file := &d.Recipients[i]
		matters := a.hearing != asWanted || events.RotaOf(file.Address) != ""
		if matters && file.Wants(check) {
			d.add(&a, file.Address)
		}
	}
	return a
}

// hasCheckFor reports whether a file in alert.d wants any check.
func (d *directory) hasCheckFor(file *events.Recipient) bool {
	for check, definition := range d.Checks {
		own := route{definition.Recipients, definition.NoRecipients}
		if own.byAlertDir() && file.Wants(check) {
			return true
		}
	}
	return false
}

// file returns a recipient's file in alert.d; nil if it has none.
func (d *directory) file(recipient string) *events.Recipient {
	return d.files[strings.ToLower(recipient)]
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
	file := d.file(recipient)
	if file == nil {
		return false
	}
	if hasSettings := file.Sealed+file.Holder != ""; events.PersonName(recipient) != "" && !hasSettings {
		return false // With settings, the file is for a program named person.
	}
	return !slices.ContainsFunc(file.Secrets, func(name string) bool { return d.Secrets[name].Name == "" })
}
