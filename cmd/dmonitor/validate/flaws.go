package validate

import (
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// notesOnFlaws lists what can never work, judged by the merged configuration, or else by this folder alone. It is valid: other sources may
// change, and remote probers stand in no list. What is among the problems already is left out. A folder without nodes.txt, such
// as an import, is judged by the nodes of the installed one.
func notesOnFlaws(ask Ask, s confdir.Snapshot, m *mergedFolder, e *proc.Env, installed string, problems confdir.Problems) (notes []string) {
	nodes := s.Nodes
	if len(e.Nodes) > 0 {
		nodes = e.Nodes
	} else if len(nodes) == 0 && installed != e.Config {
		if text, err := os.ReadFile(filepath.Join(installed, confdir.NodesFile)); err == nil {
			nodes, _ = confdir.ParseNodes(confdir.NodesFile, text)
		}
	}
	catalog := s.Catalog(e.Node)
	names, sites := namesOfNodes(nodes, e.Node), max(1, len(nodes))
	if m != nil {
		if catalog = m.next; m.live && needsOthers(catalog, names, sites) {
			known := knownNodes(ask)
			sites = max(sites, len(known))
			if names != nil {
				names = slices.Compact(slices.Sorted(slices.Values(append(names, known...))))
			}
		}
	}
	catalog.Secrets = namedSecrets(s, m, e, installed).Catalog.Secrets
	flaws := slices.Concat(
		source.OrphanedChecks(catalog), source.OrphanedSenders(catalog), confdir.Flaws(catalog, names, sites), confdir.FlawsOnCall(catalog, time.Now()),
		source.UnwarnedSenders(catalog), source.UnwarnedChecks(catalog), source.LongWaits(catalog),
	)
	for _, p := range flaws {
		if strings.HasPrefix(p.File, confdir.SecretsDir) && slices.ContainsFunc(catalog.FileConflicts, func(c events.FileConflict) bool { return c.File == p.File }) {
			continue // It is among the conflicts.
		}
		if m != nil && !exists(filepath.Join(e.Config, p.File)) && !strings.HasSuffix(p.File, source.OfPage) {
			p.Message += " (the file is in another source)"
		}
		if !slices.ContainsFunc(problems, func(known confdir.Problem) bool { return strings.HasPrefix(p.Message, known.Message) }) {
			notes = append(notes, p.String())
		}
	}
	var inForce *events.Catalog
	if m != nil {
		inForce = &m.now
	}
	notes = append(notes, notesOnDoubles(inForce, &catalog, time.Now())...)
	notes = append(notes, access.StillAdmitted(e.Data, catalog.Logins, time.Now())...)
	if slices.Contains(s.Blank, confdir.NodesFile) {
		notes = append(notes, confdir.NodesFile+": the file is empty, so a node of a cluster uses its previous list. Copy the file from another node, or remove it")
	}
	return notes
}

// needsOthers reports whether a check names a node that nodes.txt lacks, or needs more nodes than it lists. They may be remote probers.
func needsOthers(c events.Catalog, names []string, sites int) bool {
	for _, d := range c.Checks {
		if d.Agree > sites || names != nil && slices.ContainsFunc(d.Nodes, func(n string) bool { return !slices.Contains(names, n) }) {
			return true
		}
	}
	return false
}

// namesOfNodes lists what the nodes in nodes.txt may be called: as their hosts, or as the first part of the hosts' names. It returns nil if
// an address doesn't contain the name.
func namesOfNodes(nodes []string, self string) []string {
	names := []string{self}
	for _, n := range nodes {
		host, _, err := net.SplitHostPort(n)
		if _, ip := netip.ParseAddr(host); err != nil || ip == nil {
			return nil
		}
		short, _, dots := strings.Cut(host, ".")
		names = append(names, proc.NodeName(short))
		if dots {
			names = append(names, proc.NodeName(host))
		}
	}
	return names
}
