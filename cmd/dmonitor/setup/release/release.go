// Package release gets the Debian packages from a folder that "make release" has written, or from its address.
//
//   - It trusts only a key in a file of the user's, outside the release. The key signs SHA256SUMS, which has the sum of each package.
//   - It verifies copies in a private folder, so the release can't change after it was verified.
//   - A signature doesn't prove that a release is the newest. The caller must show the version.
package release

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

const (
	sumsFile      = "SHA256SUMS"
	signatureFile = "SHA256SUMS.sig"

	maxText    = 1 << 20
	maxPackage = 512 << 20

	distrust = "don't install this release; get it again, or ask its publisher"
)

// Verified is what a release has.
type Verified struct {
	Packages []string // their paths; one at least
	Signer   string   // the fingerprint of the key
}

// Fetch copies the packages into an empty, private folder, and verifies them.
func (s *Source) Fetch(ctx context.Context, dir string) (Verified, error) {
	for _, name := range []string{sumsFile, signatureFile} {
		if _, err := s.copyTo(ctx, dir, name, maxText); err != nil {
			return Verified{}, fmt.Errorf("get %s, which is at the top of every release: %w", name, err)
		}
	}
	signer, err := s.key.verify(ctx, dir)
	if err != nil {
		return Verified{}, err
	}
	sums, err := os.ReadFile(filepath.Join(dir, sumsFile))
	if err != nil {
		return Verified{}, err
	}
	packages, err := packagesIn(string(sums))
	if err != nil {
		return Verified{}, fmt.Errorf("%w; %s", err, distrust)
	}
	got := Verified{Signer: signer}
	for _, p := range packages {
		sum, err := s.copyTo(ctx, dir, p.name, maxPackage)
		if err != nil {
			return Verified{}, fmt.Errorf("get %s: %w", p.name, err)
		}
		if sum != p.sum {
			return Verified{}, fmt.Errorf("%s has changed since it was signed; %s", p.name, distrust)
		}
		got.Packages = append(got.Packages, filepath.Join(dir, p.name))
	}
	return got, nil
}

// copyTo copies a file of the release, and returns the SHA-256 of the copy.
func (s *Source) copyTo(ctx context.Context, dir, name string, limit int64) (string, error) {
	from, err := s.open(ctx, name)
	if err != nil {
		return "", err
	}
	defer from.Close()
	to, err := os.Create(filepath.Join(dir, name))
	if err != nil {
		return "", err
	}
	defer to.Close()
	sum := sha256.New()
	size, err := io.Copy(io.MultiWriter(to, sum), io.LimitReader(from, limit+1))
	if err != nil {
		return "", err
	}
	if size > limit {
		return "", fmt.Errorf("it is larger than %d MiB", limit>>20)
	}
	return fmt.Sprintf("%x", sum.Sum(nil)), to.Close()
}
