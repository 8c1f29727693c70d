package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/expiry"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const aYear = 365 * 24 * time.Hour

// keyHost is a machine with the cluster key. No node runs there, unless a test says so.
type keyHost struct {
	t       *testing.T
	dir     string
	ring    *key.Ring
	environ []string
}

func newKeyHost(t *testing.T) *keyHost {
	t.Helper()
	t.Parallel()
	h, text := &keyHost{t: t, dir: t.TempDir()}, key.New()
	h.write("etc/cluster.key", text)
	ring, err := key.Parse("cluster.key", []byte(text))
	h.must(err)
	h.ring = ring
	h.environ = []string{"DMONITOR_CONFIG=" + h.dir + "/etc", "DMONITOR_DATA=" + h.dir + "/data", "DMONITOR_CLIENT_LISTEN=127.0.0.1:0"}
	return h
}

func (h *keyHost) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h *keyHost) write(name, text string) {
	h.t.Helper()
	path := filepath.Join(h.dir, name)
	h.must(os.MkdirAll(filepath.Dir(path), 0o700))
	h.must(os.WriteFile(path, []byte(text), 0o600))
}

// nodeAhead lets the commands reach a node that is sure of its time, and answers nothing else. A real one would have the test's clock.
func (h *keyHost) nodeAhead(ahead time.Duration) {
	h.t.Helper()
	srv, err := server.NewServer(&server.Options{
		Host: "127.0.0.1", Port: server.RANDOM_PORT, NoSigs: true, TLSTimeout: patience.Seconds(),
		TLSConfig: key.ClientPortTLS(func() *key.Ring { return h.ring }, "a", nil),
	})
	h.must(err)
	srv.Start()
	h.t.Cleanup(srv.Shutdown)
	if !srv.ReadyForConnections(patience) {
		h.t.Fatal("the server doesn't start")
	}
	nc, err := nats.Connect(srv.ClientURL(), nats.Secure(h.ring.DialTLS()), nats.Timeout(patience))
	h.must(err)
	h.t.Cleanup(nc.Close)
	_, err = nc.Subscribe(events.SubjectMembers, func(m *nats.Msg) {
		now, _ := json.Marshal(time.Now().Add(ahead))
		_ = m.Respond([]byte(`{"name": "a", "clock_sure": true, "now": ` + string(now) + `}`))
	})
	h.must(err)
	h.must(nc.Flush())
	h.environ = append(h.environ, "DMONITOR_BUS_URL=nats://"+srv.Addr().String())
}

// run runs a command, and checks its exit code and a part of its standard error. An empty part means that there is none.
func (h *keyHost) run(command string, code int, complaint string) string {
	h.t.Helper()
	var stdout, stderr bytes.Buffer
	got := (&app{ctx: h.t.Context(), environ: h.environ, host: "a", stdout: &stdout, stderr: &stderr}).main(strings.Fields(command))
	if got != code || !strings.Contains(stderr.String(), complaint) || complaint == "" && stderr.Len() > 0 {
		h.t.Fatalf("%s: exit code %d, and %q; want %d, and %q", command, got, &stderr, code, complaint)
	}
	return strings.TrimSpace(stdout.String())
}

func (h *keyHost) revokedUntil() time.Time {
	h.t.Helper()
	read, problems := confdir.Read(os.DirFS(h.dir+"/etc"), confdir.Defaults{})
	if len(read.Revoked) != 1 {
		h.t.Fatalf("revoked: %v, %v", read.Revoked, problems)
	}
	return read.Revoked[0].Before
}

func (h *keyHost) issued(token string) time.Time {
	c, _ := h.ring.CheckToken(token, time.Time{})
	return c.Issued
}

