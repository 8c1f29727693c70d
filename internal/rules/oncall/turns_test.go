package oncall

import (
	"reflect"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestOnCallListsEachRota(t *testing.T) {
	t.Parallel()
	c := catalog(map[string]events.Rota{"ops": {Turns: []events.Turn{weekly("a@x", "b@x")}}, "db": {Turns: []events.Turn{weekly("c@x")}}})
	want := []Present{{Rota: "db", People: []string{"c@x"}}, {Rota: "ops", People: []string{"a@x"}, Until: new(at(t, "2026-11-09 09:00"))}}
	if got := OnCall(c, at(t, "2026-11-03 03:00")); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestASwapPutsSomebodyIntoARota(t *testing.T) {
	t.Parallel()
	c := crew([]events.Swap{{Rota: "ops", Person: "dan"}}, nil)
	if !MayBeOnCall(c, "rota/ops", "person/dan") || MayBeOnCall(c, "rota/ops", "person/eve") || MayBeOnCall(c, "person/dan", "person/dan") {
		t.Error("only dan may be on call, and only in the rota")
	}
}
