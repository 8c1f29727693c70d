package source

import (
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
)

func TestUnseenMaintenance(t *testing.T) {
	const (
		window = "# Sundays\nsat 02:00 for 1h UTC backup\nsun 02:00 for 1h UTC public: We are closed.\n"
		page   = "status.d/shop/page"
		own    = "hosts.d/db/_maintenance"
		shared = "groups.d/all/_maintenance"
		hosts  = "groups.d/all/hosts"
		about  = "hosts.d/www/_host"
		web    = "components:\n  Web: www/ping\n"
	)
	now := time.Date(2026, 3, 4, 0, 0, 0, 0, time.UTC)
	for rule, c := range map[string]struct {
		files map[string]string
		want  string
	}{
		"there is no page":        {map[string]string{own: window}, own + ":3: the reason is public, but no customer will see it: there is no status page"},
		"the host is on no page":  {map[string]string{own: window, page: web}, "add a check of db to a component"},
		"the host is on a page":   {map[string]string{"hosts.d/www/_maintenance": window, page: web}, ""},
		"the window is over":      {map[string]string{own: "2026-03-01 02:00 for 1h UTC public: Closed.\n", page: web}, ""},
		"a parent's is announced": {map[string]string{own: window, page: web, about: "parents: [db]\n"}, ""},
		"but not one of two":      {map[string]string{own: window, page: web, about: "parents: [db, gate]\n"}, "another parent"},
		"unless both have it":     {map[string]string{own: window, "hosts.d/gate/_maintenance": window, page: web, about: "parents: [db, gate]\n"}, ""},
		"a group has one note":    {map[string]string{shared: window, hosts: "db\ngate\n", page: web}, shared + ":3: "},
		"one member is enough":    {map[string]string{shared: window, hosts: "db\nwww\n", page: web}, ""},
		"also if it has its own":  {map[string]string{shared: window, hosts: "db\nwww\n", page: web, "hosts.d/www/_maintenance": "mon 02:00 for 1h\n"}, ""},
	} {
		folder := fstest.MapFS{}
		for _, host := range []string{"www", "db", "gate"} {
			c.files["hosts.d/"+host+"/ping"] = ""
		}
		for path, text := range c.files {
			folder[path] = &fstest.MapFile{Data: []byte(text), ModTime: now}
		}
		s, problems := confdir.Read(folder, confdir.Defaults{})
		if len(problems) > 0 {
			t.Fatal(rule, problems)
		}
		got := UnseenMaintenance(folder, s, s.Catalog("fra"), AllSources, now)
		if len(got) != min(1, len(c.want)) || !strings.Contains(strings.Join(got, ""), c.want) {
			t.Errorf("%s: %q, want %q", rule, got, c.want)
		}
		alone := UnseenMaintenance(folder, s, s.Catalog("fra"), FolderAlone, now)
		if strings.Count(strings.Join(alone, ""), "unless another source") != len(got) {
			t.Errorf("%s, for the folder alone: %q", rule, alone)
		}
	}
}
