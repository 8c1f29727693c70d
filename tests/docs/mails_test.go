package docs

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const (
	mailsPage = "../../docs/reference/mails.md"
	mailsDir  = "../../internal/mail/letter/testdata"
)

// The mail on the page is one that the mailer writes. The test is not parallel, because it may write the page.
func TestMailOfTheDocs(t *testing.T) {
	data, err := os.ReadFile(mailsPage)
	if err != nil {
		t.Fatal(err)
	}
	mails := 0
	fresh := block.ReplaceAllStringFunc(string(data), func(s string) string {
		m := block.FindStringSubmatch(s)
		if m[1] != "mail" {
			return s
		}
		mails++
		golden, err := os.ReadFile(filepath.Join(mailsDir, m[2]+".txt"))
		if err != nil {
			t.Fatal(err)
		}
		head, rest, _ := strings.Cut(string(golden), "--- text ---\n")
		text, _, _ := strings.Cut(rest, "\n--- html ---")
		want := subject(head) + "\n\n" + strings.TrimSpace(text) + "\n"
		if m[3] != want && !*update {
			t.Errorf("the page has\n%s\nwant (go test -update)\n%s", m[3], want)
		}
		return strings.TrimSuffix(s, m[3]+"```\n") + want + "```\n"
	})
	if mails == 0 {
		t.Errorf("no mail is on the page")
	}
	if *update && !t.Failed() {
		if err := os.WriteFile(mailsPage, []byte(fresh), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// The subjects on the page are those of real mails.
func TestSubjectsOfTheDocs(t *testing.T) {
	t.Parallel()
	data, err := os.ReadFile(mailsPage)
	if err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(mailsDir, "*.txt"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no mails: %v", err)
	}
	var subjects []string
	for _, file := range files {
		golden, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		subjects = append(subjects, subject(string(golden)))
	}
	seen := 0
	_, table, _ := strings.Cut(string(data), "## What do the subjects mean?")
	table, _, _ = strings.Cut(table, "\n## ")
	for line := range strings.Lines(table) {
		cell, ok := strings.CutPrefix(line, "| `")
		if !ok {
			continue
		}
		seen++
		cell, _, _ = strings.Cut(cell, "`")
		want := strings.TrimPrefix(cell, "…")
		if !slices.ContainsFunc(subjects, func(s string) bool { return "Subject: "+cell == s || want != cell && strings.HasSuffix(s, want) }) {
			t.Errorf("no mail has the subject %q", cell)
		}
	}
	if seen < 10 {
		t.Errorf("%d subjects were read", seen)
	}
}

// subject returns the line with the subject.
func subject(mail string) string {
	for line := range strings.Lines(mail) {
		if strings.HasPrefix(line, "Subject: ") {
			return strings.TrimSpace(line)
		}
	}
	return ""
}

// The README shows the beginning of that mail.
func TestMailOfTheReadme(t *testing.T) {
	t.Parallel()
	pages := files(t, `^(README|docs/reference/mails)\.md$`)
	_, rest, found := strings.Cut(pages["README.md"], "```\nSubject: ")
	shown, _, _ := strings.Cut(rest, "```")
	if !found || !strings.Contains(pages["docs/reference/mails.md"], shown) {
		t.Errorf("the mailer writes no mail that begins with %q", shown)
	}
}
