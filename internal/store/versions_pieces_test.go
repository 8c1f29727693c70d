package store

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// Small pieces share a round trip, and each large one has the line to itself.
func TestPiecesShareTheLine(t *testing.T) {
	for size, want := range map[int]time.Duration{500: time.Second, pieceBytes: 3 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			err := sideBySide(t.Context(), map[string]int{"a": size, "b": size, "c": size}, func(context.Context, string) error {
				time.Sleep(time.Second)
				return nil
			})
			if took := time.Since(began); err != nil || took != want {
				t.Errorf("three pieces of %d bytes took %v, want %v: %v", size, took, want, err)
			}
		})
	}
}
