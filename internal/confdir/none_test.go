package confdir

import (
	"fmt"
	"strings"
	"testing"
)

// withRecipients has each kind of file with the key recipients, and the lines that it needs besides.
var withRecipients = map[string]string{
	"hosts.d/lab/ping": "", "hosts.d/lab/web": "url: https://lab.test/\n", "hosts.d/lab/job": "expect: every 1h\n", "groups.d/all/ssh": "", "inbound.d/lab": "",
}

func TestRecipientsNone(t *testing.T) {
	t.Parallel()
	for _, value := range []string{"none", `"none"`, "[none]", "none # the lab", "\n  - none"} {
		files := map[string]string{"groups.d/all/hosts": "lab", "alert.d/ops@example.com": ""}
		for file, text := range withRecipients {
			files[file] = text + "recipients: " + value
		}
		s, problems := Read(tree(files), Defaults{})
		c := s.Catalog("a")
		if len(problems) > 0 || len(c.Checks) != 4 || !c.Inbound["lab"].NoRecipients {
			t.Fatalf("%q: %v, %d checks, %+v", value, problems, len(c.Checks), c.Inbound)
		}
		for check, d := range c.Checks {
			if !d.NoRecipients || len(c.RecipientsOf(check)) > 0 {
				t.Errorf("%q: %s has the recipients %q", value, check, c.RecipientsOf(check))
			}
		}
	}
}

// Only the exact word switches the notifications off. All that merely looks like it is a mistake, which leaves the old file in force.
func TestNearlyNone(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]string{
		"[none, ann@example.com]": "none means that nobody is wanted, but the list also names ann@example.com; remove none, or write only none",
		"[ann@example.com, none]": "but the list also names ann@example.com",
		"[none, none]":            "is named twice",
		"None":                    "None is no recipient; if nobody is wanted, write none in lower case",
		"off":                     "off is no recipient; if nobody is wanted, write none",
		"Nobody":                  "Nobody is no recipient; if nobody is wanted, write none",
		"[]":                      "the list is empty; remove the line, and alert.d decides; if nobody is wanted, write recipients: none",
		"":                        "has no value",
		"null":                    "has no value",
		`""`:                      "recipient",
	} {
		for file, text := range withRecipients {
			s, problems := Read(tree(map[string]string{file: text + "recipients: " + value, "groups.d/all/hosts": "lab"}), Defaults{})
			got := fmt.Sprint(problems.Err())
			if !strings.HasPrefix(got, file+":") || !strings.Contains(got, want) || len(s.Checks)+len(s.Inbound) > 0 {
				t.Errorf("%s with %q:\n got %s\nwant %s", file, value, got, want)
			}
		}
	}
}
