package confdir

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Lists arrive as people and programs save them.
func TestHostLists(t *testing.T) {
	t.Parallel()
	utf16le := "\xff\xfe"
	for _, u := range utf16.Encode([]rune("a\r\nb\r\n")) {
		utf16le += string([]byte{byte(u), byte(u >> 8)})
	}
	for name, c := range map[string]struct{ text, want string }{
		"plain":                      {"a\nb\n", "a b"},
		"no last line end":           {"a\nb", "a b"},
		"CRLF, tabs, trailing space": {"\ta \r\n\r\nb\t# second\r\n", "a b"},
		"BOM":                        {"\ufeffa\nb", "a b"},
		"UTF-16, as Windows saves":   {utf16le, "a b"},
		"capitals, and one twice":    {"B\na\nA\nb\n", "b a"},
		"addresses":                  {"192.0.2.1\n2001:db8::1\n[2001:db8::2]\n", "192.0.2.1 2001:db8::1 2001:db8::2"},
		"empty":                      {"# none\n", ""},
		"file_sd":                    {"\ufeff[\r\n {\"targets\": [\"a:9100\", \"B\", \"[2001:db8::1]:9100\"],\r\n  \"labels\": {\"x\": \"y\"}}, {\"labels\": {}, \"targets\": []}\r\n]\r\n", "a b 2001:db8::1"},
		"file_sd without groups":     {"[]", ""},
	} {
		got, problems := ParseHostList("f", []byte(c.text))
		if len(problems) > 0 || strings.Join(got, " ") != c.want {
			t.Errorf("%s: %q, %v", name, got, problems)
		}
	}
}

// Whatever may be meant in two ways is refused, with the line and what to write.
func TestBadHostLists(t *testing.T) {
	t.Parallel()
	var many strings.Builder
	for i := range events.MaxGroupHosts + 1 {
		fmt.Fprintf(&many, "h%d\n", i)
	}
	for text, want := range map[string]string{
		"a\nhttps://www.example.com/shop\n": `f:2: "https://www.example.com/shop" is a URL; write www.example.com`,
		"a\nwww.example.com:8443":           `f:2: "www.example.com:8443" has a port; write www.example.com; the port belongs into the args of a test`,
		"a, b":                              `f:1: "a, b": want one host a line; write each host on a line of its own, and nothing else`,
		"192.0.2.1\twww.example.com":        `f:1: "192.0.2.1\twww.example.com": want one host a line; write each host on a line of its own, and nothing else`,
		"a\nnull\n":                         `f:2: "null" is no host: whatever made this list has found no name; correct that program, or remove the line`,
		"a;":                                `f:1: "a;": want one host a line; write each host on a line of its own, and nothing else`,
		"münchen.example":                   `f:1: host name "münchen.example": 'ü' is not allowed; use letters, digits and . - : _; write xn--mnchen-3ya.example, as the DNS has it`,
		"a\x00":                             `f:1: contains bytes that are not text; write it as UTF-8 without control characters`,
		many.String():                       `f: has 100001 hosts; at most 100000 are allowed; make several groups of them`,
		strings.Repeat("#", MaxHostList+1):  `f: larger than 16 MiB; make several groups of these hosts`,
		`{"targets": ["a"]}`:                `f:1: not the format of file_sd; write for example [{"targets": ["www.example.com"]}]`,
		`["a"]`:                             `f:1: not the format of file_sd; write for example [{"targets": ["www.example.com"]}]`,
		"[{\"target\": [\"a\"]}]":           `f:1: unknown key "target"; keys are targets, labels`,
		"[{\"targets\":\n[\"a\",\n\"http://b\",\n\"c d\"]}]": "f:3: targets: \"http://b\" is a URL; write b\nf:4: targets: \"c d\": want one host a line; write each host on a line of its own, and nothing else",
		"[{\"targets\": [\"a\"],\n}]":                        `f:1: not JSON: invalid character ',' looking for beginning of value; write for example [{"targets": ["www.example.com"]}]`,
		"[{\"targets\": [\"a\"":                              `f:1: not JSON: unexpected end of JSON input; write for example [{"targets": ["www.example.com"]}]`,
		"[{\"targets\": [1]}]":                               `f:1: targets: want a list of texts; write for example [{"targets": ["www.example.com"]}]`,
		"[] []":                                              `f:1: more after the end of the list; write for example [{"targets": ["www.example.com"]}]`,
	} {
		hosts, problems := ParseHostList("f", []byte(text))
		if got := fmt.Sprint(problems.Err()); got != want || hosts != nil {
			t.Errorf("%.60q:\ngot  %s\nwant %s", text, got, want)
		}
	}
}

// FuzzHostList: a list has problems or hosts that the bus accepts, each once. Written as plain text it means the same.
func FuzzHostList(f *testing.F) {
	for _, text := range []string{"a\nb # c\n", "\ufeff[{\"targets\": [\"a:9100\"], \"labels\": {\"a\": \"b\"}}]", "[2001:db8::1]", "http://a", "[", "{}", "[:0", `[{"targets": ["[:0]:80"]}]`} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		hosts, problems := ParseHostList("f", data)
		sound(t, problems, data)
		for _, h := range hosts {
			if err := events.ValidateHost(h); err != nil || len(problems) > 0 {
				t.Errorf("accepted %q: %v", h, err)
			}
		}
		again, problems := ParseHostList("f", []byte(strings.Join(hosts, "\n")))
		if len(problems) > 0 || !slices.Equal(again, hosts) {
			t.Errorf("%q became %q: %v", hosts, again, problems)
		}
	})
}
