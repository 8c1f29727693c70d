package events

// Role is what a node does on the bus.
type Role uint8

// The roles.
const (
	RoleUnknown Role = iota // no member that answers knows the node
	RoleMember              // it runs a member of the bus and is listed in nodes.txt
	RoleProber              // it only runs plugins, and connects to the members as a client
)

// Remedy is that of the trouble's key, unless checks are blind because of an overload. Further nodes would be overloaded, too.
func (t Trouble) Remedy(role Role) string {
	if t.Kind == TroubleBlind && t.isOverload() {
		return "the OVERLOAD lines of dmonitor status say which checks take too much, and what to do"
	}
	if t.Kind == TroubleBlind && t.Code == "mistake" {
		return "correct or remove the file; dmonitor validate on that node lists all mistakes"
	}
	return t.TroubleKey.Remedy(role)
}

func (t Trouble) isOverload() bool {
	if t.Code == "" {
		return saysOverload(t.Reason)
	}
	return t.Code == "overload"
}

// Remedy returns what to do about a trouble. Role is the role of the node that the trouble is about.
func (k TroubleKey) Remedy(role Role) string {
	forget := "dmonitor nodes forget " + k.Node
	switch {
	case k.Kind == TroubleMajority:
		return "start the nodes that are down: more than half of those in nodes.txt must run and reach each other on port 2929"
	case k.Kind == TroubleBlind:
		return "start or add a node that can run these checks; if a node is gone for good, run dmonitor nodes forget NAME"
	case k.Kind == TroubleDisk:
		return "free space under the data folder (DMONITOR_DATA) on " + k.Node + ", or repair its disk; dmonitor then continues without a restart"
	case k.Kind == TroubleCrashes:
		return "on " + k.Node + ", look for the reason in the log (journalctl -u dmonitor), and for a lack of memory (dmesg)"
	case k.Kind == TroubleUpgrade:
		return "upgrade the older nodes, one at a time; dmonitor status names them"
	case k.Kind == TroubleOffline:
		return "check the router and its connection to the Internet; if those work, check the node's resolver in /etc/resolv.conf"
	case k.Kind == TroubleReach:
		return "check what the reason names: the mail server, the channel's service, or the file in alert.d; then try: dmonitor notify --test"
	case k.Kind == TroubleCertificate:
		return "repair what the reason names, usually the name's DNS record or the ports 80 and 443; an edit of cluster.yaml starts the next attempt"
	case k.Kind == TroubleSender:
		return "give the sender its present key, which this prints as root: dmonitor inbound NAME"
	case k.Kind == TroubleLink:
		return "dmonitor runs on these nodes: check the network and the firewalls between them, for port 2929; stop no node meanwhile"
	case k.Kind == TroubleCopy:
		return "if the node is new, wait; otherwise look for a slow network connection or a busy machine, and if there is none, restart dmonitor there"
	case k.Kind != TroubleNode:
		return ""
	case role == RoleMember:
		return "start it again; if it was removed for good, delete it from nodes.txt on every node, then run: " + forget
	case role == RoleProber:
		return "it is a remote prober: start dmonitor-prober there, and check that it reaches port 4222 of a node; if it was removed for good, run: dmonitor creds revoke prober " +
			k.Node + ", then: " + forget
	default:
		return "start it again; if it was removed for good, run: " + forget
	}
}
