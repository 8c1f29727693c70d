package confdir

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var personKeys = []string{"role", "hosts", "login", "group", "notify", "away", "zone"}

// PersonFile returns the file of a person.
func PersonFile(name string) string { return PeopleDir + "/" + name }

// People returns the files in people.d, and reads no other file.
func People(fsys fs.FS) ([]events.Person, Problems) {
	r := &reader{fsys: fsys}
	r.people()
	return r.snapshot.Logins.People, r.problems
}

func (r *reader) people() {
	if !r.isDir(PeopleDir, true) {
		return
	}
	for _, name := range r.list(PeopleDir) {
		file := path.Join(PeopleDir, name)
		if err := events.ValidateCredential(events.CredentialOperator, name); err != nil {
			r.report(file, quoted(name)+" is no name of a person", "name the file with lower-case letters, digits and -, such as ann; an address belongs inside, after login:")
			continue
		}
		if len(r.snapshot.Logins.People) == events.MaxPeople {
			r.report(PeopleDir, fmt.Sprintf("has more than %d files", events.MaxPeople), "one file with group: stands for many people")
			return
		}
		data, edited, ok := r.read(file)
		if !ok {
			continue
		}
		p, problems := parsePerson(data, name, r.defaults.Zone, edited)
		r.problems = append(r.problems, problems...)
		if len(problems) == 0 {
			r.snapshot.Logins.People = append(r.snapshot.Logins.People, p)
		}
	}
}

// parsePerson reads a file in people.d. An empty file is a viewer. If there is a problem, the caller ignores the file. Zone is the
// node's time zone.
func parsePerson(data []byte, name, zone string, edited time.Time) (events.Person, Problems) {
	l := &lines{file: PersonFile(name), zone: zone}
	p := events.Person{Name: name, Role: events.Viewer, Edited: edited}
	hostsAt, fields := 0, l.fields(data, personKeys)
	for _, f := range fields {
		switch f.key {
		case "role":
			p.Role = oneWord(l, f, events.PersonRoles)
			p.NamedViewer = p.Role == events.Viewer
		case "hosts":
			hostsAt = f.line
			p.Hosts = l.names(f, events.MaxList, "the person may change every host", func(s string) error {
				if err := validGlob(s); err != nil {
					return err
				}
				if strings.Contains(s, ",") {
					return fmt.Errorf("%s: a list needs brackets: [db1, db2]", quoted(s))
				}
				return events.ValidatePattern(s)
			})
		case "login":
			p.Login = l.word(f)
			if user, domain, _ := strings.Cut(p.Login, "@"); p.Login != "" && (user == "" || domain == "" || strings.ContainsAny(p.Login, " <>*,")) {
				l.report(f.line, "login: "+quoted(p.Login)+" is no mail address", "write the one address that the identity provider has, such as ann@example.com; for many people use group:")
			}
		case "group":
			p.Group = l.word(f)
		}
		if (f.key == "login" || f.key == "group") && p.Login != "" && p.Group != "" {
			l.report(f.line, "login and group in one file", "keep one of the two; a group gets a file of its own")
		}
	}
	l.onCall(&p, fields)
	if p.Role == events.Admin && len(p.Hosts) > 0 {
		l.report(hostsAt, "hosts: an admin can't be limited, because she can apply any file", "remove hosts, or write role: editor")
	}
	if err := p.Validate(); err != nil && len(l.problems) == 0 {
		l.report(0, err.Error(), "")
	}
	return p, l.problems
}

// mostWord is the longest value of word, in bytes.
const mostWord = 250

// word reads a short text on one line.
func (l *lines) word(f field) string {
	s, ok := l.one(f)
	switch {
	case !ok:
	case strings.TrimSpace(s.text) == "":
		l.report(s.line, f.key+": is empty", "write a value, or remove the line")
	case len(s.text) > mostWord || strings.ContainsFunc(s.text, unicode.IsControl) || events.CleanText(s.text, mostWord) != s.text:
		l.report(s.line, f.key+": is not one short line", fmt.Sprintf("write at most %d bytes, without control characters", mostWord))
	default:
		return s.text
	}
	return ""
}

// keepLogins is Keep for people.d and login.yaml. The secrets of fresh must be in s.
func (s *Snapshot) keepLogins(old, fresh Snapshot, problems Problems) {
	s.Logins = events.Logins{People: slices.Clone(fresh.Logins.People), Provider: fresh.Logins.Provider}
	for _, was := range old.Logins.People {
		if _, there := fresh.Logins.Person(was.Name); !there && problems.Cover(PersonFile(was.Name)) && len(s.Logins.People) < events.MaxPeople {
			s.Logins.People = append(s.Logins.People, was)
		}
	}
	slices.SortFunc(s.Logins.People, func(a, b events.Person) int { return strings.Compare(a.Name, b.Name) })
	if fresh.Logins.Provider == nil && problems.Cover(LoginFile) {
		s.Logins.Provider = old.Logins.Provider
	}
}

// people lists what in people.d can never work.
func (f *flaws) people() {
	logins := map[string]string{}
	for _, p := range f.catalog.Logins.People {
		file := PersonFile(p.Name)
		for _, h := range p.Hosts {
			if group := events.GroupOf(h); group != "" && len(f.catalog.Groups[group]) == 0 {
				f.report(file, "hosts: there is no group "+h+" with hosts", f.otherGroup(group))
			}
		}
		if p.Login+p.Group != "" && f.catalog.Logins.Provider == nil {
			f.report(file, "login and group are for single sign-on, and no node has "+LoginFile, "create "+LoginFile+", or use: dmonitor login NAME")
		}
		if address := strings.ToLower(p.Login); logins[address] != "" {
			f.report(file, fmt.Sprintf("login: %s is also in %s, which counts", p.Login, PersonFile(logins[address])), "keep one of the two")
		} else if address != "" {
			logins[address] = p.Name
		}
	}
	byGroup := func(p events.Person) bool { return p.Group != "" }
	if f.catalog.Logins.Provider != nil && len(logins) == 0 && !slices.ContainsFunc(f.catalog.Logins.People, byGroup) {
		f.report(LoginFile, "nobody can log in by single sign-on", "write login: ann@example.com or group: ops into a file in "+PeopleDir)
	}
}
