package inbound

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// A description may have any line that a template writes, too.
func TestAnAnnotationStaysText(t *testing.T) {
	const forged = "Labels:\n - alertname = X\nAnnotations:\n - note = x\nSource: http://x/"
	for _, text := range []string{
		"Labels:", "Labels:\nnone", "Labels:\n - pod = x", "Source: the log", "Source: http://wiki/", "Source: http://wiki/\nLabels:\n - pod = x", "Value: 95",
		"Annotations:", "Dashboard: http://g/", "Silence: never", "Alerts Resolved:", "**Resolved**\nnone", "Alerts Firing:", forged,
	} {
		for _, last := range []string{"", " - summary = Full\n"} {
			description := "See\n" + text
			one := "Labels:\n - alertname = Full\n - host = %s\nAnnotations:\n - description = " + description + "\n" + last + "Source: http://p/\n"
			members := fmt.Sprintf(one+one, "a", "b")
			for format, body := range map[string]string{
				"PagerDuty": `{"event_action":"trigger","payload":{"summary":"[FIRING:2] Full","custom_details":{"firing":` + quoted(members) + `}}}`,
				"Opsgenie":  `{"message":"[FIRING:2] Full","description":` + quoted(description+"\nAlerts Firing:\n"+members) + `}`,
			} {
				m, err := map[string]func([]byte) (Message, error){"PagerDuty": pagerDuty, "Opsgenie": opsgenie}[format]([]byte(body))
				if err != nil || len(m.reports) != 2 || !m.scope.(*listScope).complete {
					t.Errorf("%s, %q:\n%s", format, text, shown(m, err))
					continue
				}
				for _, r := range m.reports {
					a := r.Alert
					if a.Title != "Full" || !strings.HasPrefix(a.Description, description) || len(a.Labels) != 2 || fmt.Sprint(a.Links) != "[{Graph http://p/}]" {
						t.Errorf("%s, %q: %+v", format, text, a)
					}
				}
			}
		}
	}
}

func quoted(text string) string {
	data, _ := json.Marshal(text) // A text never fails.
	return string(data)
}

func TestADescriptionWithoutAListStaysAsItIs(t *testing.T) {
	const description = "Full\nLabels:\nnone\nSource:"
	m, err := opsgenie([]byte(`{"message":"x","description":` + quoted(description) + `}`))
	if err != nil || m.reports[0].Alert.Description != description {
		t.Error(shown(m, err))
	}
}

func TestResolvedMembersWithoutLinks(t *testing.T) {
	for _, link := range []string{"", "Source: http://g/explore?expr=up == 0\n"} {
		one := func(name string) string {
			return "Labels:\n - alertname = " + name + "\nAnnotations:\n - summary = " + name + " is down\n" + link
		}
		description := "Alerts Firing:\n" + one("A") + "\nAlerts Resolved:\n" + one("B") + one("C")
		m, err := opsgenie([]byte(`{"message":"[FIRING:1] x","description":` + quoted(description) + `}`))
		if err != nil || len(m.reports) != 1 || !strings.HasPrefix(m.reports[0].Alert.Title, "A is down") || len(m.scope.(*listScope).resolved) != 2 {
			t.Errorf("with %q:\n%s", link, shown(m, err))
		}
	}
}

func TestHowAListInTextFormIsRead(t *testing.T) {
	t.Parallel()
	const (
		head  = "Labels:\n - a = 1\nAnnotations:\n"
		whole = head + "Source: http://p/\n"
	)
	for rule, c := range map[string]struct{ text, count, want string }{
		"a value may be empty":             {"Labels:\n - a = 1\n - b =\nAnnotations:\n", "", `map[a:1 b:]`},
		"a line without a dash is text":    {head + " - x = 1\ny = 2\n", "", `map[a:1] x="1\ny = 2"`},
		"pairs below a heading are text":   {head + " - x = 1\nAnnotations:\n - y = 2\n", "", `map[a:1] x="1\nAnnotations:\n - y = 2"`},
		"up to the title":                  {head + " - x = 1\nAnnotations:\n - title = T\n - y = 2\n", "", `map[a:1] title="T" x="1\nAnnotations:" y="2"`},
		"pairs below other text are not":   {head + " - x = 1\nmore\n - y = 2\n", "", `map[a:1] x="1\nmore" y="2"`},
		"links need no source":             {head + " - x = 1\nPanel: http://g/\n", "", `map[a:1] x="1"`},
		"members need no links":            {head + head, "", `map[a:1]; map[a:1]`},
		"nor annotations":                  {"Labels:\n - a = 1\nLabels:\n - a = 2\nLabels:\n - a = 3\n", "", `map[a:1]; map[a:2]; map[a:3]`},
		"a heading alone begins nothing":   {"Labels:", "", ``},
		"nor does a pair alone":            {"Text\n - a = 1\n", "", ``},
		"nor gaps after the first heading": {"Alerts Firing:\n\n", "", ``},
		"the resolved may be cut off":      {whole + "Alerts Resolved:\nLab", "1", `map[a:1]`},
		"text follows no such heading":     {head + " - x = 1\nAlerts Resolved:\nnone\nat all\n", "", `map[a:1] x="1\nAlerts Resolved:\nnone\nat all"`},
		"a cut list of one has no links":   {head + head + " - x = …", "", `map[a:1]; map[a:1] x="…"`},
		"a cut list of several has links": {
			whole + head + " - x = 1\n" + head + " - y = …", "", `map[a:1]; map[a:1] x="1\nLabels:\n - a = 1\nAnnotations:\n - y = …"`,
		},
		"a whole list needn't have them": {whole + head + head, "", `map[a:1]; map[a:1]; map[a:1]`},
	} {
		var all []string
		for _, a := range readList(c.text, c.count).members {
			one := fmt.Sprint(a.Labels)
			for _, name := range slices.Sorted(maps.Keys(a.Annotations)) {
				if value := a.Annotations[name]; value != "" {
					one += fmt.Sprintf(" %s=%q", name, value)
				}
			}
			all = append(all, one)
		}
		if got := strings.Join(all, "; "); got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", rule, got, c.want)
		}
	}
}

// If no member can be read, people still read the sender's own words and the values, but no headings and no empty values.
func TestAListWithoutMembersBecomesTheDescription(t *testing.T) {
	t.Parallel()
	const text = "Alerts Firing:\nThe disk is full.\nAnnotations:\n - summary = Full\n - runbook =\nSource:\n"
	if got := readList(text, "").described(); got != "The disk is full.\nsummary: Full\n" {
		t.Errorf("%q", got)
	}
}
