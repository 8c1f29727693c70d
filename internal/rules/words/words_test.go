package words

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// Each text has both languages with the same placeholders, and its line in the manual.
func TestTexts(t *testing.T) {
	t.Parallel()
	manual, err := os.ReadFile("../../../docs/reference/status-words.md")
	if err != nil {
		t.Fatal(err)
	}
	placeholders := func(s string) []string {
		return slices.Sorted(slices.Values(regexp.MustCompile(`\{.*?\}`).FindAllString(s, -1)))
	}
	for k, text := range texts {
		if text.en == "" || text.de == "" || !slices.Equal(placeholders(text.en), placeholders(text.de)) {
			t.Errorf("%s: want both languages with the same placeholders: %q", k, text)
		}
		if text.en == text.de && k != "json" && k != dateTime {
			t.Errorf("%s isn't translated", k)
		}
		if row := fmt.Sprintf("\n%s: %q\n", k, text.en); !strings.Contains(string(manual), row) {
			t.Errorf("the manual lacks the line %s", row)
		}
	}
	if rows := strings.Count(string(manual), "\"\n"); rows != len(texts) {
		t.Errorf("the manual has %d keys, want %d", rows, len(texts))
	}
}

// Times and numbers follow the language. What a page's own language lacks is English, and so is a list that is too short.
func TestTimesAndNumbers(t *testing.T) {
	t.Parallel()
	at := time.Date(2027, 3, 8, 0, 30, 0, 0, time.FixedZone("", 7200))
	french := map[string]string{"months": "1,2,3,4,5,6,7,8,9,10,11,12", "weekdays": "lun.", "date_year": "{day}/{month}/{year}", "decimal_mark": ",", "between": "{from} à {until}"}
	for want, w := range map[string]Words{
		"7 Mar 2027, 22:30 UTC|7 Mar, 22:30 UTC|Sun 7 Mar, 22:30 to 23:30 UTC|Sun 7 Mar, 22:30 to Mon 8 Mar, 00:30 UTC|1 h 5 min|99.50 %|100 %": {},
		"7. März 2027, 22:30 UTC|7. März, 22:30 UTC|So., 7. März, 22:30 bis 23:30 UTC|So., 7. März, 22:30 bis Mo., 8. März, 00:30 UTC|1 Std. 5 Min.|99,50 %|100 %": {
			Language: "de-AT",
		},
		"7/3/2027, 22:30 UTC|7 3, 22:30 UTC|Sun 7 3, 22:30 à 23:30 UTC|Sun 7 3, 22:30 à Mon 8 3, 00:30 UTC|1 h 5 min|99,50 %|100 %": {Language: "fr", Own: french},
	} {
		all := []string{
			w.Moment(at), w.Time(at), w.Between(at, at.Add(time.Hour)), w.Between(at, at.Add(2*time.Hour)), w.Duration(65 * time.Minute), w.Percent(99.5), w.Percent(100),
		}
		if got := strings.ReplaceAll(strings.Join(all, "|"), "\u2009", " "); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

// Only https addresses are links, without the punctuation around them. In the cases, ⟦ and ⟧ mark the links.
func TestLinks(t *testing.T) {
	t.Parallel()
	for _, want := range []string{
		"See ⟦https://a.example/b⟧.", "(⟦https://a.example/b⟧), or [⟦https://c.example⟧]!", "⟦https://a.example/b_(c)⟧)?", "„⟦https://a.example/ä⟧“",
		"[⟦https://a.example⟧](⟦https://b.example⟧)", "<⟦https://a.example/?b=1&c=2#d⟧>", `'⟦https://a.example⟧', "⟦https://a.example⟧"onclick=`,
		"Info:⟦https://a.example:8443⟧\n⟦https://[2001:db8::1]/⟧…", "詳細は⟦https://a.example⟧。", "⟦https://a.example/⟧\u202egpj.exe",
		"http://a.example www.a.example javascript:alert(1) xhttps://a.example https:// https://. https:///b", "https://shop.example@b.example/",
		"https:// or ⟦https://a.example⟧",
	} {
		text := strings.NewReplacer("⟦", "", "⟧", "").Replace(want)
		want = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&#34;", "'", "&#39;").Replace(want)
		want = regexp.MustCompile("⟦(.*?)⟧").ReplaceAllString(want, `<a href="$1" rel="nofollow noopener noreferrer">$1</a>`)
		if got := HTML(text); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestADurationHasTheUnitThatFits(t *testing.T) {
	t.Parallel()
	for d, want := range map[time.Duration]string{
		59 * time.Second: "less than a minute", time.Minute: "1 min", 59 * time.Minute: "59 min", time.Hour: "1 h 0 min",
		48*time.Hour - time.Minute: "47 h 59 min", 48 * time.Hour: "2 days",
	} {
		if got := (Words{}).Duration(d); got != want {
			t.Errorf("%v: got %q, want %q", d, got, want)
		}
	}
}

func TestList(t *testing.T) {
	t.Parallel()
	for names, want := range map[string]string{"": "", "Web": "Web", "Web API": "Web and API", "Web API Cards": "Web, API and Cards"} {
		if got := (Words{}).List(strings.Fields(names)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
