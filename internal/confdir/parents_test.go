package confdir

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A group among the parents stands for each of its hosts. What can't be expanded is reported, and doesn't count.
func TestParentGroups(t *testing.T) {
	t.Parallel()
	many := ""
	for i := range events.MaxParents + 1 {
		many += fmt.Sprintf("r%02d\n", i)
	}
	for _, c := range []struct {
		name, parents string
		more          map[string]string
		want, problem string
	}{
		{"a group", `"@gw"`, nil, "GW1 gw2", ""},
		{"with others", `[sw, "@gw", gw2]`, nil, "sw GW1 gw2", ""},
		{"one test", `"@gw/ping"`, nil, "GW1/ping gw2/ping", ""},
		{"the host itself is in the group", `"@gw"`, map[string]string{"groups.d/gw/hosts": "gw2\nwww"}, "gw2", ""},
		{"an empty list", `[sw, "@gw"]`, map[string]string{"groups.d/gw/hosts": ""}, "sw", ""},
		{"a list that a program has not printed yet", `[sw, "@gw"]`, map[string]string{"groups.d/gw/hosts": "#!/bin/sh\n"}, "", ""},
		{
			"a typing error", `[sw, "@ruoters"]`,
			map[string]string{"groups.d/routers/hosts": "gw1"},
			"",
			`hosts.d/www/_host: parents: there is no group "ruoters" in this folder; did you mean @routers?`,
		},
		{"no such group", `"@routers"`, nil, "", `hosts.d/www/_host: parents: there is no group "routers" in this folder; create groups.d/routers/hosts, or correct it`},
		{"too many", `[sw, "@gw"]`, map[string]string{"groups.d/gw/hosts": many}, "", "hosts.d/www/_host: parents: 18 of them, with the hosts of each group; at most 16 are allowed; until then none counts"},
		{
			"a circle", `"@gw"`,
			map[string]string{"groups.d/gw/_host": "parents: www"},
			"GW1 gw2",
			"hosts.d/www/_host: parents: GW1 is behind www is behind GW1; remove one of these parents\n" +
				"groups.d/gw/_host: parents: www is behind gw2 is behind www; remove one of these parents",
		},
		{
			"a group behind itself", `sw`,
			map[string]string{"groups.d/gw/_host": `parents: "@gw"`},
			"sw",
			"groups.d/gw/_host: parents: GW1 is behind gw2 is behind GW1; remove one of these parents",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			files := map[string]string{"groups.d/gw/hosts": "gw2\ngw1\n", "groups.d/gw/ping": "", "hosts.d/GW1/ssh": "", "hosts.d/www/_host": "parents: " + c.parents, "hosts.d/www/http": ""}
			maps.Copy(files, c.more)
			s, problems := Read(tree(files), Defaults{})
			if len(problems) > 0 {
				t.Fatal(problems)
			}
			got := ""
			if err := append(s.ParentProblems(), s.Circles()...).Err(); err != nil {
				got = err.Error()
			}
			if diff := cmp.Diff(c.problem, got); diff != "" {
				t.Errorf("problems: -want +got:\n%s", diff)
			}
			if got := strings.Join(s.Catalog("fra").Hosts["www"].Parents, " "); got != c.want {
				t.Errorf("parents %q, want %q", got, c.want)
			}
			kept := Keep(Snapshot{}, s, problems).ExpandParents()
			for _, h := range kept.Hosts {
				if err := h.Validate(); err != nil {
					t.Errorf("%s: the bus would refuse it: %v", h.Host, err)
				}
			}
		})
	}
}
