package plugins

import (
	"os"
	"path/filepath"
	"time"
)

// filesRead is the state of the files that the standard library reads once, or seldom: a worker is as old as they are. It
// costs some microseconds to compare them, and so it is done at most once a beat. A program that began so much earlier wouldn't
// know of the change either.
type filesRead struct {
	paths  []string
	seen   []os.FileInfo // nil: there is none
	at     time.Time
	differ bool
}

// cachedFiles are the configuration of the resolver, which package net reads every 5 s, and the certificate authorities, which
// crypto/x509 reads once (root_linux.go). Reading these takes as long as a hundred checks.
func cachedFiles() []string {
	return append([]string{
		os.Getenv("SSL_CERT_FILE"),
		"/etc/hosts", "/etc/resolv.conf", "/etc/nsswitch.conf",
		"/etc/ssl/certs", "/etc/pki/tls/certs",
		"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
		"/etc/pki/tls/cacert.pem", "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/cert.pem",
	}, filepath.SplitList(os.Getenv("SSL_CERT_DIR"))...)
}

func readFiles(paths ...string) filesRead {
	return filesRead{paths: paths, seen: fileStates(paths), at: time.Now()}
}

func fileStates(paths []string) []os.FileInfo {
	states := make([]os.FileInfo, len(paths))
	for i, path := range paths {
		if info, err := os.Stat(path); err == nil {
			states[i] = info
		}
	}
	return states
}

// sameFile reports whether a file is still what it was. Size and time are not enough: some systems give all files the same time,
// and replace them when an address in /etc/hosts changes.
func sameFile(a, b os.FileInfo) bool {
	if a == nil || b == nil {
		return a == nil && b == nil
	}
	return os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

// changed reports whether a file has changed since the start. The answer remains yes: what was read is old.
func (f *filesRead) changed(now time.Time) bool {
	if f.differ || now.Sub(f.at) < beat {
		return f.differ
	}
	f.at = now
	for i, s := range fileStates(f.paths) {
		f.differ = f.differ || !sameFile(s, f.seen[i])
	}
	return f.differ
}
