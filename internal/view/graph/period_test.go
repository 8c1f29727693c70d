package graph

import (
	"testing"
)

func TestEachPeriodCanBeChosen(t *testing.T) {
	t.Parallel()
	for _, p := range Periods {
		if got := Choose(p.Key, youngHours); got.Key != p.Key {
			t.Errorf("%s gives %s", p.Key, got.Key)
		}
	}
}
