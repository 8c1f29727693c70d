package confdir

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	shopPage = "title: Example Shop\nurl: https://status.example.com/\ncomponents:\n  Web shop: [www/https, \"@web\"]\n  Payments/Cards: pay/health\n"
	svgStart = `<svg xmlns="http://www.w3.org/2000/svg">` + "\n"
)

// readShop reads the page shop, with one more file or another one.
func readShop(file, text string) (Snapshot, Problems) {
	files := fstest.MapFS{"status.d/shop/page": {Data: []byte(shopPage)}}
	files["status.d/shop/"+file] = &fstest.MapFile{Data: []byte(text)}
	return Read(files, Defaults{})
}

func TestStatusPage(t *testing.T) {
	t.Parallel()
	s, problems := readShop("style.css", "\ufeff:root { --brand: red; }\r\n.a { background: url('data:image/png;base64,AA'); }\r\n")
	want := []events.StatusPage{{
		Name: "shop", Title: "Example Shop", URL: "https://status.example.com", After: events.Millis(defaultPageAfter),
		Components: []events.Component{{Name: "Web shop", Checks: []string{"www/https", "@web"}}, {Name: "Payments/Cards", Checks: []string{"pay/health"}}},
		Style:      ":root { --brand: red; }\n.a { background: url('data:image/png;base64,AA'); }\n",
	}}
	if len(problems) > 0 || !reflect.DeepEqual(s.Pages, want) {
		t.Errorf("%+v\n%v", s.Pages, problems.Err())
	}
}

func allWords(text string) string {
	var b strings.Builder
	for _, key := range words.Keys() {
		fmt.Fprintf(&b, "%s: %s%s\n", key, text, strings.Repeat(",a", map[string]int{"months": 11, "report_months": 11, "weekdays": 6}[key]))
	}
	return b.String()
}

const (
	longPage = "language: PT-BR\nsubscribe: https://lists.example.com/?list=shop#join\ncomponents:\n  Phone: []\n" +
		"  Pipelines: {name: CI/CD, checks: [ci/https]}\n  Tools/Pipelines:\n    name: CI/CD\n    checks: []\n"
	ownWords = "\ufeff# ours\r\nand:\t'{first} e {last}'\r\nunknown: 404\r\ntitle_some: >\r\n  {components}\r\n  falha\u00a0!\r\nmajor_outage: «\u202fFalha\u202f» total\r\n"
)

func TestStatusPageInOwnWords(t *testing.T) {
	t.Parallel()
	s, problems := Read(fstest.MapFS{"status.d/shop/page": {Data: []byte(longPage)}, "status.d/shop/words": {Data: []byte(ownWords)}}, Defaults{})
	want := []events.StatusPage{{
		Name: "shop", Title: "shop", After: events.Millis(defaultPageAfter), Language: "pt-BR", Subscribe: "https://lists.example.com/?list=shop#join",
		Components: []events.Component{{Name: "Phone"}, {Name: "Pipelines", Title: "CI/CD", Checks: []string{"ci/https"}}, {Name: "Tools/Pipelines", Title: "CI/CD"}},
		Words:      map[string]string{"and": "{first} e {last}", "unknown": "404", "title_some": "{components} falha\u00a0!", "major_outage": "«\u202fFalha\u202f» total"},
	}}
	if len(problems) > 0 || !reflect.DeepEqual(s.Pages, want) {
		t.Fatalf("%+v\n%v", s.Pages, problems.Err())
	}
	copied, problems := readShop("page", shopPage+"language: de-CH\n")
	if got := s.With(copied).Pages[0]; len(problems) > 0 || got.Language != "de-CH" || !reflect.DeepEqual(got.Words, want[0].Words) {
		t.Errorf("with a copied page: %+v, %v", got, problems.Err())
	}
}

