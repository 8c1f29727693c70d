package events

import (
	"fmt"
	"strconv"
	"strings"
)

// Subject prefixes and patterns. All subjects of dmonitor are defined here.
const (
	SubjectJobs       = "dmonitor.jobs."       // + <node>
	SubjectConfirm    = "dmonitor.confirm."    // + <test>.<host>
	SubjectResults    = "dmonitor.results."    // + <node>.<test>.<host>
	SubjectTraces     = "dmonitor.traces."     // + <node>.<test>.<host>
	SubjectPresence   = "dmonitor.presence."   // + <node>
	SubjectPropose    = "dmonitor.propose."    // + <event>.<test>.<host>
	SubjectOutages    = "dmonitor.outages."    // + <event>.<test>.<host>; the public contract
	SubjectNotices    = "dmonitor.notices."    // + <notice id>
	SubjectDeliveries = "dmonitor.deliveries." // + <outcome>.<notice id>
	SubjectConfig     = "dmonitor.config."     // + <node>; the node's Contribution was stored; no body

	SubjectProposeTrouble = "dmonitor.propose-trouble." // + <event>.<kind>.<node, or "all">
	SubjectTroubles       = "dmonitor.troubles."        // + <event>.<kind>.<node, or "all">; committed only
	SubjectUncommitted    = "dmonitor.uncommitted."     // + <node>
	SubjectTold           = "dmonitor.told."            // + <node>
	SubjectToldAsk        = "dmonitor.told-ask."        // + <node>
	SubjectRemarks        = "dmonitor.remarks."         // + <kind>.<test>.<host>
	SubjectSilences       = "dmonitor.silences."        // + <silence id>
	SubjectRounds         = "dmonitor.rounds."          // + <verdict>.<test>.<host>
	SubjectSummaries      = "dmonitor.summaries."       // + <period>.<part>
	SubjectRecords        = "dmonitor.records."         // + <kind of record>.<name of the record>
	SubjectBeats          = "dmonitor.beats."           // + <kind>.<test>.<host>; package beat has the message

	SubjectStoredRemarks  = "dmonitor.stored.remarks."  // + <kind>.<test>.<host>; stored only
	SubjectStoredSilences = "dmonitor.stored.silences." // + <silence id>; stored only

	AllConfirm    = SubjectConfirm + ">"
	AllResults    = SubjectResults + ">"
	AllTraces     = SubjectTraces + ">"
	AllPresence   = SubjectPresence + "*"
	AllPropose    = SubjectPropose + ">"
	AllOutages    = SubjectOutages + ">"
	AllNotices    = SubjectNotices + "*"
	AllDeliveries = SubjectDeliveries + ">"
	AllConfig     = SubjectConfig + ">"

	AllProposeTrouble = SubjectProposeTrouble + ">"
	AllTroubles       = SubjectTroubles + ">"
	AllUncommitted    = SubjectUncommitted + "*"
	AllTold           = SubjectTold + "*"
	AllToldAsk        = SubjectToldAsk + "*"
	AllRemarks        = SubjectRemarks + ">"
	AllSilences       = SubjectSilences + "*"
	AllRounds         = SubjectRounds + ">"
	AllSummaries      = SubjectSummaries + ">"
	AllBeats          = SubjectBeats + ">"
	AllRecords        = SubjectRecords + ">"
	AllWaiting        = SubjectRecords + string(RecordWaiting) + ".*" // + <notice id>
	AllFindings       = SubjectRecords + string(RecordFinding) + ".*" // + FindingName

	AllStoredRemarks  = SubjectStoredRemarks + ">"
	AllStoredSilences = SubjectStoredSilences + "*"
)

// RemarksFrom and RemarksTo are the rule by which StreamRemarks republishes stored messages, in the syntax of NATS. A stream can have
// only one rule, so this one fits remarks and silences.
const (
	RemarksFrom = "dmonitor.*.>"
	RemarksTo   = "dmonitor.stored.{{wildcard(1)}}.>"
)

