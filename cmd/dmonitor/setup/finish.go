package setup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// pager returns a node that has a page and a mailer.
func pager(p *plan.Plan) *plan.Place {
	return p.Nodes[max(slices.IndexFunc(p.Nodes, func(n *plan.Place) bool { return n.Service == plan.NodeUnit }), 0)]
}

// Advice returns what a running node says about the checks that a new site might not be able to run; empty if the plan adds none.
func (s *Setup) Advice(ctx context.Context, p *plan.Plan) string {
	at := slices.IndexFunc(p.Nodes, func(n *plan.Place) bool { return n.View != nil && len(n.View.Sources) > 0 })
	if at < 0 || !p.Grows() {
		return ""
	}
	a, _ := s.at(p.Nodes[at]).run(ctx, `tell advice timeout 30 dmonitor nodes advice`) // The plan is good without it.
	return printable(a["advice"])
}

// TestMail lets every node send a test to the recipients of the command line, since any node may have to notify them.
func (s *Setup) TestMail(ctx context.Context, p *plan.Plan) (rows []events.TrialRow, err error) {
	err = s.showing("Sending a test mail from each node", func() error {
		if p.Has(plan.WriteMail, plan.AddRecipient, plan.Restore, plan.RestoreData) {
			// A node tries only once a minute, so it must have the new files by then.
			if err := s.awaitFiles(ctx, p); err != nil {
				return err
			}
		}
		a, err := s.at(pager(p)).run(ctx, `{ dmonitor notify --test --json -- "$@" 2>&1 || true; } | say rows`, s.o.Notify...)
		if err == nil && json.Unmarshal([]byte(a["rows"]), &rows) != nil {
			return errors.New(printable(a["rows"]))
		}
		return err
	})
	// An earlier run has just sent these.
	return slices.DeleteFunc(rows, func(r events.TrialRow) bool { return r.TooSoon }), err
}

// awaitFiles gives the nodes the time to read and share a change. They say nothing when they have.
func (s *Setup) awaitFiles(ctx context.Context, p *plan.Plan) error {
	return await(ctx, steadily(5*time.Second, func() error {
		_, err := s.state(ctx, pager(p))
		return err
	}))
}

// ErrNoPerson means that the cluster has people, and none with the name that setup has guessed.
var ErrNoPerson = errors.New("no such person")

// Login returns a link that logs in, and the command that makes it work from here if the page is on the node's loopback address.
func (s *Setup) Login(ctx context.Context, p *plan.Plan) (link, tunnel string, err error) {
	m := s.at(pager(p))
	name := "admin"
	if m.login != "" && m.login != "root" {
		name = m.login
	} else if len(s.o.Notify) > 0 {
		name, _, _ = strings.Cut(s.o.Notify[0], "@")
	}
	a, err := m.run(ctx, `link=$(dmonitor login -- "$1"); printf %s "$link" | say link`, proc.NodeName(name))
	if causeOf(err) == NoPerson {
		return "", "", ErrNoPerson
	}
	if err != nil {
		return "", "", err
	}
	link = printable(a["link"])
	u, err := url.Parse(link)
	if err != nil {
		return "", "", errors.New("dmonitor login printed no link")
	}
	if ip, _ := netip.ParseAddr(u.Hostname()); ip.IsLoopback() || u.Hostname() == "localhost" {
		tunnel = fmt.Sprintf("ssh -N -L %s:%s ", u.Port(), u.Host)
		if m.port != "" {
			tunnel += "-p " + m.port + " "
		}
		tunnel += m.fromOutside()
	}
	return link, tunnel, nil
}

// State says how the cluster does after a failure; nothing if it works neither now nor did before.
func (s *Setup) State(ctx context.Context, p *plan.Plan) string {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	states := make([]state, len(p.Nodes))
	each(p.Nodes, func(n *plan.Place) { // All at once, so that a lost machine doesn't use up the time of the others.
		now, err := s.state(ctx, n)
		if err != nil {
			now.View = nil
		}
		states[slices.Index(p.Nodes, n)] = now
	})
	return verdict(p, states)
}

func verdict(p *plan.Plan, states []state) string {
	out := 0
	for _, now := range states {
		if up := now.up(nil); len(up) > 0 {
			return fmt.Sprintf("the cluster works, with %d of %s: %s", len(up), events.Count(len(p.List), "node"), strings.Join(up, ", "))
		}
		if now.out {
			out++
		}
	}
	switch {
	case !slices.ContainsFunc(p.Nodes, func(n *plan.Place) bool { return n.View != nil && n.View.Trouble == "" }):
		return ""
	case out < len(p.List)+len(p.Leaving):
		return "setup can't tell whether the cluster works; \"dmonitor status\" on a node says it"
	default:
		return "no node answers with a majority now. Without one nothing is stored, but two nodes that reach each other still notify people"
	}
}
