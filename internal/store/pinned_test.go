package store

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/expiry"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// What the samples are about. Nothing compares sampleTime with a clock.
var (
	sampleTime  = time.Date(2026, 3, 4, 5, 6, 7, 0, time.UTC)
	sampleCheck = events.Check{Test: "ssh", Host: "WWW.example.com"}
	sampleAlert = strings.Repeat("a", events.AlertDigits)
)

// writeSamples stores a record of each kind that this package writes; two where the life depends on the content.
func writeSamples(t *testing.T, b *bus.Bus) {
	t.Helper()
	ctx, versions := t.Context(), NewVersions(b)
	only := func(_ any, err error) error { return err }
	rota := func(name string) shifts.Plan { return shifts.Plan{Rota: events.Rota{Name: name}} }
	woken, message := newWakings(nil), alert.Message{Seq: 1, Stored: sampleTime}
	woken.everybody = true
	woken.addDelivery(&events.Delivery{Notice: "n1", Event: events.Opened, Recipient: "<ann>", Time: sampleTime}, message)
	_, _, counted := NewSweeper(b, zerolog.Nop()).count(ctx, sampleTime, 0)
	err := errors.Join(
		counted,
		only(NewAlerts(b).Put(ctx, &alert.Record{ID: sampleAlert, Sender: "<tool>"}, 0)),
		only(NewAlerts(b).Put(ctx, &alert.Record{ID: strings.Repeat("b", events.AlertDigits), Alert: &events.Alert{}}, 0)),
		NewChecks(b).put(ctx, Check{Definition: events.Definition{Run: events.Run{Check: sampleCheck}}, By: "<ann>", Deleted: true}),
		NewChecks(b).put(ctx, Check{
			Definition: events.Definition{Run: events.Run{Check: events.Check{Test: "ssh", Host: "db"}}}, Deleted: true, Unaudited: []AuditEntry{{ID: "e1"}},
		}),
		NewDuties(b).Put(ctx, roster.Book{Changes: []roster.Change{{ID: "c1", By: "<ann>"}}}, 0),
		NewIncidents(b).PutUpdate(ctx, customer.Update{ID: "u1", Incident: "i1", Page: "shop", Stage: customer.Stages[0], Text: "<slow>"}),
		only(NewIncidents(b).PutPage(ctx, StoredPage{Name: "shop", Record: &customer.Record{V: 1, Recipients: map[string]time.Time{"<ann>": sampleTime}}})),
		Calls(b, "call/Ann").Put(ctx, phone.Log{Calls: []phone.Call{{ID: "<c1>"}}}, 0),
		Replies(b, "sms/Ann").Put(ctx, phone.Replies{Handled: []string{"<r1>"}}, 0),
		Certificate(b, "name").Put(ctx, SealedCertificate{"<sealed>", time.Hour}, 0),
		Certificate(b, "account").Put(ctx, SealedCertificate{"<sealed>", 0}, 0),
		Conflicts(b).Put(ctx, map[string]time.Time{"<key>": sampleTime}, 0),
		Expiry(b).Put(ctx, expiry.Record{Entries: []expiry.Entry{{}}}, 0),
		Feed(b, "ann").Put(ctx, "<sealed>", 0),
		NewFormats(b).Put(ctx, "fra", 7),
		NewWelcome(b).Begin(ctx),
		NewHeardOutages(b).Put(ctx, "o1"),
		NewDiagnoses(b).Put(ctx, cause.Diagnosis{Check: sampleCheck, Outage: "o1", Symptom: "<slow>"}, 0, 0),
		NewDiagnoses(b).Put(ctx, cause.Diagnosis{Check: sampleCheck}, 0, time.Hour),
		NewShifts(b).Follow(ctx, map[string]shifts.Plan{"<old>": rota("<old>")}, sampleTime),
		NewShifts(b).Follow(ctx, nil, sampleTime.Add(time.Hour)),
		NewShifts(b).Follow(ctx, map[string]shifts.Plan{"ops": rota("ops")}, sampleTime.Add(time.Hour)),
		NewShifts(b).PutMonth(ctx, shifts.Report{Month: "2026-02"}),
		NewShifts(b).keepPruned(ctx, woken, []alert.Message{message}, 1<<20),
		NewSpentLog(b).Put(ctx, Spent{ID: "ABC", Until: sampleTime.Add(time.Hour), Person: "<ann>"}, sampleTime),
		only(versions.Put(ctx, History{Source: "fra", Versions: []Version{{Number: 1, By: "<ann>"}}})),
		only(versions.Put(ctx, History{Source: "gone"})),
		versions.putPieces(ctx, map[string][]byte{"p1": []byte("plain.<files>")}),
		NewProbers(b).Change(ctx, func([]string) []string { return []string{"office"} }),
	)
	if err != nil {
		t.Fatal(err)
	}
}

// described returns a line for a record: its subject, its TTL header, and its bytes. Another release of Go may pack in another way, so packed
// bytes are shown unpacked, and without the hash that a subject has of them.
func described(t *testing.T, subject, ttl string, data []byte) string {
	t.Helper()
	in, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return fmt.Sprintf("%s ttl=%s %#q\n", subject, ttl, data)
	}
	plain, err := io.ReadAll(in)
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write(plain)
	if err := errors.Join(err, w.Close()); err != nil || !bytes.Equal(packed.Bytes(), data) {
		t.Errorf("%s is not packed as gzip does by default: %v", subject, err)
	}
	sum := sha256.Sum256(data)
	return fmt.Sprintf("%s ttl=%s gzip %#q\n", strings.Replace(subject, hex.EncodeToString(sum[:16]), "HASH", 1), ttl, plain)
}

