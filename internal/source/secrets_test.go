package source

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestSealFiles(t *testing.T) {
	old, fresh := key.New(), key.New()
	with := func(keys string) Secrets {
		ring, err := key.Parse("key", []byte(keys))
		if err != nil {
			t.Fatal(err)
		}
		return Secrets{Key: func() *key.Ring { return ring }}
	}
	files, values := []events.Secret{{Name: "shop"}}, map[string]events.SecretValue{"shop": events.NewSecretValue("geheim")}
	if got, err := (Secrets{}).sealFiles(files, values); err != nil || got[0].Sealed != "" {
		t.Errorf("without a key: %+v, %v", got, err)
	}
	stored, err := with(old).sealFiles(files, values)
	if err != nil {
		t.Fatal(err)
	}
	both := with(fresh + "\n" + old)
	kept, err := both.sealFiles(stored, nil)
	if err != nil {
		t.Fatal(err)
	}
	for rule, sealed := range map[string]string{"the file is bad now": kept[0].Sealed, "its node is down": both.Renewed(nil, stored...)[stored[0].Sealed]} {
		if plain, err := with(fresh).Ring().Open(sealed, events.SecretContext("shop")); err != nil || string(plain) != "geheim" {
			t.Errorf("%s, and the key was changed: %q, %v", rule, plain, err)
		}
	}
}

// A recipient whose file is bad since the start has the settings that the bus has. With the old key at hand, they are encrypted again.
func TestSecretsOfBadFile(t *testing.T) {
	t.Parallel()
	older, newer := key.New(), key.New()
	sealed, err := bustest.NewRing(t, older).Seal([]byte("geheim"), "slack/ops")
	if err != nil {
		t.Fatal(err)
	}
	onBus := []events.Recipient{{Address: "slack/ops", Sealed: sealed, Edited: time.Unix(1, 0)}}
	for name, tc := range map[string]struct {
		ring  *key.Ring
		again bool
	}{
		"the same key":         {bustest.NewRing(t, older), false},
		"both keys":            {bustest.NewRing(t, newer, older), true},
		"only the new key":     {bustest.NewRing(t, newer), false},
		"no key any more":      {nil, false},
		"the new key comes in": {bustest.NewRing(t, older, newer), false},
	} {
		got, err := Secrets{"tokyo", func() *key.Ring { return tc.ring }}.seal(onBus, nil)
		if err != nil || (got[0].Sealed != sealed) != tc.again || onBus[0].Sealed != sealed {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
}
