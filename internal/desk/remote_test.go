package desk_test

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk/alertdesk"
	"github.com/dmonitor/dmonitor/internal/desk/duty"
	"github.com/dmonitor/dmonitor/internal/desk/incident"
	"github.com/dmonitor/dmonitor/internal/desk/publish"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The bytes in this file are those of format 5. Commands and nodes of that format work with today's, so the bytes must never change.

const (
	noOutcome = `{"outcome":{"changed":false,"summary":"","effects":null,"warnings":null,"notified":null}`
	noEffects = `{"outcome":{"changed":false,"summary":"","effects":[],"warnings":[],"notified":[]}`
)

// configured returns a bus with the status page shop, and the rota ops, in which only the operator ann is on call. vic may only look.
func configured(t *testing.T) *bus.Bus {
	t.Helper()
	b := faketime.Member(t).Bus(0)
	c := events.Contribution{
		Node: "a", Time: time.Now(),
		Rotas: []events.Rota{{Name: "ops", Turns: []events.Turn{{Days: 7, First: "2020-01-06", At: "09:00", People: []string{"person/ann"}}}}},
		Pages: []events.StatusPage{{Name: "shop", Title: "Shop", Components: []events.Component{{Name: "Web", Checks: []string{"www"}}}}},
	}
	for name, role := range map[string]events.PersonRole{"ann": events.Operator, "bob": events.Operator, "vic": events.Viewer} {
		c.Logins.People = append(c.Logins.People, events.Person{Name: name, Role: role, Steps: []events.PersonStep{{To: name + "@example.com"}}})
	}
	if err := c.Normalize(); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the files are published", func() bool { return b.PutContribution(t.Context(), c) == nil })
	return b
}

func run(t *testing.T, run func(context.Context) error) {
	var running sync.WaitGroup
	running.Go(func() { _ = run(t.Context()) })
	t.Cleanup(running.Wait)
}

func TestWhatANodeAnswers(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := configured(t)
		run(t, duty.NewDesk(b, publish.New(publish.Options{Bus: b, Now: time.Now}), "a", time.Now).Run)
		run(t, alertdesk.New(b, "a", time.Now, zerolog.Nop()).Run)
		run(t, incident.NewDesk(b, time.Now).Run)
		for _, c := range []struct{ subject, request, answer string }{ // In an answer, … stands for any text.
			{events.SubjectOnCall + "ann", `{"kind":"undo","id":"x"}`, noEffects + `,"refusal":{"why":"not_found","text":"there is no …"}}`},
			{events.SubjectOnCall + "ann", `{"kind":"steal"}`, noOutcome + `,"refusal":{"why":"invalid","text":"\"steal\": want take, away or undo"}}`},
			{events.SubjectOnCall + "vic", `{"kind":"away"}`, noOutcome + `,"refusal":{"why":"forbidden","text":"This needs the role operator, …"}}`},
			{events.SubjectOnCall + "ann", `{"kind":"take","rota":"ops","for":3600000000000}`, noEffects + `,"refusal":{"why":"conflict","text":"…"}}`},
			{events.SubjectOnCall + "ann", `{"kind":"away"}`, `{"outcome":{"absence":…},"refusal":{"why":"unconfirmed","text":"…","warnings":["…"]}}`},
			{events.SubjectOnCall + "bob", `{"kind":"take","rota":"ops","for":3600000000000}`, `{"outcome":{"swap":…,"notified":[…]}}`},
			{events.SubjectOnCall + "ann", `[]`, ``},
			{events.SubjectAlertDesk + "ann", `{}`, `{"error":"this version doesn't know the request"}`},
			{events.SubjectAlertDesk + "ann", `{"raise":{"host":"www"}}`, `{"refusal":{"why":"invalid","text":"The title is missing: …"}}`},
			{events.SubjectAlertDesk + "vic", `{"raise":{"host":"www"}}`, `{"refusal":{"why":"forbidden","text":"This needs the role operator, …"}}`},
			{events.SubjectAlertDesk + "ann", `{"close":{"pattern":"www"}}`, `{"refusal":{"why":"not_found","text":"No open alert matches www."}}`},
			{events.SubjectIncident + "ann", `{"incident":"x"}`, `{"refusal":{"why":"not_found","text":"there is no incident \"x\""}}`},
			{events.SubjectIncident + "ann", `{"page":"shop","status":"resolved"}`, `{"refusal":{"why":"invalid","text":"a new incident …"}}`},
			{events.SubjectIncident + "ann", `{"page":"shop","title":"Slow"}`, `{"incident":{"id":"…","page":"shop",…]}}`},
		} {
			var reply *nats.Msg
			testkit.Eventually(t, "a node answers", func() bool {
				var err error
				reply, err = b.Conn().RequestWithContext(t.Context(), c.subject, []byte(c.request))
				return err == nil
			})
			want := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(c.answer), "…", ".*") + "$")
			if !want.Match(reply.Data) {
				t.Errorf("%s %s:\n got %s\nwant %s", c.subject, c.request, reply.Data, c.answer)
			}
		}
	})
}

