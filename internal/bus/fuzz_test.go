package bus

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// FuzzRemembered: catalog.json yields contributions that the bus would accept, or nothing at all. If they are written and read
// again, they are the same.
func FuzzRemembered(f *testing.F) {
	m := memory{folder: f.TempDir()}
	if err := m.put([]events.Contribution{contributed("paris", "www.example.com"), contributed("oslo", "db.example.com")}, nil); err != nil {
		f.Fatal(err)
	}
	sample, err := os.ReadFile(filepath.Join(m.folder, rememberFile))
	if err != nil {
		f.Fatal(err)
	}
	f.Add(sample)
	f.Add(sample[:len(sample)/2])
	f.Add(append(slices.Clone(sample), sample...))
	f.Add([]byte(`{"v":1,"contributions":{"a/b":{}}}`))
	f.Add([]byte(`{"v":1,"contributions":null} `))
	f.Fuzz(func(t *testing.T, data []byte) {
		all, err := decodeRemembered(data)
		if err != nil {
			if len(all) > 0 {
				t.Errorf("%d contributions beside the error", len(all))
			}
			return
		}
		for _, c := range all {
			if err := c.Validate(); err != nil {
				t.Errorf("accepted, but: %v", err)
			}
		}
		again := memory{folder: t.TempDir()}
		if err := again.put(all, nil); err != nil {
			t.Fatalf("accepted, but can't be stored: %v", err)
		}
		next, err := again.get()
		if err != nil || !reflect.DeepEqual(events.Merge(next), events.Merge(all)) {
			t.Errorf("stored and read: %v\n%+v\nwant\n%+v", err, next, all)
		}
	})
}

// FuzzWords: whatever comes as reports of members, no server that the members list is removed from the majority, a history is
// carried over by the member that has it, and at most one member creates the streams.
func FuzzWords(f *testing.F) {
	add := func(reports ...memberReport) {
		data, err := json.Marshal(reports)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data, "a", "id-c")
	}
	abc := list("a", "b", "c")
	withHistory := reportFrom("b", abc)
	withHistory.History = &history{ID: "b 1 2", Newest: time.Unix(1, 0).UTC(), Outages: 3}
	add(reportFrom("a", abc), reportFrom("b", abc), reportFrom("c", abc))
	add(reportFrom("a", list("a", "b"), "c"), reportFrom("b", list("a", "b")), reportFrom("c", abc))
	add(reportFrom("a", list("a", "?"), "c"), withHistory)
	f.Fuzz(func(t *testing.T, data []byte, me, peer string) {
		var reports []memberReport
		if json.Unmarshal(data, &reports) != nil {
			return
		}
		reports = slices.CompactFunc(reports, func(a, b memberReport) bool { return a.Name == b.Name })
		members, ok := agreed(me, reports)
		out := retired(me, reports, []embed.Peer{{Name: "?", ID: peer}}, func(embed.Peer) bool { return true })
		if len(out) > 0 && (!ok || slices.ContainsFunc(members, func(r memberReport) bool { return r.ID == peer })) {
			t.Errorf("%q is taken out of the majority; agreed: %t, members %+v", peer, ok, members)
		}
		if ok && !slices.ContainsFunc(members, named(me)) {
			t.Errorf("agreed without %q: %+v", me, members)
		}
		if name, h := newestHistory(reports); h != nil && !slices.ContainsFunc(reports, func(r memberReport) bool { return r.Name == name && r.History != nil }) {
			t.Errorf("the history of %q is to be carried over, who has none", name)
		}
		turns := 0
		var seen []string
		for _, r := range reports {
			if _, err := whoseTurn(r.Name, len(reports), reports); err == nil && !slices.Contains(seen, r.Name) {
				turns++
				seen = append(seen, r.Name)
			}
		}
		if turns > 1 {
			t.Errorf("it is the turn of %q at once", seen)
		}
		if by := unlisted(me, reports); len(by) > 0 && listing(me, reports) {
			t.Errorf("%q is unlisted, by %q, and listed", me, by)
		}
	})
}

// FuzzStored: whatever headers a stored message has, it is read with its sequence and time, or refused. Whatever is returned as
// a committed event is a valid one.
func FuzzStored(f *testing.F) {
	f.Add("7", "2026-01-02T03:04:05.000000006Z", "dmonitor.propose.opened.ssh.www.example.com", []byte(`{}`))
	f.Add("-1", "", "dmonitor.outages.closed.ssh.www.example.com", []byte(`{"v":1}`))
	f.Add("18446744073709551616", "yesterday", "dmonitor.outages.burst.ssh.a", []byte(`null`))
	f.Fuzz(func(t *testing.T, seq, at, subject string, data []byte) {
		msg := nats.NewMsg(subject)
		msg.Data = data
		msg.Header.Set(jetstream.SequenceHeader, seq)
		msg.Header.Set(jetstream.TimeStampHeaer, at)
		msg.Header.Set(jetstream.SubjectHeader, subject)
		m, err := fromDirect(msg)
		if err != nil {
			if m.seq != 0 || m.data != nil {
				t.Errorf("%+v beside the error", m)
			}
			return
		}
		c, known, err := outageLog.decode(new(Bus), m)
		if known && (err != nil || c.Validate() != nil || c.Seq != m.seq) {
			t.Errorf("taken for a committed event: %+v (%v)", c, err)
		}
	})
}

// FuzzAPIAnswer: any reply of the server's API yields an error, or means that there is none.
func FuzzAPIAnswer(f *testing.F) {
	f.Add([]byte(`{"type":"x"}`))
	f.Add([]byte(`{"error":{"code":500,"err_code":10047,"description":"no"}}`))
	f.Add([]byte(`{"error":null}`))
	f.Add([]byte(`-ERR`))
	f.Fuzz(func(t *testing.T, data []byte) {
		err := apiError(data)
		var answer map[string]json.RawMessage
		if json.Unmarshal(data, &answer) != nil {
			if err == nil && string(data) != "null" && json.Valid(data) {
				t.Errorf("%q was taken for a good answer", data)
			}
			return
		}
		api := &jetstream.APIError{}
		if raw, ok := answer["error"]; ok && string(raw) != "null" && err == nil {
			t.Errorf("the error in %q was lost", data)
		} else if err != nil && errors.As(err, &api) && !ok && len(answer) == 0 {
			t.Errorf("an error out of nothing: %v", err)
		}
	})
}
