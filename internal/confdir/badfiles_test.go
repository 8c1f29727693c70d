package confdir

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const wrongFile = "check/wrong-file"

// badFiles has a file for every rule, and what is said about it. The file stands in testdata under its name here; the
// messages call it by its last element.
var badFiles = map[string]string{
	"check/agree-range":          `agree-range:1: agree: "65" is not a number of sites; write 1 to 64`,
	"check/agree-word":           `agree-word:1: agree: "two" is not a number of sites; write 1 to 64`,
	"check/alias":                `alias:1: note: a value that starts with * is an alias in YAML; put it in quotes: "*..."`,
	"check/anchor":               `anchor:1: note: a value that starts with & is an anchor in YAML; put it in quotes: "&..."`,
	"check/args-empty":           `args-empty:1: args: the list is empty; remove the line, and the plugin is called with the host alone`,
	"check/args-long":            `args-long:3: args: "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx…" has 4097 bytes; at most 4096 are allowed`,
	"check/args-many":            `args-many:1: args: 65 of them; at most 64 are allowed`,
	"check/args-nul":             `args-nul:1: args: "a\x00b" holds a NUL; no program can be called with that`,
	"check/args-null":            `args-null:1: args: the list has an empty entry; remove it, or write "" or "null" in quotes`,
	"check/args-text":            `args-text:1: args: want a list; write [-p, 2222, www.example.com]`,
	"check/colon-in-note":        `colon-in-note:2: not YAML: mapping value is not allowed in this context; check brackets and indentation; a value with ': ' in it has to be in quotes`,
	"check/control-character":    `control-character:2: contains bytes that are not text; write it as UTF-8 without control characters`,
	"check/directive":            `directive:1: more than one document; remove the lines that start with --- or %`,
	"check/further-keys":         `further-keys:3: note: want a value or a list of values, not further keys; see the indentation; put a value with ': ' in quotes`,
	"check/interval-list":        `interval-list:1: interval: want one value, not a list; write interval: value`,
	"check/interval-no-duration": `interval-no-duration:3: interval: "5 parsecs" is not a duration; write for example 30s or 5m`,
	"check/interval-no-unit":     `interval-no-unit:1: interval: "30" has no unit; write for example 30s or 5m`,
	"check/interval-range":       `interval-range:1: interval: "1ms" is out of range; write 100ms to 24h`,
	"check/key-twice":            `key-twice:3: "interval" stands on line 1 already; keep one of the two`,
	"check/list-in-list":         `list-in-list:3: args: a list in a list; write [value, value]`,
	"check/list-of-keys":         `list-of-keys:1: want lines of the form key: value; keys are ` + strings.Join(checkKeys, ", "),
	"check/merge":                `merge:2: unknown key "<<"; keys are ` + strings.Join(checkKeys, ", "),
	"check/no-value":             `no-value:2: agree: has no value; write one, or remove the line`,
	"check/nodes-empty":          `nodes-empty:1: nodes: the list is empty; remove the line, and every node runs the check`,
	"check/nodes-name":           `nodes-name:1: nodes: node name "Paris": 'P' is not allowed; use lower-case letters, digits and -`,
	"check/sites-too-few":        `sites-too-few:2: sites: 2 run the check, but 3 have to agree; write a higher number, or lower agree`,
	"check/sites-word":           `sites-word:1: sites: "all" is not a number of sites; write 1 to 256`,
	"check/nodes-too-few":        `nodes-too-few:2: nodes: 1 can run the check, but 2 sites have to agree; name more nodes, or lower agree`,
	"check/nodes-twice":          `nodes-twice:1: nodes: "a" is named twice; remove one of the two`,
	"check/not-keys":             `not-keys:1: want lines of the form key: value; keys are ` + strings.Join(checkKeys, ", "),
	"check/not-utf8":             `not-utf8:3: contains bytes that are not text; write it as UTF-8 without control characters`,
	"check/note-direction":       `note-direction:1: note: holds control characters, or marks that turn the direction of writing; remove them`,
	"check/note-list":            `note-list:1: note: want one value, not a list; write note: value`,
	"check/note-long":            `note-long:1: note: 8999 bytes; at most 8192 are allowed`,
	"check/plugin-name":          `plugin-name:1: plugin name "/usr/lib/check_ssh": '/' is not allowed; use lower-case letters, digits and - _; write the name only, for example ssh for check_ssh`,
	"check/plugin-prefix":        `plugin-prefix:1: plugin: the check_ of "check_ssh" is put in front by dmonitor; write ssh`,
	"check/recipients-address":   `recipients-address:3: recipients: recipient "Bob <bob@example.com>": want a bare address, such as ops@example.com`,
	"check/several": `several:1: unknown key "intervall"; did you mean interval?
several:2: timeout: "soon" is not a duration; write for example 5s or 500ms
several:3: agree: "0" is not a number of sites; write 1 to 64
several:4: nodes: the list is empty; remove the line, and every node runs the check`,
	"check/syntax":                      `syntax:3: not YAML: ',' or ']' must be specified; check brackets and indentation; a value with ': ' in it has to be in quotes`,
	"check/tag":                         `tag:1: note: a value that starts with ! is a tag in YAML; put it in quotes: "!..."`,
	"check/timeout-longer":              `timeout-longer:2: timeout: 1m30s is longer than the interval, 30s; use a shorter timeout or a longer interval`,
	"check/timeout-longer-than-default": `timeout-longer-than-default:1: timeout: 2m is longer than the interval, 1m; use a shorter timeout or a longer interval`,
	"check/timeout-no-duration":         `timeout-no-duration:1: timeout: "soon" is not a duration; write for example 5s or 500ms`,
	"check/timeout-range":               `timeout-range:1: timeout: "11m" is out of range; write 10ms to 10m`,
	"check/too-deep":                    `too-deep:2: nested deeper than any setting needs; want lines of the form key: value, or key: [value, value]`,
	"check/too-many-values":             `too-many-values:2001: has more values than any file of settings needs; want lines of the form key: value, or key: [value, value]`,
	"check/two-documents":               `two-documents:3: more than one document; remove the lines that start with --- or %`,
	"check/remind":                      `remind:1: remind: "sometimes" is not a duration; write for example 4h or off`,
	"check/unknown-key": `unknown-key:2: unknown key "intervall"; did you mean interval?
unknown-key:3: unknown key "colour"; keys are ` + strings.Join(checkKeys, ", "),
	"host/address":        `address:2: address: host name "https://www.example.com": '/' is not allowed; use letters, digits and . - : _; write for example 192.0.2.7`,
	"host/address-list":   `address-list:1: address: want one value, not a list; write address: value`,
	"host/note-direction": `note-direction:1: note: holds control characters, or marks that turn the direction of writing; remove them`,
	"host/parents-empty":  `parents-empty:1: parents: the list is empty; remove the line, and nothing is known to be in front of the host`,
	"host/parents-itself": `parents-itself:1: parents: "www.example.com" is the host itself`,
	"host/parents-test":   `parents-test:2: parents: test name "Ping": 'P' is not allowed; use lower-case letters, digits and - _`,
	"host/parents-twice":  `parents-twice:1: parents: "gw" is named twice; remove one of the two`,
	"host/runbook":        `runbook:2: runbook "wiki/www": want a URL that begins with http:// or https://`,
	"host/unknown-key": `unknown-key:1: unknown key "addrss"; did you mean address?
unknown-key:2: unknown key "parent"; did you mean parents?
unknown-key:3: unknown key "foo"; keys are address, parents, note, runbook`,
	"oncall/empty": `empty: nobody is ever on call; write for example weekly from 2026-11-02 09:00 Europe/Berlin  ann@example.com, bob@example.com`,
	"oncall/mistakes": `mistakes:1: names nobody; write names of people, mail addresses or CHANNEL/NAME, with commas between them
mistakes:2: doesn't say when the first turn begins; write for example weekly from 2026-11-02 09:00 Europe/Berlin  ann@example.com, bob@example.com
mistakes:3: doesn't say when the first turn begins; write for example weekly from 2026-11-02 09:00 Europe/Berlin  ann@example.com, bob@example.com
mistakes:4: "every 2 months" is not the length of a turn; write whole hours, days or weeks, as in every 2 weeks from 2026-11-02 09:00
mistakes:5: "ann@example.com bob@example.com" is not one name; write names of people, mail addresses or CHANNEL/NAME, with commas between them
mistakes:6: recipient "ann.example.com": want an address such as ops@example.com, or CHANNEL/NAME such as slack/ops
mistakes:7: has a comma without a name; write names of people, mail addresses or CHANNEL/NAME, with commas between them
mistakes:8: "rota/others" is a rota; name the people in it
mistakes:9: doesn't say when the window ends; write for example 02:00 to 04:00, or 02:00 for 2h
mistakes:10: "Berlin" is not the whole name of a time zone; write Europe/Berlin
mistakes:11: doesn't say at which time of day the turns change; write for example from 2026-11-02 09:00
mistakes:12: 2026-11-03 is a Tuesday; correct the date or the day`,
	"recipient/times": `times:1: when: "or later" is too much; write for example mon-fri 08:00 to 18:00 Europe/Berlin
times:1: when: "nights" doesn't say which hours; write for example mon-fri 09:00 to 17:00, or daily 22:00 to 06:00
times:2: after: "15" has no unit; write for example 15m
times:3: warnings: "weekly" is not known; write now, daily, off, or hours such as mon-fri 08:00 to 18:00 Europe/Berlin
times:4: reports: "daily" is not known; write monthly
times:5: turn_reminder: "1 month" is not a duration; write for example 24h`,
	"check/target-fraction": `target-fraction:1: target: "0.999" is not an availability; write for example 99.9%`,
	"recipient/group":       `group:1: a value that starts with @ needs quotes in YAML; write "@..."`,
	"channel/group":         `group:1: a value that starts with @ needs quotes in YAML; write "@..."`,
	"recipient/group-list":  `group-list:2: a value that starts with @ needs quotes in YAML; write "@..."`,
	"recipient/range":       `range:1: when: "8-18" is not a time of day; write for example 08:00 to 18:00`,
	"check/target":          `target:1: target: "999" is not an availability; write for example 99.9%`,
	"maintenance/begins": `begins:1: doesn't say when the window begins; write a time of day such as 02:00
begins:2: "2h" is not a time of day; write for example 02:00
begins:3: "24:00" is not a time of day; write for example 02:00
begins:4: "for" is not a time of day; write for example 02:00
begins:5: doesn't say when the window begins; write a time of day such as 02:00`,
	"maintenance/date": `date:1: "2026-13-24" is not a date; write for example 2026-12-24 22:00 to 02:00
date:4: "24.12.2026" is not a date; write for example 2026-12-24 22:00 to 02:00
date:5: "12/24/2026" is not a date; write for example 2026-12-24 22:00 to 02:00`,
	"maintenance/day": `day:1: "mo" is neither a date nor days of the week; write for example 2026-12-24, daily, sun, mon-fri or mon,thu
day:2: "mon-" is neither a date nor days of the week; write for example 2026-12-24, daily, sun, mon-fri or mon,thu
day:3: "wd" is not a time of day; write for example 02:00
day:4: "22:00" is neither a date nor days of the week; write for example 2026-12-24, daily, sun, mon-fri or mon,thu
day:5: "tomorrow" is neither a date nor days of the week; write for example 2026-12-24, daily, sun, mon-fri or mon,thu`,
	"maintenance/ends": `ends:1: doesn't say when the window ends; write for example 02:00 to 04:00, or 02:00 for 2h
ends:2: doesn't say when the window ends; write for example 02:00 to 04:00, or 02:00 for 2h
ends:3: doesn't say when the window ends; write for example 02:00 to 04:00, or 02:00 for 2h
ends:4: doesn't say when the window ends; write a time of day such as 02:00
ends:5: "4" is not a time of day; write for example 02:00
ends:6: "mo" is not a time of day; write for example 02:00
ends:7: the window ends before it begins; write for example 2026-12-24 22:00 to 02:00`,
	"maintenance/length": `length:1: "10" has no unit; write for example 30m or 2h
length:2: doesn't say how long the window is; write for example 30m or 2h
length:3: the window is 30s long; write 1m to 168h
length:4: the window is 200h long; write 1m to 168h
length:5: the window is 365 days long; at most 31 are allowed
length:6: the window is 42 days long; at most 31 are allowed`,
	"maintenance/not-text":         `not-text:2: contains bytes that are not text; write it as UTF-8 without control characters`,
	"maintenance/reason-direction": `reason-direction:1: the reason holds marks that turn the direction of writing; remove them`,
	"maintenance/reason-long":      `reason-long:1: the reason has 1025 bytes; at most 1024 are allowed`,
	"maintenance/too-many":         `too-many:66: more than 64 windows; remove those that are over`,
	"maintenance/zone": `zone:1: "Europe/Berln" is not a time zone that every node knows; write for example Europe/Berlin or UTC
zone:2: "CET" is not a time zone that every node knows; write for example Europe/Berlin or UTC
zone:3: "+01:00" is not a time zone that every node knows; write for example Europe/Berlin or UTC
zone:4: "UTC+1" is not a time zone that every node knows; write for example Europe/Berlin or UTC
zone:5: "cet" is not a time zone that every node knows; write for example Europe/Berlin or UTC
zone:6: "-0500" is not a time zone that every node knows; write for example Europe/Berlin or UTC
zone:7: "US/Estern" is not a time zone that every node knows; write for example Europe/Berlin or UTC
zone:8: "Berlin" may be a time zone or the reason; write Europe/Berlin, or put # in front of the reason
zone:9: "Japan" may be a time zone or the reason; write for example Europe/Berlin, or put # in front of the reason`,
	"recipient/alias": `alias:1: hosts: a value that starts with * is an alias in YAML; put it in quotes: "*..."`,
	"recipient/else": `else:2: else: "OPS@example.com" is this recipient itself
else:3: else: recipient "boss": want an address such as ops@example.com, or CHANNEL/NAME such as slack/ops; for the person in people.d/boss write person/boss, and for a rota rota/boss`,
	"recipient/empty-list":     `empty-list:1: hosts: the list is empty; remove the line, and every host counts`,
	"recipient/empty-pattern":  `empty-pattern:1: tests: "" matches nothing; write "*" for all`,
	"recipient/operator":       `operator:1: operator: "yes" is neither true nor false; write true or false`,
	"recipient/operator-list":  `operator-list:1: operator: want one value, not a list; write operator: value`,
	"recipient/pattern":        `pattern:1: hosts: "web[0-9" is no pattern; write for example "*.example.com" or "web[0-9]"`,
	"recipient/slash":          `slash:3: tests: "www/ssh": a pattern with a slash or a space matches nothing; write for example "*.example.com"`,
	"recipient/unknown-key":    `unknown-key:1: unknown key "host"; did you mean hosts?`,
	"channel/alias":            `alias:2: settings: "password": a value that starts with * is an alias in YAML; put it in quotes: "*..."`,
	"channel/no-space":         `no-space:1: not YAML; want lines of the form key: value, with a space after the colon; put a value with ': ' or ' #' in it in quotes`,
	"channel/only-url":         `only-url:1: want lines of the form key: value; keys are hosts, tests, operator, else, when, after, next, warnings, reports, turn_reminder, zone, url, settings`,
	"channel/pattern":          `pattern:2: hosts: "web[0-9" is no pattern; write for example "*.example.com" or "web[0-9]"`,
	"channel/settings-control": `settings-control:2: settings: "token" is too long, or holds control characters; write at most 8192 bytes of text`,
	"channel/settings-list":    `settings-list:1: settings: want lines of the form key: value below it; indent them by two spaces`,
	"channel/settings-name": `settings-name:2: settings: (not shown) is not a name for a setting; use lower-case letters, digits and - _
settings-name:3: settings: "chat id" is not a name for a setting; use lower-case letters, digits and - _`,
	"channel/settings-nested":   `settings-nested:3: settings: "tags": want one value, neither a list nor further keys; put a value that starts with [ or { in quotes`,
	"channel/settings-no-value": `settings-no-value:2: settings: "token": has no value; write one, or remove the line`,
	"channel/settings-text":     `settings-text:1: settings: want lines of the form key: value below it; indent them by two spaces`,
	"channel/settings-twice":    `settings-twice:3: settings: "token" stands on line 2 already; keep one of the two`,
	"channel/tab":               `tab:2: not YAML; the line begins with a tab; use spaces`,
	"channel/unknown-key": `unknown-key:1: unknown key "token"; keys are hosts, tests, operator, else, when, after, next, warnings, reports, turn_reminder, zone, url, settings; what the channel needs belongs below settings
unknown-key:2: unknown key (not shown); keys are hosts, tests, operator, else, when, after, next, warnings, reports, turn_reminder, zone, url, settings; what the channel needs belongs below settings
unknown-key:3: unknown key "urls"; did you mean url?`,
	"channel/url-lines":         `url-lines:1: url: want an address without spaces; write for example url: https://example.com/hook`,
	"channel/url-list":          `url-list:1: url: want one value, not a list; write url: value`,
	"revoked/because-direction": `because-direction:1: because: holds control characters, or marks that turn the direction of writing; remove them`,
	"revoked/because-long":      `because-long:1: because: 1030 bytes; at most 1024 are allowed`,
	"revoked/date-only":         `date-only:2: before: "2026-03-14" is not a time; write for example 2026-03-14T12:00:00Z`,
	"revoked/list":              `list:1: before: want one value, not a list; write before: value`,
	"revoked/several": `several:1: unknown key "befor"; did you mean before?
several:2: because: has no value; write one, or remove the line`,
	"revoked/year-zero":   `year-zero: before is missing`,
	"nodes/after-bracket": `after-bracket:1: "[::1]2929": want nothing or :port after the ]`,
	"nodes/bare-ipv6":     `bare-ipv6:1: "2001:db8::1": write an IPv6 address in brackets, such as [2001:db8::1]:2929`,
	"nodes/bracket":       `bracket:1: "[2001:db8::1": the closing ] is missing`,
	"nodes/bracket-name":  `bracket-name:1: "[www.example.com]:2929": "www.example.com" is no IPv6 address; only those stand in brackets`,
	"nodes/comma":         `comma:1: "a,b": want one node a line`,
	"nodes/name":          `name:2: host name "b_c!": '!' is not allowed; use letters, digits and . - : _`,
	"nodes/no-host":       `no-host:1: host name is empty`,
	"nodes/no-port":       `no-port:1: "a:": "" is not a port; write 1 to 65535`,
	"nodes/not-utf8":      `not-utf8:2: "\xff" is not UTF-8`,
	"nodes/port":          `port:2: "b:99999": "99999" is not a port; write 1 to 65535`,
	"nodes/port-name":     `port-name:1: "a:dmonitor": "dmonitor" is not a port; write 1 to 65535`,
	"nodes/scheme":        `scheme:1: "nats://a:2929": want host or host:port, without a scheme or a path`,
	"nodes/several": `several:1: "a b": want one node a line
several:3: "::1": write an IPv6 address in brackets, such as [2001:db8::1]:2929`,
	"nodes/twice":         `twice:4: a:2929 stands on line 2 already; remove one of the two`,
	"nodes/two-on-a-line": `two-on-a-line:2: "b c": want one node a line`,
	"nodes/zone":          `zone:1: "[fe80::1%eth0]": "fe80::1%eth0" is no IPv6 address; only those stand in brackets`,
}