// Nodes of other releases read these records, and so does whoever restores a backup.
func TestStoredRecordsStayAsTheyAre(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		stream, err := b.JetStream().Stream(t.Context(), events.StreamRecords)
		if err != nil {
			t.Fatal(err)
		}
		writeSamples(t, b)
		var got strings.Builder
		err = b.Entries(t.Context(), events.StreamRecords, events.AllRecords, 0, time.Time{}, func(e bus.Entry) {
			m, err := stream.GetMsg(t.Context(), e.Seq)
			if err != nil {
				t.Error(err)
				return
			}
			got.WriteString(described(t, e.Subject, m.Header.Get("Nats-TTL"), e.Data))
		})
		if err != nil {
			t.Fatal(err)
		}
		pinned(t, "testdata/records.txt", got.String())
	})
}

// Each reader meets a record that is damaged, or from a newer version.
func TestUnreadableRecordsMeanWhatTheyMeant(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ctx, b := t.Context(), faketime.Member(t).Bus(0)
		writeSamples(t, b)
		subjects := []string{events.RecordSubject("departure", "d1"), events.RecordSubject(events.RecordMaintenance, "m1"), events.RecordSubject("finding", "f1")}
		err := b.Entries(ctx, events.StreamRecords, events.AllRecords, 0, time.Time{}, func(e bus.Entry) { subjects = append(subjects, e.Subject) })
		for _, subject := range subjects {
			err = errors.Join(err, b.Store(ctx, subject, []byte("damaged")))
		}
		if err != nil {
			t.Fatal(err)
		}
		var got strings.Builder
		hash := regexp.MustCompile(`[0-9a-f]{32}`)
		note := func(reader string) func(...any) {
			return func(results ...any) {
				for i, r := range results {
					if _, failed := r.(error); !failed {
						data, _ := json.Marshal(r)
						results[i] = string(data)
					}
				}
				fmt.Fprintf(&got, "%s: %s\n", reader, hash.ReplaceAllString(fmt.Sprint(results), "HASH"))
			}
		}
		note("an alert")(NewAlerts(b).Newest(ctx, sampleAlert))
		note("all alerts")(NewAlerts(b).Records(ctx, 0, func(alert.Record, uint64) { t.Error("an alert was read") }))
		note("their warnings")(NewAlerts(b).Warnings(ctx, 0, func(*events.Finding, uint64) { t.Error("a warning was read") }))
		note("a check")(NewChecks(b).Get(ctx, sampleCheck))
		_, err = NewChecks(b).All(ctx)
		note("all checks")(regexp.MustCompile(`ssh\.[a-z.]+`).ReplaceAllString(fmt.Sprint(err), "ssh.HOST"))
		note("the duties")(NewDuties(b).Get(ctx))
		note("all updates")(NewIncidents(b).Updates(ctx))
		note("all departures")(NewIncidents(b).Departures(ctx))
		note("all maintenance")(NewIncidents(b).Maintenance(ctx))
		note("a page")(NewIncidents(b).Page(ctx, "shop"))
		note("no page")(NewIncidents(b).Page(ctx, "other"))
		note("all pages")(NewIncidents(b).Pages(ctx, 0))
		note("calls")(Calls(b, "call/ann").Get(ctx))
		note("replies")(Replies(b, "sms/ann").Get(ctx))
		note("the conflicts")(Conflicts(b).Get(ctx))
		note("the expiry")(Expiry(b).Get(ctx))
		note("the first steps")(NewWelcome(b).Stage(ctx))
		note("all formats")(NewFormats(b).All(ctx))
		note("the remote probers")(NewProbers(b).All(ctx))
		note("heard outages")(NewHeardOutages(b).Records(ctx, func(outage string) { note("a heard outage")(outage) }))
		note("a diagnosis")(NewDiagnoses(b).Get(ctx, sampleCheck, "o1"))
		note("all diagnoses")(NewDiagnoses(b).After(ctx, 0, time.Time{}, func(cause.Diagnosis, uint64) { t.Error("a diagnosis was read") }))
		note("all rotas")(NewShifts(b).Records(ctx))
		note("a rota")(NewShifts(b).follow(ctx, "ops", shifts.Plan{}, sampleTime))
		note("a month")(NewShifts(b).Month(ctx, "2026-02"))
		note("all pruned")(NewShifts(b).Pruned(ctx))
		since, err := NewSpentLog(b).Read(ctx, time.Time{}, func(Spent) { t.Error("a session was read") })
		note("all spent")(since.IsZero(), err)
		_, err = NewVersions(b).Get(ctx, "fra")
		note("a source")(err)
		note("all sources")(NewVersions(b).All(ctx))
		note("the counted time")(NewSweeper(b, zerolog.Nop()).count(ctx, sampleTime.Add(time.Hour), 0))
		pinned(t, "testdata/unreadable.txt", got.String())
	})
}

// pinned compares lines with those of a file. No flag rewrites the file: a line in it may only change with a new format.
func pinned(t *testing.T, file, text string) {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	got, want := strings.Split(text, "\n"), strings.Split(string(data), "\n")
	for _, line := range got {
		if !slices.Contains(want, line) {
			t.Errorf("%s lacks: %s", file, line)
		}
	}
	for _, line := range want {
		if !slices.Contains(got, line) {
			t.Errorf("only %s has: %s", file, line)
		}
	}
}
