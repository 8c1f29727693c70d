package inbound

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A parser doesn't know the sender's file, so it leaves every label that has no place in Alert.Labels in Alert.Fields, beside the vendor's
// fields. Message.Reports keeps those that count.

// Responder is the label that stands for the teams and people whom an alert for Opsgenie names.
const Responder = "responder"

// hostLabel is the label that the host of an alert counts as, unless the alert has it. A script names its host in a field.
const hostLabel = "host"

// vendorFields are stored also if no rule names them, because a silence may. The severity has its own field.
var vendorFields = []string{"priority", Responder, "tag", "group", "class", "component"}

// The bytes that fields may take: those that a rule names, and all others.
const (
	namedRoom  = 6 << 10
	vendorRoom = 1 << 10
)

func labelOf(name, value string) events.AlertLabel {
	return events.AlertLabel{Name: oneLine(name, events.MaxAlertLabel), Value: oneLine(value, events.MaxAlertLabel)}
}

// vendorFields returns what counts as labels in a new alert for Opsgenie.
func (o *opsgenieAlert) vendorFields() []events.AlertLabel {
	all := []events.AlertLabel{labelOf("priority", cmp.Or(string(o.Priority), "P3"))}
	for _, list := range []json.RawMessage{o.Responders, o.Teams} {
		each(list, func(entry json.RawMessage) bool {
			all = append(all, labelOf(Responder, responderIn(entry)))
			return len(all) < mostFields
		})
	}
	each(o.Tags, func(entry json.RawMessage) bool {
		tag, _ := decode[text](entry) // It takes every value.
		all = append(all, labelOf("tag", string(tag)))
		return len(all) < 2*mostFields
	})
	return all
}

// responderIn returns the name of a responder, or its id if the sender names it by that. Some scripts write only the name.
func responderIn(entry json.RawMessage) string {
	r, err := decode[struct{ Name, Username, ID text }](entry)
	if err != nil {
		r.Name, _ = decode[text](entry) // It takes every value.
	}
	return string(cmp.Or(r.Name, r.Username, r.ID))
}

// unlisted returns the labels of a firing that its alert doesn't list, and the vendor's fields for which it has no label of its own.
func (f *firing) unlisted(listed []events.AlertLabel) []events.AlertLabel {
	own := slices.Clone(f.linked)
	for _, name := range slices.Sorted(maps.Keys(f.labels)) {
		if l := labelOf(name, f.labels[name]); l.Value != "" && !slices.Contains(listed, l) {
			own = append(own, l)
		}
	}
	ownOnly := events.Alert{Labels: listed, Fields: own}
	all := slices.Clone(own)
	for _, l := range f.vendor {
		if l.Value != "" && len(ownOnly.Values(l.Name)) == 0 {
			all = append(all, l)
		}
	}
	return all
}

// label gives a firing the host that its sender's host_labels name, and the fields that count.
func (m Message) label(r *alert.Report, from *events.Inbound) {
	hostIsFixed := m.namesHost || standsForMissing(r)
	if host := hostByLabels(&r.Alert, from.HostLabels); host != "" && !hostIsFixed {
		r.Host = host
	}
	names := from.LabelNames()
	isNamed := func(l events.AlertLabel) bool { return slices.Contains(names, strings.ToLower(l.Name)) }
	var named, others, further []events.AlertLabel
	if hasOnlyHost := r.Host != "" && len(r.Alert.Values(hostLabel)) == 0; hasOnlyHost && slices.Contains(names, hostLabel) {
		named = append(named, labelOf(hostLabel, r.Host))
	}
	for _, l := range r.Alert.Fields {
		switch {
		case isNamed(l):
			named = append(named, l)
		case slices.Contains(vendorFields, l.Name):
			others = append(others, l)
		case isBeyondList(&r.Alert, l):
			further = append(further, l)
		}
	}
	others = within(others, vendorRoom)
	r.Alert.Fields = fitted(named, others)
	r.Alert.Fields = append(r.Alert.Fields, further[:r.Room(further)]...) // A silence may name them.
	if len(names) == 0 || len(r.Tidied().Alert.Labels) == len(r.Alert.Labels) {
		return
	}
	// The alert is too large, so it will lose labels. It never loses fields.
	endangered := slices.DeleteFunc(slices.Clone(r.Alert.Labels), func(l events.AlertLabel) bool { return !isNamed(l) })
	r.Alert.Fields = fitted(slices.Concat(endangered, named), others)
}

// isBeyondList reports whether a label isn't listed only because the list is full.
func isBeyondList(a *events.Alert, l events.AlertLabel) bool {
	return len(a.Labels) == events.MaxAlertLabels && !strings.HasPrefix(l.Name, "__")
}

// LostLabels names the labels that the first alert with too many loses; empty if none does.
func (m Message) LostLabels(from events.Inbound) string {
	for _, r := range m.reports {
		if r.Action != alert.Fire {
			continue
		}
		wanted := slices.Clone(r.Alert.Labels)
		for _, l := range r.Alert.Fields {
			if isBeyondList(&r.Alert, l) {
				wanted = append(wanted, l)
			}
		}
		m.label(&r, &from)
		kept := r.Tidied().Alert
		var lost []string
		for _, l := range wanted {
			if len(kept.Values(l.Name)) == 0 {
				lost = append(lost, l.Name)
			}
		}
		if len(lost) > 0 {
			return "the labels " + events.CleanText(strings.Join(slices.Compact(lost), ", "), events.MaxAlertLabel) + ", because an alert has too many"
		}
	}
	return ""
}

// fitted returns as many fields as an alert may have. Tags and responders give way first, because only they can be many.
func fitted(named, others []events.AlertLabel) []events.AlertLabel {
	var single, several []events.AlertLabel
	for _, l := range named {
		if l.Name == "tag" || l.Name == Responder {
			several = append(several, l)
		} else {
			single = append(single, l)
		}
	}
	all := slices.Concat(within(slices.Concat(single, several), namedRoom), others)
	return all[:min(len(all), events.MaxAlertFields)]
}

// within returns the first labels that fit into some bytes.
func within(all []events.AlertLabel, room int) []events.AlertLabel {
	for i, l := range all {
		room -= len(l.Name) + len(l.Value)
		if room < 0 {
			return all[:i]
		}
	}
	return all
}

// hostByLabels returns the host in the first of some labels that has one; empty if none has.
func hostByLabels(a *events.Alert, names []string) string {
	for _, name := range names {
		for _, value := range a.Values(name) {
			if host := hostIn(value); host != "" {
				return host
			}
		}
	}
	return ""
}