// Streams, buckets and durable consumers of the bus.
const (
	StreamOutages    = "OUTAGES"    // AllPropose, republished to AllOutages once stored; kept a year
	StreamTroubles   = "TROUBLES"   // AllProposeTrouble, republished to AllTroubles once stored; kept a year
	StreamNotices    = "NOTICES"    // AllNotices; a work queue
	StreamDeliveries = "DELIVERIES" // AllDeliveries; kept 90 days
	StreamResults    = "RESULTS"    // AllResults; 24 h, bounded in bytes, in memory
	StreamRemarks    = "REMARKS"    // AllRemarks and AllSilences, republished to AllStored… once stored; kept a year
	StreamHistory    = "HISTORY"    // AllRounds and AllSummaries; kept 90 days, hours for 8
	StreamRecords    = "RECORDS"    // AllRecords; one record per subject, until it is deleted
	StreamBeats      = "BEATS"      // AllBeats; the last ones of each kind and check
	BucketConfig     = "CONFIG"     // one Contribution per node, by ConfigKey
	BucketLeases     = "LEASES"     // one key per lease, with a time to live

	ConsumerFanOut = "fan-out" // on OUTAGES and on TROUBLES: turns committed events into notices
	ConsumerSend   = "send"    // on NOTICES: sends them

	LeaseScheduler = "scheduler" // key in BucketLeases
	LeaseAnswers   = "answers"   // likewise, of the mailer that reads the answers to notifications
	LeaseLogins    = "logins"    // likewise, of the mailer that asks services whether they accept the recipients' settings
	LeaseApply     = "apply"     // likewise, of whoever applies or drops a source
	LeasePing      = "ping"      // likewise, of whoever creates the file of BeatSecret
)

// JobsSubject returns the subject for jobs of one node.
func JobsSubject(node string) string { return SubjectJobs + node }

// ConfirmSubject returns the subject for confirmations of a check. Every prober subscribes to it.
func ConfirmSubject(c Check) string { return SubjectConfirm + c.tail() }

// ResultSubject returns the subject for results of a check from one node.
func ResultSubject(node string, c Check) string { return SubjectResults + node + "." + c.tail() }

// NodeResults returns the pattern for all results of one node.
func NodeResults(node string) string { return SubjectResults + node + ".>" }

// ResultFilter returns the pattern for all results of one check.
func ResultFilter(c Check) string { return SubjectResults + "*." + c.tail() }

// TraceSubject returns the subject for one node's traces towards a check.
func TraceSubject(node string, c Check) string { return SubjectTraces + node + "." + c.tail() }

// PresenceSubject returns the subject for the presence of a node.
func PresenceSubject(node string) string { return SubjectPresence + node }

// ProposeSubject returns the subject on which arbiters propose an event to the log. Only the stream subscribes to it, because it also
// has proposals that the stream refuses.
func ProposeSubject(e Event, c Check) string { return SubjectPropose + string(e) + "." + c.tail() }

// ProposeFilter returns the pattern for all events of one check in the log. The compare-and-swap uses its last sequence.
func ProposeFilter(c Check) string { return SubjectPropose + "*." + c.tail() }

// OutageSubject returns the subject on which a committed event is published.
func OutageSubject(e Event, c Check) string { return SubjectOutages + string(e) + "." + c.tail() }

// ProposeTroubleSubject returns the subject on which arbiters propose an event of a trouble. As with outages, only the stream
// subscribes to it.
func ProposeTroubleSubject(e TroubleEvent, k TroubleKey) string {
	return SubjectProposeTrouble + string(e) + "." + k.tail()
}

// ProposeTroubleFilter returns the pattern for all events of one key in the log of troubles.
func ProposeTroubleFilter(k TroubleKey) string { return SubjectProposeTrouble + "*." + k.tail() }

// TroubleSubject returns the subject on which a committed event of a trouble is published.
func TroubleSubject(e TroubleEvent, k TroubleKey) string {
	return SubjectTroubles + string(e) + "." + k.tail()
}

// NoticeSubject returns the subject under which a notice is queued.
func NoticeSubject(id string) string { return SubjectNotices + id }

// RecordSubject returns the subject under which a record is stored.
func RecordSubject(k RecordKind, name string) string { return SubjectRecords + string(k) + "." + name }

