package source

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// No node reads the files of an applied or old source again. So what an earlier release didn't take from them is added from the stored texts.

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
		all, err := s.bus.Sources(ctx)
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
