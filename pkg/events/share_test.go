package events_test

import (
	"reflect"
	"slices"
	"testing"
	"unsafe"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestShareTexts(t *testing.T) {
	text := func(s string) string { return string([]byte(s)) } // each time in other memory
	make2 := func() []events.Definition {
		var all []events.Definition
		for _, test := range []string{"http", "https"} {
			all = append(all, events.Definition{
				Host: text("www.example.com"), Test: test, Plugin: text("http"), Args: []string{text("-H"), text("10.0.0.1")},
				Nodes: []string{}, Recipients: []string{text("ops@example.com")}, Note: text("restart it"),
			})
		}
		// The same bytes, but in other texts.
		return append(all, events.Definition{Args: []string{"-H1", "0.0.0.1"}}, events.Definition{Args: []string{"a\x00b"}},
			events.Definition{Args: []string{"a", "b"}})
	}
	got, want := make2(), make2()
	events.ShareTexts(got)
	if !reflect.DeepEqual(got, want) {
		t.Errorf("it changed them: %+v, want %+v", got, want)
	}
	a, b := &got[0], &got[1]
	for _, pair := range [][2]string{{a.Host, b.Host}, {a.Plugin, b.Plugin}, {a.Note, b.Note}, {a.Recipients[0], b.Recipients[0]}} {
		if unsafe.StringData(pair[0]) != unsafe.StringData(pair[1]) {
			t.Errorf("%q is there twice", pair[0])
		}
	}
	if unsafe.SliceData(a.Args) != unsafe.SliceData(b.Args) {
		t.Error("the same arguments are there twice")
	}
	if _ = append(a.Args, "-v"); !slices.Equal(b.Args, want[1].Args) {
		t.Errorf("a longer list changed another one: %q", b.Args)
	}
}
