package v1

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
)

// Comments of the same moment are all kept, and the acknowledgement stays as it is.
func TestComments(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const post = "POST /outages/db1-ssh/comments"
		s := newStage(t)
		s.open("db1/ssh", time.Now())
		s.expect("operator", "POST /ack", `{"pattern":"db1","because":"on it"}`, 200)
		want := []string{`"by":"operator","reason":"on it"`}
		var writers sync.WaitGroup
		for i := range 5 {
			text := fmt.Sprintf(`"text":"finding %d"`, i)
			want = append(want, `"by":"editor",`+text)
			writers.Go(func() { s.expect("editor", post, "{"+text+"}", 201, text) })
		}
		writers.Wait()
		s.expect("viewer", "GET /outages/db1-ssh", "", 200, want...)

		s.expect("editor", post, `{"text":"two\nlines"}`, 201, "two lines")
		s.expect("editor", post, `{"text":" \n"}`, 422, "the comment is empty")
		s.expect("editor", post, `{"text":"`+strings.Repeat("x", 1025)+`"}`, 422, "too long")
		s.expect("editor", "POST /outages/other/comments", `{"text":"x"}`, 404, "no such outage")
	})
}
