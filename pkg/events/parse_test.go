package events_test

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Decode reads the summaries that encoding/json reads, and refuses what that refuses, however broken the message is.
func TestSummariesDecodeAsEncodingJSON(t *testing.T) {
	eachSeed(t, 30, func(t *testing.T, g gen) {
		for _, m := range g.messages() {
			if m.name == "summaries" {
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
	got, err := events.Decode[events.Summaries](m.Subject(), data)
	var want events.Summaries
	if wrong := json.Unmarshal(data, &want); err == nil && wrong != nil {
		t.Fatalf("accepted %s, which is wrong: %v", data, wrong)
	}
	if err == nil && !reflect.DeepEqual(got, want) {
		t.Fatalf("%s\nread %+v\nwant %+v", data, got, want)
	}
}
