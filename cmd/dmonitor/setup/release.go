package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/release"
)

// installedKey is where the manual puts the key for apt.
const installedKey = "/etc/apt/keyrings/dmonitor.gpg"

// wantedRelease returns nil if the options name no release.
func wantedRelease(o Options) (*release.Source, error) {
	switch {
	case o.Release == "" && o.ReleaseKey != "":
		return nil, errors.New("--release-key needs --release")
	case o.Release == "":
		return nil, nil
	case len(o.Packages) > 0:
		return nil, errors.New("give either --release or --package")
	}
	return release.New(o.Release, cmp.Or(o.ReleaseKey, installedKey))
}

// fetchRelease makes the verified packages of the release the programs to install.
func (s *Setup) fetchRelease(ctx context.Context) (err error) {
	if s.release == nil || s.downloads != "" {
		return nil
	}
	if s.downloads, err = os.MkdirTemp("", "dmonitor-release-"); err != nil {
		return fmt.Errorf("make a folder for the packages: %w", err)
	}
	s.o.Progress("Getting the packages from " + s.release.String())
	got, err := s.release.Fetch(ctx, s.downloads)
	if err != nil {
		return fmt.Errorf("--release %s: %w", s.release, err)
	}
	if s.want.Programs, err = programs(got.Packages); err != nil {
		return err
	}
	s.o.Progress("Release " + s.want.Programs[0].Version + " is signed by the key " + got.Signer)
	return nil
}
