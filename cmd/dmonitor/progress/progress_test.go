package progress

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

func TestProgress(t *testing.T) {
	t.Parallel()
	for takes, want := range map[time.Duration]string{
		1900 * time.Millisecond: "done",
		3500 * time.Millisecond: erase + "Still working, for 2 s now. " + erase + "Still working, for 3 s now. " + erase + "done",
	} {
		synctest.Test(t, func(t *testing.T) {
			terminal, err := os.Create(filepath.Join(t.TempDir(), "terminal"))
			if err != nil {
				t.Fatal(err)
			}
			defer terminal.Close()
			line := Start(terminal, func() bool { return true })
			fmt.Fprint(line.Before(terminal), "reading\n")
			time.Sleep(takes)
			fmt.Fprint(line.Before(terminal), "done")
			time.Sleep(time.Minute) // It may wait for an answer now.
			line.Stop()
			if got, err := os.ReadFile(terminal.Name()); err != nil || string(got) != "reading\n"+want {
				t.Errorf("after %v: %q, %v; want %q", takes, got, err, want)
			}
		})
	}
}
