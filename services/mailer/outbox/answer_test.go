package outbox

import (
	"os"
	"regexp"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A restore writes an answer of its own, because the bus can't import this package. Mailers must take that notice for dropped.
func TestAnswerOfARestore(t *testing.T) {
	code, err := os.ReadFile("../../../internal/bus/restore_owed.go")
	found := regexp.MustCompile(`(?s)const droppedCode = "(.+?)".*const droppedAnswer = "(.+?)"`).FindStringSubmatch(string(code))
	if found == nil {
		t.Fatalf("internal/bus has no droppedCode and droppedAnswer (%v)", err)
	}
	for _, d := range []events.Delivery{{Code: found[1]}, {Answer: found[2]}} {
		if got := delivery.CodeOf(&d); got != delivery.CodeNeedless {
			t.Errorf("%q has the code %d, want %d", d.Code+d.Answer, got, delivery.CodeNeedless)
		}
	}
}
