package bus

import (
	"reflect"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of the streams. The sizes limit what a fault can cost in disk or memory. An event of three nodes has 1 to 3 KB, and so
// has a notice. A delivery or a result has 0.5 KB.
//
// No stream on disk has a MaxAge, because each copy would apply it by the clock of its own node. See internal/rules/retention.
const (
	outagesBytes   = 1 << 30
	noticesBytes   = 256 << 20
	noticesMemory  = 24 * time.Hour // within this time each id is queued only once
	troublesBytes  = 64 << 20       // a trouble that lists 200 blind checks has 50 KB
	deliveryBytes  = 64 << 20
	resultsAge     = 24 * time.Hour
	resultsBytes   = 6 << 20 // part of the 64 MiB that a node may use
	resultsPerNode = 24 * 60 // of one check on one node: one a minute for a day; a busy check displaces no other
	remarksBytes   = 64 << 20
	remarksMemory  = 24 * time.Hour // within this time each id is written only once
	historyBytes   = 512 << 20      // 2,000 checks on three nodes: 50 MB of summaries, and the records of rounds
	historyMemory  = 2 * time.Hour  // within this time each round and summary is written only once
	leaseMarker    = time.Second
	recordsBytes   = 1<<30 + 32<<20 // internal/store/kinds.go has the share of each kind of record
	recordsMemory  = time.Hour
	auditBytes     = 128 << 20 // an entry has 0.3 KB
	beatsBytes     = 256 << 20
	beatsPerKind   = 10 // of one check; many successes displace no failure
)

// Consumer settings. ackWait is how long a message stays with a process that no longer responds. A process that handles
// a message asks for more time every extendEvery, for at most extendFor. ackWait is longer than an election (9 s), so that a
// process keeps its messages through one.
const (
	ackWait         = 20 * time.Second
	extendEvery     = 4 * time.Second
	extendFor       = 10 * time.Minute
	extendNoticeFor = time.Hour // SMTP allows a server 5 minutes for each reply, and 10 after the content
	maxAckPending   = 1000
	// maxInHands is how many notices may be in hand or put back at the same time: the whole queue. Older versions allowed
	// 1,000. Then 1,000 notices that waited for a retry blocked all others.
	maxInHands = 1_000_000
	firstAgain = 250 * time.Millisecond // until an unhandled message is delivered again; doubles each time, up to a minute
)

// Prefixes of key-value buckets, by the convention of NATS.
const (
	kvStream  = "KV_"
	kvSubject = "$KV."
)

func kvKey(bucket, key string) string { return kvSubject + bucket + "." + key }

// replicasFor returns how many copies a log has in a cluster of that many members. Above two, an even number of copies survives
// no more losses than one copy less.
func replicasFor(nodes int) int {
	switch {
	case nodes <= 1:
		return 1
	case nodes == 2:
		return 2
	case nodes <= 4:
		return 3
	default:
		return 5
	}
}

// streams returns all streams for a cluster of that many members. Buckets are streams too, laid out as the NATS clients expect
// them.
func streams(nodes int) []jetstream.StreamConfig {
	all := []jetstream.StreamConfig{
		{
			Name: events.StreamOutages, Description: "events of outages, committed by compare-and-swap",
			Subjects:  []string{events.AllPropose},
			RePublish: &jetstream.RePublish{Source: events.AllPropose, Destination: events.AllOutages},
			MaxBytes:  outagesBytes, Discard: jetstream.DiscardOld, AllowDirect: true,
		},
		{
			Name: events.StreamNotices, Description: "notices that wait to be sent",
			Subjects: []string{events.AllNotices}, Retention: jetstream.WorkQueuePolicy,
			// A full queue refuses notices. So the fan-out waits, and nobody is forgotten.
			MaxBytes: noticesBytes, Discard: jetstream.DiscardNew, Duplicates: noticesMemory,
		},
		{
			Name: events.StreamDeliveries, Description: "how the sending of each notice ended",
			Subjects: []string{events.AllDeliveries},
			MaxBytes: deliveryBytes, Discard: jetstream.DiscardOld, AllowDirect: true,
		},
		{
			Name: events.StreamResults, Description: "what nodes saw lately",
			Subjects: []string{events.AllResults}, Storage: jetstream.MemoryStorage, NoAck: true,
			MaxAge: resultsAge, MaxBytes: resultsBytes, MaxMsgsPerSubject: resultsPerNode,
			Discard: jetstream.DiscardOld, AllowDirect: true,
		},
		{
			Name: events.StreamTroubles, Description: "events of troubles of dmonitor itself, committed by compare-and-swap",
			Subjects:  []string{events.AllProposeTrouble},
			RePublish: &jetstream.RePublish{Source: events.AllProposeTrouble, Destination: events.AllTroubles},
			MaxBytes:  troublesBytes, Discard: jetstream.DiscardOld, AllowDirect: true,
		},
		{
			Name: events.StreamRemarks, Description: "what was done about telling people: acknowledgements, silences, reminders",
			Subjects:  []string{events.AllRemarks, events.AllSilences},
			RePublish: &jetstream.RePublish{Source: events.RemarksFrom, Destination: events.RemarksTo},
			MaxBytes:  remarksBytes, Discard: jetstream.DiscardOld, Duplicates: remarksMemory, AllowDirect: true,
		},
		{
			Name: events.StreamHistory, Description: "how rounds ended, and summaries of hours and days",
			Subjects: []string{events.AllRounds, events.AllSummaries},
			MaxBytes: historyBytes, Discard: jetstream.DiscardOld, Duplicates: historyMemory,
			AllowDirect: true, AllowMsgTTL: true,
		},
	}
	all = append(all, jetstream.StreamConfig{
		Name: events.StreamRecords, Description: "what has to be kept until it is due, such as notices that wait",
		Subjects: []string{events.AllRecords}, MaxMsgsPerSubject: 1,
		// A full log refuses messages, and none expires because of its age.
		MaxBytes: recordsBytes, Discard: jetstream.DiscardNew, Duplicates: recordsMemory,
		AllowDirect: true, AllowMsgTTL: true,
	}, jetstream.StreamConfig{
		Name: events.StreamBeats, Description: "the last beats of heartbeat checks, with their text",
		Subjects: []string{events.AllBeats}, MaxMsgsPerSubject: beatsPerKind,
		MaxBytes: beatsBytes, Discard: jetstream.DiscardOld, AllowDirect: true,
	})
	all = append(all, jetstream.StreamConfig{
		Name: events.StreamAudit, Description: "who logged in, and who changed which check",
		Subjects: []string{events.AllAudit}, MaxBytes: auditBytes, Discard: jetstream.DiscardOld, AllowDirect: true,
	})
	config, leases := bucket(events.BucketConfig, "what each node's directory says"), bucket(events.BucketLeases, "who leads")
	config.RePublish = &jetstream.RePublish{
		Source: kvKey(events.BucketConfig, ">"), Destination: events.AllConfig, HeadersOnly: true,
	}
	leases.AllowMsgTTL = true
	leases.SubjectDeleteMarkerTTL = leaseMarker
	all = append(all, config, leases)
	for i := range all {
		all[i].Replicas = replicasFor(nodes)
		if all[i].Storage == jetstream.MemoryStorage {
			all[i].Replicas = min(all[i].Replicas, 3) // one copy per arbiter, only for its start, isn't worth it
		}
	}
	return all
}

// bucket returns a key-value bucket with one value per key. With more values, NATS would silently raise the time to live of
// leases to that of their delete markers.
func bucket(name, what string) jetstream.StreamConfig {
	return jetstream.StreamConfig{
		Name: kvStream + name, Description: what,
		Subjects: []string{kvKey(name, ">")}, MaxMsgsPerSubject: 1, Discard: jetstream.DiscardNew,
		AllowRollup: true, DenyDelete: true, AllowDirect: true,
	}
}

// durable is a durable consumer, and its stream.
type durable struct {
	stream string
	jetstream.ConsumerConfig
}

// consumers lists the durable consumers.
func consumers() []durable {
	of := func(stream, name, what string) durable {
		return durable{stream, jetstream.ConsumerConfig{
			Durable: name, Description: what,
			DeliverPolicy: jetstream.DeliverAllPolicy, AckPolicy: jetstream.AckExplicitPolicy,
			AckWait: ackWait, MaxDeliver: -1, MaxAckPending: maxAckPending,
		}}
	}
	const fanOut = "committed events, to be made into notices"
	send := of(events.StreamNotices, events.ConsumerSend, "notices, to be sent")
	send.MaxAckPending = maxInHands
	// Consumers of older versions lack this. They accept the same pull requests, and serve them in the order of arrival.
	send.PriorityPolicy, send.PriorityGroups = jetstream.PriorityPolicyPrioritized, []string{senders}
	return []durable{of(events.StreamOutages, events.ConsumerFanOut, fanOut), of(events.StreamTroubles, events.ConsumerFanOut, fanOut), send}
}

// consumerOf returns one of them.
func consumerOf(stream, name string) durable {
	all := consumers()
	return all[slices.IndexFunc(all, func(c durable) bool { return c.stream == stream && c.Durable == name })]
}

// updated returns the configuration that a stream should have: its present one, with the settings of want. It also reports
// whether that differs from the present one. Settings that can't be changed later (storage, retention) stay.
func updated(have, want jetstream.StreamConfig) (jetstream.StreamConfig, bool) {
	next := have
	next.Description = want.Description
	next.Subjects = want.Subjects
	next.RePublish = want.RePublish
	next.MaxAge, next.Discard = want.MaxAge, want.Discard
	next.Replicas = want.Replicas
	next.AllowDirect, next.NoAck = want.AllowDirect, want.NoAck
	if want.MaxBytes != 0 {
		next.MaxBytes = want.MaxBytes
	}
	if want.MaxMsgsPerSubject != 0 {
		next.MaxMsgsPerSubject = want.MaxMsgsPerSubject
	}
	if want.Duplicates != 0 {
		next.Duplicates = want.Duplicates
	}
	if want.AllowMsgTTL { // It can't be switched off again.
		next.AllowMsgTTL, next.SubjectDeleteMarkerTTL = true, want.SubjectDeleteMarkerTTL
	}
	return next, !reflect.DeepEqual(have, next)
}
