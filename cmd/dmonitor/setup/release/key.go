package release

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
)

const getKey = "get the publisher's key as docs/operations/verifying.md says, and name your copy with --release-key"

// A publicKey is the OpenPGP key that apt uses, too.
type publicKey struct {
	file string
	data []byte
}

func readKey(file string) (publicKey, error) {
	if isAddress(file) {
		return publicKey{}, errors.New("--release-key: want a file, because a key that comes with the download proves nothing; " + getKey)
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return publicKey{}, fmt.Errorf("read the key of the release: %w; %s", err, getKey)
	}
	if bytes.Contains(data, []byte("-----BEGIN PGP")) {
		return publicKey{}, fmt.Errorf("the key %s is text; convert it: gpg --dearmor <%[1]s >dmonitor.gpg", file)
	}
	return publicKey{file: file, data: data}, nil
}

// The lines that gpgv writes for programs. It exits with 0 for an expired or revoked key, too, but then writes no GOODSIG.
var (
	goodSignature = regexp.MustCompile(`(?m)^\[GNUPG:\] GOODSIG `)
	badSignature  = regexp.MustCompile(`(?m)^\[GNUPG:\] BADSIG `)
	endedKey      = regexp.MustCompile(`(?m)^\[GNUPG:\] (EXPKEYSIG|REVKEYSIG) `)
	signingKey    = regexp.MustCompile(`(?m)^\[GNUPG:\] VALIDSIG .* ([0-9A-F]{40,64})$`)
)

// verify checks the signature of the sums in a folder, and returns the signer's fingerprint. gpgv gets no other key than this one.
func (k publicKey) verify(ctx context.Context, dir string) (string, error) {
	if err := os.WriteFile(filepath.Join(dir, "key.gpg"), k.data, 0o600); err != nil {
		return "", err
	}
	cmd := exec.CommandContext(ctx, "gpgv", "--homedir", ".", "--keyring", "./key.gpg", "--weak-digest", "SHA1", "--status-fd", "1", signatureFile, sumsFile)
	cmd.Dir = dir
	status, err := cmd.Output()
	signer := signingKey.FindSubmatch(status)
	isGood := err == nil && goodSignature.Match(status)
	switch {
	case ctx.Err() != nil:
		return "", ctx.Err()
	case cmd.ProcessState == nil:
		return "", fmt.Errorf("verify the signature: %w; install the package gpgv, or GnuPG", err)
	case badSignature.Match(status):
		return "", fmt.Errorf("%s has changed since it was signed; %s", sumsFile, distrust)
	case endedKey.Match(status):
		return "", fmt.Errorf("the key %s has expired or was revoked; %s", k.file, getKey)
	case !isGood || signer == nil:
		return "", fmt.Errorf("%s has no valid signature of the key %s; your copy may be outdated, so %s; if that doesn't help, %s",
			sumsFile, k.file, getKey, distrust)
	}
	return string(signer[1]), nil
}
