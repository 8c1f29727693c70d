//go:build browser

package browser

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
)

// hand uses the controls of a page as a person does. An element is a selector.
type hand struct {
	use   func(element string) // a link, a button or a menu
	write func(element, text string)
}

func (b *tab) mouseHand() hand {
	use := func(element string) {
		b.t.Helper()
		b.until(element+" is there", fmt.Sprintf(`document.querySelector(%q)?.checkVisibility() === true`, element))
		at := eval[[]float64](b, fmt.Sprintf(`{ const el = document.querySelector(%q); el.scrollIntoView({block: "center"});
			const r = el.getBoundingClientRect(); [r.x + r.width / 2, r.y + r.height / 2] }`, element))
		b.do("click "+element, chromedp.MouseClickXY(at[0], at[1]))
	}
	return hand{use, func(element, text string) { use(element); b.do("type", chromedp.KeyEvent(text)) }}
}

func (b *tab) keyboardHand() hand {
	reach := func(element string) {
		b.t.Helper()
		b.until(element+" is there", fmt.Sprintf(`document.querySelector(%q)?.checkVisibility() === true`, element))
		for range 100 {
			if eval[bool](b, fmt.Sprintf(`document.activeElement.matches(%q)`, element)) {
				return
			}
			b.do("press Tab", chromedp.KeyEvent("\t"))
		}
		b.t.Fatalf("the key Tab doesn't reach %s", element)
	}
	return hand{
		func(element string) { reach(element); b.do("press Enter", chromedp.KeyEvent("\r")) },
		func(element, text string) { reach(element); b.do("type", chromedp.KeyEvent(text)) },
	}
}

// An operator acknowledges a host, undoes that, silences it, removes the silence and searches: with the mouse, and with the keyboard alone.
// Then the operator plans a silence.
func TestOrders(t *testing.T) {
	s := newScene(t, "fra", "nyc", "tokyo")
	s.outage()
	b := newTab(t, 1280, 900)
	b.enter(s)
	const api = `#open [data-host="api.example.com"]`
	says := func(element, text string) {
		t.Helper()
		b.until(element+" says "+text, fmt.Sprintf(`document.querySelector(%q)?.innerText.includes(%q) === true`, element, text))
	}
	for _, h := range []hand{b.mouseHand(), b.keyboardHand()} {
		b.awaitOutage(s)
		h.use(api + " .btn.main")
		says(".done", "Acknowledged 3 outages of api.example.com")
		h.use(api + ".acked .btn.bare")
		says(api+" .btn.main", "Acknowledge all 3")

		h.use(api + " .menu summary")
		h.write(api+" [name=because]", "new pool")
		h.use(api + ` [value="4h"]`)
		says("#customers", "an incident for Checkout")
		h.use(".narrow .btn.main")
		says(api+".acked", "by ann: new pool")
		h.use(`.top a[href$="silences"]`)
		h.use(`button[aria-label="Remove the silence of api.example.com"]`)
		says(".done", "Removed the silence of api.example.com")

		h.use(".logo")
		h.write("#find", "@shop down")
		b.until("the search finds three checks", `document.querySelectorAll("#matrix tr[data-host]").length === 3 && document.activeElement.id === "find"`)
	}

	b.open(s.url + "/silences?pattern=@mail")
	start := eval[string](b, `{ const f = document.getElementById("new"), day = new Date(Date.now() + 2 * 864e5).toISOString().slice(0, 10);
		f.from.value = day + "T22:00"; f.for.value = "2h30m"; new Date(f.from.value).toISOString() }`)
	b.mouseHand().use("#new button")
	b.until("the silence is planned", fmt.Sprintf(`[...document.querySelectorAll("[data-silence]")].some((li) => {
		const [from, until] = [...li.querySelectorAll("time")].map((el) => Date.parse(el.dateTime));
		return li.innerText.includes("@mail") && li.innerText.includes("planned") && from === Date.parse(%q) && until - from === 9e6; })`, start))
	b.wantNoErrors()
}

// On a phone, an operator reads what customers will see before she plans a silence. Then she withdraws an incident.
func TestCustomersOnAPhone(t *testing.T) {
	s := newScene(t, "fra")
	s.configure()
	b := newTab(t, 390, 800)
	b.enter(s)
	h := b.mouseHand()
	look := func(name, element, text string) {
		t.Helper()
		b.says(element, text)
		if wide := eval[int](b, `document.documentElement.scrollWidth`); wide > 390 {
			t.Errorf("%s is %d pixels wide", name, wide)
		}
		b.picture(name)
	}
	b.open(s.url + "/silences?pattern=api.example.com")
	look("form", "#customers", "an incident for Checkout")
	eval[string](b, `document.getElementById("new").from.value = new Date(Date.now() + 2 * 864e5).toISOString().slice(0, 16)`)
	h.write("#new [name=because]", "public: We replace disks.")
	h.use("#new button")
	look("question", ".narrow #customers", `the maintenance "We replace disks." for Checkout`)
	h.use(".narrow .btn.main")
	b.says(".done", "Planned a silence")
	look("done", ".done", "the maintenance")

	b.open(s.url + "/incidents")
	h.use("#page-shop summary")
	h.write("#page-shop [name=title]", "Card payments fail")
	h.use("#page-shop .btn.main")
	h.use(".withdraw summary")
	look("withdraw", ".withdraw", "no longer counts")
	h.use(".withdraw button")
	look("withdrawn", ".incident-card .tag", "Withdrawn")
	b.wantNoErrors()
}
