package confdir

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Names in the directory.
const (
	HostsDir   = "hosts.d"
	GroupsDir  = "groups.d"
	AlertDir   = "alert.d"
	OnCallDir  = "oncall.d"
	RevokedDir = "revoked.d"
	SecretsDir = "secrets.d"
	PeopleDir  = "people.d"
	LoginFile  = "login.yaml"
	NodesFile  = "nodes.txt"
)

// topNames are all of them.
var topNames = []string{HostsDir, GroupsDir, StatusDir, AlertDir, OnCallDir, RevokedDir, SecretsDir, PeopleDir, InboundDir, LoginFile, ClusterFile, EditorsFile, NodesFile}

// Snapshot is the content of the directory.
type Snapshot struct {
	Checks     []events.Definition               // by host, then test; also those that hosts have from their groups
	Hosts      []events.HostFile                 // by host; only hosts with a file of their own, or in a group
	Off        []events.OffCheck                 // by host, then test: the files that switch a check off
	Groups     []Group                           // by name; what Checks and Hosts have from groups is made of them
	Pages      []events.StatusPage               // by name
	Recipients []events.Recipient                // by address
	Settings   map[string]events.ChannelSettings // of channels, by the recipient's address; nil if there are none
	Rotas      []events.Rota                     // by name
	Revoked    []events.Revocation               // by kind, then name
	Secrets    []events.Secret                   // by name
	Values     map[string]events.SecretValue     // of Secrets; nil if there are none
	Logins     events.Logins                     // people.d and login.yaml, whose client secret is among Secrets
	Cluster    *events.Cluster                   // cluster.yaml, whose password is among Secrets; nil if there is none
	Inbound    []events.Inbound                  // by name
	Nodes      []string                          // "host:port" as net.JoinHostPort writes it, in the order of the file
	Blank      []string                          // the empty ones of ".", hosts.d, groups.d, alert.d, the folders of both, oncall.d, secrets.d and nodes.txt; see Vanished
}

// Empty reports whether the directory has no checks, groups, recipients, rotas, revocations, secrets and files about hosts.
func (s Snapshot) Empty() bool {
	return len(s.Checks)+len(s.Hosts)+len(s.Off)+len(s.Groups)+len(s.Pages)+len(s.Recipients)+len(s.Rotas)+len(s.Revoked)+len(s.Secrets) == 0 &&
		s.Logins.Empty() && s.Cluster == nil && len(s.Inbound) == 0
}

func (s *Snapshot) sort() {
	byCheck := func(a, b events.Definition) int { return a.Check.Compare(b.Check) }
	if !slices.IsSortedFunc(s.Checks, byCheck) { // Another snapshot may share them.
		s.Checks = slices.SortedFunc(slices.Values(s.Checks), byCheck)
	}
	slices.SortFunc(s.Hosts, func(a, b events.HostFile) int { return strings.Compare(a.Host, b.Host) })
	slices.SortFunc(s.Off, func(a, b events.OffCheck) int { return a.Check.Compare(b.Check) })
	slices.SortFunc(s.Groups, func(a, b Group) int { return strings.Compare(a.Name, b.Name) })
	slices.SortFunc(s.Recipients, func(a, b events.Recipient) int { return strings.Compare(a.Address, b.Address) })
	slices.SortFunc(s.Rotas, func(a, b events.Rota) int { return strings.Compare(a.Name, b.Name) })
	slices.SortFunc(s.Secrets, func(a, b events.Secret) int { return strings.Compare(a.Name, b.Name) })
	slices.SortFunc(s.Revoked, func(a, b events.Revocation) int {
		return cmp.Or(strings.Compare(string(a.Kind), string(b.Kind)), strings.Compare(a.Name, b.Name))
	})
}

// Defaults are used where files have no value. A zero field stands for the default of package events.
type Defaults struct {
	Interval time.Duration
	Timeout  time.Duration
	Agree    int
	Remind   time.Duration // negative: never
	Zone     string        // time zone of maintenance windows without one, such as Europe/Berlin; empty: UTC
	Programs Programs      // runs the programs that list the hosts of groups; nil: these lists aren't known

	AutoAgree bool // a check needs only one site if no other known site may run it
}

// Off means that people are never reminded, in a check's file and in DMONITOR_REMIND.
const Off = "off"

// Validate returns nil if an empty check file would be valid with these defaults.
func (d Defaults) Validate() error {
	def := d.definition(events.Check{Host: "localhost", Test: "ping"}, time.Time{})
	if err := def.Validate(); err != nil {
		return fmt.Errorf("defaults of checks: %w", err)
	}
	return nil
}

func (d Defaults) filled() Defaults {
	return Defaults{
		Interval: cmp.Or(d.Interval, events.DefaultInterval),
		Timeout:  cmp.Or(d.Timeout, events.DefaultTimeout),
		Agree:    cmp.Or(d.Agree, events.DefaultAgree),
		Remind:   max(cmp.Or(d.Remind, events.DefaultRemind), 0),

		AutoAgree: d.AutoAgree,
	}
}

