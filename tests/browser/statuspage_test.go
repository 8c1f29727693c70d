//go:build browser

package browser

import (
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// plantedScript is text that people write.
const plantedScript = `<script>document.title="ran"</script><img src=x onerror="document.title='ran'">`

// The files and commands of the guide work as they are written. Real readers accept the page, and nginx serves its export after the node has
// stopped. No file has anything private.
func TestGuideToStatusPages(t *testing.T) {
	readers := unpackReaders(t)
	s := rig.SetShop(t, "../..", 1, map[string]string{"status.d/staff/page": "login: true\ncomponents: {Intranet: www.example.com}\n"},
		"DMONITOR_AGREE=1", "DMONITOR_HTTP_NAMES=monitor.example.com")
	s.Start()
	n, export := s.Nodes[0], t.TempDir()
	runGuide(t, s, export)
	s.Down("api.example.com")
	s.Shows(n, "", "Problem with Cards (Payments)", "Maintenance in progress: We are upgrading our database.", "Payments work again.")
	writeOnThePage(t, n)
	s.Shows(n, "", "&lt;script&gt;")
	wantOnlyStatusPages(t, n)

	if out, code := n.Run("status-page", "shop", "--out", export); code != 0 {
		t.Fatal(out)
	}
	files := 0
	_ = fs.WalkDir(os.DirFS(export), ".", func(name string, _ fs.DirEntry, _ error) error {
		if data, err := os.ReadFile(filepath.Join(export, name)); err == nil {
			code, served := rig.Get(s.PageURL(n)+name, "")
			for _, word := range append(rig.Private, "alice") {
				if code != http.StatusOK || rig.Names(string(data)+served, word) {
					t.Errorf("%s: %d, or it has %q", name, code, word)
				}
			}
			files++
		}
		return nil
	})
	if files < 15 {
		t.Errorf("%d files were exported", files)
	}
	wantReadable(t, readers, s.PageURL(n))
	n.Stop()

	url := nginx(t, readers, export)
	wantReadable(t, readers, url)
	b := newTab(t, 1280, 900)
	b.visit(url)
	if text := b.text("main"); !strings.Contains(text, "Some services are down") || !strings.Contains(text, plantedScript) ||
		eval[string](b, `document.title + getComputedStyle(document.querySelector(".brand")).backgroundColor`) != "Example Shop statusrgb(59, 42, 122)" {
		t.Errorf("the export says: %s", text)
	}
	b.picture("export")
	b.do("follow a bar", chromedp.Click(".days a"))
	b.until("its incident in the history", `!!document.querySelector(".incident:target")`)
	b.wantNoErrors()
}

// runGuide runs the guide's commands.
func runGuide(t *testing.T, s *rig.Shop, export string) {
	t.Helper()
	id, ran := "", 0
	for _, e := range s.Guide {
		for line := range strings.Lines(e.Text) {
			if e.Language != "sh" {
				continue
			}
			cmd := exec.Command("sh", "-ec", strings.NewReplacer("7k2m4x", id, "/var/www/status", export).Replace(line))
			cmd.Env = append(s.Nodes[0].Environ(), "PATH="+filepath.Dir(rig.Binary(t)))
			out, err := cmd.CombinedOutput()
			if ran++; err != nil {
				t.Fatalf("%s%v\n%s", line, err, out)
			}
			_, _ = fmt.Sscanf(string(out), "Incident %s", &id) // Other commands leave it as it is.
		}
	}
	rig.Until(t, "a mail for each update, and one for the maintenance", func() bool { return ran > 0 && len(s.Mails("announce@example.com")) == 4 })
}

// writeOnThePage logs in on the operators' page, adds an update to the open incident, and opens the private page.
func writeOnThePage(t *testing.T, n *rig.Node) {
	t.Helper()
	token, _ := n.Run("creds", "token", "alice")
	base := "http://" + n.Addr + ":8080"
	b := newTab(t, 1280, 900)
	b.visit(base + "/login?to=/incidents")
	b.do("log in", chromedp.SendKeys("[name=token]", strings.TrimSpace(token)+"\n"))
	b.until("the form for an update", `!!document.querySelector(".incident-card[open] textarea")`)
	b.do("write", chromedp.SendKeys(".incident-card[open] textarea", plantedScript), chromedp.Click(".incident-card[open] .btn.main"))
	b.until("the update", `document.querySelector("main").innerText.includes("by alice") && document.title != "ran"`)
	eval[bool](b, `document.querySelector(".page-card details").open = true`)
	b.picture("operators")
	b.resize(390, 800)
	b.picture("operators-phone")
	b.visit(base + "/status/staff/")
	if !strings.Contains(b.text("main"), "Intranet") {
		t.Errorf("the private page says: %s", b.text("main"))
	}
	b.wantNoErrors()
}

// wantOnlyStatusPages checks what strangers get: on the public listener, under the page's own name, and under that of the operators' page.
func wantOnlyStatusPages(t *testing.T, n *rig.Node) {
	t.Helper()
	for _, at := range [][2]string{{":8081", ""}, {":8081", "status.example.com"}, {":8080", "status.example.com"}} {
		for path := range strings.FieldsSeq("/login /nodes /incidents /metrics /readyz /api/overview /api/v1/status /status/staff/ /status/staff/feed.atom") {
			if code, body := rig.Get("http://"+n.Addr+at[0]+path, at[1]); code != http.StatusNotFound {
				t.Errorf("%v%s: %d %s", at, path, code, body)
			}
		}
		if _, body := rig.Get("http://"+n.Addr+at[0]+"/", at[1]); strings.Contains(body, "Example Shop") != (at[1] != "") {
			t.Errorf("%v/: %s", at, body)
		}
	}
	for path, want := range map[string]int{"/status/staff/": http.StatusSeeOther, "/status/shop/": http.StatusOK, "/status": http.StatusOK, "/api/status": http.StatusOK} {
		if code, _ := rig.Get("http://"+n.Addr+":8080"+path, "monitor.example.com"); code != want {
			t.Errorf("a stranger at %s: %d, want %d", path, code, want)
		}
	}
}

// unpackReaders downloads Debian's packages without installing them, and returns their folder.
func unpackReaders(t *testing.T) string {
	t.Helper()
	tree, err := filepath.Abs("../../.cache/browser/readers")
	if err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("../../.ci/unpack", tree, "nginx", "nginx-common", "python3-feedparser", "python3-icalendar").CombinedOutput(); err != nil {
		t.Fatalf("%s(%v)", out, err)
	}
	return tree
}

const readFeeds = `
import sys, json, urllib.request, feedparser, icalendar
url, text = sys.argv[1:]
feed = feedparser.parse(url + "feed.atom")
assert not feed.bozo and feed.version == "atom10" and feed.feed.updated_parsed, feed
assert len({e.id for e in feed.entries}) == 6 and all(e.updated_parsed and e.link.startswith("https://status.example.com/history/#") for e in feed.entries), feed.entries
assert [(c.type, c.value) for c in feed.entries[0].content] == [("text/plain", text)], feed.entries[0]
[event] = icalendar.Calendar.from_ical(urllib.request.urlopen(url + "maintenance.ics").read()).walk("VEVENT")
assert not event.errors and event["summary"] == "Example Shop: We are upgrading our database.", event
assert (event.decoded("dtend") - event.decoded("dtstart")).seconds == 3600 and event.decoded("dtstart").utcoffset().seconds == 0, event
summary = json.load(urllib.request.urlopen(url + "api/v2/summary.json"))
assert [c["status"] for c in summary["components"]] == ["operational", "partial_outage", "major_outage", "under_maintenance"], summary
`

func wantReadable(t *testing.T, readers, url string) {
	t.Helper()
	cmd := exec.Command("/usr/bin/python3", "-B", "-c", readFeeds, url, plantedScript)
	cmd.Env = []string{"PYTHONPATH=" + filepath.Join(readers, "usr/lib/python3/dist-packages")}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%s: %v\n%s", url, err, out)
	}
}

// nginx serves a folder until the test ends, and returns its address.
func nginx(t *testing.T, readers, root string) string {
	t.Helper()
	dir, addr := t.TempDir(), testkit.FreeAddr(t)
	rig.Write(t, filepath.Join(dir, "nginx.conf"), fmt.Sprintf(`daemon off; master_process off; pid nginx.pid; events {}
http {
  include %s/etc/nginx/mime.types; access_log off;
  client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
  server { listen %s; root %s; }
}`, readers, addr, root))
	cmd := exec.Command(filepath.Join(readers, "usr/sbin/nginx"), "-p", dir, "-c", "nginx.conf", "-e", "stderr")
	cmd.Stderr = t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Signal(syscall.SIGTERM); _ = cmd.Wait() })
	url := "http://" + addr + "/"
	rig.Until(t, "nginx answers", func() bool { code, _ := rig.Get(url, ""); return code == http.StatusOK })
	return url
}
