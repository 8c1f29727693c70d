package runner

import (
	"net"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"testing"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/retry"
)

// A prober that doesn't ask for probes would take an answer with one for invalid.
func TestProbesOnlyOnRequest(t *testing.T) {
	testrun.Long(t, "builds a program")
	// The build comes before newStage makes this test parallel: a process that starts at the same moment as a plugin is killed with it.
	program := filepath.Join(t.TempDir(), "dmonitor-plugins")
	if err := testkit.Build(program, "../../../plugins", "./cmd/dmonitor-plugins"); err != nil {
		t.Fatal(err)
	}
	s := newStage(t)
	if err := os.Symlink(program, filepath.Join(s.dir, "check_tcp")); err != nil {
		t.Fatal(err)
	}
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	port := l.Addr().(*net.TCPAddr).Port
	tcp, c := run("tcp", "127.0.0.1", "-p", strconv.Itoa(port)), s.client(usual)
	if a := c.Run(t.Context(), tcp); a.Probe == nil || int(a.Probe.Port) != port {
		t.Errorf("%+v", a)
	}

	conn, err := net.Dial("unix", s.socket)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	old, want := newStream(conn), c.setup()
	want.Probes = false
	if err := old.sendJSON(kindSetup, 0, want); err != nil {
		t.Fatal(err)
	}
	if err := old.send(kindRun, 1, func(b []byte) []byte { return appendRun(b, &tcp) }); err != nil {
		t.Fatal(err)
	}
	for {
		k, _, body, err := old.receive()
		if err != nil {
			t.Fatal(err)
		}
		if k == kindAnswer {
			if a, ok := parseAnswer(body); !ok || a.Status != events.OK || a.Probe != nil {
				t.Errorf("%+v", a)
			}
			return
		}
	}
}

func TestAnAnswerSaysWhetherToRepeat(t *testing.T) {
	for _, repeatable := range []bool{false, true} {
		sent := plugin.Answer{Status: events.Fail, Probe: &events.Probe{Port: 80}, Repeatable: repeatable}
		if got, ok := parseAnswer(appendAnswer(nil, &sent)); !ok || got.Repeatable != repeatable || got.Probe.Port != 80 {
			t.Errorf("%+v, want %+v", got, sent)
		}
	}
}

func TestAnAnswerHasTheReply(t *testing.T) {
	const reply = `{"db":"down","repeatable":true}`
	for _, repeatable := range []bool{false, true} {
		sent := plugin.Answer{Status: events.Fail, Probe: &events.Probe{Port: 80}, Reply: reply, Repeatable: repeatable}
		got, ok := parseAnswer(appendAnswer(nil, &sent))
		if !ok || got.Reply != reply || got.Repeatable != repeatable || got.Probe.Port != 80 {
			t.Errorf("%+v, want %+v", got, sent)
		}
	}
}

func TestAnAnswerHasTheAdvice(t *testing.T) {
	for _, v := range []plugin.Verdict{{}, {Probe: &events.Probe{Port: 80}, Reply: "full", Repeatable: true}} {
		for _, advice := range []retry.Advice{retry.IfAsked, retry.Harmless, retry.Never} {
			v.Status = events.Fail
			v.Retry = advice
			if got, ok := parseAnswer(appendAnswer(nil, &plugin.Answer{Verdict: v})); !ok || !reflect.DeepEqual(got.Verdict, v) {
				t.Errorf("%+v, want %+v", got, v)
			}
		}
	}
}
