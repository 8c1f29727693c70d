package store

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestUpdateDecidesAgainWhenSomebodyWasFirst(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ctx, record := t.Context(), Feed(faketime.Member(t).Bus(0), "ann")
		var seen []string
		err := record.Update(ctx, func(old string) (string, bool, error) {
			seen = append(seen, old)
			if len(seen) == 1 {
				return "lost", true, record.Put(ctx, "theirs", 0)
			}
			return old + ", ours", true, nil
		})
		got, _, readErr := record.Get(ctx)
		if err != nil || readErr != nil || got != "theirs, ours" || !slices.Equal(seen, []string{"", "theirs"}) {
			t.Errorf("stored %q after it saw %q: %v, %v", got, seen, err, readErr)
		}
	})
}

func TestUpdateStoresNothing(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ctx, b := t.Context(), faketime.Member(t).Bus(0)
		refused := errors.New("refused")
		for _, c := range []struct {
			name        string
			next        string
			differs     bool
			err         error
			want        string // how the error begins
			mayBeStored bool
		}{
			{name: "if nothing differs", next: "new"},
			{name: "if the change fails", next: "new", differs: true, err: refused, want: "refused"},
			{name: "if the write fails", next: strings.Repeat("x", 2*events.MaxMessage), differs: true, want: "store the address", mayBeStored: true},
		} {
			err := Feed(b, "ann").Update(ctx, func(string) (string, bool, error) { return c.next, c.differs, c.err })
			asWanted := err == nil && c.want == "" || err != nil && c.want != "" && strings.HasPrefix(err.Error(), c.want)
			if !asWanted || MayBeStored(err) != c.mayBeStored {
				t.Errorf("%s: the error is %v; it may be stored: %v", c.name, err, MayBeStored(err))
			}
			if _, seq, err := Feed(b, "ann").Get(ctx); seq != 0 || err != nil {
				t.Errorf("%s: there is a record: %v", c.name, err)
			}
		}
	})
}

func TestUpdateLeavesARecordThatCantBeMadeAgain(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ctx, b := t.Context(), faketime.Member(t).Bus(0)
		duties := NewDuties(b)
		if err := b.Store(ctx, duties.subject(), []byte("damaged")); err != nil {
			t.Fatal(err)
		}
		err := duties.Update(ctx, func(old roster.Book) (roster.Book, bool, error) { return old, true, nil })
		if err == nil || MayBeStored(err) {
			t.Errorf("got %v, want an error of reading", err)
		}
	})
}

func TestACheckThatBreaksTheRulesIsNotStored(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ctx, checks := t.Context(), NewChecks(faketime.Member(t).Bus(0))
		_, err := checks.Update(ctx, sampleCheck, func(*Check) (AuditEntry, error) { return AuditEntry{Time: sampleTime, Action: "created"}, nil })
		if err == nil || !strings.HasPrefix(err.Error(), "store the check WWW.example.com/ssh: ") {
			t.Errorf("a check without a plugin: %v", err)
		}
		if all, err := checks.All(ctx); len(all) > 0 || err != nil {
			t.Errorf("%d checks are stored: %v", len(all), err)
		}
	})
}
