package bus

import (
	"slices"
	"testing"
)

func TestCompareLinks(t *testing.T) {
	t.Parallel()
	type links = map[string]uint64
	for name, c := range map[string]struct {
		before, now links
		back, lost  []string
	}{
		"the first look":              {nil, links{"nyc": 7, "fra": 9}, []string{"fra", "nyc"}, nil},
		"no change":                   {links{"fra": 9}, links{"fra": 9}, nil, nil},
		"one leaves, another comes":   {links{"fra": 9}, links{"nyc": 12}, []string{"nyc"}, []string{"fra"}},
		"a restart between two looks": {links{"nyc": 7, "fra": 9}, links{"nyc": 7, "fra": 15}, []string{"fra"}, nil},
	} {
		if back, lost := compareLinks(c.before, c.now); !slices.Equal(back, c.back) || !slices.Equal(lost, c.lost) {
			t.Errorf("%s: back %v and lost %v, want %v and %v", name, back, lost, c.back, c.lost)
		}
	}
}
