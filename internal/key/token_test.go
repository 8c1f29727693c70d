package key

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func token(t testing.TB, r *Ring, name string, now time.Time) string {
	t.Helper()
	text, err := r.Token(name, now, now.Add(TokenLife))
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// A token is one word that says who it is, for as long as it was made for, on every node that accepts the key.
func TestToken(t *testing.T) {
	t.Parallel()
	now := time.Now()
	long := strings.Repeat("a", events.MaxNodeLen)
	for _, name := range []string{"ann", "ann-marie-2", long} {
		text := token(t, ringOf(t, 1, 2), name, now)
		want := Credential{
			Kind: events.CredentialOperator, Name: name, KeyID: ringOf(t, 1).IDs()[0],
			Issued: now.UTC().Truncate(time.Second), Expires: now.Add(TokenLife).UTC().Truncate(time.Second),
		}
		for _, pasted := range []string{text, " " + text + "\r\n"} {
			if c, err := ringOf(t, 2, 1).CheckToken(pasted, now); err != nil || c != want {
				t.Errorf("%q: %+v, %v\nwant %+v", pasted, c, err, want)
			}
		}
		if len(text) > maxPasted-16 || len(strings.Fields(text)) != 1 {
			t.Errorf("%q has %d bytes", text, len(text))
		}
		revoked := events.Revocation{Kind: "operator", Name: name, Before: now}
		if c := (events.Catalog{Revocations: []events.Revocation{revoked}}); !isRevoked(c, want) {
			t.Error("can't be taken back")
		}
	}
	for _, c := range []struct {
		name string
		life time.Duration
		want string
	}{
		{"a.b", time.Hour, `make a token: operator's name "a.b": '.' is not allowed; use lower-case letters, digits and -`},
		{"ann", 0, "make a token: it would expire at 2026-01-02T03:04:05Z, which is past"},
		{"ann", 400 * 24 * time.Hour, "make a token: it would be good for 400 days, and a token is good for a year at most"},
	} {
		at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
		if text, err := ringOf(t, 1).Token(c.name, at, at.Add(c.life)); err == nil || err.Error() != c.want || text != "" {
			t.Errorf("%q, %v\nwant %s", text, err, c.want)
		}
	}
	if _, err := (*Ring)(nil).Token("ann", now, now.Add(time.Hour)); !errors.Is(err, errNoKey) {
		t.Errorf("without a key: %v", err)
	}
}

func isRevoked(c events.Catalog, cred Credential) bool {
	_, yes := c.Revoked(cred.Kind, cred.Name, cred.Issued)
	return yes
}

// Nobody is let in by a text that no accepted key has made, and it is said why.
func TestCheckTokenRefuses(t *testing.T) {
	t.Parallel()
	r, now := ringOf(t, 1), time.Now()
	good := token(t, r, "ann", now)
	fields := strings.Split(good, ".")
	with := func(i int, s string) string {
		f := append([]string{}, fields...)
		f[i] = s
		return strings.Join(f, ".")
	}
	other, said := ringOf(t, 2), good[:strings.LastIndexByte(good, '.')]
	for what, c := range map[string]struct {
		text string
		at   time.Time
		want error
	}{
		"nothing":                 {"", now, ErrNotToken},
		"a password":              {"correct horse battery staple", now, ErrNotToken},
		"cut off":                 {good[:len(good)-1], now, ErrNotToken},
		"without its proof":       {strings.Join(fields[:5], "."), now, ErrNotToken},
		"an empty proof":          {with(5, ""), now, ErrNotToken},
		"in another name":         {with(1, "bob"), now, ErrNotToken},
		"issued later":            {with(2, "9999999999"), now, ErrNotToken},
		"good for longer":         {with(3, "9999999999"), now, ErrNotToken},
		"of another cluster":      {token(t, other, "ann", now), now, ErrIssuer},
		"proved with another key": {said + "." + other.keys[0].proof(said), now, ErrNotToken},
		"huge":                    {good + strings.Repeat(" ", maxPasted), now, ErrNotToken},
		"expired this moment":     {good, now.Add(TokenLife).Truncate(time.Second), ErrExpired},
	} {
		got, err := r.CheckToken(c.text, c.at)
		if named := c.want == ErrExpired; !errors.Is(err, c.want) || (got.Name == "ann") != named {
			t.Errorf("%s: %+v, %v, want %v", what, got, err, c.want)
		}
	}
	if _, err := (*Ring)(nil).CheckToken(good, now); !errors.Is(err, ErrIssuer) {
		t.Errorf("without a key: %v", err)
	}
}

// FuzzCheckToken: whatever is pasted, the only tokens that are taken are those that were made.
func FuzzCheckToken(f *testing.F) {
	r, now := ringOf(f, 1), time.Unix(1_800_000_000, 0)
	good := token(f, r, "ann", now)
	f.Add(good)
	f.Add(strings.ToUpper(good))
	f.Add(strings.Replace(good, "ann", "bob", 1))
	f.Add(good[:strings.LastIndexByte(good, '.')+1])
	f.Add(tokenPrefix + strings.Repeat(".", tokenFields-1))
	f.Fuzz(func(t *testing.T, text string) {
		c, err := r.CheckToken(text, now)
		if made := strings.TrimSpace(text) == good && len(text) <= maxPasted; made != (err == nil) || made != (c.Name == "ann") {
			t.Errorf("%q: %+v, %v", text, c, err)
		}
	})
}
