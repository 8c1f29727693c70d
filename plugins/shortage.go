package plugins

import (
	"context"
	"crypto/x509"
	"errors"
	"math"
	"syscall"
)

// noteShortage remembers if this node had no file descriptor for a part of the run.
func (c *call) noteShortage(err error) {
	if errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) {
		c.shortOfFiles.Store(true)
	}
}

// unlessShort makes a failure unknown after such a shortage. The address, the query or the handshake that was left out might have worked.
func (c *call) unlessShort(o outcome) outcome {
	if o.exit == exitFail && c.shortOfFiles.Load() {
		return unknown("this node can't tell: it has too many open files to try everything; %s", o.text)
	}
	return o
}

// mostFiles is more than a run has open at once, with all its addresses and queries.
const mostFiles = 64

// preloader makes the standard library read cachedFiles while descriptors are free. If the library can't open one, it goes on without it:
// a name in /etc/hosts is not found, and a certificate authority stays unknown for as long as the process lives.
type preloader struct {
	safeRuns int // so many can't use up the descriptors
	hasRoots bool
}

// newPreloader loads the resolver's files.
func newPreloader() preloader {
	knownAddresses(context.Background(), "localhost")
	var limit syscall.Rlimit
	_ = syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) // After an error it is 0, which is safe.
	return preloader{safeRuns: int(min(limit.Cur/mostFiles, math.MaxInt32))}
}

// prepare is called before a run begins. The authorities take some megabytes, which a calm worker without TLS is spared.
func (p *preloader) prepare(runs int) {
	if runs >= p.safeRuns && !p.hasRoots {
		p.hasRoots = true
		_, _ = x509.SystemCertPool() // The checks that need it report the error.
	}
}
