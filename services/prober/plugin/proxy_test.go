package plugin

import (
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestOnlyDomainGetsTheProxyAndOthersHearOfIt(t *testing.T) {
	t.Parallel()
	p := proxies{variables: []string{"HTTPS_PROXY=http://p"}, wouldServe: func(host string) bool { return !strings.HasSuffix(host, ".corp") }}
	run := func(plugin, host string, args ...string) events.Run {
		return events.Run{Host: host, Plugin: plugin, Args: args}
	}
	if !slices.Equal(p.variablesFor(run("domain", "a.com")), p.variables) || p.variablesFor(run("https", "a.com")) != nil {
		t.Error("want the variables for domain, and for no other plugin")
	}
	for name, c := range map[string]struct {
		run    events.Run
		failed events.Phase
		hints  bool
	}{
		"no such name":      {run("https", "a.com"), events.PhaseName, true},
		"no connection":     {run(events.WebPlugin, "db.corp", "--url=https://a.com/"), events.PhaseConnect, true},
		"an editor's":       {run(events.RestrictedPlugin, "a.com", "--networks=10.0.0.0/8", "https"), events.PhaseName, true},
		"it has connected":  {run("https", "a.com"), events.PhaseAnswer, false},
		"an inner host":     {run(events.WebPlugin, "a.com", "--url=https://db.corp/"), events.PhaseConnect, false},
		"a container":       {run("https", "web"), events.PhaseName, false},
		"a private address": {run("https", "10.0.0.7"), events.PhaseConnect, false},
		"it has a proxy":    {run(events.WebPlugin, "a.com", "--url=/", "--proxy=http://p"), events.PhaseConnect, false},
		"it can use none":   {run("ssh", "a.com"), events.PhaseConnect, false},
	} {
		if got := p.hint(c.run, &events.Probe{Failed: c.failed}); strings.Contains(got, "proxy") != c.hints {
			t.Errorf("%s: %q", name, got)
		}
	}
}
