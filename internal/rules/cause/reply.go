package cause

import "time"

// Reply is what a web server said to one node with a failing status: see events.Result.Reply. Only people who have logged in may see it.
type Reply struct {
	Node string    `json:"node"`
	Time time.Time `json:"time"` // when the result arrived
	Text string    `json:"text"`
}

// KeepReply gives a reply, which may be nil, to the diagnosis of an outage that has none yet, and reports whether it did. Many replies have
// a time or an id, so storing each new one would cost a write for each run.
func (d *Diagnosis) KeepReply(r *Reply) bool {
	if r == nil || d.Outage == "" || d.Reply != nil {
		return false
	}
	d.Reply = r
	return true
}
