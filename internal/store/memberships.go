package store

import (
	"context"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/history/membership"
)

// Memberships returns the record of which hosts were in which groups.
func Memberships(b *bus.Bus) Record[membership.History] {
	return membershipKind.at(b, "all").about("which hosts were in which groups")
}

// ReadMemberships reads that record from any copy, so it needs no majority.
func ReadMemberships(ctx context.Context, b *bus.Bus) (membership.History, error) {
	s, err := Memberships(b).nearest(ctx)
	return s.Value, err
}
