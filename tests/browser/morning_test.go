//go:build browser

package browser

import (
	"context"
	"regexp"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

// Somebody in another time zone looks into the night's outages: she comments, copies the timeline, and reads a graph.
func TestNextMorning(t *testing.T) {
	s := newScene(t, "fra", "nyc", "tokyo")
	ids := s.outage()
	b := newTab(t, 1920, 1080)
	b.do("go to India", chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetTimezoneOverride, emulation.SetTimezoneOverrideParams{TimezoneID: "Asia/Kolkata"})
		return err
	}))
	b.enter(s)
	for _, name := range []string{"api/health", "db1/postgres", "www/https"} { // open, acknowledged and ended
		b.open(s.url + "/outage/" + ids[name])
		b.want("each button names "+name, `[...document.querySelectorAll("#truth .btn")].every((el) => el.ariaLabel?.includes("`+named(name).Host+`"))`)
		eval[bool](b, `{
			const menu = document.querySelector("details[id*=comment-]");
			menu.open = true;
			menu.querySelector("[name=because]").value = "ticket 4711";
			menu.querySelector("button:last-of-type").click();
		} true`)
		b.says("#story", "Commented by ann\nticket 4711")
	}
	b.onPhoneAndWall("commented")
	b.copiesTimeline(s)
	b.readsGraph(s)
	b.wantNoErrors()
}

func (b *tab) copiesTimeline(s *scene) {
	b.open(s.url + "/outages?since=1d")
	b.says("#timeline", "ticket 4711")
	eval[bool](b, `document.querySelector("#timeline [data-kind=sent] details").open = true`)
	b.refreshed()
	b.want("an opened line stays open", `document.querySelector("#timeline [data-kind=sent] details").open`)
	b.onPhoneAndWall("timeline")
	eval[bool](b, `window.addEventListener("copy", (e) => { window.copied = e.clipboardData.getData("text/plain"); }), true`)
	at := eval[[]float64](b, `{ const el = document.getElementById("copy-timeline"); el.scrollIntoView({block: "center"});
		const r = el.getBoundingClientRect(); [r.x + r.width / 2, r.y + r.height / 2] }`)
	b.do("press the button", chromedp.MouseClickXY(at[0], at[1])) // A browser copies only after a real click.
	want := regexp.MustCompile(`(?s)Times are in Asia/.*\n[\d-]{10} [\d:]{8}  DOWN db1.example.com/postgres: connection refused\n.*ticket 4711`)
	if got := eval[string](b, `window.copied ?? ""`); !want.MatchString(got) {
		b.t.Errorf("copied:\n%s", got)
	}
}

func (b *tab) readsGraph(s *scene) {
	b.open(s.url + "/check/api.example.com/health?period=24h")
	b.refreshed()
	b.onPhoneAndWall("graphs")
	b.want("no tooltip is in UTC", `[...document.querySelectorAll("rect > title")].every((el) => !el.textContent.includes("UTC"))`)
	b.want("stored sentences are in her zone", `["finding", "notice done"].every((name) => {
		const box = document.createElement("div");
		box.append(Object.assign(document.createElement("p"), { className: name, textContent: "until 2026-03-01 20:00 UTC." }));
		localise(box);
		return box.textContent === "until 2026-03-02 01:30."; })`)
	b.want("the label of noon is at her noon", `(() => {
		const axis = document.querySelector(".times");
		const label = [...axis.children].find((el) => el.textContent === "12:00");
		const t = new Date(1000 * axis.dataset.from + 10 * axis.dataset.length * parseFloat(label.getAttribute("x")));
		return Math.abs(60 * t.getHours() + t.getMinutes() - 720) <= 2; })()`)
	const numbers = `/\d\d:\d\d\nfra \d+ ms\nnyc \d+ ms\ntokyo \d+ ms$/.test(readout.textContent) && !readout.hidden`
	b.until("pointing shows the numbers", `((chart) => {
		chart.dispatchEvent(new PointerEvent("pointermove", { bubbles: true, clientX: chart.getBoundingClientRect().left + 200 }));
		return `+numbers+`; })(document.querySelector(".chart"))`)
	b.want("an arrow key goes back one hour", `((before) => {
		document.querySelector(".chart").dispatchEvent(new KeyboardEvent("keydown", { bubbles: true, key: "ArrowLeft" }));
		return readAt === before - 3600; })(readAt)`)
	b.picture("readout")
}
