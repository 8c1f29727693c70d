package bus

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// recordMailing is the kind of the record that says how far a status page has got with the mail to its subscribers.
const recordMailing events.RecordKind = "mailing"

// newsFor is for how long a status page still begins to send an update. It equals News in internal/rules/customer.
const newsFor = 6 * time.Hour

// dropStaleMailings keeps status pages from going on with the mails in an old backup. A young backup keeps its records: without them, its
// updates would go to all subscribers again.
func dropStaleMailings(ctx context.Context, b *Bus, backup BackupInfo) error {
	hasRecords := slices.Contains(backup.Streams, events.StreamRecords)
	if !hasRecords || time.Since(backup.Time) <= newsFor {
		return nil
	}
	if err := purge(ctx, b, events.StreamRecords, events.RecordSubject(recordMailing, "*")); err != nil {
		return fmt.Errorf("drop the mails to subscribers that weren't sent: %w", err)
	}
	return nil
}
