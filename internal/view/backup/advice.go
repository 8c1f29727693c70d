package backup

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A Need is a cluster key, and the sources whose secrets and files can't be read without it.
type Need struct {
	Key     string
	Sources []string
	Pages   []string // the status pages whose subscribers need it
	Sent    bool     // the headers, bodies and queries of checks need it
}

// String says what the backup needs.
func (n Need) String() string {
	var what []string
	if len(n.Sources) > 0 {
		what = append(what, "the secrets and files of "+strings.Join(n.Sources, ", "))
	}
	if len(n.Pages) > 0 {
		what = append(what, "the subscribers of "+strings.Join(n.Pages, ", "))
	}
	if n.Sent {
		what = append(what, "the checks with headers, a body or a query")
	}
	return fmt.Sprintf("the backup needs the cluster key %s for %s", n.Key, strings.Join(what, " and for "))
}

// Needs compares the backup with the keys of a file, of which the first is in use. It returns the needed keys that the file lacks, and
// those that it has in a later line.
func (c Contents) Needs(have []string) (missing, older []Need) {
	sources := map[string][]string{}
	for _, s := range c.Sources {
		for _, id := range s.Keys {
			sources[id] = append(sources[id], s.Name)
		}
	}
	pages := map[string][]string{}
	for _, page := range slices.Sorted(maps.Keys(c.Lists)) {
		id := c.Lists[page]
		pages[id] = append(pages[id], page)
	}
	ids := slices.AppendSeq(slices.Collect(maps.Keys(sources)), maps.Keys(pages))
	if c.Sent != "" && !slices.Contains(have, c.Sent) { // Only the restore needs it, so it is no reason to keep an older key.
		ids = append(ids, c.Sent)
	}
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		switch line := slices.Index(have, id); {
		case line < 0:
			missing = append(missing, Need{id, sources[id], pages[id], id == c.Sent})
		case line > 0:
			older = append(older, Need{id, sources[id], pages[id], false})
		}
	}
	return missing, older
}

// KeyAdvice returns what people must do about the keys that the backup needs, if they have a file with some keys.
func (c Contents) KeyAdvice(have []string) (todo []string) {
	missing, older := c.Needs(have)
	for _, n := range missing {
		if len(have) == 0 {
			todo = append(todo, "put back cluster.key on every node: "+n.String())
			continue
		}
		todo = append(todo, fmt.Sprintf("add the older key to cluster.key on every node, as the second line: %s, and cluster.key has only %s",
			n, strings.Join(have, ", ")))
	}
	for _, n := range older {
		todo = append(todo, fmt.Sprintf("keep the older key in cluster.key while dmonitor status says \"keep the old line\": %s", n))
	}
	return todo
}

// ApplyAdvice names the applied sources. A restore takes back each later commit, such as one that has removed a colleague.
func (c Contents) ApplyAdvice(have []string) (todo []string) {
	unknown := func(id string) bool { return !slices.Contains(have, id) }
	for _, s := range c.Sources {
		if s.Kind != events.SourceApplied {
			continue
		}
		text := fmt.Sprintf("apply the source %s again: the backup has version %d of %s, and lacks every later change",
			s.Name, s.Version, view.Moment(s.Changed))
		if len(have) > 0 && slices.ContainsFunc(s.Keys, unknown) {
			text += ". Without the older key, its channels and secrets don't work until then"
		}
		todo = append(todo, text)
	}
	return todo
}

// RevokeAdvice says that a restore takes back later revocations. A cluster without a key has no credentials.
func (c Contents) RevokeAdvice(have []string) []string {
	needed, _ := c.Needs(nil)
	if len(have) == 0 && len(needed) == 0 {
		return nil
	}
	return []string{"revoke the credentials and tokens that you have revoked since the backup, because they are valid again: dmonitor creds revoke KIND NAME"}
}

// ListAdvice names the status pages with a list. A restore brings back the people who have left it.
func (c Contents) ListAdvice() (todo []string) {
	for _, page := range slices.Sorted(maps.Keys(c.Lists)) {
		todo = append(todo, fmt.Sprintf("remove the subscribers who have left since the backup: dmonitor subscribers %s --remove ADDRESS", page))
	}
	return todo
}

// ProberAdvice names the remote probers. The variable that lets them in is in no backup, and restored nodes don't miss them.
func (c Contents) ProberAdvice() []string {
	if len(c.Probers) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("connect the remote probers again (%s): set DMONITOR_CLIENT_LISTEN=:4222 on every node, and see whether dmonitor nodes lists them",
		strings.Join(c.Probers, ", "))}
}

// mostNames is how many files one sentence names.
const mostNames = 10

// FileAdvice names the files of nodes that the backup doesn't have.
func (c Contents) FileAdvice() (todo []string) {
	for _, s := range c.Sources {
		if s.Kind != events.SourceNode {
			continue
		}
		if s.NoFiles != "" && s.Checks+s.Recipients > 0 {
			todo = append(todo, fmt.Sprintf("write the files of %s again: they are in force, but the backup lacks them, because %s", s.Name, s.NoFiles))
		}
		var names []string
		for _, f := range s.Stored {
			if f.Omitted != "" {
				names = append(names, files.Printable(f.Path))
			}
		}
		if len(names) > 0 {
			todo = append(todo, fmt.Sprintf("put back these files of %s, which no backup has: %s", s.Name, phrase.Few(names, mostNames)))
		}
	}
	return todo
}

// SettingsAdvice says what the nodes may have had in their variables, and what doesn't work without that.
func (c Contents) SettingsAdvice() (todo []string) {
	cluster := c.Catalog.Cluster
	if cluster == nil {
		cluster = &events.Cluster{}
	}
	if cluster.SMTPURL == "" {
		todo = append(todo, "name the mail server, if it isn't localhost: the backup has no smtp_url in cluster.yaml")
	}
	if c.hasReporters() && cluster.PublicListen == "" && cluster.HTTPS == nil {
		todo = append(todo, "open the port to which jobs and senders of alerts report: the backup has no public_listen in cluster.yaml")
	}
	return append(todo, "put back what you had in /etc/default/dmonitor, and switch on dmonitor-backup.timer: a backup has neither")
}

// hasReporters reports whether jobs or other tools send requests to the nodes.
func (c Contents) hasReporters() bool {
	for _, d := range c.Catalog.Checks {
		if d.Plugin == events.BeatPlugin {
			return true
		}
	}
	return len(c.Catalog.Inbound) > 0
}
