package dashboard

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/graph"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// listedAtOnce is how many outages or rounds a check's page shows before the others are unfolded.
const listedAtOnce = 5

// Periods returns the choices for the graphs.
func (checkData) Periods() []graph.Period { return graph.Periods }

// wordedSettings are those for which check.html has words of its own.
var wordedSettings = []string{"interval", "timeout", "agree", "nodes", "recipients", "remind", "note", "for"}

// shownSetting is a line in the card of a check's configuration.
type shownSetting struct{ Name, Value string }

// OtherSettings returns the other rows of setting.All that a configured check uses, as its file has them.
func (c checkData) OtherSettings() (all []shownSetting) {
	for _, s := range setting.All {
		if words := s.Words(c.Definition); len(words) > 0 && !slices.Contains(wordedSettings, s.Key) {
			all = append(all, shownSetting{strings.ToUpper(s.Key[:1]) + s.Key[1:], strings.Join(words, ", ")})
		}
	}
	return all
}

// Ballot returns the latest result of each node. One that is too old is no vote.
func (c checkData) Ballot() ballot {
	var votes []events.NodeVote
	for _, n := range c.Nodes {
		v := events.NodeVote{Node: n.Node}
		if !n.Old && !c.NoBeatYet {
			v.Status = n.Status
		}
		votes = append(votes, v)
	}
	switch {
	case c.Open == nil:
		return newBallot(votes, "large")
	case c.Open.Acknowledged() != nil:
		return newBallot(votes, "large agreed acked")
	}
	return newBallot(votes, "large agreed")
}

// Agreement says how many nodes report what the check is now: "All 3 nodes agree."
func (c checkData) Agreement() string {
	want, word, n := events.Up, "up", 0
	if c.Open != nil {
		want, word = events.Down, "down"
	}
	for _, v := range c.Votes() {
		if v.Vote == want {
			n++
		}
	}
	switch {
	case len(c.Nodes) < 2:
		return ""
	case n == len(c.Nodes) && n == 2:
		return "Both nodes agree."
	case n == len(c.Nodes):
		return fmt.Sprintf("All %d nodes agree.", n)
	case n == 1:
		return fmt.Sprintf("1 of %d nodes reports it %s now.", len(c.Nodes), word)
	}
	return fmt.Sprintf("%d of %d nodes report it %s now.", n, len(c.Nodes), word)
}

// Worst returns the output of the worst of the latest results.
func (c checkData) Worst() string {
	order := []events.Status{events.Fail, events.Timeout, events.Warning, events.Unknown, events.OK}
	if c.State != "blind" { // Then one node that can't run the check isn't the news.
		order[3], order[4] = order[4], order[3]
	}
	for _, status := range order {
		counts := func(n board.NodeResult) bool {
			return n.Status == status && !n.Old && !slices.Contains(c.Outsiders, n.Node)
		}
		if i := slices.IndexFunc(c.Nodes, counts); i >= 0 {
			return events.Cut(c.Nodes[i].Output, 400)
		}
	}
	return ""
}

// Numbers returns performance data as text: "load1 = 0.5, warning 4, critical 8".
func (checkData) Numbers(perf []events.Perf) string {
	lines := make([]string, len(perf))
	for i, p := range perf {
		lines[i] = strings.TrimSpace(p.Label + " = " + strconv.FormatFloat(p.Value, 'f', -1, 64) + " " + p.Unit)
		if p.Warn != "" {
			lines[i] += ", warning " + p.Warn
		}
		if p.Crit != "" {
			lines[i] += ", critical " + p.Crit
		}
	}
	return strings.Join(lines, "\n")
}

// URL returns the address of a web check; empty for other checks.
func (c checkData) URL() string {
	for _, arg := range c.Definition.Args {
		if url, ok := strings.CutPrefix(arg, "--url="); ok && c.Definition.Plugin == events.WebPlugin {
			return url
		}
	}
	return ""
}

// otherShortFlag matches an option such as -sSuccess, whose value PageURL would take for more options.
var otherShortFlag = regexp.MustCompile(`^-[^-Hpu].`)

// PageURL returns the address that the plugin http or https requests; empty for other checks.
func (c checkData) PageURL() string {
	scheme := c.Definition.Plugin
	if scheme != "http" && scheme != "https" {
		return ""
	}
	flags := pflag.NewFlagSet(scheme, pflag.ContinueOnError)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	flags.SetOutput(io.Discard)
	host := flags.StringP("host", "H", "", "")
	port := flags.StringP("port", "p", "", "")
	path := flags.StringP("url", "u", "/", "")
	flags.StringP("ssl", "S", "", "")
	flags.Lookup("ssl").NoOptDefVal = "true"
	if slices.ContainsFunc(c.Definition.Args, otherShortFlag.MatchString) || flags.Parse(c.Definition.Args) != nil {
		return ""
	}
	if flags.Changed("ssl") {
		scheme = "https"
	}
	server := net.JoinHostPort(cmp.Or(*host, flags.Arg(0), c.Host), *port)
	return scheme + "://" + strings.TrimSuffix(server, ":") + *path
}

// dayBar is one of the 90 days.
type dayBar struct {
	X, Class, Words string
	Y, Height       int
}

// Days returns the bars of the 90 days. A day with an outage is taller, and one whose outages were all planned is hollow.
func (c checkData) Days() (bars []dayBar) {
	slots := c.History[len(c.History)-1].Slots
	for i, s := range slots {
		b := dayBar{X: fmt.Sprintf("%.2f%%", 100*float64(i)/float64(len(slots))), Words: slotText(s), Y: 12}
		switch {
		case s.Down > 0:
			b.Class, b.Y = "down", 0
		case s.Silenced > 0:
			b.Class, b.Words = "plan", b.Words+", while silenced"
		case s.Up == 0:
			b.Class, b.Y, b.Words = "none", 28, s.From.UTC().Format("2 Jan")+": not monitored"
		}
		b.Height = 32 - b.Y
		bars = append(bars, b)
	}
	return bars
}

// FirstOutages returns the outages that are shown at once.
func (c checkData) FirstOutages() []board.Span { return c.Outages[:min(len(c.Outages), listedAtOnce)] }

// MoreOutages returns the others.
func (c checkData) MoreOutages() []board.Span { return c.Outages[len(c.FirstOutages()):] }

// FirstRounds returns the rounds that are shown at once.
func (c checkData) FirstRounds() []events.Round { return c.Rounds[:min(len(c.Rounds), listedAtOnce)] }

// MoreRounds returns the others.
func (c checkData) MoreRounds() []events.Round { return c.Rounds[len(c.FirstRounds()):] }

// LastSteps returns the beginning of the open outage, and what happened last.
func (c checkData) LastSteps() []board.Step {
	all := c.Open.Story(nil)
	return slices.Delete(all, 1, max(1, len(all)-listedAtOnce))
}

// Memo returns the note of the check, or else that of its host.
func (c checkData) Memo() string {
	if c.Definition == nil {
		return c.HostFile.Note
	}
	return cmp.Or(c.Definition.Note, c.HostFile.Note)
}
