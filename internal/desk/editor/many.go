package editor

import (
	"cmp"
	"context"
	"strings"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Change is what Many does to one check. What is nil stays as it is.
type Change struct {
	Check  events.Check
	Match  string  // as in Request
	Text   *string // its file; without one, the check must exist
	Paused *bool
	Group  *string // as in Request
	Delete bool    // the fields after Match don't count
}

// Result is what became of a Change.
type Result struct {
	Name events.Check // as the change spells it
	Outcome
	Refused error // why this check was left alone; FileIn and MistakesIn can read it
}

// Many saves, pauses or deletes checks side by side, and publishes once. It returns a result for each change, in their order. A check that is
// refused stops no other one. An error means that the cluster has failed: the results are then those that are certain.
func (e *Editor) Many(ctx context.Context, who access.Person, changes []Change, dryRun bool) ([]Result, error) {
	if err := who.May(access.Editor); err != nil {
		return nil, err
	}
	b, err := e.begin(ctx)
	if err != nil {
		return nil, err
	}
	defer b.publish(ctx)
	return b.many(ctx, who, changes, dryRun)
}

func (b *batch) many(ctx context.Context, who access.Person, changes []Change, dryRun bool) ([]Result, error) {
	results, err := desk.Each(changes, func(c Change) (Result, error) {
		r := Request{Who: who, Check: c.Check, Match: c.Match, Paused: c.Paused, Group: c.Group, DryRun: dryRun}
		apply := b.put(r, c.Text)
		if c.Delete {
			apply = b.remove
		}
		done, err := b.change(ctx, r, apply)
		if _, refused := refusal.As(err); refused {
			return Result{Name: c.Check, Check: done.Check, Refused: err}, nil
		}
		return Result{Name: c.Check, Outcome: done}, err
	})
	return results, cmp.Or(err, b.moveHosts(ctx, who))
}

// moveHosts gives a group that was set to the host's other stored checks that name one. Otherwise the host would stay with its old customer.
func (b *batch) moveHosts(ctx context.Context, who access.Person) error {
	groups := map[any]string{}
	for host, group := range b.moved.Range {
		groups[host], _ = group.(string)
	}
	if len(groups) == 0 || !who.Can(access.Editor, access.Everything) { // A limited editor can only have sent a group back.
		return nil
	}
	stored, err := b.List(ctx)
	if err != nil {
		return err
	}
	var behind []Request
	for _, c := range stored {
		if group, isMoved := groups[strings.ToLower(c.Definition.Host)]; isMoved && c.Group != "" && c.Group != group {
			behind = append(behind, Request{Who: who, Check: c.Definition.Check, Group: &group})
		}
	}
	_, err = desk.Each(behind, func(r Request) (Outcome, error) { return b.change(ctx, r, b.put(r, nil)) })
	return err
}

// MayGroup returns nil if a person may put hosts into groups, or take them out. Groups carry rights, so that needs an editor of all hosts.
func MayGroup(who access.Person) error {
	if who.Is(access.Editor) && !who.Can(access.Editor, access.Everything) {
		return refusal.Newf(refusal.Forbidden, "Groups carry rights, so only people without a limit of hosts may set them, and %s has one.", who.Name)
	}
	return who.May(access.Editor)
}

// join gives a check the group that the request names, and returns what the audit is to say; nothing if the check has that group.
func join(c *store.Check, r Request) (detail string, err error) {
	if r.Group == nil || *r.Group == c.Group {
		return "", nil
	}
	c.Group = *r.Group
	if c.Group == "" {
		return "no group", MayGroup(r.Who)
	}
	return "group " + c.Group, vetGroup(r.Who, c.Group)
}

// vetGroup returns nil if a person may give checks a group.
func vetGroup(who access.Person, group string) error {
	if err := MayGroup(who); err != nil {
		return err
	}
	if err := events.ValidateGroup(group); err != nil {
		return refusal.New(refusal.Invalid, err.Error())
	}
	return nil
}