// definition returns the check of an empty file.
func (d Defaults) definition(c events.Check, edited time.Time) events.Definition {
	d = d.filled()
	return events.Definition{
		Check: c, Plugin: c.Test, Timeout: events.Millis(min(d.Timeout, d.Interval)),
		Interval: events.Millis(d.Interval),
		Agree:    d.Agree,
		Remind:   events.Millis(d.Remind),
		Edited:   edited,

		AutoAgree: d.AutoAgree,
	}
}

// Keep restores the last valid content of bad files: it takes everything from old that is in a file with a problem and not
// in fresh, and the nodes if nodes.txt is bad. Everything else is from fresh, so a file that was removed is gone. Keep
// changes neither snapshot.
func Keep(old, fresh Snapshot, problems Problems) Snapshot {
	kept := Snapshot{
		Checks:     ownChecks(fresh.Checks),
		Hosts:      ownHosts(fresh.Hosts),
		Off:        slices.Clone(fresh.Off),
		Groups:     keepGroups(old.Groups, fresh.Groups, problems),
		Pages:      keepPages(old.Pages, fresh.Pages, problems),
		Inbound:    keepInbound(old.Inbound, fresh.Inbound, problems),
		Recipients: slices.Clone(fresh.Recipients),
		Settings:   maps.Clone(fresh.Settings),
		Rotas:      slices.Clone(fresh.Rotas),
		Revoked:    slices.Clone(fresh.Revoked),
		Secrets:    slices.Clone(fresh.Secrets),
		Values:     maps.Clone(fresh.Values),
		Nodes:      slices.Clone(fresh.Nodes),
		Blank:      slices.Clone(fresh.Blank),
	}
	kept.keepLogins(old, fresh, problems)
	kept.keepCluster(old, fresh, problems)
	if len(problems) == 0 {
		kept.expand(nil)
		kept.sort()
		return kept
	}
	checks := map[events.Check]bool{}
	for _, d := range kept.Checks {
		checks[d.Check] = true
	}
	for _, o := range kept.Off {
		checks[o.Check] = true
	}
	for _, d := range ownChecks(old.Checks) {
		if !checks[d.Check] && problems.Cover(checkFile(d.Check)) {
			kept.Checks = append(kept.Checks, d)
		}
	}
	for _, o := range old.Off {
		if !checks[o.Check] && problems.Cover(checkFile(o.Check)) {
			kept.Off = append(kept.Off, o)
		}
	}
	kept.Hosts = keepHosts(ownHosts(old.Hosts), kept.Hosts, problems)
	kept.expand(problems.unsure(old.Checks))
	addresses := map[string]bool{}
	for _, r := range fresh.Recipients {
		addresses[r.Address] = true
	}
	for _, r := range old.Recipients {
		if !addresses[r.Address] && problems.Cover(recipientFile(r.Address)) {
			kept.Recipients = append(kept.Recipients, r)
			if settings, ok := old.Settings[r.Address]; ok {
				if kept.Settings == nil {
					kept.Settings = map[string]events.ChannelSettings{}
				}
				kept.Settings[r.Address] = settings
			}
		}
	}
	for _, r := range old.Rotas {
		if !slices.ContainsFunc(fresh.Rotas, func(f events.Rota) bool { return f.Name == r.Name }) && problems.Cover(rotaFile(r.Name)) {
			kept.Rotas = append(kept.Rotas, r)
		}
	}
	revoked := map[string]bool{}
	for _, r := range fresh.Revoked {
		revoked[r.String()] = true
	}
	for _, r := range old.Revoked {
		if !revoked[r.String()] && problems.Cover(RevokedDir+"/"+r.String()) {
			kept.Revoked = append(kept.Revoked, r)
		}
	}
	kept.keepSecrets(old, problems)
	if problems.Cover(NodesFile) {
		kept.Nodes = slices.Clone(old.Nodes)
	}
	kept.sort()
	return kept
}

// keepHosts is Keep for the files about hosts. Each of a host's two files may be bad by itself.
func keepHosts(old, fresh []events.HostFile, problems Problems) []events.HostFile {
	at := make(map[string]int, len(fresh))
	for i := range fresh {
		at[fresh[i].Host] = i
	}
	for _, was := range old {
		about := !was.Edited.IsZero() && problems.Cover(hostFile(was.Host, HostFile))
		planned := !was.Planned.IsZero() && problems.Cover(hostFile(was.Host, MaintenanceFile))
		if !about && !planned {
			continue
		}
		i, ok := at[was.Host]
		if !ok {
			i, at[was.Host], fresh = len(fresh), len(fresh), append(fresh, events.HostFile{Host: was.Host})
		}
		now := fresh[i]
		if about && now.Edited.IsZero() {
			fresh[i] = was
			fresh[i].Windows, fresh[i].Planned = now.Windows, now.Planned
		}
		if planned && now.Planned.IsZero() {
			fresh[i].Windows, fresh[i].Planned = was.Windows, was.Planned
		}
	}
	return fresh
}

func checkFile(c events.Check) string { return HostsDir + "/" + c.Host + "/" + c.Test }

func recipientFile(address string) string { return AlertDir + "/" + address }

func rotaFile(name string) string { return OnCallDir + "/" + name }

// Duration formats a duration as people write it in a file: "1m" instead of "1m0s".
func Duration(d time.Duration) string { return setting.Duration(d) }
