package events_test

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Decode reads what encoding/json reads, and refuses what that refuses, however broken the message is.
func TestDecodeAsEncodingJSON(t *testing.T) {
	eachSeed(t, 30, func(t *testing.T, g gen) {
		for _, m := range g.messages() {
			if m.name == "job" || m.name == "result" || m.name == "summaries" {
				data, err := events.Encode(m.message)
				if err != nil {
					t.Fatal(err)
				}
				for range 50 {
					sameAsEncodingJSON(t, m.message, g.damage(data))
				}
			}
		}
	})
}

// damage changes one byte, or removes or doubles a part.
func (g gen) damage(data []byte) []byte {
	from := g.IntN(len(data))
	to := from + g.IntN(min(len(data)-from, 20))
	switch g.IntN(3) {
	case 0:
		data = bytes.Clone(data)
		data[from] = pick(g, []byte("\"\\,:{}[]-+.eE019nt \n\x00\xff"))
		return data
	case 1:
		return append(bytes.Clone(data[:from]), data[to:]...)
	default:
		return append(bytes.Clone(data[:to]), data[from:]...)
	}
}

func sameAsEncodingJSON(t *testing.T, m events.Message, data []byte) {
	t.Helper()
	var got any
	var err error
	switch m.(type) {
	case *events.Job:
		got, err = events.Decode[events.Job](m.Subject(), data)
	case *events.Summaries:
		got, err = events.Decode[events.Summaries](m.Subject(), data)
	default:
		got, err = events.Decode[events.Result](m.Subject(), data)
	}
	want := reflect.New(reflect.TypeOf(got))
	if wrong := json.Unmarshal(data, want.Interface()); err == nil && wrong != nil {
		t.Fatalf("accepted %s, which is wrong: %v", data, wrong)
	}
	if err == nil && !reflect.DeepEqual(got, want.Elem().Interface()) {
		t.Fatalf("%s\nread %+v\nwant %+v", data, got, want.Elem())
	}
}

// The output of nearly every http check has quotes, and details have several lines. They must not make a result expensive: every
// arbiter reads each of them.
func TestQuotesAreCheap(t *testing.T) {
	allocations := func(output, detail string) float64 {
		r := sampleResult()
		r.Output, r.Detail = output, detail
		data, err := events.Encode(r)
		if err != nil {
			t.Fatal(err)
		}
		return testing.AllocsPerRun(100, func() {
			if _, err := events.Decode[events.Result](r.Subject(), data); err != nil {
				t.Fatal(err)
			}
		})
	}
	plain, quoted := allocations("answered 200 OK", "two lines"), allocations(`answered "200 OK"`, "two\nlines")
	if quoted > plain+3 {
		t.Errorf("%v allocations with quotes, %v without", quoted, plain)
	}
}

// BenchmarkResult shows what a result costs, next to encoding/json, which doesn't validate.
func BenchmarkResult(b *testing.B) {
	r := sampleResult()
	r.Output = `answered "200 OK"`
	data, err := events.Encode(r)
	if err != nil {
		b.Fatal(err)
	}
	for _, one := range []struct {
		name string
		do   func() error
	}{
		{"encode", func() error { _, err := events.Encode(r); return err }},
		{"decode", func() error { _, err := events.Decode[events.Result](r.Subject(), data); return err }},
		{"json.Marshal", func() error { _, err := json.Marshal(r); return err }},
		{"json.Unmarshal", func() error { return json.Unmarshal(data, new(events.Result)) }},
	} {
		b.Run(one.name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if err := one.do(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
