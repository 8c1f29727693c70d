package backtester

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestNobodyAcknowledgesAnOutageThatIsOver(t *testing.T) {
	t.Parallel()
	w := world{now: noon}
	o := outage{Closed: noon}
	w.answer(&o, events.Remark{Kind: events.Acknowledged})
	if len(w.inputs)+len(o.Held) > 0 {
		t.Errorf("the mailer gets %v, and the outage is held by %v", w.inputs, o.Held)
	}
}

// Zoe is due at once in her own name, and an hour later for her rota.
func TestMessageNamesTheRecipientThatIsDue(t *testing.T) {
	t.Parallel()
	const zoe = "zoe@example.com"
	w := world{catalog: events.Merge([]events.Contribution{{
		Recipients: []events.Recipient{{Address: "rota/ops", After: events.Millis(time.Hour)}, {Address: zoe}},
		Rotas:      []events.Rota{{Name: "ops", Turns: []events.Turn{{People: []string{zoe}}}}},
	}})}
	o := outage{Check: events.Check{Host: "www", Test: "ssh"}, Opened: noon, opening: &events.Outage{}}
	if got := w.firstMessage(&o, &letter.Item{Recipient: zoe, Created: noon}); got.Recipient != zoe {
		t.Errorf("she gets it as %s", got.Recipient)
	}
}
