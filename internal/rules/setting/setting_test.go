package setting

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// noSettings are the fields that have no key of their own: the check's name, what it runs and where, the parts of Recipients in a message, where
// it comes from, and where its agree and its nodes come from.
const noSettings = "Host Test Plugin Args Address Channels OnCall Group Edited From Editor OwnAgree AutoAgree CheckFrom Alone Fallback"

// Each field of a definition has exactly one row, and each row has a field and a key of its own.
func TestTableHasEveryField(t *testing.T) {
	var unset events.Definition
	fieldOf := map[string]string{}
	for _, f := range reflect.VisibleFields(reflect.TypeOf(unset)) {
		if f.Anonymous || slices.Contains(strings.Fields(noSettings), f.Name) {
			continue
		}
		var d events.Definition
		fill(t, f.Name, reflect.ValueOf(&d).Elem().FieldByIndex(f.Index))
		var keys []string
		for _, s := range All {
			if s.Differs(&d, &unset) && s.Plain(&d) != s.Plain(&unset) {
				keys, fieldOf[s.Key] = append(keys, s.Key), f.Name
			}
		}
		if len(keys) != 1 {
			t.Errorf("Definition.%s has the rows %q: give it one row at the end of All in internal/rules/setting/setting.go, "+
				"or name it in noSettings if no key of a file sets it", f.Name, keys)
		}
		if c := func(d def) events.Catalog { return events.Catalog{Checks: map[events.Check]def{{}: d}} }; c(unset).Difference(c(d)).Len() != 1 {
			t.Errorf("Definition.%s isn't compared between nodes: see sameValues in pkg/events/same.go", f.Name)
		}
	}
	if len(fieldOf) != len(All) {
		t.Errorf("All has %d rows, but only these have a key and a field of their own: %v", len(All), fieldOf)
	}
}

func fill(t *testing.T, name string, v reflect.Value) {
	t.Helper()
	switch {
	case v.CanInt():
		v.SetInt(1)
	case v.CanFloat():
		v.SetFloat(1)
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.String:
		v.SetString("x")
	case v.Kind() == reflect.Pointer: // Even a zero differs from nil.
		v.Set(reflect.New(v.Type().Elem()))
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(t, name, v.Index(0))
	default:
		t.Fatalf("Definition.%s has a %s: teach that type to this function, and to sameValue in pkg/events/same.go", name, v.Type())
	}
}

func TestNamedFindsEachKeyAndNoOther(t *testing.T) {
	for _, want := range All {
		if got, ok := Named(want.Key); !ok || got.Key != want.Key {
			t.Errorf("%s: found %q, %v", want.Key, got.Key, ok)
		}
	}
	if _, ok := Named("plugin"); ok {
		t.Error("plugin is a setting")
	}
}

func TestKeysBeginWithTheFixedOnes(t *testing.T) {
	got := Keys("note", "agree")
	if len(got) != len(All) || !slices.Equal(got[:5], []string{"note", "agree", "interval", "timeout", "nodes"}) {
		t.Errorf("got %q", got)
	}
}
