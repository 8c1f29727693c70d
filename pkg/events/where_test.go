package events_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Whatever an event says about where it breaks, the event is valid and the text is within its limits.
func TestWhereNeverInvalidatesAnEvent(t *testing.T) {
	t.Parallel()
	o := new(openedOutage())
	o.Where = nil
	data, err := events.Encode(o)
	if err != nil {
		t.Fatal(err)
	}
	long := `"` + strings.Repeat("x", 5000) + `\u001b"`
	for where, kept := range map[string]bool{
		`7`: false, `{"kind":7}`: false, `{"kind":"call us","text":"a"}`: false, `{"kind":"host"}`: false,
		`{"kind":"new","text":"a\u001b\nb","shared":{"hosts":2,"router":"call us"}}`:                   true,
		`{"kind":"host","text":` + long + `,"evidence":[` + strings.Repeat(long+",", 20) + long + `]}`: true,
	} {
		got, err := events.Decode[events.Outage](o.Subject(), bytes.Replace(data, []byte("{"), []byte(`{"where":`+where+","), 1))
		if w := got.Where; err != nil || (w != nil) != kept {
			t.Errorf("%.60s: %+v, %v", where, w, err)
		} else if kept && (len(w.Text) > 800 || len(w.Evidence) > events.MaxEvidence || w.Shared != nil || strings.ContainsRune(w.Text, 0x1b)) {
			t.Errorf("%.60s: %+v", where, w)
		}
	}
}
