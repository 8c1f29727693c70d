package release

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// downloadTime is enough for one package on a slow line.
const downloadTime = 15 * time.Minute

// A Source is the place of a release, and the key that must have signed it.
type Source struct {
	folder  string
	address *url.URL // nil: the release is in the folder
	key     publicKey
}

// New checks the folder or address, and reads the key. It downloads nothing.
func New(place, keyFile string) (*Source, error) {
	s, err := sourceAt(place)
	if err != nil {
		return nil, fmt.Errorf("--release: %w", err)
	}
	if s.contains(keyFile) {
		return nil, fmt.Errorf("the key %s is a part of the release, so it proves nothing; %s", keyFile, getKey)
	}
	if s.key, err = readKey(keyFile); err != nil {
		return nil, err
	}
	return s, nil
}

func isAddress(place string) bool { return strings.Contains(place, "://") }

func sourceAt(place string) (*Source, error) {
	if !isAddress(place) {
		if info, err := os.Stat(place); err != nil || !info.IsDir() {
			return nil, fmt.Errorf("%s is no folder; want the folder that has %s, or its address as https://HOST/PATH", place, sumsFile)
		}
		return &Source{folder: place}, nil
	}
	u, err := url.Parse(place)
	isWeb := err == nil && (u.Scheme == "https" || u.Scheme == "http")
	if !isWeb || u.Host == "" {
		return nil, errors.New("want a folder, or an address as https://HOST/PATH")
	}
	return &Source{address: u}, nil
}

// String returns the folder, or the address without a password.
func (s *Source) String() string {
	if s.address != nil {
		return s.address.Redacted()
	}
	return s.folder
}

// contains reports whether a file is in the release's folder, also by way of a link.
func (s *Source) contains(file string) bool {
	if s.address != nil {
		return false
	}
	for _, path := range []string{file, filepath.Dir(file)} {
		below, err := filepath.Rel(resolved(s.folder), resolved(path))
		if err == nil && filepath.IsLocal(below) {
			return true
		}
	}
	return false
}

// resolved returns an absolute path without links; for a missing file, nothing.
func resolved(path string) string {
	path, err := filepath.Abs(path)
	if err == nil {
		path, err = filepath.EvalSymlinks(path)
	}
	if err != nil {
		return ""
	}
	return path
}

func (s *Source) open(ctx context.Context, name string) (io.ReadCloser, error) {
	if s.address == nil {
		return os.Open(filepath.Join(s.folder, name))
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, s.address.JoinPath(name).String(), nil)
	if err != nil {
		return nil, err
	}
	client := http.Client{Timeout: downloadTime}
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode != http.StatusOK {
		response.Body.Close()
		return nil, fmt.Errorf("the server answers %d %s", response.StatusCode, http.StatusText(response.StatusCode))
	}
	return response.Body, nil
}
