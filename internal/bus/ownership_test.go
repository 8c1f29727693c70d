package bus

import (
	"testing"
	"time"
)

// A process owns its message as long as it extends it in time, and never again after a standstill.
func TestOwnership(t *testing.T) {
	t0 := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	at := func(s int) time.Time { return t0.Add(time.Duration(s) * time.Second) }
	h := newOwnership(t0)
	for s := 4; s <= 60; s += 4 {
		if !h.extend(at(s)) || !h.valid(at(s+3)) {
			t.Fatalf("not valid after %d s of extending every four", s)
		}
	}
	if !h.valid(at(75)) {
		t.Error("15 s of silence: want valid, the server waits for 20")
	}
	if h.valid(at(76)) {
		t.Error("16 s of silence: want invalid, sending takes a moment too")
	}
	if h.extend(at(76)) || h.valid(at(61)) {
		t.Error("a lost ownership came back")
	}
	if h := newOwnership(t0); h.extend(at(25)) || h.valid(at(26)) {
		t.Error("valid after a standstill of 25 s")
	}
}
