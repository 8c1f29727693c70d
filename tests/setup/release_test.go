//go:build setup && release

package setup

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// TestRelease: each tool for which "make release" writes something can use it.
func TestRelease(t *testing.T) {
	p := publish(t)
	t.Run("parameters", p.needsParameters)
	t.Run("sums", p.hasSignedSums)
	t.Run("manual", p.verifiesByHand)
	t.Run("apt", p.installsWithApt)
	t.Run("docker", p.runsInDocker)
	t.Run("arm64", p.runsOnARM)
	t.Run("setup", p.installsWithSetup)
	t.Run("again", p.isReproducible)
	t.Run("helm", p.hasChart)
}

func (p *published) needsParameters(t *testing.T) {
	p.refuses(t, makeRelease+"none RELEASE_URL= IMAGE= SIGNING_KEY=", "set RELEASE_URL", "set IMAGE", "set SIGNING_KEY")
	p.refuses(t, makeRelease+"good IMAGE=registry.invalid/dmonitor:1 SIGNING_KEY=stranger", "without a tag", "set SIGNING_KEY", "good exists")
	p.refuses(t, makeRelease+"none BASE_IMAGE=oci:$PWD/missing", "can't get oci:", "nothing was built")
	p.run(t, "skopeo --override-arch arm64 copy oci:base oci:only-arm")
	p.refuses(t, makeRelease+"none BASE_IMAGE=oci:$PWD/only-arm", "isn't for amd64", "nothing was built")
}

// hasSignedSums: the sums cover every file but the signatures, and the SBOMs describe the released programs.
func (p *published) hasSignedSums(t *testing.T) {
	p.run(t, `cd good; cmp ../key.gpg dmonitor.gpg; gpgv --keyring ../key.gpg SHA256SUMS.sig SHA256SUMS; sha256sum -c SHA256SUMS
		diff <(find * -type f | sort) <((cut -c67- SHA256SUMS; ls InRelease SHA256SUMS*) | sort)`)
	p.run(t, `test -s good/manual/index.html; diff -r good/manual amd64/html`)
	p.run(t, `for a in amd64 arm64; do grep $(sha256sum $a/dmonitor | cut -c-64) good/sbom/$a/dmonitor.cdx.json; done`)
}

// verifiesByHand: the manual's command accepts the release, but not once the key is revoked.
func (p *published) verifiesByHand(t *testing.T) {
	const verify = `HOME=$PWD; cd good; sh -c "$(sed -n '/^gpgv /,/sha256sum/p' "$root/docs/operations/verifying.md")"`
	p.run(t, "cp key.gpg dmonitor.gpg; "+verify, "_amd64.deb: OK")
	p.run(t, `mkdir -m 700 revoked; other="gpg --homedir revoked --batch --no-autostart"; $other --import key.gpg
		sed 's/^:-/-/' gnupg/openpgp-revocs.d/*.rev | $other --import; $other --export >dmonitor.gpg`)
	p.refuses(t, verify, "Signature made")
}

func (p *published) installsWithApt(t *testing.T) {
	container := p.run(t, `docker run -d --network host -v $PWD:/given:ro debian:bookworm-slim sleep infinity`)
	t.Cleanup(func() { run(t, "docker", "rm", "-f", container) })
	inDebian := func(script string) string { return "docker exec -w /etc/apt " + container + " sh -ec '" + script + "'" }
	const install = "apt-get update --error-on=any; apt-get install -y dmonitor; dmonitor version"

	p.run(t, inDebian("rm -f sources.list sources.list.d/*; sed s,/good,/changed, /given/good/dmonitor.sources >sources.list.d/dmonitor.sources"))
	p.refuses(t, inDebian("cp /usr/share/keyrings/debian-archive-keyring.gpg keyrings/dmonitor.gpg; "+install), "NO_PUBKEY")
	p.refuses(t, inDebian("install -m 644 /given/key.gpg keyrings/dmonitor.gpg; "+install), "Hash Sum mismatch")
	out := p.run(t, inDebian("test ! -e /usr/bin/dmonitor; cp /given/good/dmonitor.sources sources.list.d; "+install), "dmonitor "+p.program+" (")
	if strings.Contains(out, "\nW: ") {
		t.Errorf("apt warns:\n%s", out)
	}
	p.run(t, inDebian("dpkg --add-architecture amd64; dpkg --add-architecture arm64; apt-get update; cd /tmp; apt-get download dmonitor:amd64 dmonitor:arm64"))
}

