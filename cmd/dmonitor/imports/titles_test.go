package imports

import (
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// The files in testdata show the names from the other tools.
func TestNamesAreKept(t *testing.T) {
	t.Parallel()
	kuma := func(names ...string) string {
		var monitors []string
		for _, name := range names {
			monitors = append(monitors, `{"name": "`+name+`", "type": "ping", "hostname": "nas", "active": true, "description": "Ask Ann"}`)
		}
		return `{"version": "1.23.16", "notificationList": [], "monitorList": [` + strings.Join(monitors, ",") + `]}`
	}
	const nagios = "define command {\ncommand_name ssh\ncommand_line /usr/lib/nagios/plugins/check_ssh $HOSTADDRESS$\n}\n" +
		"define host {\nhost_name h17\nalias Mail server\naddress 192.0.2.1\n}\n" +
		"define service {\nhost_name h17\nservice_description SSH\ndisplay_name Remote login\ncheck_command ssh\n}\n"
	for _, c := range []struct{ rule, file, input, note string }{
		{"the name comes first", "kuma/k.json", kuma("Jellyfin"), "Jellyfin\nAsk Ann"},
		{"in any script", "kuma/k.json", kuma("映画: #1"), "映画: #1\nAsk Ann"},
		{"monitors that become one check keep each name once", "kuma/k.json", kuma("Plex", "Photos", "plex"), "Plex, Photos\nAsk Ann"},
		{"the host isn't repeated", "kuma/k.json", kuma("NAS"), "Ask Ann"},
		{"a cron job", "healthchecks/h.json", `{"checks": [{"name": "Nightly dump", "slug": "db", "ping_url": "https://hc.example.com/5bf66975-d4c7-4bf5-bcc8-b8d8a82ea278", "timeout": 3600, "grace": 60}]}`, "Nightly dump"},
		{"a host's alias", "nagios/objects.cache", nagios, "Mail server"},
		{"a display name", "nagios/objects.cache", nagios, "Remote login"},
	} {
		r, err := convert(t, []txtar.File{{Name: "in/" + c.file, Data: []byte(c.input)}})
		if got := everything(r, err); !strings.Contains(got, "note: "+quoteYAML(c.note)+"\n") {
			t.Errorf("%s: want the note %q in\n%s", c.rule, c.note, got)
		}
		mustBeValid(t, r.Files)
	}
}
