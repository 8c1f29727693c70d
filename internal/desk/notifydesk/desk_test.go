package notifydesk

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/destination"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	ann   = access.Person{Name: "ann", Role: access.Admin}
	topic = destination.Destination{Channel: "ntfy", Settings: events.ChannelSettings{URL: "https://ntfy.example.com/s3cret"}}
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantRefusal(t *testing.T, err error, reason refusal.Reason) {
	t.Helper()
	if !refusal.Is(err, reason) {
		t.Errorf("got %v, want a refusal: %s", err, reason)
	}
}

func TestOnlyNtfyIsTakenForNtfy(t *testing.T) {
	t.Parallel()
	for reply, want := range map[string]string{`{"healthy":true}`: "ntfy", `{"healthy":true,"db":true}`: "", `{"ok":true}`: "", "OK": ""} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/v1/health" {
				t.Errorf("a request for %s", r.URL)
			}
			_, _ = io.WriteString(w, reply)
		}))
		to, err := Recognize(t.Context(), server.URL+"/s3cret")
		server.Close()
		if to.Channel != want || (err == nil) != (want != "") {
			t.Errorf("%s: channel %q, %v", reply, to.Channel, err)
		}
	}
}

func TestOnlyTheServiceCanReadTheFile(t *testing.T) {
	t.Parallel()
	group := uint32(os.Getegid())
	if os.Geteuid() == 0 {
		group = 12929
	}
	other := &confdir.User{UID: uint32(os.Geteuid()) + 1, Groups: []uint32{group}}
	for service, mode := range map[*confdir.User]os.FileMode{nil: 0o600, other: 0o640} {
		added, err := Desk{Config: t.TempDir(), Service: service}.Add(t.Context(), ann, topic)
		must(t, err)
		info, err := os.Stat(added.File)
		must(t, err)
		if info.Mode() != mode {
			t.Errorf("mode %v, want %v", info.Mode(), mode)
		}
		if got := info.Sys().(*syscall.Stat_t).Gid; service != nil && got != group {
			t.Errorf("group %d, want %d", got, group)
		}
	}
}

func TestNothingIsLeftWithoutTheAudit(t *testing.T) {
	t.Parallel()
	d := Desk{Config: t.TempDir()}
	wantRefusal(t, d.create(d.fileOf("ntfy/ann"), topic.File(), func() error { return refusal.New(refusal.Unavailable, "no majority") }), refusal.Unavailable)
	if left, _ := os.ReadDir(d.Config); len(left) > 0 {
		t.Errorf("the folder has %v", left)
	}
}

// What another node or git has is neither doubled, nor replaced, nor broken.
func TestOtherSourcesCount(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		d := Desk{Node: "fra", Config: t.TempDir(), Ring: bustest.NewRing(t), Now: time.Now}
		for _, name := range []string{"copy@example.com", "fallback@example.com"} {
			_, err := d.Add(t.Context(), ann, destination.Destination{Recipient: name})
			must(t, err)
		}
		d.Bus = faketime.Member(t).Bus(0)
		sealed, err := d.Ring.Seal(topic.Settings.Reveal(), "ntfy/ops")
		must(t, err)
		must(t, d.Bus.PutContribution(t.Context(), events.Contribution{
			Node: "nyc", Time: time.Now(), Cluster: &events.Cluster{MailFrom: "dmonitor@example.com"},
			Recipients: []events.Recipient{{Address: "copy@example.com"}, {Address: "ntfy/ops", Sealed: sealed, Else: []string{"fallback@example.com"}}},
		}))
		if added, err := d.Add(t.Context(), ann, topic); err != nil || added != (Added{Recipient: "ntfy/ops", Existed: true}) {
			t.Errorf("the same topic: %+v, %v", added, err)
		}
		namesake, err := destination.Parse("ntfy/ops https://ntfy.example.com/other")
		must(t, err)
		_, err = d.Add(t.Context(), ann, namesake)
		wantRefusal(t, err, refusal.Conflict)
		wantRefusal(t, d.Link(t.Context(), ann, "https://monitor.example.com"), refusal.Conflict)
		wantRefusal(t, d.Remove(t.Context(), ann, "copy@example.com"), refusal.Conflict)
		wantRefusal(t, d.Remove(t.Context(), ann, "fallback@example.com"), refusal.Conflict)
		wantRefusal(t, d.Remove(t.Context(), ann, "ntfy/ops"), refusal.NotFound)
		wantRefusal(t, d.Remove(t.Context(), ann, "../alert.d/copy@example.com"), refusal.NotFound)
	})
}

func TestLinkKeepsTheRestOfTheFile(t *testing.T) {
	t.Parallel()
	d := Desk{Config: t.TempDir()}
	file := filepath.Join(d.Config, confdir.ClusterFile)
	const old = "# ours\nmail_from: dmonitor@example.com"
	must(t, os.WriteFile(file, []byte(old), 0o600))
	wantRefusal(t, d.Link(t.Context(), ann, "monitor"), refusal.Invalid)
	must(t, d.Link(t.Context(), ann, "http://192.0.2.5:8080/"))
	text, err := os.ReadFile(file)
	must(t, err)
	if strings.TrimPrefix(string(text), old) != "\nurl: \"http://192.0.2.5:8080\"\n" {
		t.Errorf("the file has %q", text)
	}
}

func TestLinkReplacesOnlyItsLine(t *testing.T) {
	t.Parallel()
	d := Desk{Config: t.TempDir()}
	file := filepath.Join(d.Config, confdir.ClusterFile)
	const rest = " # for phones\n# url: ours\npublic_url: https://jobs.example.com\n"
	must(t, os.WriteFile(file, []byte("url: http://localhost:8080"+rest), 0o640))
	before, err := os.Stat(file)
	must(t, err)
	must(t, d.Link(t.Context(), ann, "http://nas"))
	if text, _ := os.ReadFile(file); string(text) != `url: "http://nas"`+rest {
		t.Errorf("the file has %q", text)
	}
	if after, _ := os.Stat(file); !os.SameFile(before, after) || after.Mode() != before.Mode() {
		t.Error("it is another file, or has another mode")
	}
}

func TestNtfyWithoutATopic(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, `{"healthy":true}`) }))
	defer server.Close()
	for _, path := range []string{"", "/"} {
		if _, err := Recognize(t.Context(), server.URL+path); err == nil || !strings.Contains(err.Error(), "ends with a topic") {
			t.Errorf("%q: %v", path, err)
		}
	}
}

func TestOnlyAdmins(t *testing.T) {
	t.Parallel()
	d := Desk{Config: t.TempDir()}
	added, err := d.Add(t.Context(), ann, topic)
	must(t, err)
	for _, who := range []access.Person{{Name: "ed", Role: access.Editor}, {Name: "limited", Role: access.Admin, Hosts: []string{"web*"}}} {
		_, err := d.Add(t.Context(), who, destination.Destination{Recipient: "eve@example.com"})
		wantRefusal(t, err, refusal.Forbidden)
		wantRefusal(t, d.Link(t.Context(), who, "https://monitor.example.com"), refusal.Forbidden)
		wantRefusal(t, d.Remove(t.Context(), who, added.Recipient), refusal.Forbidden)
	}
}
