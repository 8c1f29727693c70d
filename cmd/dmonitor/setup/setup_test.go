package setup

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
)

func TestAddress(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		target, hostName string
		resolves         bool
		want             string // empty: refused
	}{
		{"root@Tokyo.example.com", "203.0.113.5", true, "tokyo.example.com:2929"},
		{"prod.tokyo", "203.0.113.5", false, "203.0.113.5:2929"},
		{"ann@tokyo:2222", "tokyo.example.com", true, "tokyo.example.com:2929"},
		{"ssh://ann@[2001:db8::1]:2222", "2001:db8::1", true, "[2001:db8::1]:2929"},
		{"localhost:2222=10.0.0.5:3000", "localhost", true, "10.0.0.5:3000"},
		{target: "-v"},
		{target: "-l@host"},
		{target: "two words"},
		{target: "host=a/b"},
	} {
		got := ""
		if m, err := parseTarget(c.target); err == nil && m.address(c.hostName, c.resolves) == nil {
			got = m.Address
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.target, got, c.want)
		}
	}
}

func TestReadView(t *testing.T) {
	t.Parallel()
	v := readView(answer{
		"nodes": "{}", "copies": `{"well": true, "copies": {"may_fail": 1, "have": 2, "want": 3}}`,
		"sources": `[{"name": "a", "kind": "node", "checks": 2, "recipients": 1, "files": 0, "no_files": "why"}]`,
	})
	if *v.Copies != (plan.Copies{MayFail: 1, Have: 2, Want: 3}) || v.Sources[0] != (plan.Source{Name: "a", Kind: "node", Checks: 2, Recipients: 1, NoFiles: "why"}) {
		t.Errorf("%+v, %+v", v.Copies, v.Sources)
	}
	if c, err := readCopies(answer{"copies": `{"well": true}`}); c != nil || err != nil {
		t.Errorf("an older release reports no copies: %v, %v", c, err)
	}
	if _, err := readCopies(answer{}); err == nil {
		t.Error("no answer must not look like an older release")
	}
}

func TestEditsKeepOtherLines(t *testing.T) {
	t.Parallel()
	for got, want := range map[string]string{
		withRemoved(withRemoved("a.test", []string{"c"}), []string{"b", "c"}):                             "a.test\n" + removedMark + " b c\n",
		withNodes("# ours\nA.test # rack 1\nb.test", []string{"a.test:2929", "c.test:3000"}):              "# ours\nA.test # rack 1\nc.test:3000\n",
		withVariables("#X=0\nX=1\nY=2\nX=3", []string{"X=4", "Z=5"}):                                      "#X=0\nX=4\nY=2\nZ=5\n",
		withMail("url: https://a\nsmtp_url: smtp://u@b\nsmtp_password: x\n", plan.Mail{URL: "smtp://c"}):  "url: https://a\nsmtp_url: \"smtp://c\"\n",
		withMail("smtp_password: x\n", plan.Mail{URL: "smtp://u@c", Login: true, Password: true}):         "smtp_password: \"{{secret.smtp}}\"\nsmtp_url: \"smtp://u@c\"\n",
		withMail("smtp_url: smtp://u@b\nsmtp_password: x\n", plan.Mail{From: "Monitoring <m@a.example>"}): "smtp_url: smtp://u@b\nsmtp_password: x\nmail_from: \"Monitoring <m@a.example>\"\n",
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// What a script gets arrives as it is, and is in no command line. The ssh and the sudo of this test run the command here.
func TestArgumentsTravelAsInput(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"ssh":  `echo "$@" >"${0%/*}/arguments"; echo "Welcome"; for last; do :; done; exec sh -c "$last"`,
		"id":   `echo 1000`,
		"sudo": `[ "$1" = -n ] && { echo "sudo: a password is required" >&2; exit 1; }; read -r p; [ "$p" = sesame ] && shift 3 && exec "$@"`,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+text+"\n"), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	m, _ := parseTarget("ann@tokyo")
	if _, err := m.run(t.Context(), "true"); err == nil || !strings.Contains(explain(err), "can't ask") {
		t.Errorf("without the password of sudo: %v", err)
	}
	m.sudo = "wrong"
	if err := m.trySudo(t.Context()); err == nil {
		t.Error("a wrong password was accepted")
	}
	m.sudo = "sesame"
	if err := m.trySudo(t.Context()); err != nil {
		t.Error(err)
	}
	if _, err := m.run(t.Context(), "exit 255"); err == nil || !strings.Contains(err.Error(), "connection to tokyo was lost") {
		t.Errorf("ssh ends without a word: %v", err)
	}
	var reported strings.Builder
	seen, _ := m.run(t.Context(), "env | grep DMONITOR | say environ")
	NoPerson.Report(&reported, strings.Fields(seen["environ"]))
	if _, err := m.run(t.Context(), `echo "$1nonsense" >&2; exit 2`, reported.String()); causeOf(err) != NoPerson || err.Error() != "nonsense" {
		t.Errorf("a command reports a cause: %#v", err)
	}
	const odd = "it's \"$HOME\" `a` $(b) \\n;\n*"
	a, err := m.send(t.Context(), strings.NewReader("a\x00file"), `printf %s "$1" | say argument; say input`, odd)
	if err != nil || a["argument"] != odd || a["input"] != "a\x00file" {
		t.Errorf("%q, %v", a, err)
	}
	line, _ := os.ReadFile(filepath.Join(dir, "arguments"))
	if text := string(line); !strings.HasSuffix(text, " -- ann@tokyo "+remoteCommand(true)+"\n") || strings.Contains(text, "sesame") || strings.Contains(text, "Host") {
		t.Errorf("ssh got %s", text)
	}
}

func TestVerdict(t *testing.T) {
	t.Parallel()
	works := &plan.View{Nodes: []plan.Peer{{Name: "a", Up: true, Member: true}}}
	for _, c := range []struct {
		before *plan.View
		now    []state
		want   string
	}{
		{works, []state{{}, {View: works}}, "the cluster works"},
		{works, []state{{}, {out: true}}, "setup can't tell"},
		{works, []state{{out: true}, {out: true}}, "no node answers"},
		{nil, []state{{out: true}, {out: true}}, ""},
	} {
		p := &plan.Plan{List: []string{"a", "b"}, Nodes: []*plan.Place{{Machine: &plan.Machine{View: c.before}}}}
		if got := verdict(p, c.now); !strings.HasPrefix(got, c.want) || c.want == "" && got != "" {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
