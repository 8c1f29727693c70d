//go:build system

package examples

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Without a cluster key, the programs in docs/guides/subscribe.md get each committed event once, also from before their start, and no
// proposal that lost the race. tests/cluster tries them with a key, and with failures.
func TestProgramsOfThePage(t *testing.T) {
	b := bustest.New(t, 1).Bus(0)
	propose(t, b)
	t.Setenv("DMONITOR_BUS_URL", b.ClientURL())
	t.Setenv("DMONITOR_CONFIG", t.TempDir())
	t.Setenv("PATH", filepath.Dir(build(t, "./cmd/dmonitor"))+":"+os.Getenv("PATH"))
	listeners := []*program{
		start(t, build(t, "./docs/examples/subscriber"), "tickets", filepath.Join(t.TempDir(), "position")),
		start(t, python(t), script, filepath.Join(t.TempDir(), "position")),
	}
	for _, p := range listeners {
		for _, line := range wantLines() {
			if got := p.next(t); got != line {
				t.Errorf("%s printed %q, want %q", p.name, got, line)
			}
		}
	}
	// Order is kept, so a third event proves that nothing else was about to be printed.
	reopened := golden(t, events.Opened)
	reopened.Outage += "x"
	reopened.ID = events.EventID(reopened.Outage, events.Opened)
	reopened.Host = "other.example.com"
	if _, err := b.Propose(t.Context(), reopened, 0); err != nil {
		t.Fatal(err)
	}
	for _, p := range listeners {
		if got := p.next(t); got != "opened other.example.com/ssh "+reopened.ID {
			t.Errorf("%s printed %q, want the event of the other host", p.name, got)
		}
	}
	directGet(t, b)
	retention(t, b)
}

// retention compares the page's table of streams with the streams. Package retention has the ages of those on disk.
func retention(t *testing.T, b *bus.Bus) {
	t.Helper()
	ages := map[time.Duration]string{24 * time.Hour: "24 h, "}
	sizes := map[int64]string{1 << 30: "1 GiB at most", 64 << 20: "64 MiB at most", 6 << 20: "6 MiB at most"}
	for _, name := range []string{events.StreamOutages, events.StreamDeliveries, events.StreamResults} {
		stream, err := b.JetStream().Stream(t.Context(), name)
		if err != nil {
			t.Fatal(err)
		}
		c := stream.CachedInfo().Config
		if want := ages[c.MaxAge] + sizes[c.MaxBytes]; !regexp.MustCompile("`" + name + "` .*" + want).MatchString(content(t, inner)) {
			t.Errorf("%s keeps messages for %v and has %d bytes; the page should say %q", name, c.MaxAge, c.MaxBytes, want)
		}
	}
}

const script = "../../docs/examples/subscriber.py"

// python returns the interpreter. It also reads the script, so that Go's test cache notices a change of the script.
func python(t *testing.T) string {
	t.Helper()
	content(t, script)
	path, err := exec.LookPath("python3")
	if err != nil {
		t.Fatalf("this test runs a program in Python: %v (apt-get install python3)", err)
	}
	return path
}

// propose commits an opening and a closing. After each, another arbiter proposes the same and is refused.
func propose(t *testing.T, b *bus.Bus) {
	t.Helper()
	opened, closed := golden(t, events.Opened), golden(t, events.Closed)
	late := func(o events.Outage) events.Outage { o.By = "virginia-1"; return o }
	ctx, stop := context.WithTimeout(t.Context(), testrun.Patience())
	defer stop()
	first, err := b.Propose(ctx, opened, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := b.Propose(ctx, late(opened), 0); !errors.Is(err, bus.ErrConflict) {
		t.Fatalf("second proposal: %v, want a conflict", err)
	}
	if _, err := b.Propose(ctx, closed, first); err != nil {
		t.Fatal(err)
	}
	if _, err := b.Propose(ctx, late(closed), first); !errors.Is(err, bus.ErrConflict) {
		t.Fatalf("second closing: %v, want a conflict", err)
	}
}

func golden(t *testing.T, e events.Event) events.Outage {
	t.Helper()
	data := content(t, "../../pkg/events/testdata/outage-"+string(e)+".json")
	check := events.Check{Host: "www.example.com", Test: "ssh"}
	o, err := events.Decode[events.Outage](events.OutageSubject(e, check), []byte(data))
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// directGet sends the request on the page as plain NATS, and expects the event with its headers.
func directGet(t *testing.T, b *bus.Bus) {
	t.Helper()
	const subject, body = "_dmonitor.read.tickets.DIRECT.GET.OUTAGES", `{"seq":43,"next_by_subj":"dmonitor.propose.>"}`
	if !strings.Contains(content(t, guide), "nats req '"+subject+"' '"+body+"'") {
		t.Error("the page shows another request")
	}
	msg, err := b.Conn().Request(subject, []byte(strings.Replace(body, "43", "1", 1)), testrun.Patience())
	if err != nil {
		t.Fatal(err)
	}
	var got struct{ Event, Host, Test string }
	if err := json.Unmarshal(msg.Data, &got); err != nil || got.Event != "opened" || got.Host != "www.example.com" {
		t.Errorf("answer %s, %v", msg.Data, err)
	}
	for line := range strings.Lines(content(t, "../../pkg/events/testdata/outage-opened.headers.txt")) {
		k, v, _ := strings.Cut(strings.TrimSpace(line), ": ")
		if got := msg.Header[k]; !slices.Equal(got, []string{v}) {
			t.Errorf("header %s is %q, want %q", k, got, v)
		}
	}
}

func build(t *testing.T, pkg string) string {
	t.Helper()
	binary := filepath.Join(t.TempDir(), filepath.Base(pkg))
	if err := testkit.Build(binary, "../..", pkg); err != nil {
		t.Fatal(err)
	}
	return binary
}

// program is a running program, and the lines that it prints.
type program struct {
	name           string
	output, errors chan string
}

func start(t *testing.T, name string, args ...string) *program {
	t.Helper()
	ctx, kill := context.WithCancel(context.Background())
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) } // Python then ends its command, too.
	p := &program{name: filepath.Base(name), output: make(chan string, 100), errors: make(chan string, 100)}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	errs, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{}, 2)
	for _, pipe := range []struct {
		from io.Reader
		to   chan string
	}{{out, p.output}, {errs, p.errors}} {
		go func() {
			defer func() { close(pipe.to); done <- struct{}{} }()
			for lines := bufio.NewScanner(pipe.from); lines.Scan(); {
				pipe.to <- lines.Text()
			}
		}()
	}
	t.Cleanup(func() {
		kill()
		<-done
		<-done
		_ = cmd.Wait() // it was killed
	})
	return p
}

// next returns the next line the program prints.
func (p *program) next(t *testing.T) string {
	t.Helper()
	return p.read(t, p.output)
}

func (p *program) read(t *testing.T, from chan string) string {
	t.Helper()
	select {
	case line, ok := <-from:
		if !ok {
			t.Fatalf("%s ended; its errors: %q", p.name, drain(p.errors))
		}
		return line
	case <-time.After(testrun.Patience()):
		t.Fatalf("%s printed nothing; its errors: %q", p.name, drain(p.errors))
	}
	return ""
}

func drain(lines chan string) []string {
	var out []string
	for {
		select {
		case line, ok := <-lines:
			if !ok {
				return out
			}
			out = append(out, line)
		default:
			return out
		}
	}
}
