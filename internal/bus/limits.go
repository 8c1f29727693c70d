package bus

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
)

// Size returns how many bytes a stream has, and how many it may have; 0: any number. It needs a majority.
func (b *Bus) Size(ctx context.Context, stream string) (used, limit uint64, err error) {
	s, err := b.findStream(ctx, stream)
	if err != nil {
		return 0, 0, err
	}
	info := s.CachedInfo()
	return info.State.Bytes, uint64(max(info.Config.MaxBytes, 0)), nil
}

// Clients returns the credentials of the clients that are connected to this member, or have connected since a time. It returns
// none if this process is no member.
func (b *Bus) Clients(since time.Time) []key.Credential {
	m, isMember := b.membership.(*member)
	if !isMember {
		return nil
	}
	return m.srv.Clients(since)
}
