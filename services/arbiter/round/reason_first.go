package round

import (
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// firstReasons is the wording of releases up to December 2026. Replay needs it for rounds that they stored. Rounds are stored
// for 90 days, so it can be deleted when nobody upgrades from those releases any more.
type firstReasons struct{}

func (firstReasons) agree(agree int) string {
	if agree == 1 {
		return "one site is enough"
	}
	return fmt.Sprintf("%d sites have to agree", agree)
}

func (f firstReasons) opened(r *round) string {
	sites := events.Sites(r.votes, events.Down)
	if len(sites) == 1 {
		return fmt.Sprintf("%s sees it down; %s", phrase.List(sites), f.agree(r.def.Agree))
	}
	return fmt.Sprintf("%s see it down at the same moment; %s", phrase.List(sites), f.agree(r.def.Agree))
}

// upSites returns the phrase about the sites that report the check up.
func (firstReasons) upSites(names []string) string {
	verb := "says"
	if len(names) > 1 {
		verb = "say"
	}
	return fmt.Sprintf("%s %s that it is up", phrase.List(names), verb)
}

func (f firstReasons) closed(s *State, c *check, now time.Time) string {
	rest := "no other site can still be down"
	if doubts := c.possiblyDown(c.round, now); len(doubts) > 0 {
		rest = fmt.Sprintf("only %s can still be down, and %s", phrase.List(s.mark(doubts, " (gone)")), f.agree(c.round.def.Agree))
	}
	return f.upSites(events.Sites(c.round.votes, events.Up)) + "; " + rest
}

func (firstReasons) delayed(g *events.Gap) string {
	return fmt.Sprintf("up when dmonitor looked again; nobody looked from %s to %s, so it may have been up since then",
		g.From.UTC().Format(clockLayout), g.To.UTC().Format(clockLayout))
}

func (firstReasons) unconfigured() string { return "the check was taken out of the configuration" }

func (f firstReasons) dismissed(s *State, c *check, r *round, now time.Time) string {
	if r.closing {
		return f.notClosed(s, c, r, now)
	}
	down := r.nodes(events.Down)
	sites := events.Sites(r.votes, events.Down)
	var why string
	switch {
	case len(down) == 0:
		why = "nobody says any more that it is down"
	case len(down) > len(sites):
		why = fmt.Sprintf("only %s failed, which makes %d of %d sites", phrase.List(down), len(sites), r.def.Agree)
	case len(down) > 1:
		why = fmt.Sprintf("only %s failed, and %s", phrase.List(down), f.agree(r.def.Agree))
	default:
		why = fmt.Sprintf("only %s failed", phrase.List(down))
	}
	return strings.Join(append([]string{why}, f.others(r, events.Up, "answered OK")...), "; ")
}

func (f firstReasons) notClosed(s *State, c *check, r *round, now time.Time) string {
	why := "nobody says any more that it is up"
	if up := r.nodes(events.Up); len(up) > 0 {
		enough := "one site would"
		if r.def.Agree != 1 {
			enough = fmt.Sprintf("%d sites", r.def.Agree)
		}
		doubts := "nobody"
		if sites := c.possiblyDown(r, now); len(sites) > 0 {
			doubts = phrase.List(s.mark(sites, " (gone)"))
		}
		why = fmt.Sprintf("only %s; %s can still be down, and %s make an outage", f.upSites(up), doubts, enough)
	}
	return strings.Join(append([]string{why}, f.others(r, events.Down, "failed")...), "; ")
}

func (firstReasons) others(r *round, v events.Vote, did string) []string {
	var parts []string
	if names := r.nodes(v); len(names) > 0 {
		parts = append(parts, phrase.List(names)+" "+did)
	}
	if names := r.nodes(events.None); len(names) > 0 {
		parts = append(parts, phrase.List(names)+" could not tell")
	}
	if names := r.unansweredNames(); len(names) > 0 {
		parts = append(parts, phrase.List(names)+" did not answer in time")
	}
	if len(r.asked) == 0 {
		parts = append(parts, "there is nobody else to ask")
	}
	return parts
}
