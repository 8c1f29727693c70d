package proc

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// said has the text of each report, and "" for each end.
type said []string

func (s *said) Report(_ string, p events.Problem) { *s = append(*s, p.Text) }
func (s *said) Resolve(string)                    { *s = append(*s, "") }

func TestADeadResolverIsAProblemUntilItIsBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithTimeout(t.Context(), resolversEvery/2)
		defer stop()
		var got said
		watchResolvers(ctx, func() []string { return []string{"192.0.2.1:53"}[len(got):] }, &got)
		if len(got) != 2 || !strings.Contains(got[0], "192.0.2.1") || got[1] != "" {
			t.Errorf("got %q", got)
		}
	})
}
