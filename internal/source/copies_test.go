package source

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestCopiesElsewhere(t *testing.T) {
	ssh := events.Check{Host: "a", Test: "ssh"}
	of := func(node string) events.Contribution {
		return compiled(t, node, folderOf(map[string]string{"hosts.d/a/ssh": "", "hosts.d/a/ping": ""}, monday))
	}
	all := []events.Contribution{
		of("tokyo"), of("paris"), SetAside(of("tokyo"), nil, monday), appliedAsGit(t, map[string]string{"hosts.d/a/ssh": "off: true"}),
		{Node: events.StoreName, Paused: []events.Pause{{Check: ssh}}},
	}
	var got []string
	for _, c := range CopiesElsewhere(all, "tokyo", func(c events.Check) bool { return c == ssh }) {
		got = append(got, c.String()+": "+c.HowToChange("/etc/d"))
	}
	want := []string{
		"a/ssh is defined by hosts.d/a/ssh on paris: edit hosts.d/a/ssh on paris",
		"a/ssh is defined by hosts.d/a/ssh on tokyo.old: first get the files back: dmonitor config restore tokyo.old --to /etc/d; or stop them: dmonitor config drop tokyo.old",
		"a/ssh is switched off by hosts.d/a/ssh on git: edit hosts.d/a/ssh in the folder that was applied as git, and apply that again",
		"a/ssh is defined on the web page or by the API: change it on the web page; to turn such checks into files: dmonitor export --to /etc/d",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
