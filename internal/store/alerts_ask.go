package store

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// answerWait is how long an intake waits for two arbiters' answers. If only one has come by then, that counts.
	answerWait = 2 * time.Second
	// restWait is how long it then waits for the other arbiters. One of them may be far away and lose a packet, or have died a moment ago.
	restWait = time.Second
)

// AlertAnswer is what one arbiter knows about the alerts of some keys.
type AlertAnswer struct {
	alert.Known
	Arbiters int `json:"arbiters"` // that are up, as far as this one knows
}

// Ask returns what the arbiters know, or alert.ErrUnsafe if none answers. An accepted report is on two nodes, so it asks at least two.
func (in *Intake) Ask(ctx context.Context, q alert.Question) (alert.Known, error) {
	data, err := json.Marshal(AlertBatch{Question: &q})
	if err != nil {
		return alert.Known{}, err
	}
	if in.cutOff() {
		return alert.Known{}, fmt.Errorf("%w: it reaches no other node", alert.ErrUnsafe)
	}
	ctx, stop := context.WithTimeout(ctx, answerWait)
	defer stop()
	giveUp := time.AfterFunc(answerWait, stop)
	defer giveUp.Stop()
	var answers []alert.Known
	arbiters := 0
	for reply := range in.bus.Ask(ctx, events.SubjectAlerts, data) {
		r, err := decode[AlertReceipt](reply)
		if err != nil || r.Answer == nil {
			continue
		}
		answers = append(answers, r.Answer.Known)
		arbiters = max(arbiters, r.Answer.Arbiters)
		if r.Enough || len(answers) >= max(arbiters, 2) {
			break
		}
		if len(answers) >= min(arbiters, 2) {
			giveUp.Reset(restWait)
		}
	}
	if len(answers) == 0 {
		return alert.Known{}, fmt.Errorf("%w: no node says which alerts are open", alert.ErrUnsafe)
	}
	return alert.Combine(answers), nil
}
