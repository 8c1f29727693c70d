package setup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
)

// Network is what a test between the machines has shown.
type Network struct {
	Blocked   []string // missing firewall rules
	Warnings  []string
	RoundTrip time.Duration // the longest
}

// Network tests the ports in all directions, the round trips and the clocks, before the plan is carried out. It changes nothing.
func (s *Setup) Network(ctx context.Context, p *plan.Plan) (n Network, err error) {
	paths := p.Paths()
	if len(paths) == 0 {
		return n, nil
	}
	s.o.Progress("Testing ports, round trips and clocks")
	if err := s.reach(ctx, paths); err != nil {
		return n, err
	}
	n.Blocked = plan.Blocked(paths, false)
	n.RoundTrip, n.Warnings = plan.Slow(paths)
	var clocks []plan.Clock
	for _, m := range slices.Concat(p.Nodes, p.Probers) {
		if slices.ContainsFunc(paths, func(path plan.Path) bool { return path.From == m && path.Answer == plan.Untested }) {
			n.Warnings = append(n.Warnings, "setup can't test the ports from "+m.Name+", because bash is missing there")
		}
		asked := time.Now()
		a, err := s.at(m).run(ctx, "tell now date +%s.%N")
		if err != nil {
			return n, fmt.Errorf("read the clock of %s: %w", m.Name, err)
		}
		theirs := time.Unix(0, 0).Add(seconds(a.line("now")))
		clocks = append(clocks, plan.Clock{Of: m.Name, Least: time.Until(theirs), Most: theirs.Sub(asked)})
	}
	n.Warnings = append(n.Warnings, plan.Skewed(clocks)...)
	return n, nil
}

func seconds(text string) time.Duration {
	d, _ := time.ParseDuration(strings.TrimSuffix(text, ".N") + "s") // Zero stands for "not known". Some dates have no %N.
	return d
}

// reach fills in the results of paths.
func (s *Setup) reach(ctx context.Context, paths []plan.Path) error {
	from := map[*plan.Place][]*plan.Path{}
	var machines []*plan.Place
	for i, p := range paths {
		from[p.From] = append(from[p.From], &paths[i])
		if len(from[p.From]) == 1 {
			machines = append(machines, p.From)
		}
	}
	errs := make([]error, len(machines))
	each(machines, func(m *plan.Place) {
		var args []string
		for _, p := range from[m] {
			args = append(args, plan.Host(p.Address), plan.Port(p.Address))
		}
		a, err := s.at(m).run(ctx, script("reach"), args...)
		if err != nil {
			errs[slices.Index(machines, m)] = fmt.Errorf("test the ports from %s: %w", m.Name, err)
		}
		for i, p := range from[m] {
			readPath(p, a[strconv.Itoa(i)])
		}
	})
	return errors.Join(errs...)
}

// readPath reads what reach.sh says about one path.
func readPath(p *plan.Path, text string) {
	first, rest, _ := strings.Cut(printable(text), "\n")
	result, ip, _ := strings.Cut(first, " ")
	p.Answer, p.IP, p.RoundTrip = plan.Answer(result), ip, 0
	for line := range strings.Lines(rest) {
		if f := strings.Fields(line); len(f) == 3 {
			if took := seconds(f[2]) - seconds(f[1]); took > 0 && (p.RoundTrip == 0 || took < p.RoundTrip) {
				p.RoundTrip = took
			}
		}
	}
}

// awaitPorts tests the paths now that the nodes run. A node that is just starting again refuses for a moment.
func (s *Setup) awaitPorts(ctx context.Context, paths []plan.Path) error {
	for end := time.Now().Add(2 * remind); ; {
		if err := s.reach(ctx, paths); err != nil {
			return err
		}
		blocked := plan.Blocked(paths, true)
		if len(blocked) == 0 {
			return nil
		}
		if time.Now().After(end) {
			return errors.New(strings.Join(blocked, "\n"))
		}
		if !sleep.For(ctx, time.Second) {
			return ctx.Err()
		}
	}
}
