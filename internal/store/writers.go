package store

import "github.com/dmonitor/dmonitor/internal/bus"

// Writers returns how many writes of one kind a process should have under way.
//
// Between continents a write takes half a second, however many are under way. But a single member syncs each write by itself, and answers only
// after all that were waiting. If a sync takes 200 ms there, 64 writes would get no answer for 13 s, and time out together.
func Writers(b *bus.Bus) int {
	if b.Alone() {
		return 4
	}
	return 64
}
