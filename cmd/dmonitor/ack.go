package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// outagesArg selects open outages: that of one check, or those of a host, or those that match a pattern.
type outagesArg struct {
	check   events.Check // without a test: pattern applies
	pattern string
}

// UnmarshalText reads HOST/TEST, HOST or a pattern.
func (o *outagesArg) UnmarshalText(text []byte) error {
	o.pattern = string(text)
	if strings.ContainsAny(o.pattern, `*?[\@`) {
		return events.ValidatePattern(o.pattern)
	}
	var t target
	err := t.UnmarshalText(text)
	o.check = t.check
	if t.all() {
		o.pattern = t.check.Host
	}
	return err
}

// one reports whether the argument names one check.
func (o *outagesArg) one() bool { return o.check.Test != "" }

// down returns the selected outages that can be acknowledged, by check.
func (o *outagesArg) down(a *app, b *bus.Bus, order events.Order) ([]view.Outage, error) {
	if err := a.grant(b).MaySilence(o.pattern, ""); err != nil { // Otherwise the node would refuse some of the outages, and change others.
		return nil, err
	}
	ctx, cancel := context.WithTimeout(a.ctx, askTimeout)
	defer cancel()
	down, err := view.ToAcknowledge(ctx, b, o.pattern, order, time.Now())
	if err != nil {
		return nil, unmatched(o.pattern, err)
	}
	if len(down) == 0 {
		return nil, hintError{fmt.Errorf("nothing is DOWN there: %s", o.pattern), cmp.Or(whatIsDown(ctx, b), "no other check is down either")}
	}
	slices.SortFunc(down, func(a, b view.Outage) int { return a.Check.Compare(b.Check) })
	return down, nil
}

type ackCmd struct {
	Outages outagesArg `arg:"" name:"host[/test]" help:"The check that is down, such as www.example.com/ssh, or a host for all its outages. Both may have the wildcards * and ?, in quotes: 'www.*/http'."`
	Because string     `placeholder:"TEXT" help:"A comment for the others, such as what you are doing about it."`
	For     string     `placeholder:"TIME" help:"End the acknowledgement after this time, such as 30m or 1h, and send a reminder then."`
	Drill   bool       `help:"Acknowledge the drill of a person instead, such as person/ann. An admin can stop it in this way."`
}

// Help is shown under the command's flags.
func (ackCmd) Help() string {
	return "Everybody sees who acknowledged the outage. There are no more reminders; the notification that it has recovered is sent as usual.\n" +
		"With a host or a pattern, outages that somebody has acknowledged before stay as they are, unless that was with --for.\nTo undo it: dmonitor unack\n\n" +
		"    dmonitor ack www.example.com/ssh --because \"disk is full\"\n" +
		"    dmonitor ack www.example.com --for 1h"
}

// Run acknowledges outages.
func (c ackCmd) Run(a *app) error {
	if c.Drill {
		return c.drill(a)
	}
	order, err := c.order()
	if err != nil {
		return err
	}
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	if c.Outages.one() {
		check := view.Spelled(a.ctx, b, c.Outages.check)
		err := a.acknowledge(b, order, check)
		if errors.Is(err, bus.ErrNotFound) {
			return hintError{fmt.Errorf("%s is not down", check), cmp.Or(whatIsDown(a.ctx, b), "no other check is down either")}
		}
		return err
	}
	down, err := c.Outages.down(a, b, order)
	if err != nil {
		return err
	}
	return a.acknowledgeAll(b, order, down)
}

func (c ackCmd) drill(a *app) error {
	if c.For != "" || c.Because != "" {
		return fmt.Errorf("%w: --for and --because are only for outages", proc.ErrUsage)
	}
	person, err := drilled(c.Outages.pattern)
	if err != nil {
		return err
	}
	return a.acknowledgeDrill(person)
}

