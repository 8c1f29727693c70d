package change

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestTheLineAboutChecks(t *testing.T) {
	after := folder()
	after.Checks[1].Note = "n"
	after.Recipients[0].Address, after.Recipients[0].Tests = "Ops@example.com", []string{"ssh", "ssh"}
	c := Between(merged(folder()), merged(after), now)
	want := "1 check: 1 with other settings (www/ssh)\nalert.d/Ops@example.com: changed; tests from none to ssh; " +
		"Ops@example.com is notified of 1 check instead of 2"
	if got := strings.Join(c.Lines(), "\n"); got != want || c.Empty() {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	if got := (Changes{}).CheckLine(); got != "no check" {
		t.Errorf("without changes: %q", got)
	}
}

func TestTenFilesOfAKindAreExplained(t *testing.T) {
	senders := func(names string) Changes {
		var c events.Contribution
		for name := range strings.FieldsSeq(names) {
			c.Inbound = append(c.Inbound, events.Inbound{Name: name})
		}
		return Between(merged(), merged(c), now)
	}
	if lines := senders("a b c d e f g h i j").Lines(); len(lines) != 10 || lines[9] != "inbound.d/j: added; j can send alerts" {
		t.Errorf("ten files: %q", lines)
	}
	if eleventh := senders("a b c d e f g h i j k").Files[10]; eleventh.Effects != nil {
		t.Errorf("the eleventh: %+v", eleventh)
	}
}

func TestALongSettingIsCut(t *testing.T) {
	long := strings.Repeat("x", mostSetting)
	if got := (Edit{Settings: []string{long, long + "y"}}).Detail(); got != long+", "+long+"..." {
		t.Errorf("got %q", got)
	}
}
