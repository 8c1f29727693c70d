//go:build browser

package browser

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// shown returns a script that reports whether the overview lists a check as down.
func shown(check string) string {
	return `document.querySelector('#open [data-checks~="` + check + `"]') !== null`
}

// The overview shows an outage within a second after the commit, without a reload. Busy machines are sometimes slower, so
// only the fastest of several outages counts. The overview shows the end of the outage, too.
func TestOutageLive(t *testing.T) {
	s := newStage(t, nil)
	s.awaitAllChecked()
	b := newTab(t, 1280, 900)
	b.openAsOperator(s.url(1, "/"))
	b.until("three nodes are up, nothing is down", `document.getElementById("nodes-up").innerText.includes("3 of 3 nodes up")`)
	b.picture("fine")
	var took []time.Duration
	for _, host := range []string{"git.example.com", "files.example.com", "db2.example.com"} {
		check := host + "/" + tests[host][1]
		s.setAnswer(host+"."+tests[host][1], "FAIL connection refused")
		stop := make(chan time.Time, 1)
		go func() {
			stop <- b.until(check+" is down", shown(check))
		}()
		at := s.committed(check, true)
		took = append(took, max(0, (<-stop).Sub(at)))
	}
	b.picture("down")
	if best := slices.Min(took); best > time.Second {
		t.Errorf("an outage is seen after %v, of %v: want a second at most", best, took)
	}
	t.Logf("from the log to the page: %v", took)
	s.setAnswer("git.example.com.ssh", "")
	b.until("it is up again", "!("+shown("git.example.com/ssh")+")")
	b.wantNoErrors()
}

// When the node that serves the page restarts, the page reports that it isn't live, reconnects by itself, and shows what has
// happened meanwhile.
func TestReconnect(t *testing.T) {
	s := newStage(t, nil)
	s.awaitAllChecked()
	b := newTab(t, 1280, 900)
	b.openAsOperator(s.url(0, "/"))
	live := `document.getElementById("live").dataset.live`
	b.until("the page is live", live+` === "on"`)
	s.nodes[0].Kill()
	b.until("the page says that it isn't live", live+` === "off"`)
	b.picture("not-live")
	s.setAnswer("git.example.com.ssh", "FAIL connection refused")
	s.nodes[0].Start()
	b.until("the page is live again", live+` === "on"`)
	b.until("what happened meanwhile is shown", shown("git.example.com/ssh"))
	b.wantNoErrors()
}

// Every page fits a phone of 360 pixels, so that nobody has to scroll sideways. No page has a script that fails.
func TestPhone(t *testing.T) {
	s := newStage(t, map[string]string{"hosts.d/db1.example.com/_host": "note: The shop's orders.\nrunbook: https://wiki.example.com/db1\n"})
	s.awaitAllChecked()
	s.setAnswer("git.example.com.ssh", "FAIL "+strings.Repeat("a-long-word-that-does-not-break.", 12))
	s.committed("git.example.com/ssh", true)
	b := newTab(t, 360, 740)
	b.openAsOperator(s.url(0, "/"))
	b.until("the outage is shown", shown("git.example.com/ssh"))
	outage := eval[string](b, `new URL(document.querySelector("#open a[href*='outage/']").href).pathname`)
	for name, page := range map[string]string{
		"overview": "/", "check": "/check/git.example.com/ssh", "outage": outage, "host": "/host/db1.example.com", "nodes": "/nodes",
		"notices": "/notices", "trial": "/notices/test", "status": "/status", "login": "/login", "outages": "/outages",
	} {
		b.open(s.url(0, page))
		b.picture(name)
		if wide := eval[int](b, `document.documentElement.scrollWidth`); wide > 360 {
			t.Errorf("%s is %d pixels wide: want 360 at most", name, wide)
		}
	}
	b.wantNoErrors()
}

