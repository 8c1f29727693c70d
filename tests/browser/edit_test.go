//go:build browser

package browser

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp/kb"

	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// replacing returns a hand that empties a field before it writes.
func (b *tab) replacing(h hand) hand {
	return hand{h.use, func(element, text string) {
		b.t.Helper()
		b.until(element+" is there", fmt.Sprintf(`document.querySelector(%q) !== null`, element))
		h.write(element, kb.End+strings.Repeat(kb.Backspace, eval[int](b, fmt.Sprintf(`document.querySelector(%q).value.length`, element)))+text)
	}}
}

// says waits until a part of the page has a text.
func (b *tab) says(selector, text string) {
	b.t.Helper()
	b.until(selector+" says "+text, fmt.Sprintf(`document.querySelector(%q)?.innerText.includes(%q)`, selector, text))
}

// editStage is three nodes without checks of their own but one, a shop on loopback that editors.yaml allows, and the editor eva.
type editStage struct {
	*stage
	shop  *httptest.Server
	state atomic.Value // what the shop says about itself
}

func newEditStage(t *testing.T) *editStage {
	t.Helper()
	s := &editStage{stage: &stage{t: t}}
	s.state.Store("UP")
	s.shop = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, fmt.Sprintf(`{"status": %q, "queue": 17}`, s.state.Load()))
	}))
	t.Cleanup(s.shop.Close)
	var err error
	if s.inbox, err = inbox.New(inbox.Options{SMTPListen: "127.0.0.1:0", HTTPListen: "127.0.0.1:0"}); err != nil {
		t.Fatal(err)
	}
	rig.Background(t, s.inbox.Run)
	s.nodes = rig.NewNodes(t, len(sites), map[string]string{
		"alert.d/ops@example.com": "", "people.d/eva": "role: editor\n",
		"hosts.d/www.example.com/front": "url: " + s.shop.URL + "/\nheaders: {X-Shop: geheim}\nassert: [status == 200]\ninterval: 1m\n",
	}, "DMONITOR_SMTP_URL=smtp://"+s.inbox.SMTPAddr(), "DMONITOR_MAIL_FROM=dmonitor@example.com", "DMONITOR_INTERVAL=3s", "DMONITOR_TIMEOUT=3s")
	for i, n := range s.nodes {
		n.Set("DMONITOR_NODE", sites[i])
		rig.Write(t, filepath.Join(n.Etc(), "editors.yaml"), "networks: [127.0.0.1]\n")
		n.Start()
	}
	rig.WaitClients(t, s.nodes)
	s.awaitAllChecked()
	return s
}

