package letter

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Host is how the host is that a letter is about. People who learn of one failed check want to know of the others.
type Host struct {
	Name    string
	Checks  int          // of which the recipient is notified
	Down    []HostOutage // the open outages of these checks and of alerts, also those of which the letter says nothing else
	Running bool         // the other checks are being run, because this is the first outage

	IsServer bool // it stands for several hosts at one address, and only Name and Down are set
}

// HostOutage is an open outage of one of the host's checks.
type HostOutage struct {
	Host         string // only on a server
	Test, Outage string
	Title        string // of an alert; empty: it is a check
	Opened       time.Time
	Acknowledged bool
}

// together is how far apart outages of a host may begin whose letters are in one thread.
const together = time.Minute

// Thread returns the outage whose letter began the thread of another one: the first of the host that began shortly before it. It may
// be the same.
func (h *Host) Thread(outage string, opened time.Time) string {
	if h == nil {
		return outage
	}
	first := opened
	for _, x := range h.Down {
		if x.Opened.Before(first) && opened.Sub(x.Opened) < together {
			outage, first = x.Outage, x.Opened
		}
	}
	return outage
}

// threadOf returns the Message-ID of the letter that began the thread of one about several outages.
func (h *Host) threadOf(lines []*outageLine, recipient string) string {
	opened := func(x *outageLine) time.Time {
		if x.closed != nil {
			return x.closed.Opened
		}
		return x.opened.Opened
	}
	first := slices.MinFunc(lines, func(a, b *outageLine) int { return opened(a).Compare(opened(b)) })
	return messageID(events.NoticeID(h.Thread(first.outage, opened(first)), events.Opened, recipient))
}

// has reports whether an outage is one of the host's.
func (h *Host) has(x Open) bool {
	if h != nil && h.IsServer {
		return slices.ContainsFunc(h.Down, func(down HostOutage) bool { return down.Outage == x.Outage })
	}
	return h != nil && x.Host == h.Name
}

// beginsWith reports whether a notice is the first news of the host: about its earliest outage, to somebody who is notified at once, and
// no retry.
func (h *Host) beginsWith(n events.Notice) bool {
	earlier := func(x HostOutage) bool { return x.Outage != n.Outage.Outage && x.Opened.Before(n.Outage.Opened) }
	return n.Due.IsZero() && n.Instead == "" && n.Waited == nil && !slices.ContainsFunc(h.Down, earlier)
}

// name returns the test, or the title of an alert in quotes.
func (x HostOutage) name() string {
	if x.Title != "" {
		return `"` + brief(x.Title) + `"`
	}
	return x.key()
}

// key returns the test, or on a server the whole check.
func (x HostOutage) key() string { return cleanName(path.Join(x.Host, x.Test)) }

// namesOf returns the names of outages, the checks first, and how many are checks. Equal titles appear once.
func namesOf(down []HostOutage) (names []string, checks int) {
	var alerts []string
	for _, x := range down {
		if x.Title == "" {
			names = append(names, x.name())
		} else if !slices.Contains(alerts, x.name()) {
			alerts = append(alerts, x.name())
		}
	}
	return append(names, alerts...), len(names)
}

// count says how much is down: "5 of 7 checks", "2 alerts", or both.
func (h *Host) count(down []HostOutage) string {
	_, checks := namesOf(down)
	own, alerts := fmt.Sprintf("%d of %d checks", checks, max(h.Checks, checks)), events.Count(len(down)-checks, "alert")
	switch {
	case h.IsServer: // Nobody knows what else is there.
		return events.Count(checks, "check")
	case checks == len(down):
		return own
	case checks == 0:
		return alerts
	case h.Checks < 2:
		return events.Count(checks, "check") + " and " + alerts
	default:
		return own + " and " + alerts
	}
}

