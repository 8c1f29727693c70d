package plugins

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/plugins/frames"
)

// In a line, an underscore is a space.
func TestOnlyAHarmlessCheckIsRepeated(t *testing.T) {
	t.Parallel()
	const web = "dmonitor-web --url=https://shop.example "
	for line, want := range map[string]bool{
		"http": true, "https -u /up -s fine -j HEAD -f follow": true, "http -k Accept:_text/plain": true, "tcp -p 7 -e hi": true, "ssh": true,
		"smtp --starttls": true, "imaps": true, "cert": true, "websocket -e tick": true, "mqtt --topic a": true, "redis": true,
		web: true, web + "--assert=status_==_200 --method=head": true, web + "--step=GET_/a --step=HEAD_/b": true,

		"http -P a=1": false, "http -j GET --post a=1": false, "http -j DELETE": false, "https --login-file /a": false,
		"https --login-secret a": false, "https -J /a -K /b": false, "http -k Accept:_a -k X-Key:_b": false, "tcp -p 7 -s hi": false,
		"websocket -s hi": false, "websocket -k Cookie:_a=b": false, "mqtt --client-id pump": false, "smtp -r ann@example.com": false,
		"redis --login-file /a": false, "ldap -b dc=a -f (uid=a)": false, "mysql": false, "postgres": false,
		web + "--method=POST": false, web + "--body=a": false, web + "--step=GET_/a --step=POST_/b": false,
		web + "--basic-auth=ann:{{secret.a}}": false, web + "--step=GET_/a?key={{secret.a}}": false, web + "--header=X-Key:_b": false,
	} {
		args := strings.Fields(line)
		for i := range args {
			args[i] = strings.ReplaceAll(args[i], "_", " ")
		}
		p, _ := find(args[0])
		c := newCall(p, func(name string) string { return map[string]string{"DMONITOR_HOST": "shop.example"}[name] }, nil)
		p.open(c)
		if err := c.parse(args[1:]); err != nil {
			t.Errorf("%s: %v", line, err)
		} else if got := c.onlyReads(args[1:]); got != want {
			t.Errorf("%s: harmless is %v", line, got)
		}
	}
}

func TestWhatIsNewIsNotRepeated(t *testing.T) {
	t.Parallel()
	known := newCall(plugin{name: "check_tcp"}, nil, nil)
	known.flags.Bool("new", false, "")
	if err := known.flags.Set("new", "true"); err != nil || known.onlyReads(nil) {
		t.Errorf("a new option is repeated, or: %v", err)
	}
	if newCall(plugin{name: "check_new"}, nil, nil).onlyReads(nil) {
		t.Error("a new plugin is repeated")
	}
}

func TestTheEvidenceSaysWhetherToRepeat(t *testing.T) {
	t.Parallel()
	port := farm(t)
	names := addressBook{"two.example": "127.0.0.3 127.0.0.1", "one.example": "127.0.0.3", "good.example": "127.0.0.1 127.0.0.2"}
	const editor = "dmonitor-restricted --allow-network=127.0.0.0/8 "
	env := func(name string) string {
		return map[string]string{frames.EvidenceVariable: "1", "DMONITOR_TIMEOUT": "60"}[name]
	}
	// On a busy machine the second address may connect first. With -s absent, the check fails there, too.
	for line, want := range map[string]bool{
		"http two.example -s absent": true, editor + "http two.example -s absent": true,
		"http two.example -s absent -P a=1": false, "http one.example": false, "http good.example": false, "http two.example --each-address": false,
		editor + "--deny-network=127.0.0.1/32 http two.example": false,
	} {
		var out strings.Builder
		args := strings.Fields(line + " -p " + port)
		run(t.Context(), args[0], args[1:], env, names).print(&out)
		evidence, _ := frames.CutEvidence([]byte(out.String()))
		if _, got := frames.CutRepeatable(evidence); got != want {
			t.Errorf("%s: %q", line, out.String())
		}
	}
}

func TestNoRepeatForAnAddressWithoutARoute(t *testing.T) {
	t.Parallel()
	failed, unrouted := netip.MustParseAddr("127.0.0.3"), netip.MustParseAddr("fe80::1") // It lacks its zone. Nothing is sent.
	e := &evidence{named: []netip.Addr{failed, unrouted}}
	e.addr = failed
	if new(call).canTryMore(e) {
		t.Error("it would be repeated at the failed address alone")
	}
}
