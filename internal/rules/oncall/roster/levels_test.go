package roster

import (
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// withBackup returns a story in which ops has a backup: bob from the 4th, carol from the 11th.
func withBackup(t *testing.T) *story {
	t.Helper()
	s := newStory(t)
	backup := events.Rota{Name: "backup", Turns: slices.Clone(s.files.Rotas[0].Turns)}
	backup.Turns[0].People = []string{"person/bob", "person/carol", "person/ann"}
	s.files.Rotas = []events.Rota{s.files.Rotas[0], backup}
	s.files.Recipients = []events.Recipient{{Address: "rota/ops"}, {Address: "rota/backup"}}
	s.publish()
	return s
}

// The warning needs no confirmation: scripts that swap keep their exit codes.
func TestOnePersonForBothLevelsIsAWarning(t *testing.T) {
	t.Parallel()
	s := withBackup(t)
	if out := s.do(ann, Request{Kind: Away, FirstDay: "2027-01-06"}); len(out.Warnings) > 0 || oncall.Names(out.Notified) != "ann, carol" {
		t.Errorf("ann's absence: %+v", out)
	}
	const both = "bob would be on call in both backup and ops from "
	for _, r := range []Request{take("bob", jan(8, 0), jan(9, 0)), {Kind: Away, Person: "carol", FirstDay: "2027-01-06"}} {
		out := s.do(root, r)
		text := s.Book.Changes[len(s.Book.Changes)-1].Text
		if len(out.Warnings) != 1 || !strings.HasPrefix(out.Warnings[0], both) || !strings.Contains(text, "Warning: "+both) {
			t.Errorf("%s: warnings %q, and people read:\n%s", r.Kind, out.Warnings, text)
		}
	}
}

// carol stands in for ann, until she takes the backup. That frees bob, who must hear that he has ann's turn.
func TestASwapHasEffectsInOtherRotas(t *testing.T) {
	t.Parallel()
	s := withBackup(t)
	s.do(ann, Request{Kind: Away, FirstDay: "2027-01-06"})
	out := s.do(root, Request{Kind: Take, Rota: "backup", Person: "carol", From: jan(6, 8), Until: jan(6, 9)})
	if len(out.Warnings) > 0 || !slices.Contains(out.Effects, "ops, Wed 6 Jan 08:00 to Wed 6 Jan 09:00 (UTC): bob instead of carol") {
		t.Errorf("got %+v", out)
	}
}

func TestSheIsNotifiedOnceUnderHerAddress(t *testing.T) {
	t.Parallel()
	s := withBackup(t)
	s.files.Rotas[0].Turns[0].People = []string{"ann@example.com", "dave@example.com"}
	s.publish()
	if out := s.do(ann, Request{Kind: Away, FirstDay: "2027-01-06"}); oncall.Names(out.Notified) != "ann, dave@example.com" {
		t.Errorf("got %+v", out)
	}
	s.onCall(jan(6, 12), "dave@example.com")
	s.do(ann, take("carol", jan(8, 0), jan(9, 0))) // It is her own turn that she gives away.
}
