package bus_test

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An operator asks for test notifications in their own name. The answers of all mailers reach them, and a node that doesn't know the request
// doesn't keep them waiting.
func TestOperatorAsksForTestNotifications(t *testing.T) {
	t.Parallel()
	member, operator := memberAndOperator(t)
	ask := func(nodes ...string) (got []string, took time.Duration) {
		begin := time.Now()
		must(t, operator.RunTrial(within(t), events.Trial{By: "bob", Recipients: []string{"ops@example.com"}}, nodes, func(r events.TrialResult) {
			got = append(got, r.Node+" "+r.Recipient+" "+r.Failure)
		}))
		slices.Sort(got)
		return got, time.Since(begin)
	}
	if got, _ := ask("old"); len(got) > 0 {
		t.Errorf("nobody answers, but there are %q", got)
	}
	for _, node := range []string{"fra", "nyc"} {
		sub, err := member.AnswerTrials(func(about events.Trial, answer func(events.TrialResult)) {
			answer(events.TrialResult{Node: node, Left: 1})
			answer(events.TrialResult{Node: "no node", Left: 1}) // It is left out.
			answer(events.TrialResult{Node: node, Recipient: about.Recipients[0], Failure: "asked\nby " + about.By})
		})
		must(t, err)
		t.Cleanup(sub.Stop)
	}
	want := []string{"fra  ", "fra ops@example.com asked\nby ann", "nyc  ", "nyc ops@example.com asked\nby ann"}
	if got, _ := ask("fra", "nyc"); !slices.Equal(got, want) {
		t.Errorf("answers %q, want %q", got, want)
	}
	if got, took := ask("fra", "nyc", "old"); !slices.Equal(got, want) || took > time.Minute {
		t.Errorf("answers %q after %v, want %q", got, took, want)
	}
	if err := operator.RunTrial(within(t), events.Trial{}, nil, nil); err == nil {
		t.Error("a request without recipients was sent")
	}
}

// The table has a row for every node. A node that stays silent has a mailer that hangs.
func TestTabulateTrial(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	trials, err := b.AnswerTrials(func(about events.Trial, answer func(events.TrialResult)) {
		answer(events.TrialResult{Node: "nyc", Left: 1})
		answer(events.TrialResult{Node: "nyc", Recipient: about.Recipients[0]})
	})
	must(t, err)
	t.Cleanup(trials.Stop)
	to := []string{"ops@example.com"}
	table := events.NewTrialTable(to, []string{"fra", "nyc", "sgp"})
	if rows := table.Rows(); len(rows) != 3 || !rows[0].Pending || !rows[2].Pending {
		t.Errorf("at first %+v", rows)
	}
	rows, err := b.TabulateTrial(within(t), events.Trial{By: "ann", Recipients: to}, table)
	must(t, err)
	if len(rows) != 3 || !rows[0].Delivered || rows[1].Failure != "its mailer doesn't answer" || rows[2].Failure != rows[1].Failure {
		t.Errorf("rows %+v", rows)
	}
	if rows := table.Rows(); len(rows) != 3 || rows[1].Pending || !rows[0].Pending {
		t.Errorf("meanwhile %+v", rows)
	}
}
