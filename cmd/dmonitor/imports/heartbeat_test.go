package imports

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
)

const someUUID = "5bf66975-d4c7-4bf5-bcc8-b8d8a82ea278"

func healthcheck(keys string) string {
	return `{"checks": [{"name": "Nightly backup", "slug": "backup", "ping_url": "https://hc-ping.com/` + someUUID + `", "grace": 3600, ` + keys + `}]}`
}

// A job keeps its id, and dmonitor expects it when the other tool did. Only the check's file has the id.
func TestHeartbeats(t *testing.T) {
	t.Parallel()
	push := strings.Replace(kumaMonitor(`"pushToken": "hunter2-hunter2", "interval": 3600, "maxretries": 2, "retryInterval": 300, "url": "https://"`), `"http"`, `"push"`, 1)
	for name, c := range map[string]struct {
		tool, text, id, file string
		notes                int
	}{
		"a period":          {"healthchecks", healthcheck(`"timeout": 86400`), someUUID, "jobs/backup\n# Healthchecks: Nightly backup\nexpect: \"every 1d\"\ngrace: 1h\n", 0},
		"cron":              {"healthchecks", healthcheck(`"schedule": "15 5 * * 1-5", "tz": "Asia/Tokyo"`), someUUID, "cron 15 5 * * 1-5 Asia/Tokyo", 0},
		"OnCalendar":        {"healthchecks", healthcheck(`"schedule": "Mon..Fri 03:00", "tz": "Asia/Tokyo"`), someUUID, "calendar Mon..Fri 03:00 Asia/Tokyo", 0},
		"with its own zone": {"healthchecks", healthcheck(`"schedule": "03:00 Europe/Riga", "tz": "UTC"`), someUUID, "calendar 03:00 Europe/Riga\"", 0},
		"a push monitor":    {"kuma", push, "hunter2-hunter2", "expect: \"every 1h\"\ngrace: 10m\nfailures: 3\n", 0},
		"an external endpoint": {
			"gatus", "alerting: {email: {to: ops@example.com}}\nexternal-endpoints: [{name: a, token: $API_TOKEN, heartbeat: {interval: 30m}, alerts: [{type: email}]}]",
			"hunter2-hunter2", "alert.d/ops@example.com", 1,
		},
	} {
		r, err := imported(Options{Macros: map[string]string{"API_TOKEN": "hunter2-hunter2"}}, c.tool, c.text)
		got, checks := everything(r, err), mustBeValid(t, r.Files).Checks
		if len(checks) != 1 || !strings.Contains(got, c.file) || len(r.Todo)+len(r.Look) != c.notes || strings.Contains(string(notes(r, err)), c.id) {
			t.Errorf("%s: want %q and %d notes in\n%s", name, c.file, c.notes, got)
			continue
		}
		if spec, err := beat.SpecOf(checks[0].Run); err != nil || spec.ID != beat.HashID(c.id) {
			t.Errorf("%s: another id (%v) in\n%s", name, err, got)
		}
		mustHideSecrets(t, r)
	}
}

// Another host name is enough only if the address has /ping/ already.
func TestHealthchecksAddresses(t *testing.T) {
	t.Parallel()
	hosted := healthcheck(`"timeout": 60`)
	for text, want := range map[string]string{hosted: "put /ping before", strings.Replace(hosted, "hc-ping.com", "hc.example.com/ping", 1): "change the host name"} {
		if got := everything(imported(Options{}, "healthchecks", text)); !strings.Contains(got, want) {
			t.Errorf("want %q in\n%s", want, got)
		}
	}
}

// Jobs with the same token, or one that is too short, stay checks of their own and get new ids. What can't be expected is listed.
func TestHeartbeatsThatChange(t *testing.T) {
	t.Parallel()
	r, err := imported(Options{}, "gatus", "external-endpoints: [{name: a, token: hunter2-hunter2}, {name: b, token: hunter2-hunter2}, {name: c, token: x}]")
	ids := map[string]bool{}
	for _, d := range mustBeValid(t, r.Files).Checks {
		spec, _ := beat.SpecOf(d.Run)
		ids[spec.ID] = true
	}
	if len(ids) != 3 {
		t.Errorf("%d ids in\n%s", len(ids), everything(r, err))
	}
	for text, want := range map[string]string{
		healthcheck(`"schedule": "0 0 LW * *"`):                              "would refuse",
		healthcheck(`"timeout": 60, "status": "paused"`):                     "paused",
		`{"checks": [{"name": "a", "timeout": 60, "unique_key": "abcdef"}]}`: "read-only",
	} {
		if got := everything(imported(Options{}, "healthchecks", text)); !strings.Contains(got, want) || !strings.Contains(got, "0 of 1") {
			t.Errorf("want %q in\n%s", want, got)
		}
	}
}

// Healthchecks notifies nobody of a check that waits for its first ping, such as the sample of a new account.
func TestUnusedCheckOfHealthchecks(t *testing.T) {
	t.Parallel()
	list := func(status string) string {
		return `{"checks": [{"name": "a", "uuid": "c4a81d07-3e69-42b5-9f10-58b7e2a6d3c1", "timeout": 60, "channels": "x", "status": "` + status + `"}]}`
	}
	mustKeep(t, map[string]kept{
		"new":     {"healthchecks", list("new"), []string{"\nrecipients: none\n", "a: Healthchecks waited for its first ping"}},
		"resumed": {"healthchecks", strings.Replace(list("new"), `"timeout"`, `"n_pings": 40, "timeout"`, 1), []string{"!recipients: none"}},
		"up":      {"healthchecks", list("up"), []string{"1 of 1 converted", "!recipients: none"}},
	})
}
