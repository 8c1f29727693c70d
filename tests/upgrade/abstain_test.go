//go:build upgrade

package upgrade

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// Nodes of the last release abstain from checks that they don't know. If they ran what they understand of them, such as a plugin without
// its secret, they would agree on an outage. A second upgraded node makes the checks work.
func TestLastReleaseAbstains(t *testing.T) {
	t.Parallel()
	const name = "shop.example"
	c := quick(t, format2)
	c.keyed = true
	s := c.start(t, name)
	s.replace(1, "")
	write := func(node int, file, text string, mode os.FileMode) {
		path := filepath.Join(s.nodes[node].Etc(), file)
		rig.Write(t, path, text)
		must(t, os.Chmod(path, mode))
	}
	for node := range s.nodes {
		write(node, "plugins/check_own", "#!/bin/sh\n"+`[ "$1 $DMONITOR_SECRET_SHOP" = "127.0.0.7 ann:geheim" ] && echo OK || echo "FAIL at $1"`, 0o755)
	}
	write(1, "secrets.d/shop", "ann:geheim\n", 0o600)
	write(1, "hosts.d/"+name+"/_host", "address: 127.0.0.7\n", 0o644) // Only the own plugin gets it, and that connects to nothing.
	address := s.hosts[name].HTTPAddr()
	files := map[string]string{
		"own": "secrets: [shop]", "http": fmt.Sprintf("args: [%q, --login-secret, shop]", address),
		"web": "url: http://" + address + "/", "each": fmt.Sprintf("plugin: tcp\nargs: [%q, --each-address]", address),
	}
	results := rig.Subscribe(t, s.nodes[1].Addr+":4222", events.AllResults)
	for test, text := range files {
		write(1, "hosts.d/"+name+"/"+test, "interval: 3s\n"+text+"\n", 0o644)
	}
	statuses := func(node, test string) (all []events.Status) {
		for _, e := range results.Events() {
			var r events.Result
			if e.Subject == "dmonitor.results."+node+"."+test+"."+name && json.Unmarshal(e.Data, &r) == nil {
				all = append(all, r.Status)
			}
		}
		return all
	}
	await := func(node string, want events.Status) {
		for test := range files {
			rig.Until(t, fmt.Sprintf("%s on %s is %s", test, node, want), func() bool { return slices.Contains(statuses(node, test), want) })
		}
	}
	await("node-2", events.OK)
	for _, old := range []string{"node-1", "node-3"} {
		await(old, events.Unknown)
		for test := range files {
			if got := slices.Compact(statuses(old, test)); len(got) != 1 {
				t.Errorf("%s on %s: %q, want only unknown", test, old, got)
			}
		}
	}
	s.down(name, 1) // They still vote on what they know.
	s.up(name, 1)
	s.replace(0, "")
	await("node-1", events.OK)
	for _, o := range s.history(1) {
		if o.Test == "own" || strings.Contains(fmt.Sprint(o), "geheim") {
			t.Errorf("in the history: %+v", o)
		}
	}
}
