package proc

import (
	"net"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// loneNode runs a node without nodes.txt. It returns where its pages are, and a function that writes a file into its folder.
func loneNode(t *testing.T, listen string) (at string, put func(name, text string)) {
	t.Helper()
	dir := t.TempDir()
	at, _, _ = answering(t, Part{Name: "part", Run: idle}, "DMONITOR_CONFIG="+dir, "DMONITOR_LISTEN="+listen, "DMONITOR_CLIENT_LISTEN=127.0.0.1:0")
	readyIs(t, at, http.StatusOK, "ok")
	return at, func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// A node that can't join the nodes in its new nodes.txt is not ready, and says why. Taking the others out of the file ends that.
func TestFailedJoinIsAProblem(t *testing.T) {
	t.Parallel()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { taken.Close() })
	for _, tc := range []struct{ name, listen, key, cause string }{
		{"no key", ":2929", "", "it has no cluster key"},
		{"the port is taken", taken.Addr().String(), key.New(), taken.Addr().String()},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			at, put := loneNode(t, tc.listen)
			if tc.key != "" {
				put(KeyFile, tc.key)
			}
			own := taken.Addr().String() + "\n"
			put("nodes.txt", own+testkit.FreeAddr(t)+"\n")
			readyIs(t, at, http.StatusServiceUnavailable, "can't join the nodes in nodes.txt, and goes on alone")
			readyIs(t, at, http.StatusServiceUnavailable, tc.cause)
			put("nodes.txt", own)
			readyIs(t, at, http.StatusOK, "ok")
		})
	}
}

// A key file that the node can't use would stop its next start, so /readyz names it until it is repaired.
func TestDamagedKeyIsAProblem(t *testing.T) {
	t.Parallel()
	at, put := loneNode(t, testkit.FreeAddr(t))
	put(KeyFile, "half a key")
	readyIs(t, at, http.StatusOK, "problem: this node can't use its key file")
	put(KeyFile, key.New())
	testkit.Eventually(t, "the problem ends", func() bool {
		_, text := page(at + "/readyz")
		return text == "ok\n"
	})
}
