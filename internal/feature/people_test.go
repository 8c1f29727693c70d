package feature

import (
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
	refused := Refused(&next, nil, []Node{{Name: "fra", Format: 4}})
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
