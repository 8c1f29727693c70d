package source

import (
	"fmt"
	"testing"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWithAuto(t *testing.T) {
	t.Parallel()
	auto, one, two := confdir.Defaults{Agree: 2, AutoAgree: true}, confdir.Defaults{Agree: 1}, confdir.Defaults{Agree: 2}
	for rule, c := range map[string]struct {
		stored int
		text   string
		now    confdir.Defaults
		want   string // agree, and whether it is auto, and the text's own
	}{
		"a single node's default follows":         {1, "", auto, "2 true false"},
		"also in a cluster that has grown":        {1, "", two, "2 true false"},
		"not while people want 1":                 {1, "", one, "1 false false"},
		"a cluster that has shrunk isn't blind":   {2, "", auto, "2 true false"},
		"the usual default stays":                 {2, "", two, "2 false false"},
		"a higher default stays":                  {3, "", auto, "3 false false"},
		"the text's own number stays":             {1, "agree: 1", auto, "1 false true"},
		"check_from must know of an own 2":        {2, "agree: 2", two, "2 false true"},
		"the word in a note is no key":            {1, "note: we agree", auto, "2 true false"},
		"a node without defaults changes nothing": {1, "", confdir.Defaults{}, "1 false false"},
	} {
		stored := events.Definition{Host: "www", Test: "ping", Agree: c.stored}
		d := WithAuto(stored, []byte(c.text), c.now)
		if got := fmt.Sprint(d.Agree, d.AutoAgree, d.OwnAgree); got != c.want {
			t.Errorf("%s: %s, want %s", rule, got, c.want)
		}
		for _, other := range []confdir.Defaults{one, c.now} {
			if again := WithAuto(d, []byte(c.text), other); !again.Equal(&d) {
				t.Errorf("%s: a node with %+v changes it again", rule, other)
			}
		}
	}
}
