package confdir

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Vanished reports folders that are suddenly empty, although they had many files: a disk may not be mounted, or a copy may have failed,
// and that must not end the monitoring. A single host or recipient may have been removed, and a single rota that nothing uses. After such a problem, Keep leaves the old
// content in force. To remove everything on purpose, people leave any file behind, such as ".empty".
// The folder of one channel may become empty: a team has stopped using that channel.
func Vanished(old, fresh Snapshot) (problems Problems) {
	report := func(dir, what string) {
		problems = append(problems, Problem{
			File: dir, Message: fmt.Sprintf("is empty, and had %s; they stay in force", what),
			Remedy: "is the disk mounted? To remove them on purpose, create a file named .empty there",
		})
	}
	hosts, grouped := map[string]bool{}, map[string]bool{}
	for _, g := range old.Groups {
		for _, h := range g.Hosts {
			grouped[h] = true
		}
		if dir := path.Join(GroupsDir, g.Name); slices.Contains(fresh.Blank, dir) && len(g.Hosts) > 1 {
			report(dir, events.Count(len(g.Hosts), "host"))
		}
	}
	for _, d := range ownChecks(old.Checks) {
		hosts[d.Host] = true
	}
	switch {
	case slices.Contains(fresh.Blank, ".") && len(hosts)+len(grouped)+len(old.Recipients) > 1:
		maps.Copy(hosts, grouped)
		report(".", events.Count(len(hosts), "host")+" and "+events.Count(len(old.Recipients), "recipient"))
	case slices.Contains(fresh.Blank, HostsDir) && len(hosts) > 1:
		report(HostsDir, events.Count(len(hosts), "host"))
	}
	if slices.Contains(fresh.Blank, GroupsDir) && len(grouped) > 1 {
		report(GroupsDir, events.Count(len(grouped), "host"))
	}
	if slices.Contains(fresh.Blank, AlertDir) && len(old.Recipients) > 1 {
		report(AlertDir, events.Count(len(old.Recipients), "recipient"))
	}
	if slices.Contains(fresh.Blank, SecretsDir) && len(old.Secrets) > 1 {
		report(SecretsDir, events.Count(len(old.Secrets), "secret"))
	}
	if slices.Contains(fresh.Blank, StatusDir) && len(old.Pages) > 1 {
		report(StatusDir, events.Count(len(old.Pages), "status page"))
	}
	if slices.Contains(fresh.Blank, InboundDir) && len(old.Inbound) > 1 {
		report(InboundDir, events.Count(len(old.Inbound), "sender"))
	}
	c := events.Merge([]events.Contribution{{Checks: fresh.Checks, Recipients: fresh.Recipients, Inbound: fresh.Inbound, Rotas: old.Rotas}})
	used := oncall.UsedRotas(&c)
	inUse := func(r events.Rota) bool {
		isItsFile := func(file events.Recipient) bool { return strings.EqualFold(events.RotaOf(file.Address), r.Name) }
		return slices.Contains(used, strings.ToLower(r.Name)) || slices.ContainsFunc(fresh.Recipients, isItsFile) // Another source may name it.
	}
	if slices.Contains(fresh.Blank, OnCallDir) && (len(old.Rotas) > 1 || slices.ContainsFunc(old.Rotas, inUse)) {
		report(OnCallDir, events.Count(len(old.Rotas), "rota"))
	}
	return problems
}
