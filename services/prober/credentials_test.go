package prober

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestFromCreds: a remote prober has the name and the site in its credentials, and no other.
func TestFromCreds(t *testing.T) {
	ring, err := key.Parse("key", []byte(key.New()))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	file := func(kind events.CredentialKind, name, site string) string {
		text, _, err := ring.Mint(kind, name, time.Now(), time.Time{})
		if site != "" {
			text, _, err = ring.MintAt(name, site, time.Now(), time.Time{})
		}
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(dir, string(kind)+"-"+name)
		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Fatal(err)
		}
		return "DMONITOR_BUS_CREDS=" + path
	}
	const url = "DMONITOR_BUS_URL=nats://a:4222"
	tokyo, reader, osaka := file(events.CredentialProber, "tokyo-1", ""), file(events.CredentialReader, "grafana", ""), file(events.CredentialProber, "osaka-1", "osaka")
	for name, c := range map[string]struct {
		environ []string
		want    string
		says    string // in the error
		usage   bool
	}{
		"the name is the one in the file":  {[]string{url, tokyo}, "NODE=tokyo-1", "", false},
		"DMONITOR_NODE may repeat it":      {[]string{url, tokyo, "DMONITOR_NODE=tokyo-1"}, "NODE=tokyo-1", "", false},
		"another name is an error":         {[]string{url, tokyo, "DMONITOR_NODE=osaka"}, "", "remove DMONITOR_NODE, or make others on a node with: dmonitor creds prober osaka", true},
		"a reader's file is refused":       {[]string{url, reader}, "", "credentials of kind reader, but a prober needs its own; make them on a node with: dmonitor creds prober NAME", true},
		"also with DMONITOR_NODE":          {[]string{url, reader, "DMONITOR_NODE=osaka"}, "", "dmonitor creds prober osaka", true},
		"a missing file is no usage error": {[]string{url, "DMONITOR_BUS_CREDS=" + dir + "/none"}, "", "dmonitor creds prober NAME", false},
		"the site is the one in the file":  {[]string{url, osaka}, "NODE=osaka-1 SITE=osaka", "", false},
		"DMONITOR_SITE may repeat it":      {[]string{url, osaka, "DMONITOR_SITE=osaka"}, "NODE=osaka-1 SITE=osaka", "", false},
		"another site is an error":         {[]string{url, osaka, "DMONITOR_SITE=tokyo"}, "", "dmonitor creds prober osaka-1 --site tokyo", true},
		"without a site any will do":       {[]string{url, tokyo, "DMONITOR_SITE=tokyo"}, "NODE=tokyo-1", "", false},
		"no file, no name":                 {[]string{url, "DMONITOR_BUS_CREDS="}, "", "", false},
		"a member needs no file":           {[]string{"DMONITOR_BUS_CREDS=" + dir + "/none"}, "", "", false},
	} {
		t.Run(name, func(t *testing.T) {
			settings, err := FromCreds(c.environ)
			var lines []string
			for _, name := range slices.Sorted(maps.Keys(settings)) {
				lines = append(lines, strings.TrimPrefix(name, "DMONITOR_")+"="+settings[name])
			}
			if strings.Join(lines, " ") != c.want || (err != nil) != (c.says != "") || errors.Is(err, proc.ErrUsage) != c.usage {
				t.Errorf("%q, %v", lines, err)
			}
			if err != nil && !strings.Contains(err.Error(), c.says) {
				t.Errorf("%v: want it to say %q", err, c.says)
			}
		})
	}
}
