package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type onCallCmd struct {
	List onCallListCmd `cmd:"" default:"withargs" help:"Show who is on call and who follows, with the swaps and absences."`
	Take onCallTakeCmd `cmd:"" help:"Take a turn, or give it to somebody."`
	Away onCallAwayCmd `cmd:"" help:"Set an absence: the person is skipped on these days."`
	Undo onCallUndoCmd `cmd:"" help:"Cancel a swap or an absence, or end it now."`
}

func (onCallCmd) Help() string {
	return "To see who is on call, to give Bob a night, or to say that Ann is away:\n\n" +
		"    dmonitor oncall\n" +
		"    dmonitor oncall take ops --person bob --from \"fri 18:00\" --for 15h\n" +
		"    dmonitor oncall away ann --until tomorrow"
}

type onCallListCmd struct {
	Rota string `arg:"" optional:"" help:"Only this file in oncall.d."`
	JSON bool   `name:"json" help:"Print as JSON."`
}

// onCallAnswer is who is on call, and why.
type onCallAnswer struct {
	Rotas []view.Rota `json:"rotas"`
	roster.Listing
	People []drill.Proof `json:"people,omitempty"`
}

// Run shows the rotas.
func (c onCallListCmd) Run(a *app) error {
	const turns = 6
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	cat, err := a.rotas(b)
	if err != nil {
		return err
	}
	if c.Rota != "" {
		r, err := roster.RotaOf(cat, c.Rota)
		if err != nil {
			return hintError{err, "dmonitor oncall lists the rotas"}
		}
		cat.Rotas, cat.Absences = map[string]events.Rota{strings.ToLower(r.Name): r}, r.Away
		cat.Swaps = slices.DeleteFunc(cat.Swaps, func(s events.Swap) bool { return !strings.EqualFold(s.Rota, r.Name) })
	}
	rotas := slices.SortedFunc(maps.Values(cat.Rotas), func(a, b events.Rota) int { return strings.Compare(a.Name, b.Name) })
	answer := onCallAnswer{view.Rotas(rotas, a.now(), turns), roster.List(cat, a.now()), a.proofs(b, cat, c.Rota == "")}
	if c.JSON {
		return printJSON(a.stdout, answer, nil)
	}
	if len(rotas) == 0 {
		fmt.Fprintln(a.stdout, "no rotas; describe one in oncall.d/NAME")
	}
	for _, r := range answer.Rotas {
		printRota(a.stdout, r, "")
	}
	a.printGaps(withoutSteps(cat, rotas))
	a.printChanges(cat, answer.Listing)
	printProofs(a.stdout, answer.People)
	return nil
}

// withoutSteps warns about the people in rotas who can't be notified. A file in alert.d that has settings is for a program named person.
func withoutSteps(cat events.Catalog, rotas []events.Rota) (warnings []string) {
	for _, r := range rotas {
		for _, recipient := range r.Everybody() {
			name, file := events.PersonName(recipient), cat.Recipient(recipient)
			if _, ok := cat.PersonOf(recipient); !ok && name != "" && file.Sealed == "" && file.Holder == "" {
				warnings = append(warnings, fmt.Sprintf("%s can't be notified, because %s is missing or has no steps", name, confdir.PersonFile(name)))
			}
		}
	}
	slices.Sort(warnings)
	return slices.Compact(warnings)
}

// rotas reads the configuration. That needs no majority.
func (a *app) rotas(b *bus.Bus) (events.Catalog, error) {
	ctx, cancel := context.WithTimeout(a.ctx, 3*askTimeout)
	defer cancel()
	all, err := b.Contributions(ctx)
	if err != nil {
		return events.Catalog{}, logGone(err)
	}
	return events.Merge(all), nil
}

func (a *app) printChanges(cat events.Catalog, l roster.Listing) {
	var swaps, absences [][]string
	var void []string
	for _, s := range l.Swaps {
		rota := cat.Rotas[strings.ToLower(s.Rota)]
		loc := rota.Location()
		swaps = append(swaps, []string{s.ID, s.Rota, s.Person, oncall.Moment(s.From, loc), oncall.Moment(s.Until, loc) + " (" + loc.String() + ")", s.By})
		if s.Void != "" {
			void = append(void, fmt.Sprintf("WARNING  the swap %s has no effect: %s\n", s.ID, s.Void))
		}
	}
	for _, one := range l.Absences {
		absences = append(absences, []string{cmp.Or(one.ID, "-"), one.Person, roster.Days(one, roster.Zone(cat, one.Person)), cmp.Or(one.By, "people.d/"+one.Person)})
	}
	if len(swaps) > 0 {
		fmt.Fprintln(a.stdout)
		table(a.stdout, []string{"SWAP", "ROTA", "ON CALL", "FROM", "UNTIL", "BY"}, swaps)
		fmt.Fprint(a.stdout, strings.Join(void, ""))
	}
	if len(absences) > 0 {
		fmt.Fprintln(a.stdout)
		table(a.stdout, []string{"ABSENCE", "PERSON", "AWAY", "BY"}, absences)
	}
}
