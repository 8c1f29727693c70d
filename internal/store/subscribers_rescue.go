package store

import (
	"context"
	"errors"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
)

// RescueListKeys is for people who remove the old line from cluster.key too soon. It encrypts the lists that only the earlier ring can open
// with the key in use.
func RescueListKeys(ctx context.Context, b *bus.Bus, ring, earlier *key.Ring) error {
	if earlier == nil {
		return nil
	}
	secrets, err := listSecrets(ctx, b)
	for _, r := range secrets {
		secret, lost := openSecret(earlier, r)
		if lost == nil && !ring.Accepts(key.SealedBy(string(r.Value))) {
			err = errors.Join(err, doing("encrypt "+r.Name+" again", putSecret(ctx, b, ring, r.Name, secret, r.Seq)))
		}
	}
	return err
}
