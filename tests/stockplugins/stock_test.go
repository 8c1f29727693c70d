//go:build system

package stockplugins

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

// stock is where Debian installs them.
const stock = "/usr/lib/nagios/plugins"

// shipped is a folder with the included plugins.
var shipped string

// A runner kills any other process that is started at the same moment as a plugin. So the plugins are built before all tests, and tests
// that start processes themselves don't run in parallel.
func TestMain(m *testing.M) {
	err := prepare()
	code := 1
	if err == nil {
		code = m.Run()
	} else {
		fmt.Fprintln(os.Stderr, err)
	}
	_ = os.RemoveAll(shipped)
	os.Exit(code)
}

// prepare builds the included plugins.
func prepare() (err error) {
	if shipped, err = os.MkdirTemp("", "plugins"); err != nil {
		return err
	}
	bin := filepath.Join(shipped, "dmonitor-plugins")
	if err := testkit.Build(bin, "../../plugins", "./cmd/dmonitor-plugins"); err != nil {
		return err
	}
	if out, err := exec.Command(bin, "link", shipped).CombinedOutput(); err != nil {
		return fmt.Errorf("link the plugins: %w\n%s", err, out)
	}
	return nil
}

// site is a web server that answers /404 with 404 and so on, and / with a page.
func site(t *testing.T) (port string) {
	t.Helper()
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		code := http.StatusOK
		_, _ = fmt.Sscanf(r.URL.Path, "/%d", &code) // any other path stands for the page
		w.WriteHeader(code)
		fmt.Fprintln(w, "hello, world")
	}))
	t.Cleanup(srv.Close)
	return portOf(srv.Listener)
}

func portOf(l net.Listener) string { return fmt.Sprint(l.Addr().(*net.TCPAddr).Port) }

// mute accepts connections, because the kernel does, and never sends anything.
func mute(t *testing.T) (port string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return portOf(l)
}

// closed returns a port that refuses connections: it is bound, so that no other program gets it, but nothing listens.
func closed(t *testing.T) (port string) {
	t.Helper()
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { syscall.Close(fd) })
	if err := syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}); err != nil {
		t.Fatal(err)
	}
	sa, err := syscall.Getsockname(fd)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(sa.(*syscall.SockaddrInet4).Port)
}

// definition reads a test's file as dmonitor does.
func definition(t *testing.T, file string) events.Run {
	t.Helper()
	dir := fstest.MapFS{"hosts.d/127.0.0.1/it": {Data: []byte(file), Mode: 0o644, ModTime: time.Unix(1, 0)}}
	s, problems := confdir.Read(dir, confdir.Defaults{})
	if len(problems) > 0 {
		t.Fatal(problems.Err())
	}
	return s.Checks[0].Run
}

func runner(t *testing.T, dirs ...string) *plugin.Runner {
	t.Helper()
	r, err := plugin.NewRunner(plugin.Options{Dirs: dirs, Node: "node-1"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Close() })
	return r
}

