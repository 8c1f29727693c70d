package listfile

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const both = "{[a@x.io b@x.io] map[]}"

// files has the start of what Read makes of each.
var files = []struct{ name, text, want string }{
	{"lines", "# Email\n a@X.io \n\n#c@x.io\nb@x.io", both},
	{"names", "Lee, Ann <a@x.io>;\n\"b@x.io\" <b@x.io>,\n", both},
	{"Windows", "\ufeffa@x.io\r\nRen\xe9 <b@x.io>\r\n\x1a", both},
	{"UTF-16", "\xff\xfea\x00@\x00x\x00.\x00i\x00o\x00", "{[a@x.io] "},
	{"empty columns", ";\"a@x.io\";;\n;;;\n;mailto:b@x.io;;\n", both},
	{"a title", "Customers\n\nNo;E-Mail Address;Address\n#1;a@x.io;\"Main St\n7\"\n;;\n#2;b@x.io\n", both},
	{"tabs", "name\tnote\temail\n\t\ta@x.io\nname\tnote\temail\nBen\t\tb@x.io\n", both},
	{"an apostrophe of its own", "'t.hart@x.io\n'-a@x.io", "{['t.hart@x.io -a@x.io] "},
	{"twice", "a@x.io\nA@x.io\n", "{[a@x.io] map[repeated:1]}"},
	{"Statuspage's import", "email,a@x.io,yes\nwebhook,https://x.io,b@x.io\n", "{[a@x.io] map[" + string(NotByMail) + ":1]}"},
	{"a webhook's contact", "Type,Email\nEmail,a@x.io\nWebhook,b@x.io\n", "{[a@x.io] map[" + string(NotByMail) + ":1]}"},
	{"only a phone", "email,phone\na@x.io,1\n,2\n", "{[a@x.io] map[" + string(NotByMail) + ":1]}"},
	{"dates", "email,Confirmed At,quarantined_at\na@x.io,1.2.26,NULL\nb@x.io,,\nc@x.io,TRUE,46054", "{[a@x.io] map[quarantined:1 unconfirmed:1]}"},
	{"statuses", "email,state\na@x.io,Active\nb@x.io,unsubscribed\n", "{[a@x.io] map[unsubscribed:1]}"},
	{"yes and no", "email,unsubscribed,active\na@x.io,no,yes\nb@x.io,yes,yes\nc@x.io,no,no\n", "{[a@x.io] map[unsubscribed:2]}"},
	{"other tools' names", "email,isUnsubscribed,Subscription Status\na@x.io,false,\nb@x.io,true,\nc@x.io,,pending", "{[a@x.io] map[unconfirmed:1 unsubscribed:1]} []"},
	{"also unsubscribed", "email,status\na@x.io,active\nA@x.io,unsubscribed\nb@x.io,unsubscribed\nBen <b@x.io>,active", "{[] map[unsubscribed:4]}"},
	{"times", "email,verified_at,UNSUB_TIME\na@x.io,1.2.26,\na@x.io,NULL,2.2.26\nb@x.io,NULL,", "{[] map[unconfirmed:1 unsubscribed:2]} []"},
	{"our export", "email,status,since,reason\na@x.io,subscribed,2026,", "{[a@x.io] map[]} []"},
	{"ignored columns", ",email,,Type,Wants\x1bnews\n,a@x.io,no,former,\n", `{[a@x.io] map[]} [number 3 "Type" "Wants\x1bnews"]`},

	{"no address", "a@x.io\n\nben\n", `f:3: "ben" is not one mail address`},
	{"two in a line", "a@x.io, Ben <b@x.io>\n", "f:1: "},
	{"no header", "a@x.io,unsubscribed\n", "f:1: several columns"},
	{"an export without its header", "email,a@x.io,,2026-01-01\n", "f:1: several columns"},
	{"an unknown status", "title\nemail,status\na@x.io,cleaned\n", `f:3: "cleaned" in the column "status"`},
	{"an unknown no", "email,confirmed\na@x.io,FALSCH\n", `f:2: "FALSCH"`},
	{"a total", "mode,email,confirmed\nTotal,,\n", `f:2: "Total"`},
	{"two columns", "email,mail\na@x.io,b@x.io\n", "f:1: several columns are named"},
	{"too many cells", "email\na@x.io,b@x.io\n", "f:2: more cells"},
	{"an open quote", "email,name\na@x.io,\"Ann\nb@x.io,Ben\n", "f:2: a quotation mark"},
	{"a workbook", "PK\x03\x04\x00", "f: not a text file"},
	{"empty", "email\n", "f: no addresses"},
}

func outcome(data []byte) string {
	f, err := Read("f", data, subscriber.ParseAddress)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("{%v %v} %v", f.Addresses, f.Skipped, f.Ignored)
}

func TestRead(t *testing.T) {
	t.Parallel()
	for _, c := range files {
		if got := outcome([]byte(c.text)); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

func TestLimits(t *testing.T) {
	t.Parallel()
	if got := outcome(make([]byte, MostBytes+1)); !strings.Contains(got, "larger than 32 MiB") {
		t.Error(got)
	}
	if got := outcome(bytes.Repeat([]byte("x\n"), mostMistakes+5)); !strings.HasSuffix(got, "and 5 more mistakes") {
		t.Error(got)
	}
}

// No address is invented, and a file with a mistake gives none.
func FuzzRead(f *testing.F) {
	for _, c := range files {
		f.Add([]byte(c.text))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		file, err := Read("f", data, subscriber.ParseAddress)
		if err != nil && (len(file.Addresses) > 0 || !strings.HasPrefix(err.Error(), "f:")) {
			t.Fatal(file, err)
		}
		text := strings.ToLower(string(plaintext.Of(data)))
		for _, a := range file.Addresses {
			if !strings.Contains(text, strings.ToLower(string(a))) {
				t.Errorf("the file lacks %s", a)
			}
		}
	})
}

// Our own table has no formula, wherever a spreadsheet splits it, and gives its subscribers back.
func FuzzWrite(f *testing.F) {
	for _, start := range []string{"a", "=", "+", "-", "#", "'", "'="} {
		f.Add(start+"1@x.io", start+"550;=1\n=2\t@3")
	}
	formula := regexp.MustCompile(`([\n\r;\t]|,0001-01-01T00:00:00Z,)"?[-=+@]`)
	f.Fuzz(func(t *testing.T, text, reply string) {
		address, err := subscriber.ParseAddress(text)
		if err != nil || strings.Contains(reply, ",0001-") {
			return
		}
		var out bytes.Buffer
		err = Write(&out, []subscriber.Listed{
			{Address: "gone@x.io", Standing: subscriber.StandsAside, Reason: events.CleanText(reply, events.MaxReason)},
			{Address: address, Standing: subscriber.StandsSubscribed},
		})
		if err != nil || formula.Match(out.Bytes()) {
			t.Fatalf("%s%v", &out, err)
		}
		file, err := Read("f", out.Bytes(), subscriber.ParseAddress)
		if !slices.Equal(file.Addresses, []subscriber.Address{address}) || file.Skipped[SetAside] != 1 {
			t.Errorf("%s%v, %v", &out, file, err)
		}
	})
}