// command is what an operator's command asks a desk.
type command struct {
	subject, request string
	ask              func(context.Context, *bus.Bus) (result string, err error)
	errNoDesk        error
}

var (
	swapping = command{
		"_dmonitor.oncall.ann", `{"kind":"take","rota":"ops"}`,
		func(ctx context.Context, b *bus.Bus) (string, error) {
			out, err := duty.Ask(ctx, b, "ann", roster.Request{Kind: roster.Take, Rota: "ops"})
			return out.Summary, err
		},
		duty.ErrNoDesk,
	}
	raising = command{
		"_dmonitor.alert.ann", `{"raise":{"host":"www","title":"Fire","description":"","to":null}}`,
		func(ctx context.Context, b *bus.Bus) (string, error) {
			out, err := alertdesk.Remote{Bus: b}.Raise(ctx, access.Person{Name: "ann"}, alertdesk.Raising{Host: "www", Title: "Fire"})
			return out.Title, err
		},
		alertdesk.ErrNoDesk,
	}
	opening = command{
		"_dmonitor.incident.ann", `{"page":"shop","title":"Slow"}`,
		func(ctx context.Context, b *bus.Bus) (string, error) {
			out, err := incident.Ask(ctx, b, "ann", customer.Request{Page: "shop", Title: "Slow"})
			return out.Title, err
		},
		incident.ErrNoDesk,
	}
)

func TestWhatACommandAsksAndUnderstands(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		for _, c := range []struct {
			command
			answer, result, failure string
		}{
			{swapping, `{"outcome":{"summary":"done"}}`, "done", ""},
			{swapping, `{"outcome":{"summary":"gap"},"refusal":{"why":"unconfirmed","text":"no","warnings":["w"]}}`, "gap", "unconfirmed: no w"},
			{swapping, noOutcome + `,"refusal":{"why":"too_many","text":"no"}}`, "", "too_many: no"},
			{swapping, noOutcome + `,"refusal":{"why":"newer","text":"no"}}`, "", "newer: no"},
			{swapping, noOutcome + `,"error":"broken"}`, "", "broken"},
			{swapping, ``, "", "no node that makes swaps answers"},
			{raising, `{"raised":{"title":"Fire"}}`, "Fire", ""},
			{raising, `{"refusal":{"why":"invalid","text":"no"}}`, "", "invalid: no"},
			{raising, `{"refusal":{"why":"conflict","text":"no"}}`, "", "conflict: no"},
			{raising, `{"error":"broken"}`, "", "broken"},
			{raising, ``, "", "no node that takes alerts answers"},
			{opening, `{"incident":{"title":"Slow"}}`, "Slow", ""},
			{opening, `{"refusal":{"why":"still_down","text":"no"}}`, "", "still_down: no"},
			{opening, `{"refusal":{"why":"invalid","text":"no"}}`, "", "invalid: no"},
			{opening, `{"error":"broken"}`, "", "broken"},
			{opening, ``, "", "no node that serves status pages answers"},
		} {
			node, err := b.Conn().Subscribe(c.subject, func(m *nats.Msg) {
				if string(m.Data) != c.request {
					t.Errorf("%s:\n got %s\nwant %s", c.subject, m.Data, c.request)
				}
				_ = m.Respond([]byte(c.answer))
			})
			if err != nil {
				t.Fatal(err)
			}
			result, err := c.ask(t.Context(), b)
			if result != c.result || describe(err) != c.failure || errors.Is(err, c.errNoDesk) != (c.answer == "") {
				t.Errorf("%s %s: got %q and %q, want %q and %q", c.subject, c.answer, result, describe(err), c.result, c.failure)
			}
			_ = node.Unsubscribe()
		}
	})
}

// describe returns an error's text, after the reason if it is a refusal.
func describe(err error) string {
	if r, refused := refusal.As(err); refused {
		return strings.TrimSpace(string(r.Reason) + ": " + r.Text + " " + strings.Join(r.Warnings, " "))
	}
	if err != nil {
		return err.Error()
	}
	return ""
}
