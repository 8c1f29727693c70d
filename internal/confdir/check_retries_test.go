package confdir

import (
	"reflect"
	"strings"
	"testing"
)

func TestRetriesInEveryKindOfFile(t *testing.T) {
	t.Parallel()
	for file, head := range map[string]string{"hosts.d/www/ping": "", "hosts.d/www/shop": "url: https://www.example.com/\n", "groups.d/web/ssh": ""} {
		for text, want := range map[string]*int{"": nil, "retries: 0": new(0), "retries: 5": new(5)} {
			s, problems := Read(withSenders(0o644, file, head+text, "groups.d/web/hosts", "www"), Defaults{})
			if len(problems) > 0 || len(s.Checks) != 1 || !reflect.DeepEqual(s.Checks[0].Retries, want) {
				t.Errorf("%s with %q: got %+v, %v", file, text, s.Checks, problems)
			}
		}
	}
}

func TestRetriesWithMistakes(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"retries: 6":                   `:1: retries: "6" is not a number from 0 to 5; write for example 2`,
		"retries: -1":                  `:1: retries: "-1" is not a number from 0 to 5`,
		"retries: off":                 "or 0 to try only once",
		"retries: [1, 2]":              ":1: retries: want one value",
		"retry: 2":                     `write for example "retries: 2"`,
		"expect: every 5m\nretries: 1": ":2: retries: a heartbeat check has none",
		"plugin: domain\nretries: 1":   ":2: retries: the plugin domain has none",
	} {
		_, problems := Read(withSenders(0o644, "hosts.d/www/ssh", text), Defaults{})
		if len(problems) != 1 || !strings.Contains(problems[0].String(), want) {
			t.Errorf("%q: got %v", text, problems)
		}
	}
}

func TestEveryCheckMayHaveZeroRetries(t *testing.T) {
	t.Parallel()
	files := withSenders(0o644, "hosts.d/www/domain", "retries: 0", "hosts.d/www/backup", "expect: every 5m\nretries: 0")
	if _, problems := Read(files, Defaults{}); len(problems) > 0 {
		t.Error(problems)
	}
}
