package outbox

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Mailers write and read the words that released ones have stored, and a server's reply means nothing, however it ends.
func TestWordsOfAnswers(t *testing.T) {
	for _, c := range []struct {
		written, released string
		want              manner
	}{
		{answerByTurn("a", noon), "notified without a majority by a at " + noon.UTC().Format("2006-01-02T15:04:05Z"), byTurn},
		{answerDropped("it had ended by then"), "not sent separately: it had ended by then", dropped},
		{answerOvertaken("another notification"), "not sent separately: another notification said that it had ended", overtaken},
		{"250 OK" + saidEnded, "250 OK said that it had ended", byServer},
	} {
		if got := mannerOf(&events.Delivery{Answer: c.released}); got != c.want || c.written != c.released {
			t.Errorf("%q is of manner %d, want %d; today it is written %q", c.released, got, c.want, c.written)
		}
	}
}
