package feature

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A rota that came into force without its people would notify nobody. A program named person is no new feature.
func TestPeopleWaitWithTheFilesThatNameThem(t *testing.T) {
	t.Parallel()
	dir := fstest.MapFS{}
	for file, text := range map[string]string{
		"people.d/ann": "notify: ann@example.com", "people.d/bob": "role: operator", "alert.d/person/ann": "", "alert.d/person/bob": "",
		"oncall.d/ops": "daily 00:00 for 24h ann", "oncall.d/old": "daily 00:00 for 24h person/bob", "hosts.d/www/ssh": "recipients: [person/ann]",
	} {
		dir[file] = &fstest.MapFile{Data: []byte(text)}
	}
	s, problems := confdir.Read(dir, confdir.Defaults{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	next := events.Contribution{Checks: s.Checks, Recipients: s.Recipients, Rotas: s.Rotas, Logins: s.Logins}
	programs := t.TempDir()
	if err := os.WriteFile(filepath.Join(programs, "notify_person"), []byte("#!/bin/sh\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	refused := Refused(&next, nil, WithPrograms([]Node{{Name: "fra", Format: 4}}, []string{programs}))
	var files []string
	for _, p := range refused {
		files = append(files, p.File)
	}
	if want := []string{"alert.d/person/ann", "hosts.d/www/ssh", "oncall.d/ops", "people.d/ann"}; !slices.Equal(files, want) {
		t.Errorf("refused %q, want %q", files, want)
	}
	if rest := s.Without(refused); len(rest.Rotas) != 1 || len(rest.Recipients) != 1 || len(rest.Logins.People) != 1 || len(rest.Checks) > 0 {
		t.Errorf("left: %+v", rest)
	}
}

// Her file may be on another node, where it waits.
func TestAFileThatNamesAPersonWaitsInAnySource(t *testing.T) {
	t.Parallel()
	next := events.Contribution{Rotas: []events.Rota{{Name: "ops", Turns: []events.Turn{{People: []string{"person/ann"}}}}}}
	if refused := Refused(&next, nil, []Node{{Name: "fra", Format: 4}}); len(refused) != 1 || refused[0].File != "oncall.d/ops" {
		t.Errorf("with an older node: %v", refused)
	}
	if refused := Refused(&next, nil, []Node{{Name: "fra", Format: 5}}); len(refused) > 0 {
		t.Errorf("after the upgrade: %v", refused)
	}
	steps := events.Contribution{Logins: events.Logins{People: []events.Person{{Name: "ann", Steps: []events.PersonStep{{To: "ann@example.com"}}}}}}
	if refused := Refused(&steps, []events.Contribution{next}, []Node{{Name: "fra", Format: 4}}); len(refused) != 1 {
		t.Errorf("steps, while such a rota is in force from before: %v", refused)
	}
}
