//go:build plugins

package plugins

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

// unpackedPlugin starts one of Debian's plugins with its unpacked files over /usr. What it writes to /var/lib stays in its namespace.
const unpackedPlugin = `#!/bin/sh
exec unshare --mount sh -c 'mount -t overlay overlay -o lowerdir=%s/usr:/usr /usr && mount -t tmpfs tmpfs /var/lib && exec "$@"' sh \
  /usr/lib/nagios/plugins/check_%s "$@"
`

// Debian's plugins exit with "unknown" for a dead agent, or print nothing.
func TestDeadAgentsAreDown(t *testing.T) {
	d := server(t, "nagios-nrpe-plugin", "monitoring-plugins-basic", "monitoring-plugins-standard", "snmp", "openssh-client")
	for _, name := range []string{"nrpe", "by_ssh", "snmp"} {
		if err := os.WriteFile(filepath.Join(d.dir, "check_"+name), fmt.Appendf(nil, unpackedPlugin, d.tree, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	runner, err := plugin.NewRunner(plugin.Options{Dirs: []string{d.dir}, Node: "node-1"})
	if err != nil {
		t.Fatal(err)
	}
	defer runner.Close()

	dead, hanging := d.port(), d.port()
	stream, err := net.Listen("tcp", "127.0.0.1:"+hanging)
	if err != nil {
		t.Fatal(err)
	}
	defer stream.Close()
	packets, err := net.ListenPacket("udp", "127.0.0.1:"+hanging)
	if err != nil {
		t.Fatal(err)
	}
	defer packets.Close()

	for _, line := range []string{
		"nrpe -t 2 -c check_disk", "nrpe -t 2 -u -c check_disk", "by_ssh -t 2 -C uptime", "by_ssh -t 30 -o ConnectTimeout=1 -C uptime",
		"snmp -t 1 -e 1 -o 1.3.6.1.2.1.1.3.0", "snmp -t 1 -e 1 -o 1.3.6.1.2.1.1.3.0 -P 3 -U watch -L noAuthNoPriv",
	} {
		for agent, port := range map[string]string{"dead": dead, "hanging": hanging} {
			words := append(strings.Fields(line), "-H", "127.0.0.1", "-p", port)
			a := runner.Run(t.Context(), events.Run{Host: "db1", Test: "disk", Plugin: words[0], Args: words[1:], Timeout: events.Millis(time.Minute)})
			t.Logf("%s, %s: %s", line, agent, a.Output)
			if a.Status != events.Fail || a.Output == "" {
				t.Errorf("%s with a %s agent is %s: %s\n%s", line, agent, a.Status, a.Output, a.Detail)
			}
		}
	}
}
