package outbox

import (
	"os"
	"regexp"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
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
		{"250 OK" + delivery.SaidEnded, "250 OK said that it had ended", byServer},
	} {
		if got := mannerOf(&events.Delivery{Answer: c.released}); got != c.want || c.written != c.released {
			t.Errorf("%q is of manner %d, want %d; today it is written %q", c.released, got, c.want, c.written)
		}
	}
}

// A restore writes an answer of its own, because the bus can't import this package. Mailers must take that notice for dropped.
func TestAnswerOfARestore(t *testing.T) {
	code, err := os.ReadFile("../../../pkg/bus/restore_owed.go")
	answer := regexp.MustCompile(`const droppedAnswer = "(.+)"`).FindSubmatch(code)
	if answer == nil {
		t.Fatalf("pkg/bus has no droppedAnswer (%v)", err)
	}
	if got := mannerOf(&events.Delivery{Answer: string(answer[1])}); got != dropped {
		t.Errorf("%q is of manner %d, want %d", answer[1], got, dropped)
	}
}