// runsInDocker: the image has the Dockerfile's settings, and its node checks its own page.
func (p *published) runsInDocker(t *testing.T) {
	p.run(t, `skopeo inspect --config --raw oci-archive:$(ls good/*.oci.tar) | jq -r '.config |
		"USER \(.User)", "VOLUME \(.Volumes | keys[])", "EXPOSE \(.ExposedPorts | keys | map(rtrimstr("/tcp")) | join(" "))",
		(.Healthcheck | "HEALTHCHECK --interval=\(.Interval/1e9)s --timeout=\(.Timeout/1e9)s --start-period=\(.StartPeriod/1e9)s CMD \(.Test[1:])"),
		"ENTRYPOINT \(.Entrypoint)", "CMD \(.Cmd)"' |
		diff -w - <(sed -n '/AS plugin-base/,/AS prober/p' "$root/Dockerfile" | grep '^[A-Z]' | grep -Ev '^(FROM|COPY|RUN)')`)

	name := fmt.Sprint("dmonitor-test-release-", os.Getpid())
	p.run(t, "skopeo copy oci-archive:$(ls good/*.oci.tar) docker-archive:image.tar:"+name+"; docker load -i image.tar")
	t.Cleanup(func() { run(t, "docker", "rmi", name) })
	rig.Write(t, filepath.Join(p.dir, "etc/hosts.d/127.0.0.1/page"), "url: http://127.0.0.1:8080/healthz\ninterval: 2s\n")
	p.run(t, "chmod -R a+rX etc; docker run -d --network none --read-only -v $PWD/etc:/etc/dmonitor:ro -e DMONITOR_AGREE=1 --name "+name+" "+name)
	t.Cleanup(func() { run(t, "docker", "rm", "-f", "-v", name) })
	var status string
	defer func() { t.Log(status) }()
	rig.Until(t, "the check is up", func() bool {
		status, _ = p.try(t, "docker exec "+name+" dmonitor status")
		return strings.Contains(status, "1 OK; 1 of 1 node up")
	})
	p.run(t, "docker exec "+name+` sh -ec 'id; id root; dmonitor version; /usr/lib/dmonitor/plugins/check_tcp 127.0.0.1:8080; head -n 1 /etc/ssl/certs/ca-certificates.crt'`,
		"uid=12929(dmonitor) gid=12929(dmonitor)", p.program, "8080 answered", "BEGIN CERTIFICATE")

	p.run(t, "docker exec "+name+" sh -ec 'curl -fsS http://127.0.0.1:8080/healthz; ssh -V 2>&1'", "OpenSSH")

	p.run(t, "docker rm -f -v "+name+"; docker run -d --network none -v /etc/dmonitor --name "+name+" "+name+" run --init")
	rig.Until(t, "run --init has filled a new volume, and prints a link", func() bool { return strings.Contains(rig.Docker(t, "logs", name), "/login?link=") })
}

