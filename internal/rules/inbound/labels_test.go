package inbound

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// numbered returns n texts of a size, which sort by their numbers.
func numbered(n, size int) (all []string) {
	for i := range n {
		all = append(all, fmt.Sprintf("l%03d%s", i, strings.Repeat("x", size-4)))
	}
	return all
}

// withLabels returns a webhook whose alert has n labels, and one of Grafana's own.
func withLabels(n int, value string) string {
	labels := object{"__id": "1"}
	for _, name := range numbered(n, 4) {
		labels[name] = value
	}
	return jsonOf(object{"alerts": []object{{"status": "resolved", "labels": labels}, {"labels": labels}}})
}

func TestLabelsBeyondTheListAreKeptAsFields(t *testing.T) {
	t.Parallel()
	const room = events.MaxAlertLabels + events.MaxAlertFields
	for n, want := range map[int]struct {
		fields int
		lost   string
	}{
		1:                         {0, ""},
		events.MaxAlertLabels + 1: {1, ""},
		room:                      {events.MaxAlertFields, ""},
		room + 2:                  {events.MaxAlertFields, "the labels l096, l097, because an alert has too many"},
	} {
		m := parsed(t, Webhook, withLabels(n, "v"))
		if a := m.Reports(tool)[1].Alert; len(a.Fields) != want.fields || m.LostLabels(tool) != want.lost {
			t.Errorf("of %d labels, %d are fields; lost: %q", n, len(a.Fields), m.LostLabels(tool))
		}
	}
}

func TestALabelThatARuleNamesIsNeverLost(t *testing.T) {
	t.Parallel()
	m := parsed(t, Webhook, withLabels(events.MaxAlertLabels+events.MaxAlertFields+1, "v"))
	from := events.Inbound{Name: "tool", Rules: []events.AlertRule{ruleFor("l096", "*", events.AsOutage)}}
	if lost := m.LostLabels(from); !strings.Contains(lost, "labels l095, because") {
		t.Error(lost)
	}
}

func TestOnlyFieldsThatMayCountAreStored(t *testing.T) {
	t.Parallel()
	naming := func(name string) events.Inbound {
		return events.Inbound{Name: "tool", Rules: []events.AlertRule{ruleFor(name, "*", events.AsOutage)}}
	}
	const body = `{"message":"x","entity":"db","tags":[""],"details":{"team":"ops","wiki":"http://wiki/"}}`
	for name, want := range map[string]string{
		"team": "[{priority P3}]", "wiki": "[{wiki http://wiki/} {priority P3}]", "host": "[{host db} {priority P3}]",
	} {
		if got := fmt.Sprint(stored(t, opsgenie, body, naming(name)).Alert.Fields); got != want {
			t.Errorf("with a rule for %s: got %s, want %s", name, got, want)
		}
	}
	if got := stored(t, opsgenie, `{"message":"x","details":{"host":"db","priority":"high"}}`, naming("host")).Alert.Fields; len(got) > 0 {
		t.Errorf("the alert has these labels itself: %v", got)
	}
}

// The priority takes 10 bytes of the room, and each tag 3 more than its text.
func TestTheVendorsFieldsHaveTheirRoom(t *testing.T) {
	t.Parallel()
	for size, want := range map[int]int{166: 6, 167: 5} {
		r := stored(t, opsgenie, jsonOf(object{"message": "x", "tags": numbered(9, size)}), tool)
		if got := len(r.Alert.Values("tag")); got != want {
			t.Errorf("%d tags of %d bytes are kept, want %d", got, size, want)
		}
	}
}

func TestTagsAndRespondersGiveWayFirst(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"tag", Responder} {
		named := append(slices.Repeat([]events.AlertLabel{labelOf(name, "x")}, 100), labelOf("team", "db"))
		if got := fitted(named, nil); len(got) != events.MaxAlertFields || got[0].Name != "team" {
			t.Errorf("beside many of %s: %v", name, got)
		}
	}
}

func TestHowMuchOfAnAlertIsRead(t *testing.T) {
	t.Parallel()
	many := numbered(2*mostFields, 4)
	details, links := object{}, []object{}
	var pairs string
	for _, name := range many {
		details[name] = "v"
		links = append(links, object{"href": "http://x/" + name}, object{"href": "http://x/" + name}, object{})
		pairs += " - " + name + " = v\n"
	}
	read, _ := decode[fields]([]byte(jsonOf(details)))
	responders, _ := decode[opsgenieAlert]([]byte(jsonOf(object{"responders": many})))
	tags, _ := decode[opsgenieAlert]([]byte(jsonOf(object{"tags": many})))
	event, _ := decode[pagerDutyEvent]([]byte(jsonOf(object{"links": links})))
	linked := event.firing("k").links
	for name, c := range map[string]struct{ got, want int }{
		"details":              {len(read), mostFields},
		"labels in a list":     {len(readList("Labels:\n"+pairs+"Annotations:\n", "").members[0].Labels), mostFields},
		"responders":           {len(responders.vendorFields()), mostFields},
		"tags":                 {len(tags.vendorFields()), 2 * mostFields},
		"links, each one once": {len(slices.Compact(linked)), 4 * events.MaxAlertLinks},
	} {
		if c.got != c.want {
			t.Errorf("%s: %d are read, want %d", name, c.got, c.want)
		}
	}
}
