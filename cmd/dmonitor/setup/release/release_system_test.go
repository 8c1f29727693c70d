//go:build system

package release

import (
	"cmp"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"testing"
)

// publishers makes real keys, and returns a shell that can sign with them. The key "former" has expired long ago.
func publishers(t *testing.T) func(t *testing.T, dir, script string) {
	t.Helper()
	home := t.TempDir()
	shell := func(t *testing.T, dir, script string) {
		t.Helper()
		cmd := exec.Command("sh", "-ec", `past=--faked-system-time=1000000000!
			sign() { gpg --yes -u "$@" --detach-sign SHA256SUMS; gpg --export $1 >dmonitor.gpg; }
			`+script)
		cmd.Dir = dir
		cmd.Env = append(os.Environ(), "GNUPGHOME="+home, "deb="+deb)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", script, err, out)
		}
	}
	t.Cleanup(func() { shell(t, home, "gpgconf --kill gpg-agent; rm -f S.*") })
	shell(t, home, `key() { gpg $past --batch --passphrase '' --quick-generate-key $1 ed25519 sign $2; }; key owner never; key stranger never; key former 1d`)
	return shell
}

// TestFetch: a folder and its address give the packages only if the user's key has signed them.
func TestFetch(t *testing.T) {
	t.Parallel()
	shell := publishers(t)
	for _, c := range []struct{ name, change, refusal string }{
		{"as signed", "", ""},
		{"changed package", "echo >>$deb", deb + " has changed since it was signed"},
		{"changed package and sums", "echo >>$deb; sha256sum $deb >SHA256SUMS", "SHA256SUMS has changed since it was signed"},
		{"another key comes with it", "sign stranger", "no valid signature"},
		{"expired key", "sign former $past; cp dmonitor.gpg ../key", "has expired"},
		{"empty key", ": >../key", "no valid signature"},
		{"empty signature", ": >SHA256SUMS.sig", "no valid signature"},
		{"signed message as signature", "echo x | gpg -u owner --sign >SHA256SUMS.sig", "no valid signature"},
		{"no signature", "rm SHA256SUMS.sig", "get SHA256SUMS.sig"},
		{"missing package", "rm $deb", "get " + deb},
		{"no package", "sha256sum dmonitor.gpg >SHA256SUMS; sign owner", "lists no package"},
		{"bad line", "echo x >>SHA256SUMS; sign owner", "SHA256SUMS:2: want a checksum"},
		{"huge sums", "head -c 2000000 /dev/zero >SHA256SUMS", "larger than 1 MiB"},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			shell(t, dir, "mkdir r; cd r; echo program >$deb; sha256sum $deb >SHA256SUMS; sign owner; cp dmonitor.gpg ../key; "+c.change)
			server := httptest.NewServer(http.FileServer(http.Dir(dir)))
			defer server.Close()
			for _, place := range []string{dir + "/r", server.URL + "/r", server.URL + "/r/"} {
				s, err := New(place, dir+"/key")
				if err != nil {
					t.Fatal(err)
				}
				got, err := s.Fetch(t.Context(), t.TempDir())
				if c.refusal != "" {
					wantError(t, err, c.refusal)
					continue
				}
				if err != nil {
					t.Fatal(err)
				}
				shell(t, dir, "cmp r/$deb '"+got.Packages[0]+"'; gpg --fingerprint --with-colons owner | grep :"+cmp.Or(got.Signer, "none")+":")
			}
		})
	}
}
