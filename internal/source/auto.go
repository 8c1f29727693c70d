package source

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/setting"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/key"
)

// A check from the web page or from an applied folder keeps the defaults of the node that has stored it. But the default for agree must follow
// the sites, also if the check was stored before the node had auto. That change goes only one way, so nodes with different defaults don't
// undo each other's.

// outgrewAgree reports whether a stored check should have auto instead of its number, unless its text has that number.
func outgrewAgree(d *events.Definition, now confdir.Defaults) bool {
	if d.OwnAgree || d.AutoAgree {
		return false
	}
	return now.AutoAgree && d.Agree <= events.DefaultAgree || d.Agree == 1 && now.Agree > 1
}

// WithAuto returns a stored check that says whether its text has agree, and that has auto if it has outgrown its number.
func WithAuto(d events.Definition, text []byte, now confdir.Defaults) events.Definition {
	if !d.OwnAgree && !d.AutoAgree && bytes.Contains(text, []byte("agree")) {
		parsed, _ := confdir.ParseCheckText(d.Check, text, confdir.Defaults{Agree: 1}) // A mistake in another line doesn't matter.
		d.OwnAgree = parsed.Lines["agree"] > 0
	}
	if outgrewAgree(&d, now) {
		d.AutoAgree = true
		d.Agree = setting.MostForAuto(&d)
	}
	return d
}

// Unsure returns the applied and old sources, without their entries, for which it matters what their texts say of agree or operator.
func Unsure(all []events.Contribution, now confdir.Defaults) (unsure []events.Contribution) {
	hasCheckFrom := slices.ContainsFunc(all, func(c events.Contribution) bool { return c.Cluster != nil && len(c.Cluster.CheckFrom) > 0 })
	for _, c := range all {
		if c.Source.Kind != events.SourceApplied && c.Source.Kind != events.SourceOld {
			continue
		}
		outgrew := slices.ContainsFunc(c.Checks, func(d events.Definition) bool { return outgrewAgree(&d, now) })
		if hasCheckFrom || outgrew || slices.ContainsFunc(c.Channels, lacksOperatorBy) {
			unsure = append(unsure, events.Contribution{Node: c.Node, Source: c.Source, Time: c.Time})
		}
	}
	return unsure
}

// Complete publishes an applied or old source again, if WithAuto or withOperatorBy changes it. Entries whose files are lost stay as they are.
func (s Shelf) Complete(ctx context.Context, name string, now confdir.Defaults, ring *key.Ring) error {
	return Exclusively(ctx, s.bus, func(ctx context.Context) error {
		all, err := s.Sources(ctx)
		at := slices.IndexFunc(all, func(c events.Contribution) bool { return c.Name() == name })
		if err != nil || at < 0 {
			return err
		}
		next := all[at]
		texts, err := s.texts(ctx, next.About(), ring)
		if err != nil {
			return err
		}
		next.Checks = slices.Clone(next.Checks)
		for i, d := range next.Checks {
			if text, ok := texts[strings.ToLower(confdir.FileOf(d))]; ok {
				next.Checks[i] = WithAuto(d, text, now)
			}
		}
		next.Channels = withOperatorBy(next.Channels, texts)
		sameOperatorBy := func(a, b events.Recipient) bool { return a.OperatorBy == b.OperatorBy }
		if next.SameEntries(all[at]) && slices.EqualFunc(next.Channels, all[at].Channels, sameOperatorBy) {
			return nil
		}
		return s.bus.PutContribution(ctx, next)
	})
}

// texts returns the stored files of a source by their paths. These are in lower case, because sources may spell a host differently.
func (s Shelf) texts(ctx context.Context, of events.Source, ring *key.Ring) (map[string][]byte, error) {
	h, err := s.versions.Get(ctx, of.Name)
	if err != nil {
		return nil, err
	}
	h = h.Settled(of)
	all, err := s.versions.Files(ctx, h, h.Newest().Number, ring)
	if errors.Is(err, store.ErrLost) { // A retry won't help.
		err = nil
	}
	texts := map[string][]byte{}
	for _, f := range all {
		texts[strings.ToLower(f.Path)] = f.Data
	}
	return texts, err
}
