package replica

import "github.com/dmonitor/dmonitor/pkg/events"

// Streams lists the streams whose copies have an Address.
func Streams() []string {
	return []string{
		events.StreamOutages, events.StreamTroubles, events.StreamDeliveries, events.StreamResults, events.StreamRemarks, events.StreamHistory,
		events.StreamRecords, events.StreamBeats, events.StreamAudit, "KV_" + events.BucketConfig, "KV_" + events.BucketLeases,
	}
}
