package retention_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/internal/rules/retention"
)

func TestTheManualHasEveryAge(t *testing.T) {
	page, err := os.ReadFile("../../../docs/operations/operating.md")
	if err != nil {
		t.Fatal(err)
	}
	ages := map[string]time.Duration{"swaps and absences": roster.KeepEnded, "who was on call": shifts.Kept, "addresses of calendars": key.MaxTokenLife}
	for _, l := range retention.Logs {
		ages[l.Name] = l.Age
	}
	for name, age := range ages {
		if row := fmt.Sprintf("\n| %s | %.0f days |", name, age.Hours()/24); !strings.Contains(string(page), row) {
			t.Errorf("the table lacks the row %q", row)
		}
	}
}
