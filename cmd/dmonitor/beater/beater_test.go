package beater

import (
	"bufio"
	"bytes"
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
)

const secret = "/ping/s3cretkey/backup"

// node records the beats that it gets. Reply may answer instead of it; n counts the requests from 1.
type node struct {
	*httptest.Server
	mu    sync.Mutex
	paths []string
	query []url.Values
	body  string // of the last one
}

func newNode(t *testing.T, reply func(w http.ResponseWriter, r *http.Request, n int)) *node {
	n := &node{}
	n.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		n.mu.Lock()
		n.paths, n.query, n.body = append(n.paths, strings.TrimPrefix(r.URL.Path, secret)), append(n.query, r.URL.Query()), string(body)
		count := len(n.paths)
		n.mu.Unlock()
		if reply == nil {
			fmt.Fprint(w, "OK")
		} else {
			reply(w, r, count)
		}
	}))
	t.Cleanup(n.Close)
	return n
}

func (n *node) got() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return strings.Join(n.paths, " ")
}

func status(code int) func(http.ResponseWriter, *http.Request, int) {
	return func(w http.ResponseWriter, r *http.Request, _ int) {
		w.Header().Set("Location", r.URL.Path)
		http.Error(w, "no such page: "+r.URL.Path, code)
	}
}

func reporter(t *testing.T, retryFor time.Duration, nodes ...*node) *Reporter {
	t.Helper()
	var args []string
	for _, n := range nodes {
		args = append(args, n.URL+secret)
	}
	addresses, problems := Addresses(args, "")
	r, err := NewReporter(addresses, "", retryFor)
	if err := errors.Join(append(problems, err)...); err != nil {
		t.Fatal(err)
	}
	return r
}

func shell(script string) Job {
	return Job{Command: []string{"sh", "-c", script}, Stdout: io.Discard, Stderr: io.Discard}
}

func TestJobPassesThroughAndIsReported(t *testing.T) {
	n := newNode(t, nil)
	var out, errs bytes.Buffer
	j := shell("cat; echo broken >&2; exit 7")
	j.Stdin, j.Stdout, j.Stderr = strings.NewReader("a\x00\xff\n"), &out, &errs
	exit, err := reporter(t, 0, n).Run(t.Context(), j)
	if exit != 7 || err != nil || out.String() != "a\x00\xff\n" || errs.String() != "broken\n" || n.got() != "/start /7" {
		t.Fatalf("exit %d, %v, %q, %q, beats %q", exit, err, &out, &errs, n.got())
	}
	if id := n.query[0].Get("rid"); len(id) != 36 || id != n.query[1].Get("rid") || !n.query[1].Has("elapsed_ms") {
		t.Errorf("queries %v", n.query)
	}
	if !strings.Contains(n.body, "broken\n") || !strings.Contains(n.body, "a\x00") {
		t.Errorf("body %q", n.body)
	}
}

func TestHowAJobEnds(t *testing.T) {
	dir := t.TempDir()
	for name, mode := range map[string]os.FileMode{"script": 0o700, "text": 0o600} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("echo $1"), mode); err != nil {
			t.Fatal(err)
		}
	}
	program := func(argv ...string) Job { return Job{Command: argv, Stdout: io.Discard, Stderr: io.Discard} }
	private, full := shell("echo password; exit 1"), shell("echo dump")
	private.Private, full.Stdout = true, writerFunc(func([]byte) (int, error) { return 0, syscall.ENOSPC })
	for _, c := range []struct {
		rule string
		job  Job
		exit int
		body string
	}{
		{"no such program", program("no-such-program"), 127, "\ncan't run no-such-program: not found\n"},
		{"not executable", program(dir + "/text"), 126, "\ncan't run " + dir + "/text: permission denied\n"},
		{"a script without #!", program(dir+"/script", "hello"), 0, "hello\n"},
		{"killed", shell("kill -9 $$"), 137, "\nended by the signal SIGKILL\n"},
		{"private output", private, 1, ""},
		{"output that is lost", full, 1, "dump\n\npass on the output of sh: no space left on device\n"},
	} {
		n := newNode(t, nil)
		if exit, _ := reporter(t, 0, n).Run(t.Context(), c.job); exit != c.exit || n.got() != fmt.Sprint("/start /", c.exit) || n.body != c.body {
			t.Errorf("%s: exit %d, beats %q, body %q", c.rule, exit, n.got(), n.body)
		}
	}
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

