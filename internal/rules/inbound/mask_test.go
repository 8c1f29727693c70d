package inbound

import (
	"fmt"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
)

const madeUpKey = "open_sesame"

func TestNoReportHasTheSendersKey(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		parse func([]byte) (Message, error)
		body  string
	}{
		{Webhook, `{"id":"KEY","title":"KEY","description":"curl KEY","severity":"KEY","labels":{"KEY":"a KEY"},"url":"http://x/KEY","KEY":"ok"}`},
		{opsgenie, `{"message":"x","tags":["a KEY"],"details":{"KEY":"http://x/"}}`},
		{action("a", "acknowledge"), `{"user":"KEY"}`},
	} {
		m := parsed(t, c.parse, strings.ReplaceAll(c.body, "KEY", madeUpKey))
		m.Mask(madeUpKey)
		reports, _ := m.Addressed(tool, alert.Known{})
		if all := fmt.Sprint(reports, m.Hint(), m.Unclear(reports, alert.Known{})); strings.Contains(all, madeUpKey) {
			t.Errorf("%s: %s", c.body, all)
		}
	}
}

func TestAKeyThatWasCutIsMasked(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{"a open_sesame b": "a *** b", "open_sesam…": "***…", "open…": "***…", "ope…": "ope…", "open": "open"} {
		if got := masked(text, madeUpKey); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
