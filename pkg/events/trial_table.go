package events

import (
	"cmp"
	"slices"
	"strings"
	"sync"
)

// TrialRow is what came of one test notification, or of all that a node should have sent.
type TrialRow struct {
	Recipient string `json:"recipient"` // empty: all
	Node      string `json:"node"`
	Delivered bool   `json:"delivered"`
	Elapsed   Millis `json:"elapsed_ms"`
	Failure   string `json:"failure,omitempty"`
	Remedy    string `json:"remedy,omitempty"`
	Pending   bool   `json:"pending,omitempty"`  // the node hasn't answered yet
	TooSoon   bool   `json:"too_soon,omitempty"` // it wasn't tried, because the node has just sent this recipient a test
}

// OnlyAccepted reports whether the row's service replies before it tries to deliver a message, and can't be asked how that ended.
func (r TrialRow) OnlyAccepted() bool {
	channel, _ := ChannelOf(r.Recipient)
	return channel == "teams"
}

// TrialTable collects the results of a Trial. Several goroutines may use it at once.
type TrialTable struct {
	recipients, nodes []string

	mu    sync.Mutex
	began map[string]bool // nodes that have answered
	rows  []TrialRow
}

// NewTrialTable returns the table of a Trial that these nodes should carry out.
func NewTrialTable(recipients, nodes []string) *TrialTable {
	return &TrialTable{recipients: recipients, nodes: nodes, began: map[string]bool{}}
}

// Nodes returns the nodes that should answer.
func (t *TrialTable) Nodes() []string { return t.nodes }

// Add adds a result.
func (t *TrialTable) Add(r TrialResult) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.began[r.Node] = true
	if r.Recipient != "" {
		t.rows = append(t.rows, TrialRow{
			Recipient: r.Recipient, Node: r.Node, Delivered: r.Failure == "", Elapsed: r.Elapsed, Failure: r.Failure, Remedy: r.Remedy, TooSoon: r.TooSoon,
		})
	}
}

// Silent lists the nodes that haven't answered at all.
func (t *TrialTable) Silent() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.silent()
}

func (t *TrialTable) silent() []string {
	return slices.DeleteFunc(slices.Clone(t.nodes), func(n string) bool { return t.began[n] })
}

// Rows returns the results so far, by recipient and node. What hasn't come yet is pending.
func (t *TrialTable) Rows() []TrialRow {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.with(t.missing(TrialRow{Pending: true}, t.nodes))
}

// Final returns all rows when no more results come. It ignores its argument, which may be nil.
func (t *TrialTable) Final(func(node string) bool) []TrialRow {
	t.mu.Lock()
	defer t.mu.Unlock()
	began := slices.DeleteFunc(slices.Clone(t.nodes), func(n string) bool { return !t.began[n] })
	more := t.missing(TrialRow{Failure: "no answer from this node in time", Remedy: "Try again"}, began)
	for _, n := range t.silent() {
		more = append(more, TrialRow{Node: n, Failure: "its mailer doesn't answer", Remedy: "See the log of dmonitor on this node"})
	}
	return t.with(more)
}

// missing returns a copy of the row for each result that these nodes owe.
func (t *TrialTable) missing(row TrialRow, nodes []string) (out []TrialRow) {
	type result struct{ node, recipient string }
	has := map[result]bool{}
	for _, r := range t.rows {
		has[result{r.Node, fold(r.Recipient)}] = true
	}
	for _, n := range nodes {
		for _, r := range t.recipients {
			if !has[result{n, fold(r)}] {
				row.Node, row.Recipient = n, r
				out = append(out, row)
			}
		}
	}
	return out
}

// with returns the results and more rows, sorted. Those about all recipients come last.
func (t *TrialTable) with(more []TrialRow) []TrialRow {
	all := append(append([]TrialRow{}, t.rows...), more...) // never nil, for JSON
	slices.SortFunc(all, func(a, b TrialRow) int {
		return cmp.Or(-cmp.Compare(min(len(a.Recipient), 1), min(len(b.Recipient), 1)), strings.Compare(a.Recipient, b.Recipient), strings.Compare(a.Node, b.Node))
	})
	return all
}
