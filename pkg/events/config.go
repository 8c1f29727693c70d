package events

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"
)

// Limits of a definition and a recipient.
const (
	MaxAgree  = 64       // sites that can be required to agree
	MaxNote   = 8 << 10  // bytes of a check's note
	MaxList   = 256      // recipients of a check, globs of a recipient
	MaxGroups = 64       // groups of one host
	maxGlob   = 2 * 1024 // bytes of a glob

	MaxRemind = 30 * 24 * time.Hour
	MaxFor    = time.Hour
	MaxAfter  = 7 * 24 * time.Hour // how long a recipient may wait before it is notified of an outage
)

// Definition is the configuration of one check. All fields are set: the node it comes from has applied the defaults.
type Definition struct {
	Run
	Interval   Millis    `json:"interval_ms"`
	Agree      int       `json:"agree"`
	Nodes      []string  `json:"nodes,omitempty"`      // only these run it; empty: every node
	Sites      int       `json:"sites,omitempty"`      // only so many sites run it regularly; 0: all
	Recipients []string  `json:"recipients,omitempty"` // only these are notified; empty: alert.d decides
	Channels   []string  `json:"channels,omitempty"`   // in a message: the recipients that are no mail addresses; Merge puts them into Recipients
	OnCall     []string  `json:"on_call,omitempty"`    // in a message: the recipients rota/NAME; Merge puts them into Recipients
	Note       string    `json:"note,omitempty"`       // what to do about it, shown in the mail
	Remind     Millis    `json:"remind_ms,omitempty"`  // time between reminders while it is down; 0: no reminders
	Target     float64   `json:"target,omitempty"`     // the availability that people want, in percent; 0: none is set
	Group      string    `json:"group,omitempty"`      // the group whose file defines it; empty: a file of the host's own
	Edited     time.Time `json:"edited"`               // when the file was last changed; the newest edit wins
	From       string    `json:"from,omitempty"`       // the node it comes from; filled in by Merge
	Editor     string    `json:"editor,omitempty"`     // of a stored check: who changed it last

	NoRecipients bool   `json:"no_recipients,omitempty"` // recipients: none. Nobody is wanted, whatever alert.d says
	For          Millis `json:"for_ms,omitempty"`        // people are notified when an outage has lasted so long; 0: at once

	OwnAgree  bool `json:"own_agree,omitempty"`  // its text has the key agree; sources that were stored before format 9 don't say that
	AutoAgree bool `json:"auto_agree,omitempty"` // Agree is from the default auto, and Merge lowers it to 1 if only one site may run the check
	CheckFrom bool `json:"check_from,omitempty"` // Nodes are from check_from; set by Merge

	// Alone has the nodes of that one site, unless Nodes has exactly them; set by Merge. A new node would be a second site, so it must not run the
	// check before Agree has followed.
	Alone []string `json:"alone,omitempty"`

	// Fallback has the nodes of one site, if Agree is from auto and all other sites are remote probers; set by Merge. That site decides alone
	// while no prober votes, and most of these nodes can run the check.
	Fallback []string `json:"fallback,omitempty"`
}

var errNoneAndSome = errors.New("recipients and no_recipients: want only one of the two")

// Validate returns an error if a field breaks the rules.
func (d *Definition) Validate() error {
	if err := cmp.Or(d.Run.validate(), validateText("editor", d.Editor, maxShortText)); err != nil {
		return err
	}
	if err := inRange("interval", d.Interval, MinInterval, MaxInterval); err != nil {
		return err
	}
	if d.Agree < 1 || d.Agree > MaxAgree {
		return fmt.Errorf("agree %d: want 1 to %d", d.Agree, MaxAgree)
	}
	if d.Remind != 0 {
		if err := inRange("remind", d.Remind, MinInterval, MaxRemind); err != nil {
			return err
		}
	}
	if err := inRange("for", d.For, 0, MaxFor); err != nil {
		return err
	}
	if err := validateNodes(d.Nodes); err != nil {
		return err
	}
	if d.Sites != 0 && (d.Sites < d.Agree || d.Sites > MaxVotes) {
		return fmt.Errorf("sites %d: want %d (agree) to %d", d.Sites, d.Agree, MaxVotes)
	}
	if d.Group != "" {
		if err := ValidateGroup(d.Group); err != nil {
			return err
		}
	}
	if d.Target < 0 || d.Target > 100 {
		return fmt.Errorf("target %v: want a percentage up to 100", d.Target)
	}
	if n := len(d.Recipients) + len(d.Channels) + len(d.OnCall); n > MaxList {
		return fmt.Errorf("recipients: %d of them, at most %d are allowed", n, MaxList)
	}
	if d.NoRecipients && len(d.everybody()) > 0 {
		return errNoneAndSome
	}
	for _, r := range slices.Concat(d.Recipients, d.Channels, d.OnCall) {
		if err := validateStoredRecipient(r); err != nil {
			return err
		}
	}
	if err := validateText("note", d.Note, MaxNote); err != nil {
		return err
	}
	return validateTime("edited", d.Edited)
}

