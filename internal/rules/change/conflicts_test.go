package change

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// copyOn returns the folder of another source. Its files are as old as tokyo's, so tokyo's count if its name sorts later.
func copyOn(name string) events.Contribution {
	c := folder()
	c.Node = name
	return c
}

func wantConflicts(t *testing.T, want string, all ...events.Contribution) {
	t.Helper()
	for range 2 {
		var got []string
		for _, c := range Conflicts(merged(all...)) {
			got = append(got, fmt.Sprintf("%s %s>%s", c.File, c.Used, c.Other))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("conflicts %q, want %q", got, want)
		}
		slices.Reverse(all)
	}
}

// Whatever field of a file differs, it is a conflict between two sources and a change from one to the other; or it is neither.
func TestEveryFieldCountsOrIsKnownNotTo(t *testing.T) {
	for _, c := range []struct {
		file, skip, neither string
		of                  func(*events.Contribution) any
	}{
		{"alert.d/slack/ops", "Address InGroups Groups", "Zone Holder RingsAgain Interactive MentionedRotas OperatorBy", func(c *events.Contribution) any { return &c.Recipients[1] }},
		{"oncall.d/ops", "Name Ties", "Zone Swaps Away", func(c *events.Contribution) any { return &c.Rotas[0] }},
		{"oncall.d/ops", "", "Line", func(c *events.Contribution) any { return &c.Rotas[0].Turns[0] }},
		{"oncall.d/ops", "", "", func(c *events.Contribution) any { return &c.Rotas[0].Turns[0].Window }},
		// Zone may be the node's. A node of format 6 publishes the same file without NamedViewer.
		{"people.d/ann", "Name Zone", "NamedViewer", func(c *events.Contribution) any { return &c.Logins.People[0] }},
		{"login.yaml", "", "", func(c *events.Contribution) any { return c.Logins.Provider }},
		{"login.yaml", "Name Differ", "", func(c *events.Contribution) any { return &c.Secrets[1] }},
		// CheckFrom is merged by itself, so a copy without it is no conflict: see TestCheckFromIsMergedByItself in package events.
		{"cluster.yaml", "Sealed SealedHeartbeat CheckFrom CheckFromIn", "", func(c *events.Contribution) any { return c.Cluster }},
		{"cluster.yaml", "", "", func(c *events.Contribution) any { return c.Cluster.HTTPS }},
		{"cluster.yaml", "", "", func(c *events.Contribution) any { return c.Cluster.OAuth }},
		{"cluster.yaml", "Name Differ", "", func(c *events.Contribution) any { return &c.Secrets[2] }},
		{"cluster.yaml", "Name Differ", "", func(c *events.Contribution) any { return &c.Secrets[3] }},
		{"inbound.d/prom", "Name", "", func(c *events.Contribution) any { return &c.Inbound[0] }},
		{"secrets.d/db", "Name Differ", "", func(c *events.Contribution) any { return &c.Secrets[0] }},
		{"status.d/shop", "Name", "", func(c *events.Contribution) any { return &c.Pages[0] }},
		{"status.d/shop", "", "", func(c *events.Contribution) any { return &c.Pages[0].Components[0] }},
		{"hosts.d/mail/_host", "Host Windows Groups Group PlannedGroup Plans", "Planned", func(c *events.Contribution) any { return &c.Hosts[0] }},
		{"hosts.d/mail/_maintenance", "", "", func(c *events.Contribution) any { return &c.Hosts[0].Windows[0] }},
	} {
		first := folder()
		for _, f := range reflect.VisibleFields(reflect.TypeOf(c.of(&first)).Elem()) {
			if slices.Contains(strings.Fields(c.skip), f.Name) {
				continue
			}
			t.Run(c.file+"/"+f.Name, func(t *testing.T) {
				other, conflict, changed := copyOn("wien"), c.file+" tokyo>wien", c.file
				alter(t, reflect.ValueOf(c.of(&other)).Elem().FieldByIndex(f.Index))
				if slices.Contains(strings.Fields("Edited "+c.neither), f.Name) || f.Name == "From" && f.Type.Kind() == reflect.String {
					conflict, changed = "", ""
				}
				wantConflicts(t, conflict, folder(), other)
				got := ""
				for _, e := range Between(merged(folder()), merged(other), now).Files {
					got += e.File
				}
				if got != changed {
					t.Errorf("changed: %q, want %q", got, changed)
				}
			})
		}
	}
}

func TestEveryFieldOfAPagesMailCounts(t *testing.T) {
	for _, f := range reflect.VisibleFields(reflect.TypeFor[events.PageMail]()) {
		first := folder()
		first.Pages[0].Mail = &events.PageMail{}
		other := copyOn("wien")
		other.Pages[0].Mail = &events.PageMail{}
		alter(t, reflect.ValueOf(other.Pages[0].Mail).Elem().FieldByIndex(f.Index))
		wantConflicts(t, "status.d/shop tokyo>wien", first, other)
		if got := Between(merged(first), merged(other), now).Files; len(got) != 1 {
			t.Errorf("%s: changed: %v", f.Name, got)
		}
	}
}

