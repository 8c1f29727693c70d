//go:build browser

package browser

import "testing"

// An operator asks to be reminded of a host's outages, and then acknowledges them for good: on a tablet, and on a phone.
func TestRemindMe(t *testing.T) {
	s := newScene(t, "fra", "nyc", "tokyo")
	s.outage()
	const api = `#open [data-host="api.example.com"]`
	b := newTab(t, 1280, 900)
	b.enter(s)
	for name, width := range map[string]int{"tablet": 820, "phone": 390} {
		b.awaitOutage(s)
		b.resize(width, 900)
		h := b.mouseHand()
		look := func(what, element, text string) {
			t.Helper()
			b.says(element, text)
			if wide := eval[int](b, `document.documentElement.scrollWidth`); wide > width {
				t.Errorf("%s: %s is %d pixels wide", name, what, wide)
			}
			if cut := eval[[]string](b, `[...document.querySelectorAll("main .btn")].filter((el) => el.checkVisibility() && el.scrollWidth > el.clientWidth).map((el) => el.innerText)`); len(cut) > 0 {
				t.Errorf("%s: %s cuts off the buttons %q", name, what, cut)
			}
			b.picture(name + "-" + what)
		}
		look("open", api, "Remind me in an hour")
		h.use(api + ` [action$="remind"] .btn`)
		look("overview", api+".acked", "Acknowledge for good")
		b.open(s.url + "/check/api.example.com/health")
		look("check", ".actions .by", "Acknowledged until")
		b.open(s.url)
		h.use(api + ` [action$="/acknowledge"] .btn`)
		b.says(".done", "No more reminders for them.")
		h.use(api + ".acked .btn.bare")
		b.says(api+" .btn.main", "Acknowledge all 3")
		b.open(s.url + "/check/api.example.com/health")
		look("down", ".actions", "Remind me in an hour")
		b.wantNoErrors()
	}
}