// order returns the order, without its check.
func (c ackCmd) order() (o events.Order, err error) {
	o.Kind = events.OrderAcknowledge
	if c.For != "" {
		if o, err = view.RemindOrder(c.For); err != nil {
			return o, fmt.Errorf("%w: --%w", proc.ErrUsage, err)
		}
	}
	o.Because = c.Because
	return o, nil
}

type unackCmd struct {
	Outages outagesArg `arg:"" name:"host[/test]" help:"The check, a host for all its outages, or a pattern, as for ack."`
	Because string     `placeholder:"TEXT" help:"A comment for the others."`
}

// Help is shown under the command's flags.
func (unackCmd) Help() string {
	return "Reminders start again. If one is due, people get it at once."
}

// Run undoes acknowledgements.
func (c unackCmd) Run(a *app) error {
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	order := events.Order{Kind: events.OrderUnacknowledge, Because: c.Because}
	if c.Outages.one() {
		check := view.Spelled(a.ctx, b, c.Outages.check)
		err := a.acknowledge(b, order, check)
		if errors.Is(err, bus.ErrNotFound) {
			return notAcknowledged(check.String())
		}
		return err
	}
	down, err := c.Outages.down(a, b, order)
	if err != nil {
		return err
	}
	if down = slices.DeleteFunc(down, func(o view.Outage) bool { return o.Acknowledged == nil }); len(down) == 0 {
		return notAcknowledged(c.Outages.pattern)
	}
	return a.acknowledgeAll(b, order, down)
}

func notAcknowledged(what string) error {
	return hintError{fmt.Errorf("nobody has acknowledged an outage of %s", what), "dmonitor status shows what is DOWN, and who has acknowledged it"}
}

// acknowledge acknowledges the outage of one check, or undoes that, and prints it.
func (a *app) acknowledge(b *bus.Bus, o events.Order, c events.Check) error {
	line, err := a.sendAcknowledgement(b, o, c, view.Called(a.ctx, b, c))
	fmt.Fprint(a.stdout, line)
	return err
}

// acknowledgeAll is acknowledge for several outages. It is no error if one has ended in the meantime.
func (a *app) acknowledgeAll(b *bus.Bus, order events.Order, down []view.Outage) error {
	lines, err := desk.Each(down, func(o view.Outage) (string, error) {
		name := view.NameOf(o.Check, o.Report)
		if r := o.Acknowledged; view.ForGood(r) && order.Kind != events.OrderUnacknowledge {
			return fmt.Sprintf("%s was acknowledged before, by %s%s\n", name, r.By, reason(r.Reason)), nil
		}
		line, err := a.sendAcknowledgement(b, order, o.Check, name)
		if errors.Is(err, bus.ErrNotFound) {
			return name + " has just recovered.\n", nil
		}
		return line, err
	})
	fmt.Fprint(a.stdout, strings.Join(lines, ""))
	return err
}

// sendAcknowledgement sends the order for one check, and returns the line that says what was done.
func (a *app) sendAcknowledgement(b *bus.Bus, o events.Order, c events.Check, name string) (string, error) {
	o.Check = &c
	switch done, err := a.do(b, o, nil); {
	case err != nil:
		return "", err
	case o.Kind == events.OrderUnacknowledge:
		return name + " is no longer acknowledged. Reminders start again.\n", nil
	case o.Kind == events.OrderRemind && done.Remark != nil:
		return fmt.Sprintf("Acknowledged %s until %s. %s\n", name, moment(done.Remark.Ends), a.whatFollows(b, done.Remark)), nil
	default:
		return fmt.Sprintf("Acknowledged %s. No more reminders for this outage.\n", name), nil
	}
}

// whatFollows says what happens after an acknowledgement that has an end.
func (a *app) whatFollows(b *bus.Bus, acknowledgement *events.Remark) string {
	if until := view.WaitAfter(a.ctx, b, acknowledgement); !until.IsZero() {
		return fmt.Sprintf("It waits until %s (for): if it is still down then, people are notified.", moment(until))
	}
	return "If it is still down then, people are reminded."
}
