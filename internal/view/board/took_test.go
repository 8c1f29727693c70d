package board

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestTook(t *testing.T) {
	for micros, want := range map[int]string{
		0: "0 ms", 34: "0.03 ms", 210: "0.2 ms", 1540: "1.5 ms", 7000: "7 ms", 9990: "10 ms", 38_600: "39 ms", 1_260_000: "1.3 s",
	} {
		if got := Took(time.Duration(micros) * time.Microsecond); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestOnlyALaterDiagnosisIsNews(t *testing.T) {
	b, newer := New(), &events.Where{Text: "Newer."}
	if !b.Diagnosis("o", newer, 2) || b.Diagnosis("o", nil, 2) || b.Diagnosis("o", nil, 1) || b.span("o").Where != newer {
		t.Errorf("%+v", b.span("o").Where)
	}
}
