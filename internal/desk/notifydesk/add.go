package notifydesk

import (
	"context"
	"crypto/rand"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing/fstest"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc/named"
	"github.com/dmonitor/dmonitor/internal/rules/destination"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Added is what Add has done.
type Added struct {
	Recipient string
	Existed   bool   // some source has that destination already, so nothing was changed
	File      string // that was created
	InForce   bool   // the cluster has the new file, so the recipient can get a test
}

// Add creates the file of a recipient who is notified of everything. It never replaces a file.
func (d Desk) Add(ctx context.Context, who access.Person, to destination.Destination) (Added, error) {
	if err := May(who); err != nil {
		return Added{}, err
	}
	sources, err := d.sources(ctx)
	if err != nil {
		return Added{}, err
	}
	catalog := events.Merge(sources)
	own, _ := confdir.Read(os.DirFS(d.Config), confdir.Defaults{}) // The node reports mistakes in other files.
	known := slices.Concat(own.Recipients, catalog.Recipients)
	for _, r := range known {
		if d.reaches(r, to, &catalog) {
			return Added{Recipient: r.Address, Existed: true}, nil
		}
	}
	taken := func(name string) bool { return has(known, name) || exists(d.fileOf(name)) }
	name := to.Recipient
	if name == "" {
		name = freeName(to.Channel, taken)
	} else if taken(name) {
		return Added{}, refusal.Newf(refusal.Conflict, "%s exists, and has other settings; edit that file, or choose another name", inFolder(name))
	}
	if err := vet(name, to.File()); err != nil {
		return Added{}, err
	}
	record := func() error { return d.audit(ctx, who, store.AuditRecipient, "added", inFolder(name)) }
	if err := d.create(d.fileOf(name), to.File(), record); err != nil {
		return Added{}, err
	}
	inForce := d.await(ctx, func(c events.Catalog) bool { return has(c.Recipients, name) })
	return Added{Recipient: name, File: d.fileOf(name), InForce: inForce}, nil
}

func inFolder(recipient string) string { return path.Join(confdir.AlertDir, recipient) }

func (d Desk) fileOf(recipient string) string { return filepath.Join(d.Config, inFolder(recipient)) }

// freeName returns a random name. With a counter, two nodes could choose the same one, and a corrected address would inherit the failures
// and the pause between tests from the one that was just removed.
func freeName(channel string, taken func(string) bool) string {
	for {
		if name := channel + "/" + strings.ToLower(rand.Text()[:4]); !taken(name) {
			return name
		}
	}
}

// reaches reports whether a recipient is that destination. Settings that this node can't read count as others.
func (d Desk) reaches(r events.Recipient, to destination.Destination, c *events.Catalog) bool {
	if to.IsMail() {
		return events.SameRecipient(r.Address, to.Recipient)
	}
	if channel, _ := events.ChannelOf(r.Address); channel != to.Channel {
		return false
	}
	written, _ := confdir.ChannelSettings(os.DirFS(d.Config), r.Address)
	if plain, err := d.Ring.Open(r.Sealed, r.Address); err == nil {
		written, _ = events.ParseChannelSettings(plain)
	}
	filled, _ := named.Secrets{Catalog: c, Ring: d.Ring, Config: d.Config}.Channel(written)
	return to.Is(written) || to.Is(filled)
}

// vet refuses a file that the node wouldn't accept.
func vet(name string, content []byte) error {
	read, problems := confdir.Read(fstest.MapFS{inFolder(name): {Data: content, Mode: 0o600}}, confdir.Defaults{})
	if has(read.Recipients, name) {
		return nil
	}
	for _, p := range problems {
		if p.File == inFolder(name) {
			return refusal.New(refusal.Invalid, strings.TrimSuffix(p.Message+"; "+p.Remedy, "; "))
		}
	}
	return refusal.Newf(refusal.Invalid, "dmonitor would ignore a file with the name %s; choose another one", inFolder(name))
}
