package access

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// feedStatus returns what a calendar app gets with a secret.
func (n *node) feedStatus(name, secret string) int {
	if _, err := n.OpenFeed(n.t.Context(), name, secret); err != nil {
		return Status(http.Header{}, err)
	}
	return http.StatusOK
}

// newFeed gives ann a new address.
func (n *node) newFeed() Feed {
	time.Sleep(time.Second) // No person makes two in the same nanosecond.
	if err := n.SetFeed(n.t.Context(), Person{Name: "ann"}, must(n.Feed(n.t.Context(), "ann")).Version, true); err != nil {
		n.t.Fatal(err)
	}
	return must(n.Feed(n.t.Context(), "ann"))
}

// The address of a feed ends on every node when its owner replaces it, is removed or is revoked. It allows nothing else, and stays secret.
func TestFeedEnds(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ring, ctx := faketime.Member(t).Bus(0), bustest.NewRing(t), t.Context()
		bob := events.Person{Name: "bob", Role: Viewer}
		configure(t, b, ann, bob)
		here, there := start(t, b, ring, ""), start(t, b, ring, "")
		want := func(what, name, secret string, status int) {
			t.Helper()
			if got := there.feedStatus(name, secret); got != status {
				t.Errorf("%s: %d, want %d", what, got, status)
			}
		}
		want("before she has one", "ann", "", 404)
		first := here.newFeed()
		want("her address", "ann", first.Secret, 200)
		for _, name := range []string{"bob", "*", ">", ""} {
			want("her secret for "+name, name, first.Secret, 404)
		}
		record := must(store.Feed(b, "ann").Newest(ctx))
		for _, text := range []string{first.Secret, record.Value} {
			if _, _, err := here.token(ctx, text); err == nil || here.useLink(text) == nil || here.role(&http.Cookie{Name: SessionCookie, Value: text}) != "" {
				t.Errorf("%s logs somebody in", text)
			}
		}
		rekeyed := start(t, b, bustest.NewRing(t), "")
		if rekeyed.feedStatus("ann", first.Secret) != 404 {
			t.Error("the address outlasts its cluster key")
		}
		rekeyed.stop()

		second := here.newFeed()
		want("a replaced address", "ann", first.Secret, 404)
		if err := here.SetFeed(ctx, Person{Name: "ann"}, first.Version, true); err != nil {
			t.Error(err)
		}
		want("after the same form was sent again", "ann", second.Secret, 200)
		before := must(store.Feed(b, "ann").Newest(ctx))
		there.ahead.Store(int64(2 * feedRenewal))
		want("two days later", "ann", second.Secret, 200)
		if there.ahead.Store(0); must(store.Feed(b, "ann").Newest(ctx)).Seq == before.Seq {
			t.Error("an address that is in use would expire")
		}
		if err := here.SetFeed(ctx, Person{Name: "ann"}, second.Version, false); err != nil {
			t.Error(err)
		}
		want("turned off", "ann", second.Secret, 404)

		third := here.newFeed()
		configure(t, b, bob)
		testkit.Eventually(t, "the removal of her file ends it", func() bool { return there.feedStatus("ann", third.Secret) == 404 })
		configure(t, b, events.Person{Name: "ann", Role: Viewer}, bob)
		testkit.Eventually(t, "another ann has the name", func() bool {
			a, _ := here.catalog.Load().Logins.Person("ann")
			b, _ := there.catalog.Load().Logins.Person("ann")
			return a.Role == Viewer && b.Role == Viewer
		})
		want("with a new file of that name", "ann", third.Secret, 404)

		fourth := here.newFeed()
		want("the new ann's address", "ann", fourth.Secret, 200)
		revoked := []events.Revocation{{Kind: events.CredentialOperator, Name: "ann", Before: time.Now().Add(time.Second)}}
		if err := b.PutContribution(ctx, events.Contribution{Node: "n1", Time: time.Now(), Revoked: revoked}); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "a revocation ends it", func() bool { return there.feedStatus("ann", fourth.Secret) == 404 })
		if written := here.log.String() + there.log.String() + record.Value; strings.Contains(written, first.Secret) {
			t.Errorf("the secret is in %s", written)
		}
	})
}

// A node that lacks the configuration, or can't ask the leader, says that it doesn't know.
func TestFeedUnknown(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c, ring := faketime.Member(t), bustest.NewRing(t)
		configure(t, c.Bus(0), ann)
		n := start(t, c.Bus(0), ring, "")
		secret := n.newFeed().Secret
		ctx, stop := context.WithTimeout(t.Context(), time.Millisecond)
		defer stop()
		if _, err := New(n.o).OpenFeed(ctx, "ann", secret); Status(http.Header{}, err) != http.StatusServiceUnavailable {
			t.Errorf("without the configuration: %v", err)
		}
		if c.Stop(0); n.feedStatus("ann", secret) != http.StatusServiceUnavailable {
			t.Errorf("without the stream: %d", n.feedStatus("ann", secret))
		}
	})
}
