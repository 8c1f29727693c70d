package letter

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var auckland = &events.Catalog{
	Recipients: []events.Recipient{{Address: "ops@example.com", Zone: "Pacific/Auckland"}},
	Rotas:      map[string]events.Rota{"ops": {Name: "ops", Turns: []events.Turn{{Days: 7, First: "2026-02-27", At: "09:00", People: []string{"ops@example.com", "bob@example.com"}}}}},
}

// Every kind of mail has its times in the reader's zone, and the same headers as in UTC.
func TestTimesAreInTheReadersZone(t *testing.T) {
	t.Parallel()
	letters := map[string]func(Options) Letter{
		"several": func(o Options) Letter {
			return WriteGroup(breaking(storm(5), "It expired at 2026-03-01 03:00 UTC."), o)
		},
		"ends":     func(o Options) Letter { return WriteGroup(ends(storm(3), time.Minute), o) },
		"remarks":  func(o Options) Letter { return WriteGroup(remarkedItems(), o) },
		"was down": func(o Options) Letter { return WriteGroup(append(storm(1), ends(storm(1), time.Minute)...), o) },
		"drill": func(o Options) Letter {
			return WriteDrill(Drill{Person: "ann", Began: decided, Steps: []drill.Step{{To: "ops@example.com"}}}, o)
		},
		"test": func(o Options) Letter { return WriteTrial(Trial{Node: "fra", By: "ann"}, o) },
	}
	for name, make := range golden() {
		if n, own := make(); n.Bulletin == nil && own.Detail != Bare {
			letters[name] = func(o Options) Letter {
				own.readerZone = o.readerZone
				return Write(n, own)
			}
		}
	}
	for name, write := range letters {
		o := Options{Now: decided.Add(time.Hour)}
		utc, hers := write(o), write(o.For(auckland, "ops@example.com"))
		if strings.Contains(hers.Text+hers.HTML, "UTC") || strings.Count(hers.Text, "NZDT") != strings.Count(utc.Text, "UTC") {
			t.Errorf("%s:\n%s\n%s", name, hers.Text, hers.HTML)
		}
		hers.Text, hers.HTML = utc.Text, utc.HTML
		if !reflect.DeepEqual(hers, utc) {
			t.Errorf("%s has other headers: %+v", name, hers)
		}
	}
}

func TestOnlyOurOwnTimesAreMoved(t *testing.T) {
	t.Parallel()
	const output = "no beat, due Mon 2026-02-23 23:00 UTC"
	n := noticeOf(opened(vote("fra", "fra", events.Fail, output, 0)))
	n.Because = oncall.Because(*auckland, []events.Recipient{{Address: "rota/ops"}}, n.Recipient, true, decided, decided)
	o := Options{Now: decided}.For(auckland, n.Recipient)
	for _, items := range [][]Item{{{Notice: n}}, append(storm(2), Item{Notice: n})} {
		text := line(WriteGroup(items, o).Text)
		for _, want := range []string{"2026-03-02 01:00:05 NZDT", "until Fri 22:00 NZDT", output} {
			if !strings.Contains(text, want) {
				t.Errorf("the mail lacks %q: %s", want, text)
			}
		}
	}
}
