//go:build system

package plugins

import (
	"encoding/binary"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
)

// A login goes to another machine without TLS only with --cleartext, wherever the login is from.
func TestHTTPLoginNeedsTLS(t *testing.T) {
	t.Parallel()
	if !isolated(t, "") {
		return
	}
	address := binary.NativeEndian.AppendUint32([]byte{syscall.AF_INET, 32, 0, 0}, 1)
	if err := netlink(syscall.RTM_NEWADDR, syscall.NLM_F_CREATE, append(address, attr(syscall.IFA_LOCAL, []byte{203, 0, 113, 7})...)); err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", ":80")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	var gotLogin atomic.Bool
	go http.Serve(l, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/away" {
			http.Redirect(w, r, "http://203.0.113.7/", http.StatusFound)
		} else if r.Header.Get("Authorization") != "" {
			gotLogin.Store(true)
		}
	}))
	file := filepath.Join(t.TempDir(), "login")
	if err := os.WriteFile(file, []byte("mon:secret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, login := range []string{"--auth-file " + file, "--login-secret shop", "-k authorization:abc"} {
		for _, c := range []struct {
			command string
			exit    int
			want    string
			sent    bool
		}{
			{"http 203.0.113.7", exitUnknown, "--cleartext", false},
			{"http 203.0.113.7 -f follow", exitUnknown, "--cleartext", false},
			{"https 203.0.113.7 --ssl=false", exitUnknown, "--cleartext", false},
			{"http localhost -I 203.0.113.7", exitUnknown, "--cleartext", false},
			{"http 203.0.113.7 -p 81", exitFail, "refused", false},
			{"http 127.0.0.1 -f follow -u /away", exitOK, "200 OK", false},
			{"http 203.0.113.7 --cleartext", exitOK, "200 OK", true},
			{"http 127.0.0.1", exitOK, "200 OK", true},
		} {
			words := strings.Fields(c.command + " " + login)
			exit, out := try(t, map[string]string{"DMONITOR_SECRET_SHOP": "Bearer abc"}, words[0], words[1:]...)
			expect(t, exit, out, c.exit, c.want)
			if sent := gotLogin.Swap(false); sent != c.sent {
				t.Errorf("%s: the login was sent: %t", words, sent)
			}
		}
	}
}