// describe says how the host's other checks are, in a letter about one of them.
func (h *Host) describe(n events.Notice, ended bool) []string {
	if h == nil || n.Remark != nil {
		return nil
	}
	others, checks := namesOf(slices.DeleteFunc(slices.Clone(h.Down), func(x HostOutage) bool { return x.Test == n.Outage.Test }))
	also := fmt.Sprintf("Also DOWN on %s: %s.", cleanName(h.Name), list(others))
	running := h.Checks - checks - 1
	switch {
	case ended && len(others) > 0:
		return []string{fmt.Sprintf("Still DOWN on %s: %s.", cleanName(h.Name), list(others))}
	case ended, len(others) == 0 && (!h.Running || running < 1):
		return nil
	case !h.Running || running < 1:
		return []string{also}
	}
	now := fmt.Sprintf("%d more %s of %s %s running now.", running, events.Plural(running, "check"), cleanName(h.Name), isOrAre(running))
	if len(others) == 0 {
		return []string{now}
	}
	return []string{also, now}
}

// list names tests, up to maxNames.
func list(tests []string) string {
	names := slices.Clone(tests[:min(len(tests), maxNames)])
	if more := len(tests) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("%d more", more))
	}
	return strings.Join(names, ", ")
}

func isOrAre(n int) string {
	if n == 1 {
		return "is"
	}
	return "are"
}

// down returns what is DOWN on the host, as the lines of a letter and what else is known say, and whether the letter says
// so of one for the first time.
func (h *Host) down(lines []*outageLine) (all []HostOutage, news bool) {
	at := map[string]HostOutage{}
	for _, x := range h.Down {
		at[x.key()] = x
	}
	for _, x := range latest(lines) {
		_, test, _ := strings.Cut(x.check, "/")
		if h.IsServer {
			test = x.check
		}
		again := func(o HostOutage) bool { return o.key() == test && o.Outage != x.outage }
		switch {
		case !x.hasEnded() && x.alert:
			at[test] = HostOutage{Test: test, Title: x.opened.Alert.TitleOr(test)}
		case !x.hasEnded():
			at[test] = HostOutage{Test: test}
		case !slices.ContainsFunc(h.Down, again):
			delete(at, test)
		}
		news = news || !x.hasEnded()
	}
	for _, test := range slices.Sorted(maps.Keys(at)) {
		all = append(all, at[test])
	}
	return all, news
}

// title returns the subject of a letter about several checks of the host: "DOWN 5 of 7 checks on www.example.com".
func (h *Host) title(lines []*outageLine, end string) string {
	down, news := h.down(lines)
	front := countStates(latest(lines)) + " " + kinds(latest(lines)) + " on "
	switch {
	case news:
		front = "DOWN " + h.count(down) + " on "
	case len(down) > 0:
		end = fmt.Sprintf(", %d still DOWN", len(down)) + end
	}
	return events.Cut(front+shorten(cleanName(h.Name), max(maxSubject-len(front)-len(end), 10))+end, maxSubject)
}

// news says how the host is, in a letter about several of its checks.
func (h *Host) news(lines []*outageLine) string {
	down, news := h.down(lines)
	still := "still "
	if news {
		still = ""
	}
	if len(down) == 0 {
		return fmt.Sprintf("No check of %s is DOWN any more.", cleanName(h.Name))
	}
	names, _ := namesOf(down)
	return fmt.Sprintf("%s: %s %s %sDOWN (%s).", cleanName(h.Name), h.count(down), isOrAre(len(down)), still, list(names))
}

// ack returns the command that acknowledges all outages of the host; empty if there are none, for a server, or for an odd name.
func (h *Host) ack(lines []*outageLine) string {
	if down, _ := h.down(lines); len(down) == 0 || h.IsServer || events.ValidateHost(h.Name) != nil {
		return ""
	}
	acknowledged := func(x *outageLine) bool { return x.acknowledged != nil }
	if slices.ContainsFunc(lines, acknowledged) && !slices.ContainsFunc(lines, (*outageLine).answerable) {
		return ""
	}
	return "dmonitor ack " + h.Name
}
