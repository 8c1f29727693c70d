package bus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// BackupInfo describes a backup.
type BackupInfo struct {
	Time    time.Time `json:"time"` // when it began
	Streams []string  `json:"streams"`
	Nodes   []string  `json:"nodes"`            // whose configuration it has
	Single  string    `json:"single,omitempty"` // the node's name, if it was the only one
	Key     string    `json:"key,omitempty"`    // the fingerprint of the key that the sealed messages need; empty: there are none

	WithoutHour int `json:"without_hour,omitempty"` // checks whose statistics of the current hour no arbiter sent
}

// ErrNeedsKey is returned by WriteBackup for a connection with lesser credentials than a node's.
var ErrNeedsKey = errors.New("a backup needs the cluster key or a node's credentials")

// WriteBackup writes everything that the running cluster has stored: each stream that the server has on disk, also those that this
// version doesn't know, and the statistics that only the arbiters have so far.
func (b *Bus) WriteBackup(ctx context.Context, w io.Writer, secrecy Secrecy) (BackupInfo, error) {
	info := BackupInfo{Time: time.Now().UTC()}
	if b.kind != "" && b.kind != events.CredentialNode {
		return info, ErrNeedsKey
	}
	var err error
	if info.Streams, err = streamsAfterElection(ctx, b.js); err != nil {
		return info, err
	}
	contributions, err := b.Contributions(ctx)
	if err != nil {
		return info, err
	}
	for _, c := range contributions {
		if c.OfNode() {
			info.Nodes = append(info.Nodes, c.Node)
		}
	}
	if members, err := b.AskMembers(ctx); err == nil && len(members) == 1 && len(members[0].Listed) <= 1 {
		info.Single = members[0].Name
	}
	out := newFrameWriter(w)
	checks := events.Merge(contributions).Checks
	if err := writeHours(ctx, b, out, checks); err != nil {
		return info, err
	}
	info.WithoutHour = len(checks)
	seal := &sealer{Secrecy: secrecy}
	for _, name := range info.Streams {
		if err := writeStream(ctx, b, out, name, seal.edit); err != nil {
			return info, err
		}
	}
	info.Key = seal.usedID
	if err := out.json(frameAbout, info); err != nil {
		return info, err
	}
	return info, out.end()
}

// writeStream writes the snapshot of a stream. The error is ErrDamaged if the server has sent anything but one whole snapshot.
func writeStream(ctx context.Context, b *Bus, out *frameWriter, name string, edit embed.Edit) error {
	r := repack(name, edit, func(piece []byte) error { return out.frame(framePiece, piece) })
	err := snapshotWithRetry(ctx, b.stores, name, func(p packed) error { return out.json(frameStream, p) }, r.add)
	return cmp.Or(err, r.finish())
}

// electionWait is how long the members may need to elect a leader, if the first attempt fails.
const electionWait = 20 * time.Second

// streamsAfterElection is streamsToBackUp, but waits for an election. Only the leader of all members lists the streams, and that may still be
// missing when each log has one.
func streamsAfterElection(ctx context.Context, js jetstream.JetStream) ([]string, error) {
	noLeader := &jetstream.APIError{ErrorCode: 10008} // "JetStream system temporarily unavailable"
	until := time.Now().Add(electionWait)
	for {
		names, err := streamsToBackUp(ctx, js)
		if !errors.Is(err, noLeader) || time.Now().After(until) || !sleep.For(ctx, time.Second) {
			return names, err
		}
	}
}

// streamsToBackUp returns the names of the streams, in the order in which a notification passes through them. Streams change while
// they are written one after the other. In this order, the backup has no event without what became of it.
func streamsToBackUp(ctx context.Context, js jetstream.JetStream) ([]string, error) {
	if _, err := js.Stream(ctx, markerBucket); err != nil { // Without it, the cluster is still forming.
		return nil, fmt.Errorf("stream %s: %w", markerBucket, err)
	}
	all, err := carriedStreams(ctx, js)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, s := range all {
		names = append(names, s.Name)
	}
	order := []string{events.StreamNotices, events.StreamRecords, events.StreamRemarks, events.StreamDeliveries}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(slices.Index(order, a), slices.Index(order, b)) })
	return names, nil
}

// carriedStreams returns the streams of a server that are part of the history. It asks for each, because the server's own list leaves
// out those without a leader.
func carriedStreams(ctx context.Context, js jetstream.JetStream) (all []jetstream.StreamConfig, err error) {
	list := js.StreamNames(ctx)
	var names []string
	for name := range list.Name() {
		names = append(names, name)
	}
	if err := list.Err(); err != nil {
		return nil, fmt.Errorf("list the streams: %w", err)
	}
	for _, name := range names {
		s, err := js.Stream(ctx, name)
		if err != nil {
			return nil, fmt.Errorf("stream %s: %w", name, err)
		}
		if config := s.CachedInfo().Config; carried(config) {
			all = append(all, config)
		}
	}
	return all, nil
}

// withUnknown returns the streams of this version, and those of the past that it doesn't know.
func (p *past) withUnknown(ctx context.Context, known []jetstream.StreamConfig, members int) ([]jetstream.StreamConfig, error) {
	have, err := carriedStreams(ctx, p.js)
	for _, s := range have {
		if !slices.ContainsFunc(known, func(k jetstream.StreamConfig) bool { return k.Name == s.Name }) {
			s.Replicas = replicasFor(members)
			known = append(known, s)
		}
	}
	return known, err
}

// hourTries is how often a backup asks for the statistics of a check. A busy arbiter may not answer in time.
const hourTries = 3

// writeHours writes the statistics that the arbiters have in memory: those of this hour and the one before. It deletes the checks that
// it got an answer for.
func writeHours(ctx context.Context, b *Bus, out *frameWriter, checks map[events.Check]events.Definition) error {
	parts := map[string]*events.Summaries{}
	for range hourTries {
		err := b.HoursNow(ctx, slices.Collect(maps.Keys(checks)), func(s events.Summary) {
			part := &events.Summaries{Period: s.Period, Part: events.SummaryPart(s.Check), From: s.From}
			key := restoredSubject(part)
			parts[key] = cmp.Or(parts[key], part)
			parts[key].Checks = append(parts[key].Checks, s)
			delete(checks, s.Check)
		})
		if err != nil {
			return err
		}
	}
	for _, part := range parts {
		data, err := events.Encode(part)
		if err == nil {
			err = out.frame(frameHour, data)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
