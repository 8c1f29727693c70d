//go:build browser && compose

package browser

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// telegram accepts every request of a bot, and keeps them.
type telegram struct {
	mu   sync.Mutex
	sent []string
}

func (g *telegram) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // The test then misses the message.
	g.mu.Lock()
	defer g.mu.Unlock()
	g.sent = append(g.sent, string(body))
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprintf(w, `{"ok":true,"result":{"message_id":%d}}`, len(g.sent))
}

func (g *telegram) await(t *testing.T, pattern string) {
	t.Helper()
	rig.Until(t, "Telegram has "+pattern, func() bool {
		g.mu.Lock()
		defer g.mu.Unlock()
		return slices.ContainsFunc(g.sent, regexp.MustCompile(pattern).MatchString)
	})
}

// After the link in the log, an admin in Tokyo needs no command. Her phone runs no scripts. Afterwards, the guide's commands move all of it
// to a new machine.
func TestContainerWithoutAShell(t *testing.T) {
	h := newHome(t, rig.Image(t))
	flags := []chromedp.ExecAllocatorOption{chromedp.Flag("host-resolver-rules", "MAP nas.test "+h.address), chromedp.Flag("no-proxy-server", true)}
	laptop, phone := newTab(t, 1280, 900, flags...), newTab(t, 390, 844, flags...)
	laptop.do("go to Tokyo", chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetTimezoneOverride, emulation.SetTimezoneOverrideParams{TimezoneID: "Asia/Tokyo"})
		return err
	}))
	phone.withoutScripts()
	bot := &telegram{}
	api := &httptest.Server{Listener: h.listen(), Config: &http.Server{Handler: bot, ReadHeaderTimeout: rig.Patience}}
	api.Start()
	t.Cleanup(api.Close)
	mails, err := inbox.New(inbox.Options{SMTPListen: h.address + ":0", HTTPListen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	rig.Background(t, mails.Run)
	hasMail := func(subject string) {
		t.Helper()
		rig.Until(t, "there is the mail "+subject, func() bool {
			return slices.ContainsFunc(mails.Mails(), func(m inbox.Mail) bool { return strings.HasPrefix(m.Subject, subject) })
		})
	}

	h.compose()
	rig.Until(t, "the log has a link", func() bool { return h.link() != "" })
	phone.open(h.page())
	phone.says("#link-command", " dmonitor login")
	phone.allLooks("login")
	newLink := phone.text("#link-command")
	laptop.open(h.link())
	laptop.tap(".login button")
	laptop.mouseHand().write("#first-check [name=url]", h.shop)
	laptop.tap("#first-check button")
	h.addJob(laptop)
	h.trySelfSigned(laptop)
	laptop.open(h.page())
	laptop.tap("#store-url button")

	laptop.open(h.page() + "/me")
	laptop.tap("#device button")
	laptop.allLooks("device")
	phone.open(eval[string](laptop, `document.getElementById("device-link").value`))
	phone.tap(".login button")
	phone.says("#account", "admin")

	laptop.mouseHand().use("#account summary")
	laptop.tap(`#account a[href$="files"]`)
	laptop.tap("#new-telegram")
	laptop.replaceInFile("settings:", "url: "+api.URL+"\nsettings:")
	laptop.allLooks("new")
	laptop.tap("#save")
	laptop.allLooks("saved")
	laptop.tap("#test button")
	bot.await(t, "TEST")

	phone.open(h.page() + "/notices")
	phone.tap(`a[href$="example=mail-server"]`)
	phone.replaceInFile("smtp://dmonitor@mail.example.com:587", "smtp://"+mails.SMTPAddr())
	phone.replaceInFile("smtp_password", "# smtp_password")
	phone.replaceInFile("mail_from", "mail_form")
	phone.tap("#save")
	phone.says("#failure", "mail_form: dmonitor@example.com")
	phone.allLooks("mistake")
	phone.replaceInFile("mail_form", "mail_from")
	phone.tap("#save")
	phone.says("main", "Saved cluster.yaml")
	phone.open(h.page() + "/notices")
	phone.mouseHand().write("#add-recipient [name=address]", "ann@example.com")
	phone.tap("#add-recipient button")
	hasMail("TEST")

	h.addPageAndWindow(laptop)
	h.shopIsDown.Store(true)
	bot.await(t, "(?s)DOWN.*503.*JST")
	hasMail("DOWN")
	laptop.open(h.page() + "/edit/" + h.address + "/web")
	laptop.tap(`button[value=pause]`)
	bot.await(t, "PAUSED")
	laptop.wantNoErrors()

	h.shell(newLink)
	h.moveToANewMachine()
	phone.open(h.page() + "/files")
	phone.says("#files", "alert.d/telegram/ops")
	h.importFromKuma(laptop)
	rig.Until(t, "nothing is left to do", func() bool { return strings.Contains(h.status(), "dmonitor itself: OK (") })
}

// compose starts the guide's Compose file, with the test's own names and port.
func (h *home) compose() {
	file := filepath.Join(h.t.TempDir(), "compose.yaml")
	rig.Write(h.t, file, strings.NewReplacer(
		"image: dmonitor", "image: "+h.image+"\n    network_mode: "+h.name, "name: dmonitor", "name: "+h.name,
		`"127.0.0.1:8080:`, `"`+h.address+":"+h.port+":",
	).Replace(h.inGuide(`services:\n[^`+"`"+`]*`)))
	compose := "docker compose"
	if exec.Command("docker", "compose", "version").Run() != nil {
		compose = "docker-compose"
	}
	h.shell(compose + " -p " + h.name + " -f " + file + " up -d")
}

// shell runs a line, and returns its output.
func (h *home) shell(line string) string {
	h.t.Helper()
	out, err := exec.Command("sh", "-ec", line).CombinedOutput()
	h.t.Logf("%s\n%s", line, regexp.MustCompile(`link=\S+`).ReplaceAll(out, []byte("link=…")))
	if err != nil {
		h.t.Fatal(err)
	}
	return string(out)
}

// asInGuide runs commands of the guide in a folder, with the test's own names.
func (h *home) asInGuide(dir, pattern string) string {
	h.t.Helper()
	return h.shell("cd " + dir + "\n" + strings.NewReplacer(
		"exec dmonitor", "exec "+h.name, "-i dmonitor tar", "-i "+h.name+" tar", " dmonitor:/", " "+h.name+":/", " dmonitor-etc:", " "+h.name+"-etc:", "sh dmonitor", "sh "+h.image,
	).Replace(h.inGuide(pattern)))
}

func (h *home) status() string {
	out, _ := exec.Command("docker", "exec", h.name, "dmonitor", "status").CombinedOutput() // Its exit code says that something is down.
	return string(out)
}

// addJob adds a cron job before the web page's address is stored.
func (h *home) addJob(b *tab) {
	b.open(h.page() + "/edit?kind=heartbeat")
	for field, text := range map[string]string{"expect": "daily 03:00", "host": "Thermostat Hub", "test": "Übersicht"} {
		b.mouseHand().write("#editor [name="+field+"]", text)
	}
	b.tap("button[value=save]")
	b.says("#file", "expect: daily 03:00 Asia/Tokyo")
	b.says("#address", h.page()+"/ping/")
	b.says("h1", "thermostat-hub / ubersicht")
	b.allLooks("job")
}

func (h *home) trySelfSigned(b *tab) {
	router := &httptest.Server{Listener: h.listen(), Config: &http.Server{Handler: h, ReadHeaderTimeout: rig.Patience}}
	router.StartTLS()
	defer router.Close()
	b.open(h.page() + "/edit?kind=url")
	b.mouseHand().write("#url", router.URL)
	b.tap("#verdict button[value=try]")
	b.says("#self-signed", "Accept a self-signed certificate")
	b.allLooks("certificate")
	b.mouseHand().use("[name=insecure]")
	b.tap("#verdict button[value=try]")
	b.says("#verdict", "Tried from 1 node: up")
}

func (h *home) addPageAndWindow(b *tab) {
	b.open(h.page() + "/incidents")
	b.tap("#create")
	b.tap("#save")
	rig.Until(h.t, "the node has built the page", func() bool { // It waits a third of a second for more changes, and no hand is that fast.
		code, _ := rig.Get("http://"+h.address+":"+h.port+"/status/shop/", "")
		return code == http.StatusOK
	})
	b.tap("#open-page")
	b.says("main", "Website")

	b.open(h.page() + "/silences")
	b.tap("#create")
	b.replaceInFile("sun 02:00", strings.ToLower(time.Now().AddDate(0, 0, 3).Format("Mon"))+" 02:00") // It must not suppress the test's outage.
	b.tap("#save")
	b.open(h.page() + "/silences")
	b.says("#maintenance", "at 02:00 (Asia/Tokyo)")
	b.open(h.page() + "/files")
	b.allLooks("files")
}

func (h *home) moveToANewMachine() {
	dir := h.t.TempDir()
	h.asInGuide(dir, `docker exec dmonitor dmonitor backup.*\n.*`)
	rig.Docker(h.t, "rm", "-f", h.name)
	rig.Docker(h.t, "volume", "rm", h.name, h.name+"-etc")
	_, todo, _ := strings.Cut(h.asInGuide(dir, `tar -c cluster.*\n.*`), "Left to do:")
	for line := range strings.Lines(strings.TrimSpace(todo)) {
		if !strings.Contains(line, "revoked since the backup") { // No backup knows of that.
			h.t.Errorf("the restore leaves this to do: %s", line)
		}
	}
	h.run()
	rig.Until(h.t, "the node is well again", func() bool { return strings.Contains(h.status(), "dmonitor itself: OK (") })
}

func (h *home) importFromKuma(b *tab) {
	dir := h.t.TempDir()
	rig.Write(h.t, filepath.Join(dir, "kuma.db"), fmt.Sprintf(`{"version": "1.23.16", "notificationList": [], "monitorList": [
		{"id": 1, "name": "Shop", "type": "http", "url": %q, "interval": 60, "active": true, "accepted_statuscodes": ["200-299"]}]}`, h.shop))
	h.shopIsDown.Store(false)
	h.shell("chmod 600 " + dir + "/kuma.db")
	h.asInGuide(dir, `tar -c kuma.*\n.*\n.*`)
	rig.Until(h.t, "the imported check runs", func() bool { return strings.Contains(rig.Docker(h.t, "exec", h.name, "dmonitor", "checks"), "/http") })
	b.open(h.page() + "/check/" + h.address + "/http")
	b.tap(`#truth a[href*="edit/"]`)
	b.says("h1", "hosts.d/"+h.address+"/http")
}

// replaceInFile selects a text in the editor, and types another one over it.
func (b *tab) replaceInFile(old, text string) {
	b.t.Helper()
	b.until("the file has "+old, fmt.Sprintf(`(() => { const el = document.getElementById("text"), at = el.value.indexOf(%q);
		el.focus(); el.setSelectionRange(at, at + %d); return at >= 0 })()`, old, len(old)))
	b.do("type", chromedp.KeyEvent(strings.ReplaceAll(text, "\n", "\r")))
}

// allLooks photographs a page on a laptop and on a phone, dark and light. It must fit.
func (b *tab) allLooks(name string) {
	b.t.Helper()
	own := eval[int](b, `window.innerWidth`)
	for _, width := range []int{1280, 390} {
		b.resize(width, 844)
		if wide := eval[int](b, `document.documentElement.scrollWidth`); wide > width {
			b.t.Errorf("%s is %d pixels wide in a window of %d", name, wide, width)
		}
		for _, scheme := range []string{"dark", "light"} {
			b.scheme(scheme)
			b.picture(fmt.Sprint(name, "-", width, "-", scheme))
		}
	}
	b.resize(own, 844)
}
