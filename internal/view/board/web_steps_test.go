package board_test

import (
	"fmt"
	"testing"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func webDetail(details ...string) *board.Detail {
	d := &board.Detail{Definition: &events.Definition{Plugin: events.WebPlugin, Args: []string{"--warn=$.queue < 100"}}}
	for _, detail := range details {
		d.Nodes = append(d.Nodes, board.NodeResult{Detail: detail})
	}
	return d
}

const twoSteps = `address: 192.0.2.1
step 1: GET /a: b: status 200; DNS 2 ms, first byte 9 ms
  ok      $.queue < 100 (is 17)
  FAIL    body contains "a (b)" (is "c (d)")
step 2: POST /logout: skipped, because step 1 failed`

func TestWebStepsSideBySide(t *testing.T) {
	t.Parallel()
	got := fmt.Sprint(webDetail("step 1: GET /a: b: no answer, connection 3 s", twoSteps).WebSteps())
	const want = `[{step 1: GET /a: b [{ no answer [connection 3 s]} { status 200 [DNS 2 ms first byte 9 ms]}] ` +
		`[{$.queue < 100 true [{  []} {ok 17 []}]} {body contains "a (b)" false [{  []} {fail "c (d)" []}]}]} ` +
		`{step 2: POST /logout [{  []} { skipped, because step 1 failed []}] []}]`
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// Whatever the nodes say, each row has one cell for each of them.
func FuzzWebSteps(f *testing.F) {
	f.Add(twoSteps, "step 1: GET /: status 500\n  ok      \"\\ ()")
	f.Fuzz(func(t *testing.T, a, b string) {
		for _, s := range webDetail(a, b).WebSteps() {
			for _, c := range s.Conditions {
				if len(s.Answers) != 2 || len(c.Findings) != 2 {
					t.Fatalf("%+v", s)
				}
			}
		}
	})
}
