package program

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
)

var notification = events.Notification{
	V: events.NotificationVersion, ID: "n1", Kind: "opened", Host: "www.example.com", Test: "ssh", State: "DOWN",
	Title: "DOWN ssh on www.example.com", Text: strings.Repeat("long ", 50_000), Recipient: "pager/ops",
}

var secret = events.ChannelSettings{URL: "https://pager.example.com/s3cret", Values: map[string]string{"api-key": "0123456789", "priority": "5"}}

// put writes a program, and returns the folder's programs.
func put(t *testing.T, script string, mode os.FileMode) (*Programs, string) {
	t.Helper()
	dir := t.TempDir()
	path := filepath.Join(dir, Prefix+"pager")
	if err := os.WriteFile(path, []byte(script), mode); err != nil {
		t.Fatal(err)
	}
	return New(Options{Dirs: []string{filepath.Join(dir, "none"), dir}, Limits: child.DefaultLimits(0, 0), Timeout: testrun.Patience()}), path
}

// TestExitCodes: the exit code says whether the notification was delivered, and whether to try again.
func TestExitCodes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ rule, script, reference, text string }{
		{"0 is delivered, and the first line is the reference", "#!/bin/sh\ncat >/dev/null\necho ' ticket 7 '\necho more\n", "ticket 7", ""},
		{"a program need not read its input", "#!/bin/sh\necho 8\n", "8", ""},
		{"it may close it", "#!/bin/sh\nexec <&-\nsleep 0.1\necho 9\n", "9", ""},
		{"75 asks to try again", "#!/bin/sh\necho busy >&2\nexit 75\n", "", "temporary: notify_pager asks to try again later: busy"},
		{"65 is final", "#!/bin/sh\necho 'no such room' >&2\nexit 65\n", "", "refused: notify_pager refuses the notification: no such room"},
		{"anything else is reported with its last words", "#!/bin/sh\necho 'one\ntwo\n' >&2\nexit 3\n", "", "misconfigured: notify_pager failed with exit code 3: two"},
		{"so is a signal", "#!/bin/sh\nkill -TERM $$\n", "", "misconfigured: notify_pager ended unexpectedly: signal: terminated"},
		{"and a missing interpreter", "#!/no/such\n", "", `misconfigured: could not start FILE: its interpreter "/no/such" was not found`},
		{"secrets are hidden", "#!/bin/sh\necho \"can't reach $DMONITOR_URL with $DMONITOR_SETTING_API_KEY\" >&2\nexit 1\n", "", "misconfigured: notify_pager failed with exit code 1: can't reach [hidden] with [hidden]"},
		{"so is a part of the address", "#!/bin/sh\necho 'Max retries exceeded with url: /s3cret (Caused by NewConnectionError)' >&2\nexit 1\n", "", "misconfigured: notify_pager failed with exit code 1: Max retries exceeded with url: [hidden] (Caused by NewConnectionError)"},
		{"odd output becomes text", "#!/bin/sh\nprintf '\\033[2J\\377x\\n'\n", "\ufffd[2J\ufffdx", ""},
	} {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			p, path := put(t, c.script, 0o755)
			reference, f := p.Send(t.Context(), path, secret, notification)
			text := ""
			if f != nil {
				text = f.Fault.String() + ": " + strings.ReplaceAll(f.Text, path, "FILE")
			}
			if reference != c.reference || text != c.text {
				t.Errorf("reference %q, failure %q; want %q, %q", reference, text, c.reference, c.text)
			}
		})
	}
}

