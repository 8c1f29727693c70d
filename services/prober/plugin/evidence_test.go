package plugin

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins/frames"
)

func TestResponse(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		rule, evidence, perf string
		want                 time.Duration
	}{
		{"the phases add up", `{"name_ms":1,"connect_ms":2,"tls_ms":3,"answer_ms":4}`, "time=0.819s", 10 * ms},
		{"a ping has its round trip", `{"name_ms":1,"connect_ms":2,"transport":"icmp"}`, "", 2 * ms},
		{"a ping without a reply has none", `{"connect_ms":2400,"transport":"icmp","failed":"connect"}`, "", 0},
		{"seconds", "", "size=5B time=0.25s;;;0", 250 * ms},
		{"milliseconds", "", "rta=1.5ms;100;200 pl=0%", 1500 * time.Microsecond},
		{"microseconds", "", "time=80us", 80 * time.Microsecond},
		{"no unit", "", "time=5", 0},
		{"another label", "", "uptime=5s", 0},
		{"negative", "", "time=-5s", 0},
		{"longer than the run", "", "time=3000s", 0},
		{"a time of day", "", "time=1798562748s", 0},
	} {
		v := Answer{Verdict: Judge(Seen{Stdout: []byte("fine | " + c.perf)}), Elapsed: time.Second}
		v.Probe = readProbe([]byte(c.evidence), nil)
		if got := v.Response().Duration(); got != c.want {
			t.Errorf("%s: %v, want %v", c.rule, got, c.want)
		}
	}
}

func TestTheOtherHostShowsNoSecret(t *testing.T) {
	for secret, want := range map[string]string{"https://T0ken.example.com/a": "", "T0ken": "", "password": "t0ken.example.com"} {
		if p := readProbe([]byte(`{"elsewhere":true,"host":"t0ken.example.com"}`), given(secret)); p.Host != want {
			t.Errorf("with the secret %s, the host is %q", secret, p.Host)
		}
	}
}

// Whatever a plugin gives as evidence, its result can be published and read.
func FuzzEvidence(f *testing.F) {
	f.Add([]byte("\x1e" + `{"name_ms":1.5,"address":"::1","port":443,"failed":"tls","fault":"expired","expired":"2026-01-02T03:00:00Z","elsewhere":true,` +
		`"others":[{"address":"192.0.2.7","failed":"connect","fault":"refused"}]}` + "\nFAIL expired\n"))
	f.Add([]byte("\x1e" + `{"tls_ms":-1,"address":"fe80::1%\n","others":[{}]}`))
	f.Fuzz(func(t *testing.T, output []byte) {
		evidence, _ := frames.CutEvidence(output)
		v := Answer{Probe: readProbe(evidence, nil)}
		r := events.Result{
			ID: "1", Node: "here", Site: "here", Host: "www.example.com", Test: "web", Status: events.OK,
			Started: time.Unix(1e9, 0), Response: v.Response(), Probe: v.Probe,
		}
		data, err := events.Encode(&r)
		if err == nil {
			_, err = events.Decode[events.Result](r.Subject(), data)
		}
		if err != nil {
			t.Errorf("%s: %v", data, err)
		}
	})
}
