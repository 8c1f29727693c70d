package sent

import (
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const token = "k7Qw2Zr9Lm4X"

func runOf(line string) events.Run {
	words := strings.Split(line, "|")
	return events.Run{Plugin: words[0], Args: words[1:]}
}

// The token is found under any name, also in a run of an editor and in one with secrets.
func TestWhatIsSent(t *testing.T) {
	t.Parallel()
	for _, line := range []string{
		"dmonitor-web|--url=https://a.example/|--header=X-Tenant: " + token,
		"dmonitor-web|--url=https://a.example/|--body={\"id\": \"" + token + "\"}",
		"dmonitor-web|--url=https://a.example/health?a=1&b=" + token,
		"dmonitor-web|--url=/health?" + token,
		"dmonitor-web|--url=https://a.example/|--step=GET /orders?t=" + token,
		"dmonitor-web|--url=https://a.example/|--basic-auth=ann:" + token,
		"http|a.example|-k|X-Tenant: " + token,
		"https|a.example|-Sk|X-Tenant: " + token,
		"http|a.example|-u/health?" + token,
		"http|a.example|-P|id=" + token,
		"nagios-http|-H|a.example|-P|id=" + token,
		"nagios-http|-H|a.example|-u|health?t=" + token,
		"tcp|a.example|-p|7|-s|HELLO " + token,
		"websocket|a.example|--header|X-Tenant: " + token,
		"own|-H|X-Tenant: " + token,
		"own|-HX-Tenant: " + token,
		"own|--data-raw|" + token,
		"own|-d|id=" + token,
		"own|--password|" + token,
	} {
		run := runOf(line)
		for _, r := range []events.Run{run, run.Restricted(), run.Restricted().WithSecrets([]string{"a"})} {
			if !Any(r) || !slices.Contains(Values(r), token) {
				t.Errorf("%s %q: %v, %q", r.Plugin, r.Args, Any(r), Values(r))
			}
		}
	}
}

// These checks run after a restore without the key.
func TestWhatSendsNothing(t *testing.T) {
	t.Parallel()
	for _, line := range []string{
		"ping", "dmonitor-beat|--every=1h|--id=0123456789abcdef0123", "dmonitor-web|--url=https://a.example/health|--assert=body matches \"https?://\"",
		"http|-H|a.example:8080|-u|/health|-s|status: ok", "http|a.example|-r|colou?r", "own|-H|db.example:5432|-d|shop", "own|-H|fe80::1",
		"own|-H|https://a.example/", OffPlugin,
	} {
		if run := runOf(line); Any(run) {
			t.Errorf("%s sends %q", line, Values(run))
		}
	}
}

func TestAHarmlessHeaderCountsButStaysInOutputs(t *testing.T) {
	t.Parallel()
	if run := runOf("dmonitor-web|--url=/|--header=Accept: application/json"); !Any(run) || len(Values(run)) > 0 {
		t.Errorf("%v, %q", Any(run), Values(run))
	}
}

// No token in a query is left, whatever stands around the URL.
func FuzzWithoutQueries(f *testing.F) {
	f.Add("string not found on '", "' - 12 bytes")
	f.Add("is it up? /a?b ", " and /c?d")
	f.Fuzz(func(t *testing.T, before, after string) {
		text := before + " https://a.example/health?t=" + token + " " + after
		if got := WithoutQueries(text); strings.Count(text, token) == 1 && strings.Contains(got, token) {
			t.Errorf("%q has become %q", text, got)
		}
	})
}
