//go:build setup && release

package setup

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// published is a release of this tree on loopback. Its folder has good/, changed/ with other packages, and the user's key.gpg.
type published struct {
	dir, url string
	version  string // of the packages
	program  string // the version that the programs print
}

// baseImage writes Debian's image for both architectures into base/, without a registry. The one for this machine is the Debian of
// "make images". The other one has only its users, groups and sources, because nothing here could run it.
const baseImage = `mkdir -p base/blobs/sha256 empty
oci=application/vnd.oci.image
blob() { sum=$(sha256sum $2 | cut -c-64); echo "\"mediaType\":\"$oci.$1\",\"digest\":\"sha256:$sum\",\"size\":$(stat -c %s $2)"; mv $2 base/blobs/sha256/$sum; }
container=$(docker create debian:bookworm-slim); docker export -o debian.tar $container; docker rm $container
tar -C empty -xf debian.tar etc/passwd etc/group etc/apt; tar -C empty -cf empty.tar etc
for a in amd64 arm64; do
  if [ $a = $arch ]; then layer=debian.tar; else layer=empty.tar; fi
  echo '{"os":"linux","architecture":"'$a'","history":[{}],"rootfs":{"type":"layers","diff_ids":["sha256:'$(sha256sum $layer | cut -c-64)'"]}}' >config
  gzip -1 $layer
  echo '{"schemaVersion":2,"config":{'$(blob config.v1+json config)'},"layers":[{'$(blob layer.v1.tar+gzip $layer.gz)'}]}' >manifest
  echo '{'$(blob manifest.v1+json manifest)',"platform":{"os":"linux","architecture":"'$a'"}}'
done | jq -s '{schemaVersion: 2, manifests: .}' >index
echo '{"schemaVersion":2,"manifests":[{'$(blob index.v1+json index)'}]}' >base/index.json
echo '{"imageLayoutVersion":"1.0.0"}' >base/oci-layout`

// makeRelease lacks the name of the folder at its end.
const makeRelease = `make -sC "$root" release RELEASE_URL=$url/good/ IMAGE=registry.invalid/dmonitor SIGNING_KEY=owner BASE_IMAGE=oci:$PWD/base OUT=$PWD/`

// changedCopy changes a digit of the time in each package's first header. It keeps its size, and dpkg would install it.
const changedCopy = `cp -r good changed
for deb in changed/*.deb; do printf 0 | dd of=$deb bs=1 seek=24 conv=notrunc status=none; dpkg-deb --info $deb; done`

func publish(t *testing.T) *published {
	t.Helper()
	p := &published{dir: t.TempDir()}
	server := httptest.NewServer(http.FileServer(http.Dir(p.dir)))
	t.Cleanup(server.Close)
	p.url = server.URL
	p.version = p.run(t, `"$root/packaging/version" "${VERSION-}"`)
	p.program = p.run(t, `"$root/packaging/version" --program "${VERSION-}"`)
	t.Cleanup(func() { p.run(t, "gpgconf --kill gpg-agent") })
	p.run(t, `mkdir -m 700 gnupg; gpg --batch --passphrase '' --quick-generate-key owner ed25519 sign never; gpg --export >key.gpg`)
	p.run(t, baseImage)
	t.Log(p.run(t, makeRelease+"good"))
	p.run(t, changedCopy)
	p.run(t, `for a in amd64 arm64; do mkdir $a; tar -C $a --strip-components=1 -xf good/*_linux_$a.tar.gz; done`)
	return p
}

// try runs a script in the folder, and returns all its output and its exit code.
func (p *published) try(t *testing.T, script string) (string, int) {
	t.Helper()
	top, err := filepath.Abs(root)
	must(t, err)
	cmd := exec.Command("bash", "-euo", "pipefail", "-c", script)
	cmd.Dir = p.dir
	cmd.Env = append(os.Environ(), "GNUPGHOME="+p.dir+"/gnupg", "root="+top, "url="+p.url, "arch="+runtime.GOARCH)
	return try(t, cmd)
}

// run runs a script that must succeed, and print these texts.
func (p *published) run(t *testing.T, script string, texts ...string) string {
	t.Helper()
	out, code := p.try(t, script)
	if code != 0 {
		t.Fatalf("exit code %d of\n%s\nit printed:\n%s", code, script, out)
	}
	wantTexts(t, out, texts...)
	return strings.TrimSpace(out)
}

// refuses runs a script that must fail, and print these texts.
func (p *published) refuses(t *testing.T, script string, texts ...string) {
	t.Helper()
	out, code := p.try(t, script)
	if code == 0 {
		t.Fatalf("no failure of\n%s\nit printed:\n%s", script, out)
	}
	wantTexts(t, out, texts...)
}

func wantTexts(t *testing.T, out string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(out, text) {
			t.Errorf("want %q in\n%s", text, out)
		}
	}
}
