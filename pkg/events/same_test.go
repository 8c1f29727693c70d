package events

import (
	"reflect"
	"testing"
)

// A field that no comparison names is compared all the same.
func TestLaterFieldsAreCompared(t *testing.T) {
	type later struct {
		Check
		Wait  Millis
		Share float64
		On    bool
		Tags  []string
		Count *int
	}
	compare := func(a, b later, exact bool) bool {
		return sameFields(reflect.ValueOf(a), reflect.ValueOf(b), fieldsBut[later]("Host"), exact)
	}
	same := func(a, b later) bool { return compare(a, b, false) }
	if a, b := (later{Tags: []string{"a", "b"}}), (later{Tags: []string{"b", "a"}}); !same(a, b) || compare(a, b, true) {
		t.Error("the order of a list must count only for an exact comparison")
	}
	if !same(later{}, later{Host: "named", Tags: []string{}}) || same(later{Tags: []string{"a"}}, later{Tags: []string{"b"}}) {
		t.Error("a named field or an empty list counts, or an entry of a list doesn't")
	}
	if !same(later{Count: new(1)}, later{Count: new(1)}) || same(later{Count: new(1)}, later{Count: new(2)}) {
		t.Error("pointers must be compared by their values")
	}
	for _, l := range []later{{Test: "a"}, {Wait: 1}, {Share: 1}, {On: true}, {Count: new(0)}, {Tags: []string{""}}} {
		if same(l, later{}) || !same(l, l) {
			t.Errorf("%#v is compared wrongly", l)
		}
	}
}