// The same files give the same result with the stock plugins and with the included ones.
func TestStockAndShipped(t *testing.T) {
	t.Parallel()
	web, silent, refusing := site(t), mute(t), closed(t)
	runners := map[string]*plugin.Runner{"stock": runner(t, stock), "shipped": runner(t, shipped)}
	cases := []struct {
		rule   string
		file   string
		want   events.Status
		output string // of the stock plugin
	}{
		{"tcp: an open port", "plugin: tcp\nargs: [-H, 127.0.0.1, -p, '" + silent + "']", events.OK, "TCP OK"},
		{"tcp: a closed port", "plugin: tcp\nargs: [-H, 127.0.0.1, -p, '" + refusing + "']", events.Fail, "Connection refused"},
		{"tcp: what has to come", "plugin: tcp\nargs: [-H, 127.0.0.1, -p, '" + web + "', -s, \"GET / HTTP/1.0\\r\\n\\r\\n\", -e, HTTP/1.]", events.OK, "TCP OK"},
		{"http: a page", "plugin: http\nargs: [-H, 127.0.0.1, -p, '" + web + "']", events.OK, "HTTP OK"},
		{"http: a page with a text", "plugin: http\nargs: [-H, 127.0.0.1, -p, '" + web + "', -u, /, -s, hello]", events.OK, "HTTP OK"},
		{"http: a page without it", "plugin: http\nargs: [-H, 127.0.0.1, -p, '" + web + "', -s, goodbye]", events.Fail, "string 'goodbye' not found"},
		{"http: not found", "plugin: http\nargs: [-I, 127.0.0.1, -p, '" + web + "', -u, /404, -e, '200']", events.Fail, "404 Not Found"}, // Without -e, the stock one warns.
		{"http: out of order", "plugin: http\nargs: [-I, 127.0.0.1, -p, '" + web + "', -u, /500]", events.Fail, "500 Internal Server Error"},
		{"http: a closed port", "plugin: http\nargs: [-I, 127.0.0.1, -p, '" + refusing + "']", events.Fail, "Connection refused"},
		{"http: silence, and its own timeout", "plugin: http\nargs: [-H, 127.0.0.1, -p, '" + silent + "', -t, '1']", events.Fail, "Socket timeout after 1 second"},
		{"ssh: no SSH server", "plugin: ssh\nargs: [-p, '" + refusing + "', 127.0.0.1]", events.Fail, "Connection refused"},
		{"ping: replies", "plugin: ping\nargs: [-H, 127.0.0.1, -w, '1000,50%', -c, '5000,100%', -p, '1']", events.OK, "PING OK"},
		{"ping: slower than the bound", "plugin: ping\nargs: [-H, 127.0.0.1, -w, '0.00001,50%', -c, '0.00001,100%', -p, '1']", events.Fail, "PING CRITICAL"},
		{"ping: no arguments that make sense", "plugin: ping\nargs: [-H, 127.0.0.1, -w, fast]", events.Unknown, ""},
	}
	for _, c := range cases {
		for whose, r := range runners {
			t.Run(whose+" "+c.rule, func(t *testing.T) {
				t.Parallel()
				a := r.Run(t.Context(), definition(t, c.file))
				if a.Status != c.want || whose == "stock" && !strings.Contains(a.Output+"\n"+a.Detail, c.output) {
					t.Errorf("%s: %s, %q, %q\nwant %s and %q", a.Path, a.Status, a.Output, a.Detail, c.want, c.output)
				}
				if c.want == events.OK && len(a.Perf) == 0 {
					t.Errorf("%s: no perfdata", a.Path)
				}
			})
		}
	}
}

// A stock plugin doesn't know the check's timeout: the prober ends it. An included plugin ends before, and reports why.
func TestTimeout(t *testing.T) {
	t.Parallel()
	file := "plugin: http\ntimeout: 2s\nargs: [-H, 127.0.0.1, -p, '" + mute(t) + "']"
	if a := runner(t, stock).Run(t.Context(), definition(t, file)); a.Status != events.Timeout {
		t.Errorf("stock: %s, %q, want timeout", a.Status, a.Output)
	}
	r := runner(t, shipped)
	var a plugin.Answer
	testkit.Eventually(t, "the plugin ends first", func() bool { // It is 0.2 s ahead, which a busy machine can use up.
		a = r.Run(t.Context(), definition(t, file))
		return a.Status != events.Timeout
	})
	if a.Status != events.Fail || !strings.Contains(a.Output, "no sign of an answer to the request within 1.8 s") {
		t.Errorf("shipped: %s, %q, want fail and why", a.Status, a.Output)
	}
}

// If both folders have a plugin, the first folder decides; if the included one is missing, the stock one is used.
func TestFolders(t *testing.T) {
	t.Parallel()
	r := runner(t, shipped, stock)
	for name, dir := range map[string]string{"tcp": shipped, "http": shipped, "dummy": stock, "load": stock} {
		if path, err := r.Find(name); err != nil || filepath.Dir(path) != dir {
			t.Errorf("check_%s: %s, %v; want the one in %s", name, path, err, dir)
		}
	}
	// check_dummy prints what its arguments say: stock plugins that test no network work, too.
	for code, want := range []events.Status{events.OK, events.Warning, events.Fail, events.Unknown} {
		a := r.Run(t.Context(), definition(t, fmt.Sprintf("plugin: dummy\nargs: ['%d', told so]", code)))
		if a.Status != want || !strings.HasSuffix(a.Output, ": told so") {
			t.Errorf("check_dummy %d: %s, %q, want %s", code, a.Status, a.Output, want)
		}
	}
}

// Without dmonitor, the package behaves as these tests assume.
func TestByHand(t *testing.T) { // not in parallel: see TestMain
	for port, want := range map[string]int{mute(t): 0, closed(t): 2} {
		cmd := exec.CommandContext(t.Context(), stock+"/check_tcp", "-H", "127.0.0.1", "-p", port)
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState == nil || cmd.ProcessState.ExitCode() != want {
			t.Errorf("check_tcp: %v, %s, want exit code %d", err, out, want)
		}
	}
}
