package confdir

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const goodLogin = "issuer: https://id.example.com\nclient_id: dmonitor\nclient_secret: hunter2hunter2\n"

func peopleFolder(mode fs.FileMode, namesAndTexts ...string) (Snapshot, Problems) {
	files := fstest.MapFS{}
	for i := 0; i < len(namesAndTexts); i += 2 {
		files[namesAndTexts[i]] = &fstest.MapFile{Data: []byte(namesAndTexts[i+1]), Mode: mode, ModTime: time.Now()}
	}
	return Read(files, Defaults{})
}

// An empty file is a viewer. A file that goes bad stays in force as it was, and one that is removed is gone at once.
func TestPeople(t *testing.T) {
	old, problems := peopleFolder(0o640, "people.d/ann", "role: editor\nhosts: [\"@web\", db*]\nlogin: ann@example.com\n", "people.d/bob", "", LoginFile, goodLogin)
	ann, _ := old.Logins.Person("ann")
	bob, _ := old.Logins.Person("bob")
	if got := fmt.Sprint(ann.Role, ann.Hosts, ann.Login, bob.Role, problems); got != "editor[@web db*]ann@example.comviewer[]" && len(problems) == 0 {
		t.Errorf("read %s", got)
	}
	if data, _ := json.Marshal(old.Catalog("n").Logins); len(problems) > 0 || strings.Contains(string(data)+fmt.Sprintf("%+v", old), "hunter2") {
		t.Errorf("the secret is shown, or there are problems: %v", problems)
	}
	fresh, problems := peopleFolder(0o640, "people.d/ann", "role: boss", LoginFile, "issuer: [")
	kept := Keep(old, fresh, problems)
	if len(kept.Logins.People) != 1 || kept.Logins.People[0].Role != events.Editor || kept.Logins.Provider == nil || kept.Values[events.ProviderSecret].Reveal() != "hunter2hunter2" {
		t.Errorf("kept %+v", kept)
	}
	if kept = Keep(old, Snapshot{}, Vanished(old, Snapshot{Blank: []string{PeopleDir}})); !kept.Logins.Empty() || len(kept.Secrets) > 0 {
		t.Errorf("after all files were removed: %+v", kept)
	}
}

func TestMistakesWithPeople(t *testing.T) {
	for _, tc := range []struct {
		file, text string
		mode       fs.FileMode
		want       string
	}{
		{"people.d/ann@example.com", "", 0o644, "an address belongs inside"},
		{"people.d/ann", "\nrole: boss", 0o644, `people.d/ann:2: role: "boss" is not known`},
		{"people.d/ann", "\nhosts: web*\nrole: admin", 0o644, `people.d/ann:2: hosts: an admin can't be limited`},
		{LoginFile, goodLogin + "trust_claim: true", 0o640, "write trust_claim: email"},
		{"people.d/ann", "host: db1", 0o644, "did you mean hosts?"},
		{"people.d/ann", "hosts: []", 0o644, "the list is empty"},
		{"people.d/ann", "hosts:", 0o644, "people.d/ann:1:"},
		{"people.d/ann", "hosts: db1,db2", 0o644, "a list needs brackets"},
		{"people.d/ann", "hosts: db1/ssh", 0o644, "slash"},
		{"people.d/ann", "hosts: [@web]", 0o644, "people.d/ann:1:"},
		{"people.d/ann", `login: "*@example.com"`, 0o644, "for many people use group:"},
		{"people.d/ann", `login: ""`, 0o644, "is empty"},
		{"people.d/ann", "login: a@b\ngroup: ops", 0o644, "people.d/ann:2: login and group in one file"},
		{"login.yml", goodLogin, 0o640, "did you mean login.yaml?"},
		{LoginFile, "", 0o640, "issuer is missing"},
		{LoginFile, "issuer: https://id.example.com", 0o640, "client_id is missing"},
		{LoginFile, goodLogin, 0o644, "login.yaml:3: mode 0644 is too open"},
		{LoginFile, "issuer: http://id.example.com", 0o640, "want https"},
		{LoginFile, "issuer: https://me:hunter2@id.example.com", 0o640, "without a login"},
		{LoginFile, "issuer: https://id.example.com/.well-known/openid-configuration", 0o640, "remove /.well-known"},
		{LoginFile, "client_secret:hunter2: x", 0o640, "unknown key"},
		{LoginFile, `client_secret: "hunter2`, 0o640, "login.yaml:1:"},
		{"secrets.d/login.yaml", "hunter2", 0o640, "reserved"},
		{"hosts.d/a/own", "secrets: [login.yaml]", 0o640, "no check may use the client secret"},
	} {
		s, problems := peopleFolder(tc.mode, tc.file, tc.text)
		if got := fmt.Sprint(problems.Err()); !strings.Contains(got, tc.want) || strings.Contains(got, "hunter2") || !s.Empty() {
			t.Errorf("%s with %q: %s; want %s", tc.file, tc.text, got, tc.want)
		}
	}
	s, _ := peopleFolder(0o640, "people.d/ann", "hosts: \"@wbe\"\nlogin: a@b", "people.d/bob", "login: A@b")
	for _, want := range []string{"there is no group @wbe", "no node has login.yaml", "is also in people.d/ann"} {
		if got := fmt.Sprint(Flaws(s.Catalog("n"), nil, 0).Err()); !strings.Contains(got, want) {
			t.Errorf("flaws: %s; want %s", got, want)
		}
	}
}

// What is read without a problem can be published.
func FuzzPeopleFiles(f *testing.F) {
	f.Add("role: editor\nhosts: [\"@web\", db*]\ngroup: ops\n")
	f.Add("notify: [ntfy/ann, call/ann after 5m]\naway: [2027-01-04 to 2027-01-10]\nzone: Europe/Berlin\n")
	f.Add("away: [0001-01-01 to 9999-12-31]\n")
	f.Add(goodLogin + "scopes: [groups]\nname: Example\n")
	f.Fuzz(func(t *testing.T, text string) {
		s, problems := peopleFolder(0o600, "people.d/ann", text, LoginFile, text)
		c := events.Contribution{Node: "n", Time: time.Now(), Logins: s.Logins, Secrets: s.Secrets}
		if _, err := events.Encode(&c); err != nil {
			t.Errorf("%q can't be published: %v", text, err)
		}
		if len(s.Logins.People) == 0 && !problems.Cover("people.d/ann") || s.Logins.Provider == nil && !problems.Cover(LoginFile) {
			t.Errorf("%q is dropped silently", text)
		}
	})
}
