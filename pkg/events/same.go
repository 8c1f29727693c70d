package events

import (
	"maps"
	"reflect"
	"slices"
	"strings"
)

// These comparisons are exact: they see whatever reflect.DeepEqual sees. It would take half a second for 100,000 checks.

// Equal reports whether two catalogs are equal.
func (c Catalog) Equal(o Catalog) bool {
	same := func(a, b Definition) bool { return a.Equal(&b) }
	return maps.EqualFunc(c.Checks, o.Checks, same) &&
		maps.EqualFunc(c.Hosts, o.Hosts, func(a, b HostFile) bool { return a.equal(&b) }) &&
		maps.Equal(c.Off, o.Off) && slices.Equal(c.Paused, o.Paused) && slices.Equal(c.Conflicts, o.Conflicts) && slices.Equal(c.FileConflicts, o.FileConflicts) &&
		reflect.DeepEqual(c.Groups, o.Groups) && reflect.DeepEqual(c.Joined, o.Joined) &&
		reflect.DeepEqual(c.Lists, o.Lists) && reflect.DeepEqual(c.Pages, o.Pages) &&
		reflect.DeepEqual(c.Recipients, o.Recipients) && reflect.DeepEqual(c.Secrets, o.Secrets) && reflect.DeepEqual(c.Logins, o.Logins) &&
		reflect.DeepEqual(c.Rotas, o.Rotas) && reflect.DeepEqual(c.Revocations, o.Revocations) && slices.Equal(c.Sources, o.Sources) &&
		reflect.DeepEqual(c.Cluster, o.Cluster) && reflect.DeepEqual(c.Inbound, o.Inbound) && slices.Equal(c.Swaps, o.Swaps) && slices.Equal(c.Absences, o.Absences) &&
		slices.Equal(c.Known, o.Known) && reflect.DeepEqual(c.Alerts, o.Alerts) && maps.Equal(c.Stopped, o.Stopped) && slices.Equal(c.PageChannels, o.PageChannels)
}

// SameEntries reports whether two contributions have the same checks, hosts and switched-off checks, in the same order.
func (c Contribution) SameEntries(o Contribution) bool {
	return len(c.Checks) == len(o.Checks) && len(c.Hosts) == len(o.Hosts) && len(c.Off) == len(o.Off) &&
		sameEntries(c.Checks, o.Checks, (*Definition).Equal) && sameEntries(c.Hosts, o.Hosts, (*HostFile).equal) &&
		sameEntries(c.Off, o.Off, func(a, b *OffCheck) bool {
			return a.Check == b.Check && a.Edited.Equal(b.Edited) && a.ID == b.ID && a.Methods == b.Methods
		})
}

func sameEntries[T any](a, b []T, same func(a, b *T) bool) bool {
	if len(a) > 0 && &a[0] == &b[0] {
		return true
	}
	for i := range a {
		if !same(&a[i], &b[i]) {
			return false
		}
	}
	return true
}

// Equal reports whether two definitions are equal in every field.
func (d *Definition) Equal(o *Definition) bool {
	return d.sameValues(o, true) && slices.Equal(d.Nodes, o.Nodes) && slices.Equal(d.Recipients, o.Recipients) &&
		slices.Equal(d.Channels, o.Channels) && slices.Equal(d.OnCall, o.OnCall) && d.Group == o.Group && d.Edited.Equal(o.Edited) &&
		d.From == o.From && d.Editor == o.Editor && d.OwnAgree == o.OwnAgree && d.AutoAgree == o.AutoAgree && d.CheckFrom == o.CheckFrom &&
		slices.Equal(d.Alone, o.Alone) && slices.Equal(d.Fallback, o.Fallback)
}

// sameValues compares the fields that Equal and sameAs treat alike. A new field needs no line here: it is among laterFields. Unless the
// comparison is exact, a later list of texts is a set, as the nodes and the recipients are.
func (d *Definition) sameValues(o *Definition, exact bool) bool {
	return d.Check == o.Check && d.Plugin == o.Plugin && slices.Equal(d.Args, o.Args) && d.Timeout == o.Timeout && d.Interval == o.Interval &&
		d.Agree == o.Agree && d.Sites == o.Sites && d.Remind == o.Remind && d.Target == o.Target && d.Note == o.Note &&
		d.NoRecipients == o.NoRecipients && d.For == o.For &&
		(len(laterFields) == 0 || sameFields(reflect.ValueOf(d).Elem(), reflect.ValueOf(o).Elem(), laterFields, exact))
}

// laterFields are the fields of a definition that no comparison names. Reflection is quick enough for a few fields, but not for all.
var laterFields = fieldsBut[Definition](
	"Host Test Plugin Args Timeout Interval Agree Sites Remind Target Note Nodes Recipients NoRecipients For Channels OnCall Group Edited From Editor " +
		"OwnAgree AutoAgree CheckFrom Alone Fallback")

func fieldsBut[T any](names string) []reflect.StructField {
	return slices.DeleteFunc(reflect.VisibleFields(reflect.TypeFor[T]()), func(f reflect.StructField) bool {
		return f.Anonymous || slices.Contains(strings.Fields(names), f.Name)
	})
}

func sameFields(a, b reflect.Value, fields []reflect.StructField, exact bool) bool {
	for i := range fields {
		x, y := a.FieldByIndex(fields[i].Index), b.FieldByIndex(fields[i].Index)
		if !sameValue(x, y) && (exact || fields[i].Type != reflect.TypeFor[[]string]() || !sameSet(textsOf(x), textsOf(y))) {
			return false
		}
	}
	return true
}

func textsOf(list reflect.Value) []string {
	all := make([]string, list.Len())
	for i := range all {
		all[i] = strings.Clone(list.Index(i).String()) // Without the copy, the definitions would escape to the heap.
	}
	return all
}

// sameValue compares texts, numbers, switches, and lists of them or pointers to them. Value.Equal would put every compared definition on the heap.
func sameValue(a, b reflect.Value) bool {
	switch {
	case a.CanInt():
		return a.Int() == b.Int()
	case a.CanFloat():
		return a.Float() == b.Float()
	case a.Kind() == reflect.Bool:
		return a.Bool() == b.Bool()
	case a.Kind() == reflect.String:
		return a.String() == b.String()
	case a.Kind() == reflect.Pointer:
		if a.IsNil() || b.IsNil() {
			return a.IsNil() == b.IsNil()
		}
		return sameValue(a.Elem(), b.Elem())
	}
	same := a.Len() == b.Len()
	for i := 0; same && i < a.Len(); i++ {
		same = sameValue(a.Index(i), b.Index(i))
	}
	return same
}

func (h *HostFile) equal(o *HostFile) bool {
	return h.Host == o.Host && h.Address == o.Address && slices.Equal(h.Parents, o.Parents) && h.Note == o.Note && h.Runbook == o.Runbook &&
		h.Edited.Equal(o.Edited) && (len(h.Windows)+len(o.Windows) == 0 || reflect.DeepEqual(h.Windows, o.Windows)) &&
		h.Planned.Equal(o.Planned) && h.From == o.From && slices.Equal(h.Groups, o.Groups) && h.Group == o.Group && h.PlannedGroup == o.PlannedGroup &&
		(len(h.Plans)+len(o.Plans) == 0 || reflect.DeepEqual(h.Plans, o.Plans))
}
