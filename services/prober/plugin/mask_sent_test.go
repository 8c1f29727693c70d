package plugin

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhatAnEditorSendsIsMasked(t *testing.T) {
	const web = events.WebPlugin
	for _, c := range []struct{ args, output, want string }{
		{web + "|--header=X-Shop: k7Qw2Zr9Lm4X", "unknown key k7Qw2Zr9Lm4X", "unknown key ***"},
		{web + "|--header=Authorization: Token k7Qw", "k7Qw is wrong", "*** is wrong"},
		{web + "|--header=Cookie: a=k7Qw; b=Zr9L", "k7Qw, Zr9L", "***, ***"},
		{web + `|--json={"user": "ann", "pin": 4711, "word": "a b c"}`, "pin 4711 of ann: a b c", "pin *** of ann: ***"},
		{web + "|--body=user=ann&word=k7%2FQw", "no k7/Qw", "no ***"},
		{web + "|--basic-auth=ann:k7Qw", "no k7Qw", "no ***"},
		{web + "|--url=https://shop/?token=k7Qw&page=1000&password=Zr9L", "k7Qw 1000 Zr9L", "*** 1000 ***"},
		{"http|-Sk|X-Shop: k7Qw|-P|<pin>Zr9L</pin>", "k7Qw Zr9L", "*** ***"},
		{`tcp|-s|AUTH k7Qw\r\n`, "-ERR k7Qw", "-ERR ***"},
		{web + "|--header=Accept: text/html|--header=X-Debug: 1|--assert=body contains Welcome", "1 text/html Welcome", "1 text/html Welcome"},
	} {
		args := strings.Split(c.args, "|")
		run, seen := events.Run{Plugin: args[0], Args: args[1:]}, Seen{Stdout: []byte(c.output)}
		if got := judgeMasked(seen, sent(run, true)).Output; got != c.output {
			t.Errorf("%s in a file: %s", c.args, got)
		}
		run = run.Restricted()
		run.Args = append([]string{"--allow-network=127.0.0.2/32"}, run.Args...)
		if got := judgeMasked(seen, sent(run, true)).Output; got != c.want {
			t.Errorf("%s: %s, want %s", c.args, got, c.want)
		}
	}
}

func TestAPasswordThatAPluginRepeatsIsMasked(t *testing.T) {
	run := events.Run{Plugin: "mongodb", Args: []string{"-u", "monitor", "-p", "Pear8Tree", "-P", "27017"}}
	seen := Seen{Stdout: []byte("no login with -u monitor -p Pear8Tree -P 27017")}
	if got := judgeMasked(seen, sent(run, false)).Output; got != "no login with -u monitor -p *** -P 27017" {
		t.Errorf("got %q", got)
	}
}

// What Shown hides of a header is gone from the output.
func FuzzSent(f *testing.F) {
	f.Add("k7Qw2Zr9")
	f.Add(`{"a": "***b", "c": 1234}`)
	f.Fuzz(func(t *testing.T, value string) {
		value = "k7Qw" + value + "Zr9L"
		run := events.Run{Plugin: events.WebPlugin, Args: []string{"--header=X-Shop: " + value}}.Restricted()
		if got := judgeMasked(Seen{Stdout: []byte(value)}, sent(run, true)).Output; strings.HasPrefix(got, "k7Qw") {
			t.Errorf("%q", got)
		}
	})
}