// alter gives a field another value. A time gets earlier.
func alter(t *testing.T, v reflect.Value) {
	t.Helper()
	switch {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(edited.Add(-time.Minute)))
	case v.Kind() == reflect.String:
		v.SetString(v.String() + "x")
	case v.Kind() == reflect.Bool:
		v.SetBool(!v.Bool())
	case v.CanInt():
		v.SetInt(v.Int() + int64(time.Minute))
	case v.CanUint():
		v.SetUint(v.Uint() + 1)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.Append(v, reflect.Zero(v.Type().Elem())))
		alter(t, v.Index(v.Len()-1))
	case v.Type() == reflect.TypeFor[map[string]string]():
		v.Set(reflect.ValueOf(map[string]string{"x": "x"}))
	case v.Kind() == reflect.Pointer:
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		alter(t, v.Elem())
	case v.Kind() == reflect.Struct:
		alter(t, v.Field(0))
	default:
		t.Fatalf("can't alter a %s", v.Type())
	}
}

func TestConflicts(t *testing.T) {
	ping := func(group string) events.Definition {
		d := check("www", "ping")
		d.Group, d.Edited = group, edited.Add(-time.Hour)
		return d
	}
	for name, c := range map[string]struct {
		edit func(*events.Contribution)
		want string
	}{
		"the newer one counts": {func(c *events.Contribution) { swap(now)(c); c.Rotas[0].Edited = now }, "oncall.d/ops wien>tokyo"},
		"an old source": {func(c *events.Contribution) {
			c.Source, c.Pages[0].Title, c.Pages[0].Edited = events.Source{Kind: events.SourceOld, Name: "wien.old"}, "Old", now
		}, "status.d/shop wien.old>tokyo"},
		"the two files of a host": {func(c *events.Contribution) {
			c.Hosts[0].Note, c.Hosts[0].Windows, c.Hosts[0].Planned = "n", nil, now
		}, "hosts.d/mail/_host tokyo>wien, hosts.d/mail/_maintenance wien>tokyo"},
		"only one has _host":        {func(c *events.Contribution) { c.Hosts[0].Address, c.Hosts[0].Edited = "", time.Time{} }, ""},
		"a group's file":            {func(c *events.Contribution) { c.Hosts[1].Note = "n" }, "groups.d/web/_host tokyo>wien"},
		"own file beside a group's": {func(c *events.Contribution) { c.Hosts[1].Note, c.Hosts[1].Group = "n", "" }, ""},
		"lists are merged":          {func(c *events.Contribution) { c.Hosts[1].Host = "www2" }, ""},
		"revocations are merged":    {func(c *events.Contribution) { c.Revoked[0].Before = now }, ""},
		"a check":                   {func(c *events.Contribution) { c.Checks[1].Note = "n" }, "hosts.d/www/ssh tokyo>wien"},
		"off wins":                  {func(c *events.Contribution) { c.Off, c.Checks = nil, append(c.Checks, ping("")) }, "hosts.d/www/ping tokyo>wien"},
		"off loses": {func(c *events.Contribution) {
			c.Off, c.Checks = nil, append(c.Checks, ping(""))
			c.Checks[2].Edited = now
		}, "hosts.d/www/ping wien>tokyo"},
		"off beside a group's check": {func(c *events.Contribution) { c.Off, c.Checks = nil, append(c.Checks, ping("web")) }, ""},
		"only one has settings":      {func(c *events.Contribution) { c.Recipients[1].Sealed = "" }, "alert.d/slack/ops tokyo>wien"},
		"the key is being changed": {func(c *events.Contribution) {
			c.Recipients[1].Sealed, c.Secrets[0].Sealed, c.Secrets[1].Sealed = "sealed.key2.a", "sealed.key2.b", "sealed.key2.c"
		}, ""},
		"no key": {func(c *events.Contribution) { c.Recipients[1].Sealed, c.Recipients[1].Holder = "", "wien" }, ""},
		"order, case": {func(c *events.Contribution) {
			c.Recipients[2].Hosts, c.Recipients[2].Address, c.Rotas[0].Name = []string{"mail", "DB", "db"}, "Ann@example.com", "Ops"
			c.Rotas[0].Turns[0].Zone = "UTC"
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			other := copyOn("wien")
			c.edit(&other)
			wantConflicts(t, c.want, folder(), other)
		})
	}
}

// A third source with the winner's content is in no conflict, and all hosts of a group have one file.
func TestConflictsOfThree(t *testing.T) {
	all := []events.Contribution{folder(), copyOn("wien"), copyOn("york")}
	for i := range all {
		all[i].Hosts = append(all[i].Hosts, events.HostFile{Host: "www2", Groups: []string{"web"}, Group: "web", Edited: edited})
	}
	all[2].Hosts[1].Note, all[2].Hosts[2].Note = "n", "n"
	wantConflicts(t, "groups.d/web/_host tokyo>york", all...)
}

func TestConflictsOfChecksAndOtherFilesAreSortedTogether(t *testing.T) {
	all := []events.Contribution{folder(), copyOn("wien")}
	all[0].Checks[1].Group, all[1].Checks[1].Group = "web", "web"
	all[1].Checks[1].Note, all[1].Pages[0].Title = "n", "Store"
	wantConflicts(t, "groups.d/web/ssh tokyo>wien, status.d/shop tokyo>wien", all...)
}

// Two copies of a file with times of day may differ only by the time zones of their nodes.
func TestTheRemedyNamesTimeZonesWhereTheyMatter(t *testing.T) {
	for file, want := range map[string]bool{"oncall.d/ops": true, "alert.d/slack/ops": true, "hosts.d/db/_maintenance": true, "hosts.d/db/_host": false} {
		if got := (Conflict{File: file}).Remedy(); strings.Contains(got, "time zone") != want {
			t.Errorf("%s: %s", file, got)
		}
	}
}
