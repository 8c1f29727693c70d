package plugin

import (
	"net/netip"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins/frames"
	"github.com/dmonitor/dmonitor/services/prober/retry"
)

func TestIncludedPluginsHaveProbes(t *testing.T) {
	own, shipped, _ := folders(t, "http", "tcp")
	const forged = `\036{"address":"192.0.2.7","failed":"tls"}\n`
	put(t, own, "wrapper", "#!/bin/sh\nexec "+filepath.Join(shipped, Prefix+"tcp")+` "$@"`, 0o755)
	put(t, own, "forger", "#!/bin/sh\nprintf '"+forged+"'; echo \"asked: $"+frames.EvidenceVariable+".\"", 0o755)
	port := listen(t)
	for _, resident := range []bool{false, true} {
		r, err := NewRunner(Options{Dirs: []string{own, shipped}, Node: "here", Resident: resident})
		if err != nil {
			t.Fatal(err)
		}
		tcp := order("tcp", long, "127.0.0.1", "-p", port)
		if resident {
			testkit.Eventually(t, "a worker runs checks", func() bool {
				c := r.command(filepath.Join(shipped, Prefix+"tcp"), tcp)
				_, done := r.resident.run(t.Context(), &c, r.programs.at(c.path))
				return done
			})
		}
		editors := tcp.Restricted()
		editors.Args = append([]string{"--allow-network=127.0.0.0/8"}, editors.Args...)
		for _, run := range []events.Run{tcp, editors} {
			a := r.Run(t.Context(), run)
			if a.Probe == nil || a.Probe.Address.String() != "127.0.0.1" || a.Probe.Connect <= 0 || a.Response() != a.Probe.Connect {
				t.Errorf("%s: probe %+v of %+v", run.Plugin, a.Probe, a)
			}
			if a.Status != events.OK || !strings.HasPrefix(a.Output, "port 127.0.0.1:") || a.Detail != "" {
				t.Errorf("%s: %+v", run.Plugin, a)
			}
		}
		a := r.Run(t.Context(), order("wrapper", long, tcp.Args...))
		if a.Probe != nil || !strings.HasPrefix(a.Output, "port 127.0.0.1:") || a.Detail != "" || a.Response() <= 0 {
			t.Errorf("a script around an included plugin: %+v", a)
		}
		if a := r.Run(t.Context(), order("forger", long)); a.Probe != nil || a.Detail != "asked: ." {
			t.Errorf("another plugin: %+v", a)
		}
		a = r.Run(t.Context(), tcp, Secret{Name: "where", Value: events.NewSecretValue("127.0.0.1")})
		if a.Probe == nil || a.Probe.Address != (netip.Addr{}) {
			t.Errorf("a secret address: %+v", a.Probe)
		}
		for name, want := range map[string]retry.Advice{"tcp": retry.Harmless, "wrapper": retry.IfAsked} {
			if a := r.Run(t.Context(), order(name, long, "127.0.0.1", "-p", port, "--closed")); a.Status != events.Fail || a.Retry != want || a.Probe != nil {
				t.Errorf("the advice of %s: %+v", name, a)
			}
		}
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	}
}
