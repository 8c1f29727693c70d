package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk/drilldesk"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// drilled returns the name of the one person that the arguments of --drill name.
func drilled(args ...string) (string, error) {
	if len(args) == 1 && events.PersonName(args[0]) != "" {
		return events.PersonName(args[0]), nil
	}
	example := "person/ann"
	if len(args) == 1 && events.ValidateCredential(events.CredentialOperator, args[0]) == nil {
		example = events.PersonRecipient(args[0])
	}
	return "", fmt.Errorf("%w: --drill needs one person, such as %s", proc.ErrUsage, example)
}

// runDrill starts a drill, or joins the one that runs, and shows it until it has ended.
func (a *app) runDrill(person string, asJSON bool) error {
	b, env, err := a.connectAs(events.CredentialNode)
	if err != nil {
		return err
	}
	defer closeBus(b)
	result, err := a.askDrillDesk(b, env, drilldesk.Request{Person: person})
	if err != nil {
		return err
	}
	progress := a.stdout
	if asJSON {
		progress = io.Discard
	}
	printDrillPlan(progress, result)
	d, err := view.FollowDrill(a.ctx, b, result.Drill, a.now, view.DrillWatcher{
		Changed: func(s drill.Step) {
			fmt.Fprintf(progress, "%s  %s: %s\n", a.now().Format(time.TimeOnly), s.To, s.Result())
		},
		Lost: func(err error) {
			fmt.Fprintf(a.stderr, "The drill can't be read now; trying again. It goes on while more than half of the nodes are up: %v\n", err)
		},
	})
	switch {
	case a.ctx.Err() != nil:
		return hintError{errors.New("stopped watching; the drill goes on"), "to watch it again: " + drill.StartCommand(person)}
	case err != nil:
		return hintError{err, "dmonitor oncall shows when " + person + " last answered"}
	case asJSON:
		return printJSON(a.stdout, d, exitIf(!d.Passed()))
	}
	fmt.Fprintln(a.stdout, "\n"+d.Verdict())
	if d.Outcome == drill.Answered && !d.Passed() {
		fmt.Fprintln(a.stdout, "But a step was NOT DELIVERED: see above.")
	}
	return exitIf(!d.Passed())
}

func printDrillPlan(w io.Writer, result drilldesk.Result) {
	d := result.Drill
	if result.Joined {
		fmt.Fprintf(w, "A drill of %s is running already. %s started it at %s.\n", d.Person, d.By, moment(d.Began))
	} else {
		fmt.Fprintf(w, "Started a drill of %s.\n", d.Person)
	}
	fmt.Fprintf(w, "It ends when %s acknowledges, or at %s. It goes on if you stop this command.\n\n", d.Person, moment(d.Deadline()))
	var rows [][]string
	for _, s := range d.Steps {
		when := "at once"
		if s.After > 0 {
			when = "after " + events.Span(s.After.Duration())
		}
		rows = append(rows, []string{s.To, when, s.Result()})
	}
	table(w, []string{"STEP", "WHEN", "STATE"}, rows)
	fmt.Fprintln(w)
}

// acknowledgeDrill ends the drill of a person.
func (a *app) acknowledgeDrill(person string) error {
	b, env, err := a.connectAs(events.CredentialNode)
	if err != nil {
		return err
	}
	defer closeBus(b)
	result, err := a.askDrillDesk(b, env, drilldesk.Request{Person: person, Acknowledge: true})
	if err == nil {
		fmt.Fprintln(a.stdout, result.Drill.Verdict())
	}
	return err
}

// askDrillDesk asks a node for somebody who has an operator's credentials. Whoever has the cluster key is an admin.
func (a *app) askDrillDesk(b *bus.Bus, env proc.Env, r drilldesk.Request) (result drilldesk.Result, err error) {
	operator, err := operatorOf(env)
	if err != nil {
		return result, err
	}
	if operator == "" {
		result, err = drilldesk.New(b, a.now).Do(a.ctx, access.Person{Name: a.person(), Role: access.Admin}, r)
	} else {
		result, err = drilldesk.Ask(a.ctx, b, operator, r)
	}
	switch _, refused := refusal.As(err); {
	case refusal.Is(err, refusal.Invalid):
		return result, fmt.Errorf("%w: %w", proc.ErrUsage, err)
	case err == nil, refused:
		return result, err
	case errors.Is(err, drilldesk.ErrNoDesk):
		return result, hintError{err, "do all nodes run this version, and are more than half of them up? Repeating the command does no harm"}
	default:
		return result, logGone(err)
	}
}

// proofs returns when people last answered. Who is on call matters more, so an error is only a warning.
func (a *app) proofs(b *bus.Bus, c events.Catalog, others bool) []drill.Proof {
	ctx, cancel := context.WithTimeout(a.ctx, askTimeout)
	defer cancel()
	all, err := view.Proofs(ctx, b, c, others, a.now())
	if err != nil {
		fmt.Fprintf(a.stderr, "WARNING  it isn't known when people last answered: %v\n", err)
	}
	return all
}

func printProofs(w io.Writer, all []drill.Proof) {
	if len(all) == 0 {
		return
	}
	needs := map[drill.Need]string{
		"": "-", drill.NeverAnswered: "suggested", drill.LastFailed: "suggested: the last one FAILED",
		drill.StepsChanged: "suggested: steps have changed", drill.LongAgo: "suggested: over 90 days",
	}
	var rows [][]string
	for _, p := range all {
		answered := "not recorded"
		if !p.Answered.Time.IsZero() {
			answered = fmt.Sprintf("%s at %s, %s", p.Answered.What(), moment(p.Answered.Time), p.Answered.How())
		}
		need := needs[p.Need]
		if p.Impossible != "" {
			need = "not possible: " + drill.StartCommand(p.Person) + " says why"
		}
		rows = append(rows, []string{p.Person, answered, need})
	}
	fmt.Fprintln(w)
	table(w, []string{"PERSON", "LAST ANSWERED", "DRILL"}, rows)
}
