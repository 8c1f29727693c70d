package change

import (
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A later setting is in the audit, but leaves the fingerprint of a check without it as older nodes compute it. The test is not parallel,
// because it adds a row.
func TestLaterSettingOfACheck(t *testing.T) {
	all := checkSettings
	t.Cleanup(func() { checkSettings = all })
	checkSettings = append(slices.Clip(all), setting.Setting{
		Key:   "later",
		Words: func(d *events.Definition) []string { return strings.Fields(d.Group) },
		Plain: func(d *events.Definition) string { return d.Group },
	})
	without, with := OfCheck(&events.Definition{}, ""), OfCheck(&events.Definition{Group: "x"}, "")
	var names []string
	for _, s := range without {
		names = append(names, s.Name)
	}
	if got := strings.Join(names, " "); got != "plugin arguments secrets address interval timeout remind agree sites nodes recipients target note" {
		t.Errorf("the fingerprint covers %s", got)
	}
	_, set := Compare(without, with)
	_, removed := Compare(with, without)
	if got := slices.Concat(set, removed); !slices.Equal(got, []string{"later from none to x", "later from x to none"}) {
		t.Errorf("the audit says %q", got)
	}
}

func TestZeroRetriesDifferFromTheDefault(t *testing.T) {
	t.Parallel()
	once := events.Definition{Retries: new(0)}
	_, changed := Compare(OfCheck(&unset, ""), OfCheck(&once, ""))
	if !slices.Equal(changed, []string{"retries from the default to 0"}) {
		t.Errorf("got %q", changed)
	}
}
