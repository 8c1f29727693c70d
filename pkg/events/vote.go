package events

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// NodeVote is the vote of one node in a round.
type NodeVote struct {
	Node    string    `json:"node"`
	Site    string    `json:"site"`
	Vote    Vote      `json:"vote"`              // none: no answer yet if there is no status; otherwise the node couldn't tell
	Status  Status    `json:"status,omitempty"`  // empty: no answer yet
	Output  string    `json:"output,omitempty"`  // output of the plugin
	Time    time.Time `json:"time,omitzero"`     // when the result arrived, by the arbiter's clock
	Elapsed Millis    `json:"elapsed_ms"`        // the time of the whole run
	Result  string    `json:"result,omitempty"`  // id of the result
	Address string    `json:"address,omitempty"` // see Result.Address

	Response Millis `json:"response_ms,omitempty"` // see Result.Response
	Probe    *Probe `json:"probe,omitempty"`       // see Result.Probe
}

func (v NodeVote) validate() error {
	if err := ValidateNode(v.Node); err != nil {
		return err
	}
	if err := ValidateSite(v.Site); err != nil {
		return err
	}
	if err := v.Vote.validate(); err != nil {
		return err
	}
	if v.Result != "" {
		if err := validateID("result", v.Result); err != nil {
			return err
		}
	}
	if err := cmp.Or(
		validateText("output", v.Output, MaxVoteOutput),
		validateText("address", v.Address, maxVoteAddress),
		validateTime("time", v.Time),
		validateElapsed(v.Elapsed),
	); err != nil {
		return fmt.Errorf("vote of %s: %w", v.Node, err)
	}
	if v.Status == "" {
		if v.Vote != None {
			return fmt.Errorf("vote of %s: %s without a status", v.Node, v.Vote)
		}
		return nil
	}
	if err := v.Status.validate(); err != nil {
		return err
	}
	if v.Vote != v.Status.Vote() {
		return fmt.Errorf("vote of %s: %s with status %s", v.Node, v.Vote, v.Status)
	}
	return nil
}

// tidyVotes returns a clean copy, sorted by node. It copies because others may be reading the votes.
func tidyVotes(votes []NodeVote) []NodeVote {
	votes = neverNull(slices.Clone(votes))
	for i := range votes {
		v := &votes[i]
		v.Output, v.Time, v.Elapsed = CleanText(v.Output, MaxVoteOutput), stamp(v.Time), v.Elapsed.round()
		v.Address = CleanText(v.Address, maxVoteAddress)
		v.Response, v.Probe = measured(v.Response), tidyProbe(v.Probe)
	}
	slices.SortStableFunc(votes, func(a, b NodeVote) int { return strings.Compare(a.Node, b.Node) })
	return votes
}

// Sites returns the sites whose vote is v, sorted. All nodes of a site have one vote together: if one of them reports UP, the site
// doesn't count as DOWN.
func Sites(votes []NodeVote, v Vote) []string {
	bySite := map[string]Vote{}
	for _, nv := range votes {
		bySite[nv.Site] = mergeVotes(bySite[nv.Site], nv.Vote)
	}
	return sortedKeys(bySite, func(got Vote) bool { return got == v })
}

// HaveSites reports whether any of the nodes has a site with another name than its own.
func HaveSites(votes []NodeVote) bool {
	return slices.ContainsFunc(votes, func(v NodeVote) bool { return v.Site != v.Node })
}

// NodesHaveSites is HaveSites for the nodes that are up.
func NodesHaveSites(nodes []Presence) bool {
	return slices.ContainsFunc(nodes, func(p Presence) bool { return p.Site != p.Node })
}

// Voter returns the word for what has one vote: "site" if nodes have sites, otherwise "node".
func Voter(haveSites bool) string {
	if haveSites {
		return "site"
	}
	return "node"
}

// mergeVotes merges the votes of two nodes of one site: up wins over down, and down over none.
func mergeVotes(a, b Vote) Vote {
	switch {
	case a == Up || b == Up:
		return Up
	case a == Down || b == Down:
		return Down
	default:
		return None
	}
}
