package view

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// channelRecipient is a recipient with encrypted url and settings, or a secret, and the source that has its file.
type channelRecipient struct {
	node, name, sealed string
	file               bool // it is a secret
	noNode             bool // no node has the source's files
}

// channelRecipients lists those that are in force.
func channelRecipients(contributions []events.Contribution, catalog events.Catalog) (all []channelRecipient) {
	var only []events.Contribution // An arbiter's catalog has no secrets.
	for _, c := range contributions {
		only = append(only, events.Contribution{Node: c.Node, Source: c.Source, Secrets: c.Secrets, Time: c.Time})
	}
	secrets := events.Merge(only).Secrets
	for _, c := range contributions {
		for _, r := range c.Channels {
			inForce := slices.ContainsFunc(catalog.Recipients, func(x events.Recipient) bool { return x.Address == r.Address && x.Sealed == r.Sealed })
			if r.Sealed != "" && inForce {
				all = append(all, channelRecipient{c.Name(), r.Address, r.Sealed, false, !c.OfNode()})
			}
		}
		for _, s := range c.Secrets {
			if s.Sealed != "" && secrets[s.Name].From == c.Name() {
				all = append(all, channelRecipient{c.Name(), confdir.SecretFile(s.Name), s.Sealed, true, !c.OfNode()})
			}
		}
	}
	return all
}

// needsOldKey reports whether the settings of a recipient are encrypted with another key than the present one, or secrets may be.
func needsOldKey(catalog events.Catalog, ring *key.Ring) bool {
	ids := ring.IDs()
	return ring.Changing() || len(ids) > 0 && slices.ContainsFunc(catalog.Recipients, func(r events.Recipient) bool { return r.Sealed != "" && key.SealedBy(r.Sealed) != ids[0] })
}

// findOldSecrets reports which nodes still need the old cluster key, one finding for each. The node that has a recipient's file encrypts
// its settings again as soon as it runs with the new key.
func (s *Status) findOldSecrets(time.Time) (found []Finding) {
	ids := s.ring.IDs()
	if len(ids) == 0 {
		return nil
	}
	type group struct {
		node                string
		lost, files, noNode bool
	}
	of := map[group][]string{}
	var order []group
	for _, r := range s.recipients {
		id := key.SealedBy(r.sealed)
		if id == ids[0] {
			continue
		}
		g := group{r.node, !s.ring.Accepts(id), r.file, r.noNode}
		if len(of[g]) == 0 {
			order = append(order, g)
		}
		of[g] = append(of[g], r.name)
	}
	for _, g := range order {
		who := strings.Join(of[g], ", ")
		what := "the settings of " + who + " are"
		if g.files {
			what = "the value of " + who + " is"
		}
		if g.noNode {
			found = append(found, oldKeyOfSource(g.node, what+" encrypted with", g.lost))
			continue
		}
		if g.lost && g.files {
			found = append(found, Finding{
				What:   "KEY",
				Text:   fmt.Sprintf("only %s can use %s: it is encrypted with a cluster key that is not accepted here", g.node, who),
				Remedy: fmt.Sprintf("start %s with the present key, or copy the file to another node", g.node),
			})
			continue
		}
		if g.lost {
			found = append(found, Finding{
				What:   "KEY",
				Text:   fmt.Sprintf("only %s can notify %s: the settings are encrypted with a cluster key that is not accepted here", g.node, who),
				Remedy: fmt.Sprintf("start %s with the present key, or copy the file from its alert.d to another node", g.node),
			})
			continue
		}
		found = append(found, Finding{
			What: "KEY", Later: true,
			Text:   fmt.Sprintf("keep the old line in cluster.key: %s encrypted with that key", what),
			Remedy: fmt.Sprintf("make the new key the first line on %s; if it is down, another node does its part within minutes. Then this line disappears, and the old key may be removed", g.node),
		})
	}
	for _, h := range s.histories {
		if slices.ContainsFunc(h.Keys, func(id string) bool { return id != ids[0] && s.ring.Accepts(id) }) {
			found = append(found, oldKeyOfSource(h.Source, "its stored files are encrypted with", false))
		}
	}
	return append(found, s.lists.findOld(s.ring)...)
}

const newKeyFirst = "make the new key the first line on every node. Then this line disappears, and the old key may be removed"

// oldKeyOfSource returns the finding for something that only the scheduler encrypts again.
func oldKeyOfSource(source, what string, lost bool) Finding {
	if lost {
		return Finding{
			What: "KEY", Text: fmt.Sprintf("the source %s: %s a cluster key that is not accepted here", source, what),
			Remedy: "add the old key to cluster.key on every node, as the second line; or apply the folder again",
		}
	}
	return Finding{
		What: "KEY", Later: true, Text: fmt.Sprintf("keep the old line in cluster.key, for the source %s: %s that key", source, what),
		Remedy: newKeyFirst,
	}
}