// editor returns a browser in which eva has logged in, on a node that has no files.
func (s *editStage) editor(t *testing.T, width, height int) *tab {
	t.Helper()
	ring, err := key.Parse(rig.KeyFile, []byte(rig.Key()))
	if err != nil {
		t.Fatal(err)
	}
	token, err := ring.PersonToken("eva", time.Now(), time.Now().Add(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	b := newTab(t, width, height)
	b.open(s.url(1, "/login?to=/"))
	eval[bool](b, `const field = document.getElementById("token"); field.value = "`+token+`"; field.form.requestSubmit(); true`)
	b.says("#account", "eva")
	return b
}

func TestEditChecks(t *testing.T) {
	s := newEditStage(t)
	t.Run("mouse", func(t *testing.T) {
		b := s.editor(t, 1280, 900)
		s.lifeOfACheck(b, b.replacing(b.mouseHand()), "mouse.example.com")
	})
	t.Run("keyboard", func(t *testing.T) {
		b := s.editor(t, 390, 844)
		b.scheme("dark")
		s.lifeOfACheck(b, b.replacing(b.keyboardHand()), "keys.example.com")
	})
	t.Run("without scripts", func(t *testing.T) {
		b := s.editor(t, 390, 844)
		b.open(s.url(1, "/edit")) // The overview has requests under way, which would break off with an error.
		b.withoutScripts()
		s.heartbeatAndFile(b, b.replacing(b.keyboardHand()))
	})
}

// lifeOfACheck adds, tries, edits, silences, acknowledges, pauses and deletes a web check.
func (s *editStage) lifeOfACheck(b *tab, h hand, host string) {
	check := host + "/health"
	picture := func(name string) {
		b.picture(name)
		if wide := eval[int](b, `document.documentElement.scrollWidth - document.documentElement.clientWidth`); wide > 0 {
			b.t.Errorf("%s is %d pixels too wide", name, wide)
		}
	}
	s.state.Store("UP")
	h.use(`main a[href$="add"]`)
	h.write("#url", s.shop.URL+"/health")
	b.says("#file", "hosts.d/127.0.0.1/health")
	h.write("[name=host]", host)
	h.write("[name=field]", "status code")
	h.write("[name=value]", "UP")
	h.use("#verdict [value=try]")
	b.says("#failure", "Line 3 of the file")
	picture("mistake")
	h.write("[name=field]", "$.status")
	h.use("[value=condition]")
	b.until("the new condition has the focus", `document.activeElement.matches('[aria-label="Condition 2"] input')`)
	h.write(`[aria-label="Condition 2"] [name=field]`, "$.queue")
	h.write(`[aria-label="Condition 2"] [name=value]`, "17")
	h.use("#verdict [value=try]")
	b.says("#verdict", "Tried from 3 nodes: up")
	b.says("#file", `$.status == "UP"`)
	b.says("#trial .results", "$.queue == 17")
	picture("tried")
	if out, _ := s.nodes[0].Run("checks"); strings.Contains(out, host) {
		b.t.Errorf("trying has saved it:\n%s", out)
	}
	h.use("[value=save]")
	b.says(".done", "Saved "+check)
	picture("saved")

	edit := `main a[href$="edit/` + check + `"]`
	h.use(edit)
	b.says("h1", "Edit")
	h.write(`[aria-label="Condition 1"] [name=value]`, "FINE")
	h.use("#verdict [value=try]")
	b.says("#verdict", "Tried from 3 nodes: down")
	picture("edit")
	if out, _ := s.nodes[0].Run("outages"); strings.Contains(out, host) {
		b.t.Errorf("trying a change has opened an outage:\n%s", out)
	}
	h.use("[value=save]")
	b.says(".done", "Saved "+check)
	s.committed(check, true)

	h.use(`main form[action$="do/acknowledge"] .btn.main`)
	b.says("main", "Acknowledged")
	h.use(`main details[id^=silence] summary`)
	h.use(`main details[id^=silence][open] [value="1h"]`)
	b.says(".done", "Silenced "+check)

	h.use(edit)
	h.use("[value=pause]")
	b.says("#paused", "Paused by eva")
	picture("paused")
	h.use("#delete summary")
	h.use("[value=delete]")
	b.says(".done", "Deleted "+check)
	audit, _ := s.nodes[2].Run("audit")
	for _, action := range []string{"added", "changed", "acknowledged", "silenced", "paused", "removed"} {
		if !strings.Contains(audit, action+" "+check) {
			b.t.Errorf("the audit lacks %s:\n%s", action, audit)
		}
	}
	b.wantNoErrors()
}

// heartbeatAndFile adds a heartbeat check and a port, and looks at a check that a file defines.
func (s *editStage) heartbeatAndFile(b *tab, h hand) {
	b.open(s.url(1, "/add"))
	h.use(`.tabs a[href$="heartbeat"]`)
	h.write("#expect", "daily 03:00 UTC")
	h.write("[name=host]", "db1")
	h.write("[name=test]", "backup")
	h.use("[value=save]")
	b.says("#address", "/ping/")
	b.picture("heartbeat")
	b.resize(1280, 900)
	b.scheme("dark")
	b.picture("heartbeat-wide")
	words := strings.Fields(b.text("#address pre"))
	_, id, _ := strings.Cut(words[len(words)-1], "/ping/")
	id, reportsFailures := strings.CutSuffix(id, "/$?")
	if !reportsFailures {
		b.t.Errorf("the line for the crontab lacks the job's exit code: %s", words)
	}
	rig.Until(b.t, "another node accepts a beat", func() bool { return rig.Beat(s.url(2, "/ping/"+id), "") })

	b.open(s.url(1, "/edit?kind=host"))
	h.write("#host", s.shop.Listener.Addr().String())
	b.keyboardHand().write("[name=plugin]", "tcp")
	h.use("#verdict [value=try]")
	b.says("#verdict", "Tried from 3 nodes: up")
	b.picture("port")

	b.open(s.url(1, "/edit/www.example.com/front"))
	b.says("#file", "The file on fra")
	b.picture("file")
	if text := b.text("main"); !strings.Contains(text, "hosts.d/www.example.com/front") || !strings.Contains(text, "status == 200") || strings.Contains(text, "geheim") {
		b.t.Errorf("the file is shown as: %s", text)
	}
	b.wantNoErrors()
}