func (d *Definition) tidy() {
	d.Run.tidy()
	d.Nodes, d.Editor = omitEmpty(d.Nodes), CleanText(d.Editor, maxShortText)
	d.Recipients, d.Channels, d.OnCall = splitRecipients(slices.Concat(d.Recipients, d.Channels, d.OnCall), func(r string) string { return r })
	d.Interval, d.Remind, d.Edited = d.Interval.round(), d.Remind.round(), stamp(d.Edited)
	d.For = d.For.round()
	d.Alone = omitEmpty(d.Alone)
	d.Fallback = omitEmpty(d.Fallback)
}

// Joined returns the definition with all its recipients in one list, as a catalog has it.
func (d Definition) Joined() Definition {
	if len(d.Channels)+len(d.OnCall) > 0 {
		d.Recipients, d.Channels, d.OnCall = slices.Concat(d.Recipients, d.Channels, d.OnCall), nil, nil
	}
	return d
}

// splitRecipients separates mail addresses, recipients of other channels, and rotas. Each kind has a field of its own in the released messages.
func splitRecipients[T any](all []T, name func(T) string) (mail, channels, rotas []T) {
	for _, r := range all {
		switch channel, _ := ChannelOf(name(r)); channel {
		case "":
			mail = append(mail, r)
		case RotaChannel:
			rotas = append(rotas, r)
		default:
			channels = append(channels, r)
		}
	}
	return mail, channels, rotas
}

// LooksFrom reports whether the node runs the check.
func (d *Definition) LooksFrom(node string) bool {
	if len(d.Alone) > 0 {
		return slices.Contains(d.Alone, node)
	}
	return len(d.Nodes) == 0 || slices.Contains(d.Nodes, node)
}

// Recipient is somebody or something to notify, and about what.
type Recipient struct {
	Address      string      `json:"address"`         // a mail address, CHANNEL/NAME, or rota/NAME
	Hosts        []string    `json:"hosts,omitempty"` // globs for path.Match, and groups as @NAME; empty: every host
	Tests        []string    `json:"tests,omitempty"`
	Operator     bool        `json:"operator"`                   // is notified about problems of dmonitor itself; an empty file sets it too
	Else         []string    `json:"else,omitempty"`             // who is notified if this recipient can't be reached; empty: the operators
	When         []Window    `json:"when,omitempty"`             // the hours in which it is notified; empty: always
	After        Millis      `json:"after_ms,omitempty"`         // it is notified only of outages that last so long and that nobody has acknowledged
	Next         Millis      `json:"next_ms,omitempty"`          // of a rota: its next person is notified this often, until somebody acknowledges; 0: never
	Warnings     WarningMode `json:"warnings,omitempty"`         // how it is notified of warnings; empty: see WarningMode
	Reports      ReportMode  `json:"reports,omitempty"`          // which reports it gets; empty: none
	TurnReminder Millis      `json:"turn_reminder_ms,omitempty"` // how long before a turn on call it is reminded of it; 0: not at all
	Zone         string      `json:"zone,omitempty"`             // the time zone in its file, or else of the node that has the file, for what is sent at a time of day; empty: UTC
	Edited       time.Time   `json:"edited"`
	Sealed       string      `json:"sealed,omitempty"`  // its ChannelSettings, encrypted with the cluster key; empty: it has none, or see Holder
	Holder       string      `json:"holder,omitempty"`  // the node that didn't publish its ChannelSettings, because there is no cluster key
	Secrets      []string    `json:"secrets,omitempty"` // the secrets that its ChannelSettings name as {{secret.NAME}}, sorted

	// WarningHours are the hours in which WarningsNow means at once. Other warnings wait until they begin. Empty: always.
	WarningHours []Window `json:"warning_hours,omitempty"`

	RingsAgain bool `json:"rings_again,omitempty"` // it is a call whose ChannelSettings have the key tries

	// Interactive is set for a recipient in Slack whose ChannelSettings have the key answers or mention.
	Interactive bool `json:"interactive,omitempty"`

	// OperatorBy tells Merge whether a status page may take the channel's outages away. Operator is set either way. Sources that
	// were stored before format 10 lack it.
	OperatorBy OperatorBy `json:"operator_by,omitempty"`

	// MentionedRotas are the rotas in its setting mention, as rota/NAME. Not every reader can open the ChannelSettings.
	MentionedRotas []string `json:"mentioned_rotas,omitempty"`

	// InGroups is Hosts in a message, if Hosts names a group. Merge puts it into Hosts.
	InGroups []string `json:"in_groups,omitempty"`
	Groups   Groups   `json:"-"` // all groups, if Hosts names one; set by Merge
	From     string   `json:"-"` // the source whose file is in force; set by Merge
}

