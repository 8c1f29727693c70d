package folder

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

func TestMemo(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "nodes.txt")
	synctest.Test(t, func(t *testing.T) {
		var m Memo[int]
		reads, works := 0, false
		want := func(rule string, want int) {
			t.Helper()
			if got := m.Get(func() (int, bool) { reads++; return reads, works }, file); got != want {
				t.Fatalf("%s: %d reads, want %d", rule, got, want)
			}
		}
		want("the first time", 1)
		works = true
		want("after a failure", 2)
		want("nothing has changed", 2)
		time.Sleep(memoLasts)
		want("some changes leave no trace", 3)
		if err := os.WriteFile(file, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		want("a file has come", 4)
		if err := os.Remove(file); err != nil {
			t.Fatal(err)
		}
		want("it has gone", 5)
		want("it is still gone", 5)
	})
}
