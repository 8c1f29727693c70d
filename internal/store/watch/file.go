package watch

import (
	"context"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/expiry"
)

// FromFile describes the credential of a credentials file.
func FromFile(c key.Credential) expiry.Credential {
	return expiry.Credential{
		Form: expiry.File, Kind: c.Kind, Name: c.Name, Site: c.Site, KeyID: c.KeyID, Issued: c.Issued, Expires: c.Expires,
		Personal: c.Basis == key.BasisPerson,
	}
}

// OwnFile logs that the credentials with which this process connects expire soon, or have expired, until ctx ends. It logs that once on
// each day of the clock now, which may be set at any time. Path may be empty.
func OwnFile(ctx context.Context, path string, now func() time.Time, log zerolog.Logger) {
	type news struct {
		day     string
		expired bool
	}
	var logged news
	for path != "" {
		if file, err := key.OpenCreds(path); err == nil { // It may have been replaced. The bus reports a file that can't be read.
			c, at := FromFile(file.Credential), now()
			current := news{at.UTC().Format(time.DateOnly), c.Expired(at)}
			if warning := c.Reply(at); warning != "" && current != logged {
				log.Warn().Msg(path + ": " + warning)
				logged = current
			}
		}
		if !sleep.For(ctx, ticker.Until(readOwnEvery)) {
			return
		}
	}
}

const readOwnEvery = 10 * time.Second