// TestInput: a program gets the notification as JSON, and only the promised variables.
func TestInput(t *testing.T) {
	t.Setenv("SSL_CERT_FILE", "/etc/ours.pem")
	t.Setenv("SSL_CERT_DIR", "")
	p, path := put(t, "#!/bin/sh\ncat >\"$0.json\"\n/usr/bin/env >\"$0.env\"\n", 0o755)
	if _, f := p.Send(t.Context(), path, secret, notification); f != nil {
		t.Fatal(f)
	}
	read := func(name string) string {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	var got events.Notification
	if err := json.Unmarshal([]byte(read(path+".json")), &got); err != nil || got.Text != notification.Text || got.ID != "n1" {
		t.Errorf("%v: %d bytes of text with id %q", err, len(got.Text), got.ID)
	}
	var names []string
	for line := range strings.Lines(read(path + ".env")) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		if want := map[string]string{
			"DMONITOR_HOST": "www.example.com", "DMONITOR_TEST": "ssh", "DMONITOR_STATE": "DOWN", "DMONITOR_RECIPIENT": "pager/ops", "DMONITOR_URL": secret.URL,
			"DMONITOR_SETTING_API_KEY": "0123456789", "DMONITOR_SETTING_PRIORITY": "5", "LANG": "C.UTF-8", "PATH": os.Getenv("PATH"),
			"SSL_CERT_FILE": "/etc/ours.pem",
		}[name]; want != "" {
			names = append(names, name)
			if value != want {
				t.Errorf("%s is %q", name, value)
			}
		} else if name != "PWD" && name != "_" && name != "SHLVL" && name != "OLDPWD" { // The shell adds these.
			t.Errorf("there is %q", line)
		}
	}
	if len(names) != 10 {
		t.Errorf("only %q", names)
	}
}

// TestFind: a file that can't be run is reported, and hides no program in a later folder.
func TestFind(t *testing.T) {
	t.Parallel()
	p, path := put(t, "", 0o755)
	if got, err := p.Find("pager"); got != path || err != nil {
		t.Errorf("%q, %v", got, err)
	}
	if got, err := p.Find("other"); got != "" || err != nil {
		t.Errorf("none: %q, %v", got, err)
	}
	if _, err := p.Find("../pager"); err == nil {
		t.Error("a name may leave the folder")
	}
	if err := os.Chmod(path, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := p.Find("pager"); err == nil || !strings.Contains(err.Error(), "not executable") {
		t.Errorf("without the right to execute it: %v", err)
	}
}

// TestNothingRemains: whatever a program leaves behind ends with it, and doesn't delay the result.
func TestNothingRemains(t *testing.T) {
	testrun.Long(t, "needs setsid")
	t.Parallel()
	for name, c := range map[string]struct{ script, reference string }{
		"children that hold the output":   {"#!/bin/sh\nsleep 3600 & echo $! >\"$0.pid\"\necho 1\n", "1"},
		"children in a session of theirs": {"#!/bin/sh\nsetsid sh -c 'echo $$ >\"$0.pid\"; exec sleep 3600' \"$0\" &\nuntil [ -s \"$0.pid\" ]; do sleep 0.01; done\necho 2\n", "2"},
		"a program that hangs":            {"#!/bin/sh\ntrap '' TERM\necho $$ >\"$0.pid\"\nsleep 3600\n", ""},
		"a flood of output":               {"#!/bin/sh\necho $$ >\"$0.pid\"\nexec cat /dev/zero\n", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, path := put(t, c.script, 0o755)
			if c.reference == "" {
				p.timeout = time.Second
			}
			began := time.Now()
			reference, f := p.Send(t.Context(), path, secret, notification)
			if reference != c.reference || (f == nil) != (c.reference != "") || f != nil && (f.Fault != channels.Temporary || !strings.Contains(f.Text, "did not end within 1s")) {
				t.Errorf("%q, %v", reference, f)
			}
			if took := time.Since(began); took > 15*time.Second {
				t.Errorf("it took %v", took)
			}
			text, err := os.ReadFile(path + ".pid")
			if err != nil {
				t.Fatal(err)
			}
			pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
			if err != nil {
				t.Fatal(err)
			}
			testkit.Eventually(t, "its processes are gone", func() bool { return syscall.Kill(pid, 0) != nil })
		})
	}
}