// TestBadFiles: every rule has a file that breaks it, and says so in exactly these words, with the right line.
func TestBadFiles(t *testing.T) {
	t.Parallel()
	for _, file := range testFiles(t) {
		if file == wrongFile {
			continue // has a test of its own
		}
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			want, ok := badFiles[file]
			if !ok {
				t.Fatalf("testdata/%s is not in the table", file)
			}
			if diff := cmp.Diff(want, problemsOf(t, file).Err().Error()); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
	for file := range badFiles {
		if _, err := os.Stat(filepath.Join("testdata", file)); err != nil {
			t.Errorf("in the table, but: %v", err)
		}
	}
}

// TestWrongFile: a file that is wrong from end to end is reported in a bounded number of lines.
func TestWrongFile(t *testing.T) {
	t.Parallel()
	got := problemsOf(t, wrongFile)
	if len(got) != maxPerFile+1 {
		t.Fatalf("%d problems, want %d", len(got), maxPerFile+1)
	}
	want := "wrong-file: has more problems than these; see whether it is the right file"
	if last := got[maxPerFile].String(); last != want {
		t.Errorf("last line %q, want %q", last, want)
	}
}

func testFiles(t *testing.T) []string {
	t.Helper()
	var files []string
	for _, dir := range []string{"check", "host", "maintenance", "recipient", "channel", "oncall", "revoked", "nodes"} {
		entries, err := os.ReadDir(filepath.Join("testdata", dir))
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range entries {
			files = append(files, dir+"/"+e.Name())
		}
	}
	return files
}

func problemsOf(t *testing.T, file string) Problems {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", file))
	if err != nil {
		t.Fatal(err)
	}
	kind, name, _ := strings.Cut(file, "/")
	var problems Problems
	switch kind {
	case "check":
		_, problems = parseCheck(name, data, events.Check{Host: "www.example.com", Test: "ssh"}, Defaults{}, time.Time{})
	case "host":
		_, problems = parseHost(name, data, "www.example.com", edited)
	case "maintenance":
		var windows []events.Window
		if windows, problems = parseMaintenance(name, data, ""); len(windows) > 0 {
			t.Errorf("windows %+v in spite of problems", windows)
		}
	case "recipient":
		_, problems = parseRecipient(name, data, "ops@example.com", "", time.Time{})
	case "channel":
		_, _, problems = parseChannelRecipient(name, data, 0o640, "slack/ops", "", time.Time{})
	case "oncall":
		_, problems = parseRota(name, data, "ops", "", edited)
	case "revoked":
		_, problems = parseRevocation(name, data, events.Revocation{Kind: events.CredentialProber, Name: "tokyo-1"}, edited)
	case "nodes":
		var nodes []string
		if nodes, problems = ParseNodes(name, data); len(nodes) > 0 {
			t.Errorf("nodes %q in spite of problems: half a list makes another cluster", nodes)
		}
	}
	if len(problems) == 0 {
		t.Fatalf("testdata/%s: nothing is wrong with it", file)
	}
	return problems
}