// Who translates begins with the included texts. They leave room for a script with three bytes a letter.
func TestIncludedTextsAreValidWords(t *testing.T) {
	t.Parallel()
	for _, language := range []string{"en", "de"} {
		var file strings.Builder
		for _, key := range words.Keys() {
			text := words.Words{Language: language}.Say(words.Key(key))
			fmt.Fprintf(&file, "%s: %q\n", key, text+strings.Repeat("a", 2*len(text)))
		}
		if _, problems := readShop(words.File, file.String()); len(problems) > 0 {
			t.Error(problems.Err())
		}
	}
}

// Each mistake is reported with its file and line, and the last good page stays in force.
func TestMistakesInStatusPages(t *testing.T) {
	t.Parallel()
	good, _ := readShop("logo.svg", svgStart+`<use href="#a"/></svg>`)
	for _, c := range [][3]string{
		{"page", shopPage + "titel: x\n", `page:6: unknown key "titel"; did you mean title?`},
		{"page", shopPage + "after: 2\n", `page:6: after: "2" has no unit`},
		{"page", shopPage + "login: yes\n", `page:6: login: "yes" is neither true nor false`},
		{"page", shopPage + "home: javascript:alert(1)\n", `page:6: home: "javascript:alert(1)": want an address`},
		{"page", shopPage + "recipients: [rota/ops]\n", `page:6: recipients: "rota/ops" is a rota`},
		{"page", shopPage + "  web Shop: a\n", `page:6: component "web Shop" stands on line 4 already`},
		{"page", shopPage + "  A/B/C: a\n", `page:6: component "A/B/C": want NAME or GROUP/NAME, without spaces around the slash; for a name with a slash, write KEY: {name:`},
		{"page", shopPage + "  Mail: a/b/c\n", `page:6: component "Mail": pattern "a/b/c"`},
		{"page", shopPage + "  Mail: @mail\n", `page:6: a value that starts with @ needs quotes`},
		{"page", shopPage + "  Mail:\n", `page:6: component "Mail": has no value; write its checks, or [] if`},
		{"page", shopPage + "  Mail:\n    name: a\n    checks:\n", `page:8: component "Mail": has no value; write its checks, or [] if`},
		{"page", shopPage + "  Mail: {name: a}\n", `page:6: component "Mail": the key checks is missing`},
		{"page", shopPage + "  Mail: {name: a, check: b}\n", `page:6: unknown key "check"; did you mean checks?`},
		{"page", shopPage + "  Mail: {title: a, checks: b}\n", `page:6: unknown key "title"; keys are name, checks`},
		{"page", shopPage + "  Mail: {checks: a, checks: b}\n", `page:6: "checks" stands on line 6 already`},
		{"page", shopPage + "  Mail: {checks: a/b/c}\n", `page:6: component "Mail": pattern "a/b/c"`},
		{"page", shopPage + "  Mail: {name: ' ', checks: a}\n", `page:6: name: the text: want one line`},
		{"page", shopPage + "  Mail: {name: [a], checks: a}\n", `page:6: name: want one value`},
		{"page", shopPage + "  Mail: {name: web shop, checks: a}\n", `page:6: component "Mail": customers see the name "web shop" for line 4 already`},
		{"page", shopPage + "  Payments/B: {name: Cards, checks: []}\n", `page:6: component "Payments/B": customers see the name "Cards" for line 5`},
		{"page", shopPage + "language: fr\n", `page:6: language: dmonitor has no texts in "fr"; write en or de, or put your texts into the file words`},
		{"page", shopPage + "language: German\n", `page:6: language: "german": want a tag such as en, de or pt-BR`},
		{"page", shopPage + "language: de_DE\n", `page:6: language: "de_de": want a tag`},
		{"page", shopPage + "language: [de, en]\n", `page:6: language: want one value`},
		{"page", shopPage + "subscribe: join@example.com\n", `page:6: subscribe: "join@example.com": want an address such as`},
		{"page", shopPage + "subscribe: mailto:join\n", `page:6: subscribe: "mailto:join": want`},
		{"page", shopPage + "subscribe: javascript:a@b\n", `page:6: subscribe: "javascript:a@b": want`},
		{"page", shopPage + "subscribe: https://ann@example.com\n", `page:6: subscribe: "https://ann@example.com": want`},
		{"page", shopPage + "subscribe: https://example.com/a b\n", `page:6: subscribe: "https://example.com/a b": want`},
		{"words", "# ours\noperationl: a\n", `words:2: unknown key "operationl"; did you mean operational?; until then, edits of the page are not in force`},
		{"words", "xyzzy: {}", `words:1: YAML takes the {`},
		{"words", "xyzzy: a", `words:1: unknown key "xyzzy"; docs/reference/status-words.md lists the keys`},
		{"words", "and: a\nand: b\n", `words:2: "and" stands on line 1 already`},
		{"words", "title_some: a {component}", `words:1: title_some: "{component}" is no placeholder; this text may have {components};`},
		{"words", "title_some: a {{components}}", `words:1: title_some: "{{components}}" is no placeholder`},
		{"words", "title_some: a {components", `words:1: title_some: "{components" is no placeholder`},
		{"words", "operational: a {components}", `words:1: operational: "{components}" is no placeholder; this text has none`},
		{"words", "and: a\r\ntitle_some:\t{components} fails\r\n", `words:2: YAML takes the { at the start of this text for a bracket; put the whole text in quotes: title_some: "{`},
		{"words", "title_some:\n  {components}\n", `words:1: YAML takes the {`},
		{"words", "mail_affected: Touché : {components}", `words:1: not YAML`},
		{"words", "and: “{first} et {last}”", `words:1: and: a value is in typographic quotes`},
		{"words", "months: a, b", `words:1: months: want 12 names`},
		{"words", "and: [a]", `words:1: and: want a text, not a list`},
		{"words", "and:\n  fr: a", `words:2: and: want a text, not further keys`},
		{"words", "and:", `words:1: and: has no value`},
		{"words", "and: ''", `words:1: and: want one line of text`},
		{"words", "and: |\n  a\n  b\n", `words:1: and: want one line of text`},
		{"words", "and: " + strings.Repeat("a", 1001), `words:1: and: 1001 bytes, at most 1000`},
		{"words", "and = a\n", `words:1: want lines of the form key: value; write for example`},
		{"words", "and: \xe9\n", `words:1: contains bytes that are not text`},
		{"words", allWords(strings.Repeat("a", 24<<10/len(words.Keys()))), `words: the keys and texts have more than 24 KiB; shorten them`},
		{"page", shopPage + "  Mail:\n    In: a\n", `page:6: component "Mail": want checks, not further keys; write a group as GROUP/NAME`},
		{"page", "components: [a, b]\n", `page:1: components: want a name and its checks on each line below`},
		{"page", "", `page: the page has no components`},
		{"style.css", "a {}\n@IMPORT 'x.css';", `style.css:2: a status page loads no other files`},
		{"style.css", "a { background: url(//127.0.0.1/x) }", `style.css:1: a status page loads no other files`},
		{"logo.png", "GIF89a", `logo.png: is no PNG image; convert it to PNG, or use logo.svg; until then, edits of the page are not in force`},
		{"logo.png", strings.Repeat("x", MaxFile+1), `logo.png: larger than 64 KiB`},
		{"logo.svg", "<html></html>", `logo.svg:1: is no SVG image`},
		{"logo.svg", svgStart + "<g>", `logo.svg:2: is no SVG image`},
		{"logo.svg", svgStart + "<script>alert(1)</script></svg>", `logo.svg:2: a logo can't run scripts or load other files, but it has the element script`},
		{"logo.svg", svgStart + `<g onLoad="x"/></svg>`, `logo.svg:2: a logo can't run scripts or load other files, but it has the attribute "onLoad"`},
		{"logo.svg", svgStart + `<image href="//127.0.0.1/x"/></svg>`, `logo.svg:2: a logo can't run scripts`},
	} {
		bad, problems := readShop(c[0], c[1])
		if len(problems) != 1 || !strings.HasPrefix(problems[0].String(), "status.d/shop/"+c[2]) {
			t.Errorf("got  %v\nwant %s", problems.Err(), c[2])
		}
		if kept := Keep(good, bad, problems); len(good.Pages) != 1 || len(bad.Pages) > 0 || !reflect.DeepEqual(kept.Pages, good.Pages) {
			t.Errorf("%s: in force: %+v", c[2], kept.Pages)
		}
	}
	if s, problems := readShop("styles.css", ""); len(s.Pages) != 1 || len(problems) != 1 || problems[0].Remedy != "did you mean style.css?" {
		t.Errorf("with a stray file: %+v, %v", s.Pages, problems)
	}
	if kept := Keep(good, Snapshot{}, nil); len(kept.Pages) > 0 {
		t.Error("a page that was removed stays")
	}
}