// The output of plugins is text, whatever it contains: the page runs and loads nothing from it.
func TestInjection(t *testing.T) {
	s := newStage(t, nil)
	s.awaitAllChecked()
	s.setAnswer("git.example.com.ssh", `FAIL <script>window.got=1</script><img src=x onerror="window.got=1">"'><a href="javascript:window.got=1">x</a>`)
	s.committed("git.example.com/ssh", true)
	b := newTab(t, 1280, 900)
	b.openAsOperator(s.url(0, "/"))
	b.until("the outage is shown", `document.querySelector("#open").innerText.includes("<script>")`)
	for _, page := range []string{"/", "/check/git.example.com/ssh", "/host/git.example.com"} {
		b.open(s.url(0, page))
		if eval[bool](b, `window.got === 1 || document.querySelector("main img, main script, main a[href^=javascript]") !== null`) {
			t.Errorf("%s took what a plugin said for its own", page)
		}
	}
	b.picture("injection")
	b.wantNoErrors()
}

// Without scripts the page shows the same, and reloads now and then.
func TestWithoutScripts(t *testing.T) {
	s := newStage(t, nil)
	s.awaitAllChecked()
	b := newTab(t, 1280, 900)
	b.openAsOperator(s.url(0, "/"))
	b.withoutScripts()
	b.open(s.url(0, "/"))
	s.setAnswer("git.example.com.ssh", "FAIL connection refused")
	b.until("the outage is shown", shown("git.example.com/ssh"))
	b.picture("down")
	b.wantNoErrors()
}

// Hosts behind a host that is down are folded under it, and stay unfolded when the page is renewed. The overview shows
// the latest results, the availability and the missing node.
func TestCause(t *testing.T) {
	s := newStage(t, map[string]string{"hosts.d/git.example.com/_host": "parents: [gw-osaka.example.net]\n"})
	s.awaitAllChecked()
	b := newTab(t, 1280, 900)
	b.openAsOperator(s.url(0, "/"))
	// A FAIL replaces the OK of its own turn. One turn is 9 wide.
	b.until("a lane shows two turns of OK", `/h\d\d/.test(document.querySelector('#matrix [data-host="git.example.com"] .lanes .ok')?.getAttribute("d"))`)
	s.setAnswer("gw-osaka.example.net", "FAIL no route to host")
	s.setAnswer("git.example.com", "FAIL no route to host")
	s.committed("gw-osaka.example.net/ping", true)
	s.committed("git.example.com/https", true)
	s.committed("git.example.com/ssh", true)
	b.open(s.url(0, "/"))
	cause := `document.querySelector('#open > [data-host="gw-osaka.example.net"] .behind')`
	b.until("two checks are folded under the gateway", cause+`?.querySelectorAll("a").length === 2 && !`+cause+`.open`)
	if all := eval[int](b, `document.querySelectorAll("#open > article").length`); all != 1 {
		t.Errorf("%d hosts have a card: want 1", all)
	}
	if line := b.text("#open .behind summary"); line != "1 host behind it is down too" {
		t.Errorf("the folded checks are summed up as %q", line)
	}
	b.until("the lanes show that it was OK and is down", `["ok", "down", "outage"].every((s) => document.querySelector('#matrix [data-host="git.example.com"] .lanes .' + s))`)
	b.until("the availability is known", `document.querySelector('#matrix [data-host="git.example.com"]').innerText.includes("%")`)
	eval[bool](b, cause+`.open = true; document.getElementById("truth").dataset.old = 1; true`)
	s.nodes[2].Kill()
	b.until("the overview links to the missing node", `document.querySelector("a.absent") !== null && document.getElementById("nodes-up").innerText.includes("2 of 3 nodes up")`)
	if !eval[bool](b, cause+`.open && document.getElementById("truth").dataset.old === undefined`) {
		t.Error("the page was renewed, and the checks are folded again")
	}
	b.picture("folded")
	eval[bool](b, `document.querySelector("a.absent").click(); true`)
	b.until("the missing node is shown", `location.hash === "#node-sgp" && document.querySelector(":target") !== null`)
	b.open(s.url(0, "/"))
	eval[bool](b, `document.querySelector('#matrix [data-host="git.example.com"] a').click(); true`)
	b.until("a line leads to its check", `location.pathname.startsWith("/check/git.example.com/")`)
	b.picture("check")
	b.wantNoErrors()
}