func TestAccessIsDatedByTheCluster(t *testing.T) {
	testrun.Long(t, "starts a bus")
	t.Parallel()
	for warning, ahead := range map[string]time.Duration{"365 d behind the cluster's time": aYear, "365 d ahead of the cluster's time": -aYear, "": 50 * time.Second} {
		t.Run(ahead.String(), func(t *testing.T) {
			h := newKeyHost(t)
			h.nodeAhead(ahead)
			earliest := time.Now().Add(ahead - 20*time.Second)
			file, err := key.ParseCreds("", []byte(h.run("creds prober osaka --expires 1d", 0, cmp.Or(warning, "nodes advice"))+"\n"))
			h.must(err)
			dates := map[string]time.Time{"file": file.Issued, "file's end": file.Expires.Add(-24 * time.Hour)}
			dates["token"] = h.issued(h.run("creds token ann", 0, warning))
			link, err := url.Parse(h.run("login ann --url http://localhost", 0, warning))
			h.must(err)
			sealed, err := h.ring.Open(link.Query().Get("link"), "login link")
			h.must(err)
			var claim struct{ T time.Time }
			h.must(json.Unmarshal(sealed, &claim))
			dates["link"] = claim.T
			h.run("creds revoke operator ann", 0, warning)
			dates["revocation"] = h.revokedUntil()
			for what, date := range dates {
				if date.Before(earliest) || date.After(time.Now().Add(ahead+20*time.Second)) {
					t.Errorf("the %s has the date %v", what, date)
				}
			}
		})
	}
}

func TestRevokingWithoutANode(t *testing.T) {
	h := newKeyHost(t)
	before := h.issued(h.run("creds token ann", 0, ""))
	h.run("creds revoke operator ann", 0, "warning: no node has confirmed that it is")
	after := h.issued(h.run("creds token ann", 0, ""))
	if until := h.revokedUntil(); before.After(until) || !after.After(until) {
		t.Errorf("revoked until %v; the old token is of %v, the new one of %v", until, before, after)
	}
}

func TestClockBeforeTheLastRun(t *testing.T) {
	h := newKeyHost(t)
	ran := time.Now().Add(aYear).Truncate(time.Second)
	h.write("data/alive", ran.Format(time.RFC3339Nano)+"\n")
	h.run("creds token ann", 0, "warning: no node has confirmed that it is")
	h.run("creds revoke operator ann", 1, "newer credentials of operator ann are still valid")
	if until := h.revokedUntil(); !until.Equal(ran) {
		t.Errorf("revoked until %v, and the node last ran at %v", until, ran)
	}
}

// A node may be sure of nonsense only in this test. It stands for a machine in 1970.
func TestUnsetClockDatesNothing(t *testing.T) {
	testrun.Long(t, "starts a bus")
	h := newKeyHost(t)
	h.nodeAhead(-time.Since(time.Unix(100, 0)))
	for _, command := range []string{"creds token ann", "creds reader grafana", "login ann --url http://localhost", "creds revoke operator ann"} {
		if out := h.run(command, 1, "no node knows the time"); out != "" {
			t.Errorf("%s: %s", command, out)
		}
	}
}

func TestRevocationInTheFutureStays(t *testing.T) {
	h := newKeyHost(t)
	until := time.Now().Add(aYear).Truncate(time.Second)
	h.write("etc/revoked.d/operator.ann", "before: "+until.Format(time.RFC3339)+"\n")
	h.run("creds revoke operator ann", 0, "this also revokes all that is issued until")
	if got := h.revokedUntil(); !got.Equal(until) {
		t.Errorf("revoked until %v, and before until %v", got, until)
	}
	h.run("creds token ann", 1, "correct the line before: in revoked.d/operator.ann")
	h.run("creds token bob", 0, "")
}

func TestRevokingReachesATokenOfAFastClock(t *testing.T) {
	h := newKeyHost(t)
	b := busWithKey(t, h.ring)
	h.environ = append(h.environ, "DMONITOR_BUS_URL="+b.ClientURL())
	token := expiry.Credential{Form: expiry.OperatorToken, Kind: events.CredentialOperator, Name: "ann", Issued: time.Now().Add(aYear)}
	h.must(store.Expiry(b).Put(t.Context(), expiry.Record{Entries: []expiry.Entry{{Credential: token}}}, 0))
	h.run("creds revoke operator ann", 0, "this also revokes all that is issued until")
	if until := h.revokedUntil(); until.Before(token.Issued) {
		t.Errorf("revoked until %v, and the token is of %v", until, token.Issued)
	}
	elsewhere := events.Revocation{Kind: events.CredentialReader, Name: "grafana", Before: token.Issued}
	h.must(b.PutContribution(t.Context(), events.Contribution{Node: "b", Time: time.Now(), Revoked: []events.Revocation{elsewhere}}))
	h.run("creds reader grafana", 1, "all that is issued for the reader grafana until")
}
