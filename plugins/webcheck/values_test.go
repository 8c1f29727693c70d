package webcheck

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestCompactValuesLookTheSame(t *testing.T) {
	t.Parallel()
	page := strings.Repeat("€ password ", 50_000)
	var v Values
	v.SetSecret("a", "password")
	for _, values := range [][]any{nil, {page}, {[]any{map[string]any{"a": page}, page}}, slices.Repeat([]any{page[:400]}, 1000), make([]any, 99)} {
		small := compact(values)
		if got, want := v.showSome(small), v.showSome(values); got != want || len(fmt.Sprint(small)) > 2*maxMasked {
			t.Errorf("%s in %d bytes, want %s", got, len(fmt.Sprint(small)), want)
		}
	}
}
