package bus_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func backupOf(t *testing.T, b *bus.Bus) []byte {
	t.Helper()
	var file bytes.Buffer
	_, err := b.WriteBackup(within(t), &file, bus.Secrecy{})
	must(t, err)
	return file.Bytes()
}

func restoreInto(t *testing.T, file []byte, data string) (bus.Restored, error) {
	t.Helper()
	return bus.RestoreBackup(within(t), bytes.NewReader(file), data, nil, zerolog.Nop())
}

// A restored node has the same events, configuration and unknown streams. It owes nobody a notification: neither what was queued or
// waited, nor the end of an outage that no mailer had handled yet.
func TestRestore(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	over, open := opened(check("over.example.com"), "n0"), opened(check("open.example.com"), "n0")
	propose(t, b, closed(over), propose(t, b, over, 0))
	open.Format = events.Format
	propose(t, b, open, 0)
	sent, queued, waits := notice(over, "ann@example.com"), notice(open, "ann@example.com"), notice(open, "bob@example.com")
	waits.Waited = &events.Waited{Round: 1, Since: time.Now()}
	must(t, b.PutDelivery(within(t), delivery(sent)))
	must(t, b.PutNotice(within(t), sent)) // Its mailer hasn't taken it out of the queue yet.
	must(t, b.PutNotice(within(t), queued))
	must(t, b.PutWaiting(within(t), events.Waiting{Notice: waits, For: events.ForServer, Due: time.Now(), By: "n0"}))
	must(t, b.PutContribution(within(t), contribution("n0", "open.example.com")))
	_, err := b.JetStream().CreateStream(within(t), jetstream.StreamConfig{Name: "LATER", Subjects: []string{"later"}})
	must(t, err)
	random := make([]byte, 100_000)
	for range 4 { // more than one piece
		_, _ = rand.Read(random) // It never fails.
		_, err = b.JetStream().Publish(within(t), "later", random)
		must(t, err)
	}

	data := filepath.Join(t.TempDir(), "new")
	r, err := restoreInto(t, backupOf(t, b), data)
	if err != nil || r.Dropped != 3 || !slices.Equal(r.Nodes, []string{"n0"}) {
		t.Fatalf("%+v, %v; want 3 dropped notices and the configuration of n0", r, err)
	}
	if name := bus.RestoredName(data); name == "" || name != r.Single {
		t.Errorf("the folder has the name %q, and the backup %q", name, r.Single)
	}
	again := bustest.On(t, data).Bus(0)
	want, err := b.LastOutages(within(t))
	must(t, err)
	if got, err := again.LastOutages(within(t)); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("outages %+v, %v; want %+v", got, err, want)
	}
	if all, err := again.Contributions(within(t)); err != nil || len(all) != 1 {
		t.Errorf("configuration %+v, %v", all, err)
	}
	if n := streamOf(t, again, "LATER").CachedInfo().State.Msgs; n != 4 {
		t.Errorf("the unknown stream has %d messages, want 4", n)
	}
	if n, err := again.PendingNotices(within(t)); n != 0 || err != nil {
		t.Errorf("%d notices wait, %v", n, err)
	}
	for id, dropped := range map[string]bool{sent.ID: false, queued.ID: true, waits.ID: true, notice(closed(over), sent.Recipient).ID: true} {
		if d, err := again.FindDelivery(within(t), id); d == nil || strings.HasPrefix(d.Answer, "not sent separately") != dropped {
			t.Errorf("delivery %+v, %v; want dropped: %v", d, err, dropped)
		}
	}
	var excused []string
	must(t, again.Entries(within(t), events.StreamRecords, events.RecordSubject(events.RecordHeard, "*"), 0, time.Time{}, func(e bus.Entry) {
		excused = append(excused, e.Subject)
	}))
	if want := events.RecordSubject(events.RecordHeard, open.Outage); !slices.Equal(excused, []string{want}) {
		t.Errorf("these outages can't become unheard: %v; want %s", excused, want)
	}
	if e, err := again.Newest(within(t), events.StreamRecords, events.RecordSubject("rotas", "known")); string(e.Data) != "restored" {
		t.Errorf("mailers would take the nodes' newer rotas for an edit: %q, %v", e.Data, err)
	}
	next := opened(check("next.example.com"), "n0")
	propose(t, again, next, 0)
	ctx, stop := context.WithCancel(within(t))
	first := ""
	_ = again.ConsumeOutages(ctx, nil, func(_ context.Context, e bus.Committed) error { first = e.ID; stop(); return nil })
	if stop(); first != next.ID {
		t.Errorf("a mailer first gets event %q, want the new one", first)
	}
}

