package arch

import (
	"testing"
)

// reading returns a file of the mailer with one statement.
func reading(statement string) string {
	return src("mailer") + "\nimport ev \"" + Prefix + "pkg/events\"\n\nfunc f() {\n" + statement + "\n}\n"
}

func TestWhatReadsEnglish(t *testing.T) {
	t.Parallel()
	for statement, want := range map[string]int{
		`strings.Contains(s, "not sent")`:                        1,
		`strings.TrimPrefix(s, "by ")`:                           1,
		`bytes.Cut(b, []byte(name + " is away"))`:                1,
		`strings.HasPrefix(s, fmt.Sprintf("version %d", n))`:     1,
		`regexp.MustCompile("^the secret (.*)")`:                 1,
		`_ = s != "not sent"`:                                    1,
		`_ = sibling == s`:                                       1,
		`switch s { case "ok", ev.Dropped: }`:                    1,
		`slices.Contains([]string{"not sent"}, s)`:               1,
		`for _, w := range []string{"not sent"} { _ = s == w }`:  1,
		`strings.Contains(p.Text, name)`:                         1,
		`s := strings.ToLower(err.Error()); strings.Cut(s, ":")`: 1,
		`strings.HasPrefix(s, ErrFailed.Error())`:                1,
		`pattern.FindStringSubmatch(t.Reason)`:                   1,

		`fmt.Println("not sent")`:                0,
		`strings.Cut(address, "@")`:              0,
		`strings.ReplaceAll(s, "$x", "not one")`: 0,
		`strings.Split(p.Text, "\n")`:            0,
		`strings.TrimSuffix(p.Text, "; ")`:       0,
		`_ = p.Text == old.Text`:                 0,
		`_ = kind == "disk"`:                     0,
		`_ = kind == ev.Typed`:                   0,
		`why := "not sent"; _ = why == ""`:       0,
		`s := s + "x"; _ = s == t`:               0,
	} {
		tree := load(t, files{
			"pkg/events/x.go":           src("events") + "const (\nDropped = \"X\" + why\nwhy = \"too much\"\nTyped Kind = \"not sent\"\n)\n",
			"services/mailer/y.go":      src("mailer") + "const sibling = \"not sent\"\n",
			"services/mailer/x.go":      reading(statement),
			"services/mailer/x_test.go": reading(statement),
			"services/mailer/legacy.go": reading(statement),
		})
		if got := readsEnglish(tree); len(got) != want {
			t.Errorf("%s: found %v, want %d", statement, got, want)
		}
	}
}

// A reader needs a place on the list, and a place needs a reader.
func TestWhoMayRead(t *testing.T) {
	t.Parallel()
	tree := load(t, files{"services/mailer/x.go": reading(`_ = s == "not sent"`)})
	for place, want := range map[string]int{
		"services/mailer/x.go f": 0, "services/mailer/x.go": 0, "services/mailer": 0,
		"services/mailer/x.go g": 2, "services/mailer/gone.go": 2, "services": 2,
	} {
		tree.mayRead = map[string][]string{"a reason": {place}}
		if got := readsEnglish(tree); len(got) != want {
			t.Errorf("%s: found %v, want %d", place, got, want)
		}
	}
}