// runsOnARM: package, tarball and image have the same program, and it can tell a working server from a wrong one.
func (p *published) runsOnARM(t *testing.T) {
	p.run(t, `skopeo --override-arch arm64 copy oci-archive:$(ls good/*.oci.tar) dir:arm-image
		tar -xOf arm-image/$(jq -r '.layers[-1].digest[7:]' arm-image/manifest.json) usr/bin/dmonitor | cmp - arm64/dmonitor
		dpkg-deb --fsys-tarfile good/*_arm64.deb | tar -xO ./usr/bin/dmonitor | cmp - arm64/dmonitor`)
	const qemu = `"$root/.cache/qemu/usr/bin/qemu-aarch64-static" `
	p.run(t, qemu+"arm64/dmonitor version", p.program, "linux/arm64")
	p.run(t, qemu+"-0 check_http arm64/dmonitor ${url#http://}", "200 OK")
	out, _ := p.try(t, qemu+"-0 check_https arm64/dmonitor ${url#http://}")
	wantTexts(t, out, "FAIL")
}

func (p *published) installsWithSetup(t *testing.T) {
	w := newWorld(t)
	tokyo := w.add("tokyo.test")[0]
	setup := func(place string, wantCode int, texts ...string) {
		t.Helper()
		out, code := try(t, w.command(filepath.Join(p.dir, runtime.GOARCH, "dmonitor"),
			"setup", "root@tokyo.test", "--yes", "--upgrade", "--release", place, "--release-key", p.dir+"/key.gpg"))
		if code != wantCode {
			t.Errorf("--release %s: exit code %d, want %d", place, code, wantCode)
		}
		t.Log(out)
		wantTexts(t, out, texts...)
	}
	setup(p.dir+"/changed", 1, "has changed since it was signed")
	setup(p.url+"/changed", 1, "has changed since it was signed")
	tokyo.run("test ! -e /usr/bin/dmonitor")
	setup(p.dir+"/good", 0, "is signed by the key", "install the package "+p.version, "dmonitor runs on tokyo")
	setup(p.url+"/good", 0, "Nothing has to be changed.")

	// Now dpkg takes the package for one from before the base version.
	tokyo.run(`sed -i '/^Package: dmonitor$/,/^$/s/^Version: .*/Version: 0.0.0~git20261122.abc1234/' /var/lib/dpkg/status`)
	setup(p.url+"/good", 0, "upgrade from 0.0.0~git20261122.abc1234 to "+p.version)
	wantTexts(t, tokyo.run("systemctl is-active dmonitor && dpkg-query -W dmonitor"), p.version)
}

// elsewhere copies the source to another folder, and makes that the root. It keeps Go's caches and the tools, because HOME changes.
const elsewhere = `mkdir -p else/where/.cache else/home
tar -C "$root" --exclude=./.cache --exclude=./bin --exclude=./dist -cf - . | tar -C else/where --no-same-owner -xf -
ln -s "$root/.cache/bin" else/where/.cache/bin
root=$PWD/else/where GOCACHE=$(go env GOCACHE) GOMODCACHE=$(go env GOMODCACHE)
export GOCACHE GOMODCACHE HOME=$PWD/else/home
`

// isReproducible: only the signatures differ in a second release, whatever the builder's folder, time zone, language, umask and flags are.
// The checksums cover the packages and the tarballs.
func (p *published) isReproducible(t *testing.T) {
	p.run(t, elsewhere+"umask 077; TZ=Asia/Kathmandu LANG=de_DE.UTF-8 GOFLAGS='-buildvcs=false -ldflags=-v' "+makeRelease+"again")
	p.run(t, "diff good/SHA256SUMS again/SHA256SUMS")
}

// hasChart: Helm finds the chart by the index, also at another address, and the chart names the image of the archive.
func (p *published) hasChart(t *testing.T) {
	name := p.run(t, `tar -xOf good/*.oci.tar index.json | jq -r '.manifests[0].annotations["org.opencontainers.image.ref.name"]'`, "registry.invalid/dmonitor:")
	p.run(t, `helm() { env -i HOME=$PWD "$HELM" "$@"; }
		mv good moved; trap 'mv moved good' EXIT
		helm repo add dmonitor $url/moved/helm
		helm template dmonitor dmonitor/dmonitor --devel --set apply.enabled=false`, `image: "`+name+`"`)
}
