package events

import "fmt"

// CredentialKind is the purpose of a credential. It decides what the holder may do on the bus (Rights).
type CredentialKind string

// The kinds.
const (
	// CredentialNode is for a process that has the cluster key and connects to a member. It may do everything, and creates its
	// credential itself.
	CredentialNode CredentialKind = "node"
	// CredentialProber is for a remote prober. It gets jobs and publishes results and traces, only under its own name.
	CredentialProber CredentialKind = "prober"
	// CredentialReader is for a tool that subscribes to outages, and reads those that it has missed.
	CredentialReader CredentialKind = "reader"
	// CredentialOperator is for a person who uses the command line.
	CredentialOperator CredentialKind = "operator"
)

// CredentialKinds lists every kind.
var CredentialKinds = []CredentialKind{CredentialNode, CredentialProber, CredentialReader, CredentialOperator}

func (k CredentialKind) validate() error { return oneOf("kind of credential", k, CredentialKinds) }

// ValidateCredential returns nil for a known kind and a valid name. The rules for names are those for nodes.
func ValidateCredential(kind CredentialKind, name string) error {
	if err := kind.validate(); err != nil {
		return err
	}
	if kind == CredentialNode || kind == CredentialProber {
		return ValidateNode(name)
	}
	return validateWord(fmt.Sprintf("%s's name", kind), name, MaxNodeLen, false)
}

// Subjects for requests to members and other processes.
const (
	SubjectMembers = "_dmonitor.members" // each member answers with its state
	SubjectForget  = "_dmonitor.forget." // + <node>: forget a node that was removed for good
	SubjectDo      = "_dmonitor.do."     // + <operator>: an Order
	SubjectHours   = "_dmonitor.hours"   // the latest statistics of a Check; arbiters answer
	SubjectHealth  = "_dmonitor.health"  // problems of dmonitor itself; every process answers with its Health
	SubjectStates  = "_dmonitor.states"  // the present state of all checks: a StatesRequest; arbiters answer with States
	SubjectTrial   = "_dmonitor.trial."  // + <operator>: a Trial; every mailer answers with a TrialResult for each recipient
	SubjectAccept  = "_dmonitor.accept." // + <operator>: an Acceptance; every scheduler answers with an AcceptanceResult
	SubjectOnCall  = "_dmonitor.oncall." // + <operator>: a request for a swap or an absence; one node answers
	SubjectDrill   = "_dmonitor.drill."  // + <operator>: a request to start or acknowledge a drill; one node answers

	SubjectRead = "_dmonitor.read." // + <reader>.<call of JetStream's API>: a tool reads StreamOutages; the node that it is connected to answers

	SubjectAudience = "_dmonitor.audience." // + <operator>: a status page; one node answers with the number of its subscribers

	SubjectAlertDesk = "_dmonitor.alert." // + <operator>: a request to raise or close an alert; one node answers
	SubjectAlerts    = "_dmonitor.alerts" // reports about alerts; each arbiter answers when it has stored them

	SubjectBeatsTell = "_dmonitor.beats.tell" // what a node knows about a heartbeat check; with a reply subject, each other node answers with what it knows
	SubjectBeatsAsk  = "_dmonitor.beats.ask"  // a Check; each node answers with what it knows

	SubjectLeases = "_dmonitor.leases." // + <lease>: its holder renews it without a write; + <lease>.<tenant>: competitors speak to that holder

	SubjectInboundAsk = "_dmonitor.inbound.ask" // each node answers with its address, and with when it last heard each sender of alerts
)

// JetStream's API has two prefixes: JetStreamAPI for members and nodes, and OperatorAPI for the calls that operators may make. Each operator
// has an account of her own, and OperatorAPI leads from there to the account with the logs.
const (
	JetStreamAPI = "$JS.API."
	OperatorAPI  = "_dmonitor.api."
)

// InboxPrefix returns the subject prefix for answers to the holder of a credential. Each holder has its own, so nobody can read the
// answers to others. The client must set it with nats.CustomInboxPrefix, which requires a single token.
func InboxPrefix(kind CredentialKind, name string) string {
	return "_INBOX_" + string(kind) + "_" + name
}

// Rights returns the patterns of the subjects that the holder of a credential may publish and subscribe to. The member that a client is
// connected to refuses everything else. So a subject proves who published a message: only the prober tokyo-1 can publish
// dmonitor.results.tokyo-1.ping.example.com. A credential that ValidateCredential refuses has no rights.
func Rights(kind CredentialKind, name string) (publish, subscribe []string) {
	if ValidateCredential(kind, name) != nil {
		return nil, nil
	}
	switch kind {
	case CredentialNode:
		return []string{">"}, []string{">"}
	case CredentialProber:
		return []string{NodeResults(name), SubjectTraces + name + ".>", PresenceSubject(name)},
			[]string{JobsSubject(name), AllConfirm, PresenceSubject(name)}
	case CredentialReader:
		return []string{SubjectRead + name + ".DIRECT.GET." + StreamOutages, SubjectRead + name + ".STREAM.INFO." + StreamOutages},
			[]string{AllOutages, InboxPrefix(kind, name) + ".>"}
	case CredentialOperator:
		return append(operatorRequests(), SubjectDo+name, SubjectTrial+name, SubjectAccept+name, SubjectIncident+name, SubjectOnCall+name, SubjectAlertDesk+name,
				SubjectDrill+name, SubjectAudience+name),
			[]string{AllOutages, AllPresence, InboxPrefix(kind, name) + ".>"}
	default:
		return nil, nil
	}
}

// operatorRequests returns the subjects of all requests that the command line sends. It reads the logs through calls of JetStream's API
// that can't change anything. Members make changes for operators. Operators can't create consumers, not even for results: whoever
// creates a consumer chooses where it delivers, and its messages may go to any subject.
func operatorRequests() []string {
	return []string{
		SubjectMembers,
		SubjectForget + "*",
		SubjectHours,
		SubjectHealth,
		SubjectStates,
		SubjectBeatsAsk,
		SubjectInboundAsk,
		OperatorAPI + "DIRECT.GET." + StreamOutages,
		OperatorAPI + "DIRECT.GET." + StreamTroubles,
		OperatorAPI + "DIRECT.GET." + StreamDeliveries,
		OperatorAPI + "DIRECT.GET." + StreamResults,
		OperatorAPI + "DIRECT.GET." + StreamRemarks,
		OperatorAPI + "DIRECT.GET." + StreamHistory,
		OperatorAPI + "DIRECT.GET." + StreamBeats,
		OperatorAPI + "DIRECT.GET." + StreamAudit,
		OperatorAPI + "DIRECT.GET.KV_" + BucketConfig,
		OperatorAPI + "STREAM.MSG.GET.KV_" + BucketConfig,
		OperatorAPI + "STREAM.MSG.GET.KV_" + BucketLeases,
		OperatorAPI + "STREAM.INFO." + StreamNotices, // how many notices are queued
		OperatorAPI + "DIRECT.GET." + StreamRecords,  // the same for notices that wait for a retry, with the reason
	}
}
