package store

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// subjectAuditOthers has the edits of the files that the audit of format 3 didn't cover. Each of the two subjects has stored
// a fingerprint of its own part of the configuration.
const subjectAuditOthers = "dmonitor.audit.config"

// otherKinds are these kinds of files. Each is an AuditKind, too. Of people, only what comes after firstSettings counts here.
var otherKinds = []change.Kind{change.Recipient, change.Rota, change.Page, change.Secret, change.Cluster, change.Person, change.Sender}

// followed returns the settings of a file that count here; nil if there are none.
func followed(kind change.Kind, f change.File) []change.Setting {
	switch {
	case kind != change.Person:
		return f.Settings
	case len(f.Settings) > firstSettings:
		return f.Settings[firstSettings:]
	}
	return nil
}

// otherStateOf is stateOf for the other files.
func otherStateOf(c events.Catalog) string {
	var sum uint64
	for _, kind := range otherKinds {
		for key, f := range change.Files(c, kind) {
			if settings := followed(kind, f); settings != nil {
				sum += fingerprint(key, settings)
			}
		}
	}
	return strconv.FormatUint(sum, 36)
}

// otherEditsOf is editsOf for the other files, by kind and name.
func otherEditsOf(before, after events.Catalog, since, now time.Time) (all []edit) {
	for _, kind := range otherKinds {
		for _, c := range change.OfKind(before, after, kind, now) {
			was, is := followed(kind, c.Before), followed(kind, c.After)
			action, settings := change.Compare(was, is)
			if action == "" || action == change.Added && c.After.Edited.Before(since) {
				continue
			}
			e := edit{Kind: AuditKind(kind), Action: string(action), Target: c.File}
			switch kind {
			case change.Person: // editsOf says that it came or went.
				e.Detail, e.quiet = strings.Join(settings, ", "), action != change.Changed
			case change.Secret:
			default:
				e.Detail = c.Detail()
			}
			e.sum, e.loose = otherSum(c.File, was, is)
			e.madeIn(editor(c.Before, c.After), &before, &after)
			all = append(all, e)
		}
	}
	return all
}

// otherSum returns the fingerprint of a file after an edit: first without what is encrypted, then of everything. A node that was off while the
// cluster key changed has other encrypted texts than the one that recorded the edit. So they count only if the edit is about them.
func otherSum(target string, was, is []change.Setting) (sum string, loose bool) {
	if is == nil {
		return sumOf(target, nil), false
	}
	plain := slices.Clone(is)
	loose = true
	for i, s := range is {
		if s.Shown == change.Encrypted {
			plain[i].Value = ""
			if was != nil {
				before := change.Setting{} // A file may have had fewer settings.
				if i < len(was) {
					before = was[i]
				}
				action, _ := change.Compare([]change.Setting{before}, is[i:i+1])
				loose = loose && action == ""
			}
		}
	}
	return sumOf(target, plain) + "." + sumOf(target, is), loose
}
