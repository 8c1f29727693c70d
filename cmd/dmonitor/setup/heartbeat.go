package setup

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
)

const heartbeatByName = "{{secret.heartbeat}}"

// whyHeartbeat comes before the question.
const whyHeartbeat = `
No node can notify you that all nodes are down, or that an outage has reached nobody. An outside service can: each node requests its
address every minute, and the service calls you when the requests stop.`

// AskForHeartbeat asks for the address of the outgoing heartbeat, if there is a terminal and the cluster has none. It returns the plan
// with the answer.
func (s *Setup) AskForHeartbeat(p *plan.Plan) (*plan.Plan, error) {
	if !p.LacksHeartbeat || s.o.Ask == nil {
		return p, nil
	}
	s.o.Progress(whyHeartbeat)
	for {
		answer, err := s.o.Ask("Address for this heartbeat (not shown; Enter for none):")
		address := strings.TrimSpace(answer)
		if err != nil || address == "" {
			return p, err
		}
		if err := setting.ValidateHeartbeat(address); err != nil {
			s.o.Progress(err.Error())
			continue
		}
		s.o.Heartbeat = address
		s.want.Heartbeat = true
		return plan.Make(s.seen(), s.want)
	}
}

// readHeartbeat compares a machine's heartbeat_url with the wanted address.
func (m *machine) readHeartbeat(written, wanted string) {
	m.HasHeartbeat = written != ""
	if m.HasHeartbeat && written != heartbeatByName {
		m.heartbeat = written
	}
	m.SameHeartbeat = m.HasHeartbeat && wanted != "" && m.heartbeat == wanted
}

// isClusterHeartbeat reports whether an address is the wanted one, or one that a node has.
func (s *Setup) isClusterHeartbeat(address string) bool {
	if address == "" {
		return false
	}
	hasIt := func(m *machine) bool {
		return m.Role == plan.Node && (m.heartbeat == address || m.Env[plan.HeartbeatVar] == address)
	}
	return address == s.o.Heartbeat || slices.ContainsFunc(s.machines, hasIt)
}

// withHeartbeat edits cluster.yaml. The file names the address, and doesn't have it.
func withHeartbeat(text string) string {
	return withLine(text, "heartbeat_url:", "heartbeat_url: "+strconv.Quote(heartbeatByName)+"\n")
}

func (s *Setup) writeHeartbeat(ctx context.Context, m *machine) error {
	a, err := m.run(ctx, `file text $etc/cluster.yaml`)
	if err != nil {
		return err
	}
	_, err = m.run(ctx, script("heartbeat"), s.o.Heartbeat, withHeartbeat(a["text"]))
	return err
}