func TestFlawsOfStatusPages(t *testing.T) {
	t.Parallel()
	s, _ := Read(fstest.MapFS{
		"status.d/shop/page": {Data: []byte(shopPage + "recipients: [news@example.com, ops@example.com, quiet@example.com]\n")},
		"hosts.d/www/https":  {}, "hosts.d/pay/health": {}, "alert.d/ops@example.com": {}, "alert.d/quiet@example.com": {Data: []byte("hosts: off\n")},
	}, Defaults{})
	got := Flaws(s.Catalog("a"), nil, 0)
	if len(got) != 2 || !strings.Contains(got[0].Message, `"@web" matches no check`) || !strings.Contains(got[1].Message, "ops@example.com also gets") {
		t.Error(got.Err())
	}
}

// Whatever is accepted, every node accepts too: otherwise one page would take the whole configuration of its node with it.
func FuzzStatusPage(f *testing.F) {
	f.Add(uint8(0), shopPage+"after: 0s\nlogin: true\nrecipients: a@example.com\n")
	f.Add(uint8(1), svgStart+"</svg>")
	f.Add(uint8(2), "a { color: red }")
	f.Add(uint8(0), strings.Replace(longPage, "PT-BR", "de", 1))
	f.Add(uint8(0), passwordPage+"mails_per_minute: 60\n")
	f.Add(uint8(0), oauthPage)
	f.Add(uint8(0), mailPage+"smtp_url: smtp://a:{{secret.b}}@mx")
	f.Add(uint8(3), ownWords)
	f.Add(uint8(3), "and: {first}\ntitle_some:\n  {components}\nunknown: [a]\nclosed: *a\n")
	f.Fuzz(func(t *testing.T, file uint8, text string) {
		s, problems := readShop([]string{"page", "logo.svg", "style.css", words.File}[file%4], text)
		c := events.Contribution{Node: "a", Pages: s.Pages}
		if err := c.Normalize(); err != nil || (len(problems) == 0) != (len(s.Pages) == 1) {
			t.Errorf("%v; %d pages with %v", err, len(s.Pages), problems.Err())
		}
		if strings.ContainsAny(fmt.Sprint(problems), "\n\x00\x1b") {
			t.Errorf("%q can garble a terminal", problems)
		}
	})
}

func TestACheckThatIsOffIsNoMistakeOfAPage(t *testing.T) {
	page := events.StatusPage{Name: "home", Components: []events.Component{{Name: "Pool", Checks: []string{"pool/pump", "pool", "pond"}}}}
	c := events.Catalog{Pages: []events.StatusPage{page}, Off: map[events.Check]string{{Host: "pool", Test: "pump"}: "fra"}}
	if got := Flaws(c, nil, 0); len(got) != 1 || !strings.Contains(got[0].Message, `"pond" matches no check`) {
		t.Error(got.Err())
	}
}

func TestAPausedCheckIsNoMistakeOfAPage(t *testing.T) {
	page := events.StatusPage{Name: "home", Components: []events.Component{{Name: "Pool", Checks: []string{"pool/pump", "pool", "pond"}}}}
	c := events.Catalog{Pages: []events.StatusPage{page}, Paused: []events.Pause{{Host: "pool", Test: "pump"}}}
	if got := Flaws(c, nil, 0); len(got) != 1 || !strings.Contains(got[0].Message, `"pond" matches no check`) {
		t.Error(got.Err())
	}
}
