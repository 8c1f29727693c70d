package watch

import (
	"context"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/expiry"
	"github.com/dmonitor/dmonitor/pkg/key"
)

// FromFile describes the credential of a credentials file.
func FromFile(c key.Credential) expiry.Credential {
	return expiry.Credential{Form: expiry.File, Kind: c.Kind, Name: c.Name, Site: c.Site, KeyID: c.KeyID, Issued: c.Issued, Expires: c.Expires}
}

// OwnFile logs once a day that the credentials with which this process connects expire soon, until ctx ends. Path may be empty.
func OwnFile(ctx context.Context, path string, log zerolog.Logger) {
	for path != "" {
		if c, err := key.OpenCreds(path); err == nil { // It may have been replaced. The bus reports a file that can't be read.
			if warning := FromFile(c.Credential).Reply(time.Now()); warning != "" {
				log.Warn().Msg(path + ": " + warning)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(24 * time.Hour):
		}
	}
}
