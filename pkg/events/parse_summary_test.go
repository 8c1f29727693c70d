package events

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"
)

// A field that parseJSON doesn't know would leave all summaries to encoding/json, which takes nearly twice as long.
func TestSummariesWithEveryFieldAreParsed(t *testing.T) {
	t.Parallel()
	var want Summaries
	fillAll(reflect.ValueOf(&want).Elem())
	data, err := json.Marshal(want)
	var got Summaries
	if err != nil || !got.parseJSON(data) || !reflect.DeepEqual(got, want) {
		t.Errorf("%v; %s is read as\n%+v", err, data, got)
	}
}

// fillAll gives each field a value, and each list two items.
func fillAll(v reflect.Value) {
	switch {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(1e9, 0).UTC()))
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			fillAll(field)
		}
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		fillAll(v.Index(0))
		fillAll(v.Index(1))
	case v.CanInt():
		v.SetInt(int64(time.Second))
	case v.CanFloat():
		v.SetFloat(0.25)
	default:
		v.SetString("x")
	}
}