func TestLastLinesKeepTheirOrder(t *testing.T) {
	n := newNode(t, nil)
	f, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	j := shell(`i=10000; while [ $i -lt 14000 ]; do echo $i >&$((i%2+1)); i=$((i+1)); done`)
	j.Stdout, j.Stderr = f, f
	if _, err := reporter(t, 0, n).Run(t.Context(), j); err != nil {
		t.Fatal(err)
	}
	var want string
	for i := 10000; i < 14000; i++ {
		want += strconv.Itoa(i) + "\n"
	}
	if all, _ := os.ReadFile(f.Name()); string(all) != want || n.body != want[len(want)-maxTail/6*6:] {
		t.Errorf("%d bytes written; %d reported, from %.20q", len(all), len(n.body), n.body)
	}
}

// The job's last bytes arrive even if they are read after the deadline, and a process that still has the pipe holds up nothing.
func TestOutputAfterTheEnd(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	fmt.Fprint(w, "the end")
	if err := r.SetReadDeadline(time.Unix(1, 0)); err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := pump(r, &out, new(tail)); err != nil || out.String() != "the end" {
		t.Errorf("%q, %v", &out, err)
	}
}

// A process that the job leaves behind can still write after the report.
func TestBackgroundProcessKeepsItsOutput(t *testing.T) {
	pipe := func() (r, w *os.File) {
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _, _ = r.Close(), w.Close() })
		return r, w
	}
	stdin, goOn := pipe()
	written, stdout := pipe()
	j := shell("exec 3<&0; { read line <&3; echo later; } & echo first")
	j.Stdin, j.Stdout, j.Stderr = stdin, stdout, stdout
	if exit, err := reporter(t, 0, newNode(t, nil)).Run(t.Context(), j); exit != 0 || err != nil {
		t.Fatal(exit, err)
	}
	_, _ = goOn.Close(), stdout.Close()
	if all, err := io.ReadAll(written); string(all) != "first\nlater\n" {
		t.Errorf("%q, %v", all, err)
	}
}

// The job runs while a node still hangs, gets signals, and its end is reported although the signal has ended the context.
func TestSignalsReachTheJob(t *testing.T) {
	running := make(chan struct{})
	n := newNode(t, func(http.ResponseWriter, *http.Request, int) { <-running })
	stdin, keep, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer stdin.Close()
	defer keep.Close()
	r, w := io.Pipe()
	j := shell("trap 'exit 42' TERM; echo ready; cat <&3 & wait")
	j.Command[2] = "exec 3<&0; " + j.Command[2] // cat outlives the job, as a daemon would.
	j.Stdin, j.Stdout = stdin, w
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		_, _ = bufio.NewReader(r).ReadString('\n')
		cancel()
		close(running)
		_ = syscall.Kill(os.Getpid(), syscall.SIGTERM)
	}()
	if exit, err := reporter(t, time.Hour, n).Run(ctx, j); exit != 42 || err != nil || n.got() != "/start /42" {
		t.Errorf("exit %d, %v, beats %q", exit, err, n.got())
	}
}

func TestNodesAreTriedInTurn(t *testing.T) {
	mute := newNode(t, func(_ http.ResponseWriter, r *http.Request, _ int) { <-r.Context().Done() })
	starting, good, spare := newNode(t, status(503)), newNode(t, nil), newNode(t, nil)
	r := reporter(t, 0, mute, starting, good, spare)
	r.client.Timeout = 2 * time.Second
	if exit, err := r.Run(t.Context(), shell("true")); exit != 0 || err != nil {
		t.Fatal(exit, err)
	}
	if got := []string{mute.got(), starting.got(), good.got(), spare.got()}; !slices.Equal(got, []string{"/start", "/start", "/start /0", ""}) {
		t.Errorf("beats %q", got)
	}
}

// A node that is cut off can't share the beat, and the others don't know that it has one.
func TestNodeThatIsAloneIsPassed(t *testing.T) {
	alone := func() *node {
		return newNode(t, func(w http.ResponseWriter, _ *http.Request, _ int) { w.Header().Set(beat.AloneHeader, "true") })
	}
	a, b, c := alone(), newNode(t, nil), newNode(t, nil)
	if err := reporter(t, 0, a, b, c).Success(t.Context()); err != nil || len(a.query) != 1 || len(b.query) != 1 || len(c.query) != 0 {
		t.Fatalf("%v; requests: %v, %v, %v", err, a.query, b.query, c.query)
	}
	if got := b.query[0].Get(beat.AddressesParameter); got != "3" {
		t.Errorf("the job says that it has %q addresses", got)
	}
	if err := reporter(t, 0, alone(), newNode(t, status(http.StatusBadGateway))).Success(t.Context()); err != nil {
		t.Errorf("a node has stored the beat, but: %v", err)
	}
}