// maxSealed is the longest text of encrypted settings, in bytes.
const maxSealed = 64 << 10

// Validate returns an error if a field breaks the rules.
func (r *Recipient) Validate() error {
	if err := validateStoredRecipient(r.Address); err != nil {
		return err
	}
	if err := cmp.Or(validateText("sealed", r.Sealed, maxSealed), validateNamed(r.Secrets)); err != nil {
		return err
	}
	if r.Holder != "" {
		if err := ValidateNode(r.Holder); err != nil {
			return fmt.Errorf("holder: %w", err)
		}
	}
	if n := max(len(r.Hosts), len(r.Tests), len(r.InGroups)); n > MaxList {
		return fmt.Errorf("globs: %d of them, at most %d are allowed", n, MaxList)
	}
	for _, g := range slices.Concat(r.Hosts, r.Tests, r.InGroups) {
		if err := validateText("glob", g, maxGlob); err != nil {
			return err
		}
		if _, err := path.Match(g, ""); err != nil {
			return fmt.Errorf("glob %q: %w", Excerpt(g), err)
		}
	}
	if len(r.Else) > MaxList {
		return fmt.Errorf("else: %d of them, at most %d are allowed", len(r.Else), MaxList)
	}
	for _, other := range r.Else {
		if err := validateStoredRecipient(other); err != nil {
			return fmt.Errorf("else: %w", err)
		}
	}
	return cmp.Or(r.validateTimes(), validateTime("edited", r.Edited))
}

func validateHours(field string, all []Window) error {
	if len(all) > MaxWindows {
		return fmt.Errorf("%s: %d windows, at most %d are allowed", field, len(all), MaxWindows)
	}
	for i := range all {
		if err := all[i].Validate(); err != nil {
			return fmt.Errorf("%s: window %d: %w", field, i+1, err)
		}
	}
	return nil
}

func tidyHours(all []Window) []Window {
	all = omitEmpty(slices.Clone(all))
	for i := range all {
		all[i].tidy()
	}
	return all
}

// validateTimes checks when the recipient is notified.
func (r *Recipient) validateTimes() error {
	if err := cmp.Or(validateHours("when", r.When), validateHours("warning_hours", r.WarningHours)); err != nil {
		return err
	}
	if r.After < 0 || r.After.Duration() > MaxAfter {
		return fmt.Errorf("after %v: want 0 to %v", r.After, MaxAfter)
	}
	if r.Next < 0 || r.Next.Duration() > MaxAfter {
		return fmt.Errorf("next %v: want 0 to %v", r.Next, MaxAfter)
	}
	if r.TurnReminder < 0 || r.TurnReminder.Duration() > MaxAfter {
		return fmt.Errorf("turn_reminder %v: want 0 to %v", r.TurnReminder, MaxAfter)
	}
	return validateText("zone", r.Zone, MaxNodeLen)
}

// joined returns the recipient with all its patterns of hosts in Hosts, as a catalog has it.
func (r Recipient) joined(groups Groups) Recipient {
	if len(r.InGroups) > 0 {
		r.Hosts, r.InGroups = r.InGroups, nil
	}
	if namesGroup(r.Hosts) {
		r.Groups = groups
	}
	return r
}

func (r *Recipient) tidy() {
	if namesGroup(r.Hosts) {
		r.Hosts, r.InGroups = nil, r.Hosts
	}
	r.InGroups, r.Groups, r.From, r.Secrets = omitEmpty(r.InGroups), nil, "", omitEmpty(r.Secrets)
	r.Hosts, r.Tests, r.Else, r.Edited = omitEmpty(r.Hosts), omitEmpty(r.Tests), omitEmpty(r.Else), stamp(r.Edited)
	r.After, r.Next, r.TurnReminder = r.After.round(), r.Next.round(), r.TurnReminder.round()
	r.When, r.WarningHours = tidyHours(r.When), tidyHours(r.WarningHours)
}

// Wants reports whether the recipient is notified about this check.
func (r *Recipient) Wants(c Check) bool {
	return r.wantsHost(c.Host) && anyMatch(r.Tests, c.Test)
}

func (r *Recipient) wantsHost(host string) bool {
	if r.Groups == nil {
		return anyHost(r.Hosts, host)
	}
	return slices.ContainsFunc(r.Hosts, func(p string) bool { return r.Groups.Has(GroupOf(p), host) || anyHost([]string{p}, host) })
}

// anyHost is anyMatch for host names: it ignores case.
func anyHost(globs []string, host string) bool {
	host = strings.ToLower(host)
	return len(globs) == 0 || slices.ContainsFunc(globs, func(g string) bool {
		ok, _ := path.Match(strings.ToLower(g), host)
		return ok
	})
}

func anyMatch(globs []string, name string) bool {
	if len(globs) == 0 {
		return true
	}
	return slices.ContainsFunc(globs, func(g string) bool {
		ok, _ := path.Match(g, name)
		return ok
	})
}
