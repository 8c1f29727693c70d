package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/base/folder"
	moments "github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type credsRevokeCmd struct {
	Kind    events.CredentialKind `arg:"" enum:"prober,reader,operator" help:"prober, reader or operator."`
	Name    string                `arg:"" help:"The name in the credentials."`
	Because string                `placeholder:"TEXT" help:"The reason, for the others (default: that in the existing file)."`
}

// Help is shown under the command's flags.
func (credsRevokeCmd) Help() string {
	return "This writes a file to revoked.d in the configuration folder. The node there sends it to all nodes. They refuse all\n" +
		"credentials of that name issued until now, and close their connections. New credentials of the same name are valid.\n" +
		"Keep the file: if you remove it, the old credentials are valid again until they expire."
}

// Run revokes all credentials of this kind and name that exist already.
func (c credsRevokeCmd) Run(a *app) error {
	r := events.Revocation{Kind: c.Kind, Name: c.Name, Before: time.Now(), Because: c.Because}
	err := events.ValidateRevocable(r.Kind, r.Name)
	if err == nil {
		err = r.Validate()
	}
	if err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	e, err := a.env()
	if err != nil {
		return err
	}
	if info, err := os.Stat(e.Config); err != nil || !info.IsDir() {
		return hintError{
			fmt.Errorf("%w: %s: no such folder", proc.ErrUsage, e.Config),
			"run the command on a node, or set DMONITOR_CONFIG to its configuration folder",
		}
	}
	var issued []time.Time
	clocks := a.askClocks(e, func(ctx context.Context, b *bus.Bus) {
		record, _, _ := store.Expiry(b).Get(ctx) // Without a majority it is empty.
		issued = record.Issued(r.Kind, r.Name)
	})
	earlier, _ := earlierRevocation(e, r)
	r.Before = clocks.RevokeUntil(append(issued, earlier.Before)...)
	r.Because = cmp.Or(r.Because, earlier.Because)
	if r.Before.Before(moments.Earliest) {
		return fmt.Errorf("nothing is revoked: %w", unsetClock(clocks))
	}
	file := revokedFile(e, r)
	if err := writeRevocation(file, r); err != nil {
		return hintError{fmt.Errorf("write the revocation: %w", err), "run the command as a user who may write to " + e.Config}
	}
	return a.reportRevoked(file, r, clocks)
}

// reportRevoked says what a file revokes. It returns an error if that may not be everything.
func (a *app) reportRevoked(file string, r events.Revocation, clocks access.Clocks) error {
	if clocks.Behind() {
		return hintError{
			fmt.Errorf("this machine's clock shows %s, and seems to be behind: %s revokes only what was issued until %s, and newer credentials "+
				"of %s %s are still valid", moment(clocks.Machine), file, moment(r.Before), r.Kind, r.Name),
			setTheClock + "; then revoke again",
		}
	}
	if !clocks.Sure {
		a.warnOfDate(clocks.Now(), "set the clock, remove "+file+", and revoke again")
	}
	if moments.Ahead(r.Before, clocks.Now()) {
		fmt.Fprintf(a.stderr, "warning: this also revokes all that is issued until %s, because credentials in use or the earlier revocation "+
			"have that date; until then, use another name\n", moment(r.Before))
	}
	fmt.Fprintf(a.stdout, "wrote %s: revokes all credentials of %s %s issued until now (%s)\n", file, r.Kind, r.Name, moment(r.Before))
	fmt.Fprintln(a.stdout, "next: the node with this folder sends it to all nodes within seconds; keep the file until the credentials expire")
	fmt.Fprintf(a.stdout, "note: check the name %s again: names are not registered, so a misspelt one causes no error\n", r.Name)
	return nil
}

// revokedFile returns the path of a revocation on this host.
func revokedFile(e proc.Env, r events.Revocation) string {
	return filepath.Join(e.Config, confdir.RevokedDir, r.String())
}

// earlierRevocation returns an existing revocation of the same kind and name from this host's configuration folder.
func earlierRevocation(e proc.Env, r events.Revocation) (events.Revocation, bool) {
	snapshot, _ := confdir.Read(os.DirFS(e.Config), e.Defaults())
	i := slices.IndexFunc(snapshot.Revoked, func(s events.Revocation) bool { return s.Kind == r.Kind && s.Name == r.Name })
	if i < 0 {
		return events.Revocation{}, false
	}
	return snapshot.Revoked[i], true
}

func writeRevocation(file string, r events.Revocation) error {
	text := "before: " + r.Before.Format(time.RFC3339) + "\n"
	if r.Because != "" {
		text += "because: " + strconv.Quote(r.Because) + "\n"
	}
	if err := confdir.CheckRevocation(r, []byte(text)).Err(); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return folder.ReplaceSetting(file, []byte(text), 0o644)
}
