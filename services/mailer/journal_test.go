package mailer

import (
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// What can't be written while the disk fails is written when it works again; what was there before stays.
func TestJournalOutlivesAFailingDisk(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "data")
	entry := func(host string) events.Told {
		about := events.OutageSubject(events.Opened, events.Check{Host: host, Test: "ssh"})
		return events.Told{By: "fra", About: about, Event: host + "-opened", Recipients: []string{"ops@example.com"}, Decided: time.Now(), Time: time.Now()}
	}
	all := []events.Told{entry("one"), entry("two"), entry("three")}
	j, err := openJournal(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := j.add(true, all[0]); err == nil {
		t.Fatal("added without a folder")
	}
	if err := j.rewrite(all[:1]); err == nil {
		t.Fatal("rewritten without a folder")
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := j.rewrite(all[:2]); err != nil {
		t.Fatalf("with a folder: %v", err)
	}
	if err := j.add(true, all[2]); err != nil {
		t.Fatal(err)
	}
	if got, err := openJournal(dir); err != nil || len(got.atStart) != 3 {
		t.Errorf("%d entries, %v; want 3", len(got.atStart), err)
	}
}

// TestJournal: the journal is read correctly, even after a line that was half written. If it can't be written the mailer logs
// that, and still notifies people.
func TestJournal(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	o := longAgo(events.Opened, "r1")
	u := undecided(o)
	entry := func(to string) events.Told {
		return events.Told{By: "n1", About: u.About(), Event: o.ID, Decided: o.Time, Time: time.Now(), Recipients: []string{to}}
	}
	j, err := openJournal(folder)
	if err != nil || len(j.atStart) != 0 {
		t.Fatalf("%v, %v", j.atStart, err)
	}
	add := func(e events.Told) {
		t.Helper()
		if err := j.add(true, e); err != nil {
			t.Fatal(err)
		}
	}
	add(entry("a@example.com"))
	f, err := os.OpenFile(j.path, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := io.WriteString(f, `{"v":1,"by":"n1","ab`); err != nil {
		t.Fatal(err)
	}
	f.Close()
	add(entry("b@example.com"))
	j, err = openJournal(folder)
	all := j.atStart
	if err != nil || len(all) != 2 || all[1].Recipients[0] != "b@example.com" {
		t.Fatalf("%v, %v", all, err)
	}
	if err := j.rewrite(all[1:]); err != nil {
		t.Fatal(err)
	}
	if j, err = openJournal(folder); err != nil || len(j.atStart) != 1 {
		t.Fatalf("%v, %v", j.atStart, err)
	}
	_, log := idle(t, nil, "127.0.0.1:1", func(o *Options) { o.Data = filepath.Join(folder, journalName) })
	if log.Count("after a restart people may be notified twice") != 1 {
		t.Errorf("log:\n%s", log)
	}
}
