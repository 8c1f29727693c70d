package v1

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A script that runs wild is refused before other people's entries are lost, and those people go on.
func TestNobodyPushesOthersOut(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		for stream, request := range map[string]func(int) (string, string){
			events.StreamRemarks: func(int) (string, string) {
				return "POST /silences", `{"pattern": "web2", "for": "1h", "because": "` + strings.Repeat("x", 200) + `"}`
			},
			events.StreamAudit: func(i int) (string, string) { return "PUT /checks/web2/ssh", fmt.Sprint("note: number ", i) },
		} {
			s := newStage(t)
			resize := func(room int64) {
				found, err := s.bus.JetStream().Stream(t.Context(), stream)
				s.must(err)
				config := found.CachedInfo().Config
				config.MaxBytes = room
				_, err = s.bus.JetStream().UpdateStream(t.Context(), config)
				s.must(err)
			}
			send := func(person string, i int) int {
				line, body := request(i)
				method, target, _ := strings.Cut(line, " ")
				return s.serve(s.request(person, method, target, body)).Code
			}
			resize(12 << 10)
			send("editor", -1)
			sent := 0
			for sent < 90 && send("web", sent) != http.StatusTooManyRequests { // fewer than the rate limit allows
				sent++
			}
			all, err := store.NewAudit(s.bus).List(t.Context(), store.AuditFilter{By: "editor"})
			if sent < 10 || sent == 90 || len(all) != 1 || err != nil {
				t.Errorf("%s: after %d changes, the other person has %d entries (%v)", stream, sent, len(all), err)
			}
			if code := send("editor", -2); code >= 300 {
				t.Errorf("%s: the other person gets %d", stream, code)
			}
			if resize(1 << 20); send("web", -3) >= 300 {
				t.Errorf("%s: refused although there is room", stream)
			}
		}
	})
}