func TestOnlyPassingFaultsAreRepeated(t *testing.T) {
	late := newNode(t, func(w http.ResponseWriter, _ *http.Request, n int) {
		if n == 1 {
			w.WriteHeader(http.StatusTooManyRequests)
		}
	})
	if err := reporter(t, time.Hour, late).Success(t.Context()); err != nil || len(late.query) != 2 || late.query[0].Get("rid") != late.query[1].Get("rid") {
		t.Errorf("%v, %v", err, late.query)
	}
	wrong := newNode(t, status(404))
	if err := reporter(t, time.Hour, wrong).Success(t.Context()); err == nil || len(wrong.query) != 1 {
		t.Errorf("%v after %d requests", err, len(wrong.query))
	}
}

// If no node takes the report, the job keeps its exit code, and the error says why without the address.
func TestFaultsOfNodesShowNoAddress(t *testing.T) {
	raw := func(text string) func(http.ResponseWriter, *http.Request, int) {
		return func(w http.ResponseWriter, _ *http.Request, _ int) {
			conn, _, _ := http.NewResponseController(w).Hijack()
			fmt.Fprint(conn, text)
			conn.Close()
		}
	}
	for want, reply := range map[string]func(http.ResponseWriter, *http.Request, int){
		"no check with this address": status(404), "503 Service Unavailable": status(503), "a redirect (307)": status(307),
		"not the reply OK": status(200), "no valid HTTP reply": raw("POST " + secret + " HTTP/1.1\r\n\r\n"),
	} {
		exit, err := reporter(t, 0, newNode(t, reply)).Run(t.Context(), shell("exit 3"))
		if text := fmt.Sprint(err); exit != 3 || !strings.Contains(text, want) || strings.Contains(text, "s3cret") {
			t.Errorf("exit %d, %v; want %q", exit, err, want)
		}
	}
}

func TestAuthorities(t *testing.T) {
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.StartTLS()
	defer s.Close()
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	addresses, _ := Addresses([]string{s.URL + secret}, "")
	for file, want := range map[string]string{ca: "<nil>", "": "--ca-file names other", ca + "x": "no such file"} {
		r, err := NewReporter(addresses, file, time.Hour)
		if text := fmt.Sprint(errors.Join(err, r.Success(t.Context()))); !strings.Contains(text, want) || strings.Contains(text, "s3cret") {
			t.Errorf("%q: %s; want %q", file, text, want)
		}
	}
}

func TestAddresses(t *testing.T) {
	const good = "http://127.0.0.1" + secret
	file := func(text string) string {
		name := filepath.Join(t.TempDir(), "urls")
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	fifo := filepath.Join(t.TempDir(), "fifo")
	if err := syscall.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		file    string
		n       int
		problem string
	}{
		{file("\ufeff# nodes\r\n" + good + "\t# fra\r\n\r\n  " + good), 2, "<nil>"},
		{file("127.0.0.1" + secret + "\n" + good), 1, "urls:1: want one URL"},
		{file(good + " " + good), 0, "urls:1: want one URL"},
		{file("http://127.0.0.1/api/push/s3cret"), 0, "write /ping/"},
		{file(strings.Repeat(good+"\n", 17)), 16, "only the first 16"},
		{file(strings.Repeat("x", maxFile+1)), 0, "more than 64 KiB"},
		{file(""), 0, "there is no address"},
		{fifo, 0, "there is no address"},
		{t.TempDir(), 0, "is a directory"},
		{"/nonexistent", 0, "no such file"},
		{good, 1, "<nil>"},
		{"127.0.0.1" + secret, 0, "address 1: want one URL"},
	} {
		all, problems := Addresses(nil, c.file)
		if text := fmt.Sprint(errors.Join(problems...)); len(all) != c.n || !strings.Contains(text, c.problem) || strings.Contains(text, "s3cret") {
			t.Errorf("%d addresses, %s; want %d, %q", len(all), text, c.n, c.problem)
		}
	}
}

// Whatever a file has, only web addresses come out, and no error repeats its text.
func FuzzAddressFile(f *testing.F) {
	f.Add("# fra\r\nhttps://fra.example.com/ping/s3cret/backup\nftp://s3cret\n")
	f.Fuzz(func(t *testing.T, text string) {
		all, problems := parseFile("urls", text)
		for _, u := range all {
			if !strings.HasPrefix(u.Scheme, "http") || u.Hostname() == "" {
				t.Errorf("address %q", u)
			}
		}
		if err := errors.Join(problems...); err != nil && strings.Contains(err.Error(), "s3cret") {
			t.Error(err)
		}
	})
}
