package arbiter

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/internal/view/copies"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

const (
	// membersEvery is how often the arbiter asks which members are up.
	membersEvery = 5 * time.Second
	// nodesFile has the known nodes, in Options.Data. So if all nodes restart and one doesn't start again, the others notice.
	nodesFile = "nodes.json"
)

// watchMembers reports to the state machine which nodes run a member of the bus.
func (a *Arbiter) watchMembers(ctx context.Context) {
	var short time.Time // since when copies are missing
	for sleep.For(ctx, ticker.Until(membersEvery)) {
		members, err := a.bus.AskMembers(ctx)
		if err != nil {
			continue // There is no connection, and the bus logs that.
		}
		short = a.reportCopies(members, short, time.Now())
		links := copies.LinksOf(members)
		in := trouble.Members{
			Here: map[string]string{}, Former: map[string]time.Time{}, Disks: disks(members),
			Hidden: links.Hidden, Behind: copies.Behind(members),
		}
		if len(links.Cuts) > 0 {
			in.Cut = "the nodes " + links.Sentence()
		}
		for _, m := range members {
			in.Here[m.Name] = ""
			maps.Copy(in.Former, m.Former)
			for _, l := range m.Listed {
				in.Listed = append(in.Listed, l.Addr)
			}
		}
		for _, m := range members {
			for _, l := range m.Listed {
				if _, here := in.Here[l.Name]; here {
					in.Here[l.Name] = l.Addr
				}
			}
		}
		a.putTrouble(ctx, in)
	}
}

// disks returns the problems of the members' disks. Each member tests its own, and nobody else can know.
func disks(members []bus.Member) map[string]trouble.Disk {
	out := map[string]trouble.Disk{}
	for _, m := range members {
		if m.Disk != nil {
			out[m.Name] = trouble.Disk{Urgent: m.Disk.Urgent, Why: m.Disk.Text, Quotes: troublecode.Fingerprint(*m.Disk)}
		}
	}
	return out
}

// recallNodes reads which nodes were known before the start.
func (a *Arbiter) recallNodes(ctx context.Context) {
	nodes, err := readNodes(a.data)
	if err != nil {
		a.log.Warn().Err(err).Msg("can't read the known nodes; a node that doesn't start again with this one won't be reported")
	}
	a.knownNodes = maps.Clone(nodes)
	for name := range a.bus.Former() {
		delete(nodes, name)
	}
	if len(nodes) > 0 {
		a.now = a.began
		a.applyTrouble(ctx, trouble.Expected{Nodes: nodes})
	}
}

// rememberNodes has the known nodes written if they have changed. Another goroutine does it, because the disk may be slow.
func (a *Arbiter) rememberNodes() {
	known := trouble.Known(a.troubles)
	if a.data == "" || maps.Equal(known, a.knownNodes) {
		return
	}
	select {
	case a.noting <- known:
		a.knownNodes = known
	default: // The last one is still being written.
	}
}

// writeNodesAsNoted writes what rememberNodes sends, until ctx ends. It retries failures: the disk may be full for a while.
func (a *Arbiter) writeNodesAsNoted(ctx context.Context) {
	var known map[string]string
	var again <-chan time.Time // nil: it is written
	for {
		select {
		case <-ctx.Done():
			return
		case known = <-a.noting:
		case <-again:
		}
		err := writeNodes(a.data, known)
		if err == nil || errors.Is(err, os.ErrNotExist) { // In the latter case, as in stayAlive.
			again = nil
			continue
		}
		if again == nil {
			a.log.Warn().Err(err).Msg("can't write the known nodes; a node that doesn't start again after a restart won't be reported")
		}
		again = time.After(aliveEvery)
	}
}

// maxAddr is the longest address of a member: a host's name, a colon and a port.
const maxAddr = events.MaxHostLen + len(":65535")

// readNodes reads what writeNodes wrote. Without a file it returns nothing. Names and addresses appear in mails to operators, so
// only short printable ones are accepted.
func readNodes(data string) (map[string]string, error) {
	if data == "" {
		return nil, nil
	}
	text, err := os.ReadFile(filepath.Join(data, nodesFile))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the known nodes: %w", err)
	}
	var nodes map[string]string
	if err := json.Unmarshal(text, &nodes); err != nil {
		return nil, fmt.Errorf("read the known nodes: %s: %w", filepath.Join(data, nodesFile), err)
	}
	maps.DeleteFunc(nodes, func(name, addr string) bool {
		return events.ValidateNode(name) != nil || addr != events.CleanText(addr, maxAddr) || strings.ContainsAny(addr, "\n\t")
	})
	return nodes, nil
}

// writeNodes writes the known nodes.
func writeNodes(data string, nodes map[string]string) error {
	text, err := json.Marshal(nodes)
	if err == nil {
		err = folder.Replace(filepath.Join(data, nodesFile), append(text, '\n'))
	}
	if err != nil {
		return fmt.Errorf("write the known nodes: %w", err)
	}
	return nil
}
