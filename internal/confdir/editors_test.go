package confdir

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestEditorsFile(t *testing.T) {
	run := events.Run{Plugin: "ssh"}.Restricted()
	for text, want := range map[string]string{
		"": "ssh",
		"\ufeffnetworks: [127.0.0.1, \"::1\", 127.1.2.3/16]\r\noptions: ca-file\r\n": "--allow-network=127.0.0.1/32 --allow-network=::1/128 --allow-network=127.1.0.0/16 --allow-option=ca-file ssh",

		"deny: [10.0.0.0/8, 192.0.2.1]": "--deny-network=10.0.0.0/8 --deny-network=192.0.2.1/32 ssh",

		"options: [proxy]\nnetworks: [localhost]": `editors.yaml:2: networks: "localhost": want an address or a network`,
		"options: [--ca-file]":                    `editors.yaml:1: options: "--ca-file": want one of auth-file,`,
		"network: [127.0.0.1]":                    `editors.yaml:1: unknown key "network"; did you mean networks?`,
	} {
		dir := fstest.MapFS{EditorsFile: {Data: []byte(text)}}
		allowed, _ := ReadEditors(dir)
		called, _ := allowed.Allow(run)
		got := strings.Join(called.Args, " ")
		if _, problems := Read(dir, Defaults{}); len(problems) > 0 && got == "ssh" { // With a mistake it allows nothing.
			got = problems[0].String()
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("%q: %s\nwant %s", text, got, want)
		}
	}
	// A mistake never lifts a denial.
	for text, want := range map[string]string{
		"deny: [10.0.0.0/8]\nnetworks: [10.1.0.0/16]\noptions: [x]": "--deny-network=10.0.0.0/8 ssh",
		"deny: [10.0.0.0/8, x]": "has a mistake", "denied: [10.0.0.0/8]": "has a mistake", "deny: [10.0.0.0/8": "has a mistake",
		strings.Repeat("#", MaxFile+1): "has a mistake",
	} {
		e, _ := ReadEditors(fstest.MapFS{EditorsFile: {Data: []byte(text)}})
		if called, err := e.Allow(run); !strings.Contains(fmt.Sprint(called.Args, err), want) {
			t.Errorf("%.50q: %q, %v", text, called.Args, err)
		}
	}
	allowed := Editors{Secrets: []string{"shop"}}
	if _, err := allowed.Allow(run.WithSecrets([]string{"shop"})); err != nil {
		t.Error(err)
	}
	if _, err := allowed.Allow(run.WithSecrets([]string{"db", "shop"})); err == nil {
		t.Error("a secret that isn't listed is allowed")
	}
}

// A file with a mistake allows nothing, and no file makes the arguments name another plugin.
func FuzzEditors(f *testing.F) {
	f.Add([]byte("networks: [127.0.0.1/8]\noptions: [proxy]\nsecrets: [shop]\n"))
	f.Add([]byte("networks: [127.0.0.1, x]\ndeny: [10.0.0.0/8]\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		e, problems := parseEditors(data)
		run, err := e.Allow(events.Run{Plugin: "ssh"}.Restricted())
		for _, arg := range run.Args[:len(run.Args)-1] {
			if err != nil || !strings.HasPrefix(arg, "--deny-") && (len(problems) > 0 || !strings.HasPrefix(arg, "--allow-")) {
				t.Fatalf("%q, %v, %v", run.Args, problems, err)
			}
		}
	})
}