// A file that is cut off, changed or longer is refused before the data folder is even created. A used data folder stays as it is.
func TestRestoreRefuses(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 1)
	file, data := backupOf(t, c.Bus(0)), filepath.Join(t.TempDir(), "new")
	refused := func(what string, at int, bad []byte) {
		_, err := bus.RestoreBackup(t.Context(), bytes.NewReader(bad), data, nil, zerolog.Nop())
		if _, missing := os.Stat(data); missing == nil || !errors.Is(err, bus.ErrDamaged) && !errors.Is(err, bus.ErrNoBackup) {
			t.Fatalf("%s at byte %d: %v; the data folder: %v", what, at, err, missing)
		}
	}
	for i := range file {
		refused("cut", i, file[:i])
		file[i] ^= 1
		refused("changed", i, file)
		file[i] ^= 1
	}
	refused("continued", len(file), append(slices.Clone(file), 0))

	if _, err := restoreInto(t, file, c.Options(0).Data); !errors.Is(err, bus.ErrInUse) {
		t.Errorf("into the folder of a running node: %v", err)
	}
	c.Stop(0)
	if _, err := restoreInto(t, file, c.Options(0).Data); !errors.Is(err, bus.ErrNotEmpty) {
		t.Errorf("into a used folder: %v", err)
	}
}

// The service can read what root has restored. Another user restores files of its own.
func TestRestoredFilesBelongToTheFoldersOwner(t *testing.T) {
	t.Parallel()
	data, owner := t.TempDir(), os.Geteuid()
	if owner == 0 {
		owner = 54321
		must(t, os.Chown(data, owner, owner))
	}
	_, err := restoreInto(t, backupOf(t, bustest.New(t, 1).Bus(0)), data)
	must(t, err)
	must(t, filepath.Walk(data, func(path string, info os.FileInfo, err error) error {
		if s, ok := info.Sys().(*syscall.Stat_t); !ok || int(s.Uid) != owner {
			t.Errorf("%s doesn't belong to user %d", path, owner)
		}
		return err
	}))
}

// A backup of the last release with the first format has its outage and its check after a restore.
func TestRestoreTheFirstFormat(t *testing.T) {
	t.Parallel()
	file, err := os.ReadFile("testdata/1.3.backup")
	must(t, err)
	data, dead := t.TempDir(), events.Check{Host: "www.example.com", Test: "dead"}
	_, err = restoreInto(t, file, data)
	must(t, err)
	b := bustest.On(t, data).Bus(0)
	if o, err := b.LastOutage(within(t), dead); err != nil || o.Event != events.Opened {
		t.Errorf("the outage: %+v, %v", o, err)
	}
	if cat, err := b.Catalog(within(t)); err != nil || cat.Checks[dead].Plugin != "thing" {
		t.Errorf("the checks: %+v, %v", cat.Checks, err)
	}
}

// resummed returns a backup with the right checksum, after something has changed before that.
func resummed(file []byte) []byte {
	body := file[:len(file)-sha256.Size]
	sum := sha256.Sum256(body)
	return slices.Concat(body, sum[:])
}

// A trial finds the damage that the checksum covers, also what only the server notices. It leaves nothing behind.
func TestTryBackup(t *testing.T) {
	t.Parallel()
	b, dir := bustest.New(t, 1).Bus(0), t.TempDir()
	for i := range 3 {
		o := opened(check(hostN(i)), "n0")
		propose(t, b, o, 0)
		must(t, b.PutNotice(within(t), notice(o, "ann@example.com")))
	}
	file := backupOf(t, b)
	try := func(file []byte) error {
		return bus.TryBackup(within(t), bytes.NewReader(file), dir, nil, zerolog.Nop())
	}
	must(t, try(file))
	broken := resummed(bytes.Replace(file, []byte("S2sTwO"), []byte("S2sTw0"), 1)) // That begins a snapshot.
	if err := try(broken); !errors.Is(err, bus.ErrDamaged) {
		t.Errorf("a damaged snapshot: %v", err)
	}
	if _, err := restoreInto(t, broken, t.TempDir()); !errors.Is(err, bus.ErrDamaged) {
		t.Errorf("its restore: %v", err)
	}
	if try(resummed(bytes.Replace(file, []byte(`"name":"OUTAGES"`), []byte(`"name":"NOTICES"`), 1))) == nil {
		t.Error("a backup with two streams of one name has passed")
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("the trials have left %v, %v", left, err)
	}
}