// DeliveryFilter returns the pattern for all deliveries of one notice.
func DeliveryFilter(noticeID string) string { return SubjectDeliveries + "*." + noticeID }

// DeliverySubject returns the subject under which a delivery is stored.
func DeliverySubject(o Outcome, noticeID string) string {
	return SubjectDeliveries + string(o) + "." + noticeID
}

// RemarkSubject returns the subject for remarks about a check.
func RemarkSubject(k RemarkKind, c Check) string { return SubjectRemarks + string(k) + "." + c.tail() }

// RemarkFilter returns the pattern for all remarks about one check.
func RemarkFilter(c Check) string { return SubjectRemarks + "*." + c.tail() }

// RoundSubject returns the subject for rounds of a check that ended with this verdict.
func RoundSubject(v Verdict, c Check) string { return SubjectRounds + string(v) + "." + c.tail() }

// RoundFilter returns the pattern for all rounds of one check.
func RoundFilter(c Check) string { return SubjectRounds + "*." + c.tail() }

// SummarySubject returns the subject for one part of the summaries of hours or days.
func SummarySubject(p Period, part int) string {
	return SubjectSummaries + string(p) + "." + strconv.Itoa(part)
}

// SummaryFilter returns the pattern for all summaries of hours or of days.
func SummaryFilter(p Period) string { return SubjectSummaries + string(p) + ".*" }

// ConfigKey returns the key of a node's Contribution in BucketConfig. Every node name is a valid key.
func ConfigKey(node string) string { return node }

// tail returns the check as the end of a subject: first the test, which is one token, then the host, which can contain dots.
func (c Check) tail() string { return c.Test + "." + c.Host }

// parseTail is the reverse of tail.
func parseTail(s string) (Check, error) {
	test, host, _ := strings.Cut(s, ".")
	c := Check{Host: host, Test: test}
	if err := c.Validate(); err != nil {
		return Check{}, err
	}
	return c, nil
}

// ParseOutageSubject returns event and check from the subject of a proposal or a committed event. The event may be one of a newer
// version, which readers ignore; it always is one token of [a-z0-9_-].
func ParseOutageSubject(subject string) (e Event, c Check, err error) {
	rest, ok := strings.CutPrefix(subject, SubjectOutages)
	if !ok {
		rest, ok = strings.CutPrefix(subject, SubjectPropose)
	}
	if !ok {
		return "", Check{}, fmt.Errorf("subject %q: not for outages", Excerpt(subject))
	}
	event, tail, _ := strings.Cut(rest, ".")
	if err := validateWord("event", event, MaxTestLen, true); err != nil {
		return "", Check{}, fmt.Errorf("subject %q: %w", Excerpt(subject), err)
	}
	c, err = parseTail(tail)
	if err != nil {
		return "", Check{}, fmt.Errorf("subject %q: %w", Excerpt(subject), err)
	}
	return Event(event), c, nil
}

// ParseTroubleSubject returns event and key from the subject of a proposal or a committed event. The event may be one of a newer
// version, as with ParseOutageSubject.
func ParseTroubleSubject(subject string) (e TroubleEvent, k TroubleKey, err error) {
	rest, ok := strings.CutPrefix(subject, SubjectTroubles)
	if !ok {
		rest, ok = strings.CutPrefix(subject, SubjectProposeTrouble)
	}
	parts := strings.Split(rest, ".")
	if !ok || len(parts) != 3 || parts[2] == "" {
		return "", TroubleKey{}, fmt.Errorf("subject %q: not for troubles", Excerpt(subject))
	}
	if err := validateWord("event", parts[0], MaxTestLen, true); err != nil {
		return "", TroubleKey{}, fmt.Errorf("subject %q: %w", Excerpt(subject), err)
	}
	k = TroubleKey{Kind: TroubleKind(parts[1]), Node: parts[2]}
	if !k.Kind.hasNode() && k.Node == aboutAll {
		k.Node = ""
	}
	if err := k.Validate(); err != nil {
		return "", TroubleKey{}, fmt.Errorf("subject %q: %w", Excerpt(subject), err)
	}
	return TroubleEvent(parts[0]), k, nil
}
