package setup

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
)

// relay shows what a command has printed on a machine.
func (s *Setup) relay(out string) {
	for line := range strings.Lines(printable(out)) {
		s.o.Progress("  " + strings.TrimRight(line, "\n"))
	}
}

// restore waits for the source first: a replaced node publishes its old files under a new name when it has joined.
func (s *Setup) restore(ctx context.Context, m *machine, source string) error {
	err := await(ctx, func() error {
		a, err := m.run(ctx, `echo '{}' | say nodes; tell sources dmonitor config list --json`)
		if err == nil && !slices.ContainsFunc(readView(a).Sources, func(s plan.Source) bool { return s.Name == source }) {
			return errors.New("dmonitor config list doesn't show " + source)
		}
		return err
	})
	if err != nil {
		return err
	}
	a, err := m.run(ctx, `out=$(dmonitor config restore --to $etc -- "$1"); printf %s "$out" | say out`, source)
	s.relay(a["out"])
	return err
}

// copyFiles brings the files of a source from a running node to a machine that can't ask the cluster yet.
func (s *Setup) copyFiles(ctx context.Context, to, from *machine, source string) error {
	a, err := from.run(ctx, script("pack"), source)
	if err != nil {
		return fmt.Errorf("read them on %s: %w", from.host, err)
	}
	sum := fmt.Sprintf("%x", sha256.Sum256([]byte(a["tar"])))
	if _, err := to.send(ctx, strings.NewReader(a["tar"]), script("unpack"), sum); err != nil {
		return err
	}
	s.relay(a["out"])
	return nil
}

// writeBeatSecret asks the cluster first: it may not have answered when the plan was made, or somebody has applied a folder since.
func (s *Setup) writeBeatSecret(ctx context.Context, m *machine) error {
	var sources []plan.Source
	err := await(ctx, func() error {
		a, err := m.run(ctx, `view; tell sources timeout 30 dmonitor config list --json`)
		if err != nil {
			return err
		}
		v := readView(a)
		if v == nil || v.Trouble != "" {
			return errors.New("the node has no majority, so it can't tell whether another source has that file")
		}
		if v.Sources == nil {
			return errors.New("dmonitor config list gives no answer; run it there to see why")
		}
		sources = v.Sources
		return nil
	})
	if err != nil {
		return err
	}
	if plan.MayHaveBeatSecret(sources) {
		s.o.Progress("  not created, because a source may have it")
		return nil
	}
	// The command refuses to replace a secret that was lost. The cluster works all the same, so setup goes on.
	a, err := m.run(ctx, `{ dmonitor config create-ping 2>&1 </dev/null || true; } | say out`)
	s.relay(a["out"])
	return err
}
