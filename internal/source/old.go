package source

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Nothing leaves the configuration unless somebody removed it. If a node finds a contribution under its name that its folder didn't
// publish, it sets that contribution aside as an old source before it publishes its own. The old source stays in force until live sources
// have all of it, or somebody drops it.

// Needed reports whether something would be lost without a contribution: the others lack one of its files, or have only an older copy that
// says something else.
func Needed(c events.Contribution, others ...events.Contribution) bool {
	theirs := indexOf(others...)
	// Revocations and lists have no time of editing, and a newer cluster.yaml may lack one half of this one.
	newer := len(c.Revoked)+len(c.Lists) > 0 || c.Cluster != nil
	for file, edited := range Paths(&c) {
		at, ok := theirs.edited(file)
		if !ok {
			return true
		}
		newer = newer || edited.After(at)
	}
	if !newer {
		return false
	}
	c.Node = "~" // It sorts last, so it loses a tie.
	return !change.Between(events.Merge(append([]events.Contribution{c}, others...)), events.Merge(others), c.Time).Empty()
}

// SetAside returns a contribution as an old source. Its key is the same at each attempt. Taken are the names of all sources, also of the
// dropped ones.
func SetAside(c events.Contribution, taken []string, now time.Time) events.Contribution {
	name := c.Node + ".old"
	for n := 2; slices.Contains(taken, name); n++ {
		name = c.Node + ".old" + strconv.Itoa(n)
	}
	sum := sha256.Sum256([]byte(c.Node + c.Time.UTC().Format(time.RFC3339Nano)))
	suffix := fmt.Sprintf("-old-%x", sum[:4])
	c.Source = events.Source{Kind: events.SourceOld, Name: name, Folder: c.Source.Folder, Version: c.Source.Version, By: c.Node, Since: now}
	c.Node = c.Node[:min(len(c.Node), events.MaxNodeLen-len(suffix))] + suffix
	c.Lists = slices.Clone(c.Lists)
	for i := range c.Lists {
		c.Lists[i].Waits = nil // Nobody has the list that waited.
	}
	return c
}

// liveSources returns the sources that can take over from an old one: the applied ones, and the folders of nodes that are up. The contribution
// that the old source was copied from is none of them, because its node is about to replace it.
func liveSources(old events.Contribution, all []events.Contribution, up []string) []events.Contribution {
	return slices.DeleteFunc(slices.Clone(all), func(c events.Contribution) bool {
		live := c.OfNode() && slices.Contains(up, c.Node) || c.Source.Kind == events.SourceApplied
		return !live || c.Node == old.Source.By && c.Time.Equal(old.Time)
	})
}

// trimmed returns an old source without the files of which a live source has the same edit or a newer one. Otherwise the old copy would
// come back into force when somebody removes the live one, and a person would get her rights back. It reports whether there were any.
func trimmed(old events.Contribution, live []events.Contribution) (_ events.Contribution, some bool) {
	theirs := indexOf(live...)
	taken := func(one events.Contribution) bool {
		for file, edited := range Paths(&one) {
			if at, ok := theirs.edited(file); !ok || at.Before(edited) {
				return false
			}
		}
		some = true
		return true
	}
	type c = events.Contribution
	recipient := func(r events.Recipient) bool { return taken(c{Recipients: []events.Recipient{r}}) }
	old.Recipients, old.Channels, old.OnCall = without(old.Recipients, recipient), without(old.Channels, recipient), without(old.OnCall, recipient)
	old.Rotas = without(old.Rotas, func(r events.Rota) bool { return taken(c{Rotas: []events.Rota{r}}) })
	old.Inbound = without(old.Inbound, func(in events.Inbound) bool { return taken(c{Inbound: []events.Inbound{in}}) })
	old.Pages = without(old.Pages, func(p events.StatusPage) bool { return taken(c{Pages: []events.StatusPage{p}}) })
	old.Logins.People = without(old.Logins.People, func(p events.Person) bool { return taken(c{Logins: events.Logins{People: []events.Person{p}}}) })
	old.Checks = without(old.Checks, func(d events.Definition) bool { return d.Group == "" && taken(c{Checks: []events.Definition{d}}) })
	old.Off = without(old.Off, func(o events.OffCheck) bool { return taken(c{Off: []events.OffCheck{o}}) })
	old.Hosts = without(old.Hosts, func(h events.HostFile) bool { return len(h.Groups) == 0 && taken(c{Hosts: []events.HostFile{h}}) })
	old.Secrets = without(old.Secrets, func(s events.Secret) bool {
		hasOwnFile := strings.HasPrefix(confdir.SecretFile(s.Name), confdir.SecretsDir+"/")
		return hasOwnFile && taken(c{Secrets: []events.Secret{s}})
	})
	return old, some
}

func without[T any](all []T, gone func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), gone)
}

// handOver returns what must stay of a source, and whether anything must. Due is false if it stays as it is.
func handOver(c events.Contribution, all []events.Contribution, up []string) (rest events.Contribution, needed, due bool) {
	if c.Source.Kind != events.SourceOld {
		return c, true, false
	}
	live := liveSources(c, all, up)
	if !Needed(c, live...) {
		return c, false, true
	}
	rest, due = trimmed(c, live)
	return rest, true, due
}

// Lacking returns the first files of an old source that no live source has, in valid form.
func Lacking(old events.Contribution, all []events.Contribution, up []string) (first []string) {
	theirs := indexOf(liveSources(old, all, up)...)
	for file := range Paths(&old) {
		if _, ok := theirs.edited(file); !ok && !slices.Contains(first, file) {
			if first = append(first, file); len(first) == 3 {
				break
			}
		}
	}
	return first
}

// RestoreCommand returns the command that brings the files of a source back into a folder.
func RestoreCommand(name, dir string) string {
	return "dmonitor config restore " + name + " --to " + cmp.Or(dir, "/etc/dmonitor")
}

// DropCommand returns the command that takes a source out of force.
func DropCommand(name string) string { return "dmonitor config drop " + name }
