package channels

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// answerable gives the subjects of a notification that are DOWN an address that acknowledges them, and puts it into the text, as package
// letter does.
func answerable(n events.Notification, page string) events.Notification {
	n.Subjects = slices.Clone(n.Subjects)
	n.Text += "\nTo acknowledge it and stop the reminders:\n"
	for i := range n.Subjects {
		if s := &n.Subjects[i]; !s.Ends && i < maxAnswers {
			s.Acknowledge = page + "/ack/" + s.Outage + "."
			n.Text += "    " + s.Acknowledge + "\n"
		}
	}
	return n
}

// TestAnswerAddress: each message has the address that acknowledges the outage once: as a button, or else in its text. Only an SMS has none,
// because each part of it costs money.
func TestAnswerAddress(t *testing.T) {
	for name, buttons := range map[string]map[string]int{
		"one outage": {"ntfy": 1, "telegram": 1, "teams": 1}, "many outages": {"ntfy": 3, "telegram": maxAnswers, "teams": teamsButtons},
	} {
		t.Run(name, func(t *testing.T) {
			each(t, func(t *testing.T, channel string, m *inbox, s Settings) {
				n, want := opened(channel), 1
				if name == "many outages" {
					n, want = storm(channel, 12), maxAnswers
				}
				if trials[channel].each || channel == "webhook" || channel == "twilio" { // Programs and incidents have fields of their own.
					return
				}
				n.Links = nil
				if _, f := Send(t.Context(), channel, s, answerable(n, "https://monitor.example.com")); f != nil {
					t.Fatal(f)
				}
				got := m.all()[0]
				if len(got.buttons) != buttons[channel] || strings.Count(got.text, "/ack/")+len(got.buttons) != want {
					t.Errorf("want %d addresses, and %d of them as buttons; got %+v", want, buttons[channel], got)
				}
				if _, f := Send(t.Context(), channel, s, closed(channel, "")); f != nil || len(m.all()[1].buttons) > 0 {
					t.Errorf("the end: got %v and %+v", f, m.all()[1])
				}
			})
		})
	}
}

// TestTelegramRefusesButton: Telegram refuses the addresses of many a local page. Then the message has a link.
func TestTelegramRefusesButton(t *testing.T) {
	m, s := start(t, "telegram")
	if _, f := Send(t.Context(), "telegram", s, answerable(opened("telegram"), "http://monitor:8080")); f != nil {
		t.Fatal(f)
	}
	if all := m.all(); len(all) != 1 || len(all[0].buttons) > 0 || strings.Count(all[0].text, `<a href="http://monitor:8080/ack/o1.">Acknowledge</a>`) != 1 {
		t.Errorf("got %+v", all)
	}
}

// TestOneAction: a message about many outages has one action, which survives however long the text is.
func TestOneAction(t *testing.T) {
	const address = "https://monitor.example.com/ack/0123456789abcdef.tc8xk0.abcdefghijklmnopqrstuvwxyz"
	each(t, func(t *testing.T, channel string, m *inbox, s Settings) {
		if trials[channel].each || channel == "webhook" || channel == "twilio" {
			return
		}
		one, many := opened(channel), storm(channel, 200)
		one.Subjects[0].Acknowledge, many.Acknowledge, many.ID = address, address, "other"
		for i := range many.Subjects {
			many.Subjects[i].Acknowledge = "https://monitor.example.com/ack/own"
		}
		for i, n := range []events.Notification{one, many} {
			n.Text += strings.Repeat("Look at the replica, then at the queue.\n", 1000) + "    " + address + "\n"
			if _, f := Send(t.Context(), channel, s, n); f != nil {
				t.Fatal(f)
			}
			got := m.all()[i]
			if all := got.text + strings.Join(got.buttons, " "); strings.Count(all, address) != 1 || strings.Count(all, "/ack/") != 1 {
				t.Errorf("got the buttons %q and the text ...%s", got.buttons, got.text[max(0, len(got.text)-300):])
			}
		}
	})
}

// TestActionForTheHost: the button of a message about one outage may acknowledge the others of its host, too, and says so.
func TestActionForTheHost(t *testing.T) {
	m, s := start(t, "telegram")
	n := answerable(opened("telegram"), "http://monitor:8080")
	n.Text, n.Acknowledge, n.Answered = "Also DOWN: db, http.\n", "http://monitor:8080/ack/all", 3
	if _, f := Send(t.Context(), "telegram", s, n); f != nil {
		t.Fatal(f)
	}
	if text := m.all()[0].text; strings.Count(text, "/ack/") != 1 || !strings.Contains(text, `/ack/all">Acknowledge all 3</a>`) {
		t.Errorf("got %s", text)
	}
}

// TestTitleNamesOneOutage: if only the title gets through, the action is for the one outage that it names.
func TestTitleNamesOneOutage(t *testing.T) {
	m, s := start(t, "telegram")
	refused := false
	m.trouble = func(w http.ResponseWriter, _ *http.Request) bool {
		if refused {
			return false
		}
		refused = true
		w.WriteHeader(http.StatusUnprocessableEntity)
		return true
	}
	n := answerable(opened("telegram"), "https://monitor.example.com")
	n.Acknowledge, n.Answered = "https://monitor.example.com/ack/all", 3
	if _, f := Send(t.Context(), "telegram", s, n); f != nil {
		t.Fatal(f)
	}
	if got := m.all()[0]; len(got.buttons) != 1 || !strings.Contains(got.buttons[0], "/ack/o1.") {
		t.Errorf("got %+v", got)
	}
}

func TestButtonLeavesNoEmptyHeading(t *testing.T) {
	button := action{address: "https://monitor/ack/1"}
	for text, want := range map[string]string{
		"Down.\n\nAll:\n    https://monitor/ack/1\nOne:\n    command\n": "Down.\n\nOne:\n    command\n",
		"Down.\n\nOne:\n    https://monitor/ack/1\n    command\n":       "Down.\n\nOne:\n    command\n",
	} {
		if got := button.removeFrom(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
