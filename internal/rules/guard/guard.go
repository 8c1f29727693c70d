package guard

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Change is a source that is replaced or dropped.
type Change struct {
	Before, After events.Catalog
	Replaced      *Replaced // nil: the source is new, or somebody drops it, and so means to remove all its files
	Reported      Reported
	Now           time.Time
}

// Reported has those from whom a node has accepted a request.
type Reported struct {
	Senders []string
	Jobs    map[events.Check]bool // at least those among JobsAtRisk
}

// Replaced compares an applied source with the folder that replaces it.
type Replaced struct {
	Source       string
	Checks, Next []events.Definition // of the source, and of the folder
	KeepsNoFile  bool                // the source has files, and the folder has none of their names
}

// Kind is a kind of damage. Its values are part of the API.
type Kind string

// The kinds. Newer versions may add some.
const (
	ManyChecks    Kind = "many_checks"    // more than a quarter of the source's checks are removed
	EveryFile     Kind = "every_file"     // all files of the source are removed
	LastCheck     Kind = "last_check"     // the cluster has no check left
	LastRecipient Kind = "last_recipient" // the cluster has no recipient left
	Nobody        Kind = "nobody"         // checks or senders reach nobody
	LastResort    Kind = "last_resort"    // checks or senders reach only the operators, as the last resort
	Rota          Kind = "rota"           // checks or senders lose their rota
	Secret        Kind = "secret"         // no source has a secret that something uses, or the secret ping changes
	MailServer    Kind = "mail_server"    // cluster.yaml names no mail server any more
	Subscribers   Kind = "subscribers"    // a status page stops mailing its subscribers
	Sender        Kind = "sender"         // a sender that has reported is removed or renamed
	AllIgnored    Kind = "all_ignored"    // a sender's rules ignore all its alerts
	LastOperator  Kind = "last_operator"  // nobody hears of dmonitor's own problems any more
	Heartbeat     Kind = "heartbeat"      // cluster.yaml has no outgoing heartbeat any more
	Duty          Kind = "duty"           // a swap or an absence that isn't over loses its rota or its person
	Job           Kind = "job"            // a job that has reported loses its address
	PageChannel   Kind = "page_channel"   // a channel that only follows status pages gets all outages
	Revocation    Kind = "revocation"     // revoked credentials are valid again
)

// Damage is one reason for --yes.
type Damage struct {
	Kind Kind   `json:"kind"`
	Text string `json:"text"` // a sentence for people, without a full stop
}

// Judge returns why a change needs --yes; nothing if it doesn't.
func Judge(c Change) []Damage {
	all := slices.Concat(wrongFolder(c.Replaced), nothingLeft(c))
	notifies := oncall.NotifiesAnybody(c.Before) || oncall.NotifiesAnybody(c.After)
	if notifies || notifiesOutsiders(c.Before) || notifiesOutsiders(c.After) {
		all = slices.Concat(all, missingSecrets(c.Before, c.After), replacedPing(c.Before, c.After), lostMailServer(c.Before, c.After))
	}
	if notifies {
		all = append(all, lostAudiences(c.Before, c.After)...)
	}
	saysItAlready := func(d Damage) bool { return d.Kind == Nobody || d.Kind == LastRecipient }
	if !slices.ContainsFunc(all, saysItAlready) {
		all = append(all, lostOperators(c)...)
	}
	return slices.Concat(all, exposedChannels(c), lostSubscribers(c.Before, c.After), lostSenders(c), ignoredSenders(c), lostHeartbeat(c), lostDuties(c), lostJobs(c),
		lostRevocations(c))
}

// Summary returns the first damage of a list that isn't empty, and counts the others.
func Summary(all []Damage) string {
	if len(all) == 1 {
		return all[0].Text
	}
	return fmt.Sprintf("%s (and %s)", all[0].Text, events.Count(len(all)-1, "more reason"))
}

// wrongFolder returns what suggests that somebody applies another folder than she means.
func wrongFolder(r *Replaced) []Damage {
	if r == nil {
		return nil
	}
	gone := make(map[events.Check]bool, len(r.Checks))
	for i := range r.Checks {
		gone[r.Checks[i].Check] = true
	}
	for i := range r.Next {
		delete(gone, r.Next[i].Check)
	}
	switch {
	case len(gone)*4 > len(r.Checks):
		return []Damage{{ManyChecks, fmt.Sprintf("this removes %d of the %s of %s, which is more than a quarter", len(gone), events.Count(len(r.Checks), "check"), r.Source)}}
	case r.KeepsNoFile:
		return []Damage{{EveryFile, fmt.Sprintf("this removes every file that %s has now", r.Source)}}
	}
	return nil
}

// nothingLeft returns the damage of removing the cluster's last check or its last recipient.
func nothingLeft(c Change) (all []Damage) {
	if len(c.Before.Checks) > 0 && len(c.After.Checks) == 0 {
		all = append(all, Damage{LastCheck, "no check would be left"})
	}
	lastFile := len(c.Before.Recipients) > 0 && len(c.After.Recipients) == 0
	lastName := len(c.After.Everybody()) == 0 && len(c.Before.Everybody()) > 0
	if lastFile || lastName {
		all = append(all, Damage{LastRecipient, "no recipient would be left"})
	}
	return all
}

// notifiesOutsiders reports whether a cluster sends the outgoing heartbeat or the updates of a status page. Somebody relies on those,
// even if nobody is notified of outages.
func notifiesOutsiders(c events.Catalog) bool {
	if hasHeartbeat(c) {
		return true
	}
	return slices.ContainsFunc(c.Pages, func(p events.StatusPage) bool { return len(p.Recipients) > 0 || p.Mail != nil })
}

// mostNames is how many names of a list people see.
const mostNames = 3
