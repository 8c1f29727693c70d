package mailer

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// FuzzJournal: whatever told.log contains, only valid messages are read from it, and these are the same after they are written
// and read again.
func FuzzJournal(f *testing.F) {
	dir := f.TempDir()
	j, err := openJournal(dir)
	if err != nil {
		f.Fatal(err)
	}
	if err := j.add(true, toldBefore(1, "ops@example.com"), toldBefore(2, "web@example.com")); err != nil {
		f.Fatal(err)
	}
	sample, err := os.ReadFile(filepath.Join(dir, journalName))
	if err != nil {
		f.Fatal(err)
	}
	f.Add(sample)
	f.Add(sample[:len(sample)-10])
	f.Add(append([]byte("{\n\x00"), sample...))
	f.Fuzz(func(t *testing.T, text []byte) {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, journalName), text, 0o600); err != nil {
			t.Fatal(err)
		}
		j, err := openJournal(dir)
		if err != nil {
			t.Fatalf("a broken line has to be ignored: %v", err)
		}
		all := j.atStart
		for i := range all {
			if _, err := events.Encode(&all[i]); err != nil { // It makes an empty list of none.
				t.Errorf("accepted, but: %v", err)
			}
		}
		if err := j.rewrite(all); err != nil {
			t.Fatal(err)
		}
		again, err := openJournal(dir)
		if err != nil || !reflect.DeepEqual(again.atStart, all) {
			t.Errorf("written and read: %v\n%+v\nwant\n%+v", err, again.atStart, all)
		}
		if err := j.add(false, toldBefore(3, "db@example.com")); err != nil {
			t.Fatal(err)
		}
		if more, err := openJournal(dir); err != nil || len(more.atStart) != len(all)+1 {
			t.Errorf("one added to %d makes %d (%v)", len(all), len(more.atStart), err)
		}
	})
}
