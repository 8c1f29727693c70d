package notifydesk

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing/fstest"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// CanLink reports whether this node could store the web page's address.
func (d Desk) CanLink(c events.Catalog) bool {
	if c.Cluster != nil {
		return writable(filepath.Join(d.Config, confdir.ClusterFile))
	}
	return d.canWrite(confdir.ClusterFile)
}

// Link sets url in cluster.yaml to the web page's address. The rest of that file stays as it is, and so do its owner and mode.
func (d Desk) Link(ctx context.Context, who access.Person, address string) error {
	if err := May(who); err != nil {
		return err
	}
	address, err := confdir.PageURL(strings.TrimSpace(address))
	if err != nil {
		return refusal.New(refusal.Invalid, err.Error())
	}
	if address == "" {
		return refusal.New(refusal.Invalid, "write the address at which people open the web page")
	}
	sources, err := d.sources(ctx)
	if err != nil {
		return err
	}
	if d.elsewhere(sources, func(c events.Contribution) bool { return c.Cluster != nil && c.Cluster.HasSettings() }) { // A newer file would replace its mail server.
		return refusal.Newf(refusal.Conflict, "another source has %s; write this line there: url: %s", confdir.ClusterFile, address)
	}
	if !d.canWrite(confdir.ClusterFile) {
		return refusal.Newf(refusal.Conflict, "%s may not write to %s; write this line there: url: %s", d.Node, confdir.ClusterFile, address)
	}
	file := filepath.Join(d.Config, confdir.ClusterFile)
	text, err := withURL(file, address)
	if err != nil {
		return err
	}
	action := "changed"
	if events.Merge(sources).Cluster == nil {
		action = "added"
	}
	if err := d.audit(ctx, who, store.AuditCluster, action, confdir.ClusterFile); err != nil {
		return err
	}
	if err := overwrite(file, text); err != nil {
		return err
	}
	d.await(ctx, func(c events.Catalog) bool { return c.Cluster != nil && c.Cluster.URL == address })
	return nil
}

var urlLine = regexp.MustCompile(`(?m)^url *:([ \t]*[^\s#]\S*)?`) // without its comment

// withURL returns the file's new content. It refuses if that would have a mistake.
func withURL(file, address string) ([]byte, error) {
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	if len(text) > 0 && !bytes.HasSuffix(text, []byte("\n")) {
		text = append(text, '\n')
	}
	if !urlLine.Match(text) {
		text = append(text, "url:\n"...)
	}
	text = urlLine.ReplaceAllLiteral(text, fmt.Appendf(nil, "url: %q", address))
	if _, problems := confdir.ReadCluster(fstest.MapFS{confdir.ClusterFile: {Data: text, Mode: 0o600}}); len(problems) > 0 {
		return nil, refusal.Newf(refusal.Conflict, "%s can't take this address (%s); edit that file", confdir.ClusterFile, problems[0].Message)
	}
	return text, nil
}

// overwrite changes a file in place, because only root could give a new one the same owner. The file is never empty in between.
func overwrite(file string, text []byte) error {
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE, 0o600) // It may get a password later.
	if err != nil {
		return err
	}
	if _, err = f.Write(text); err == nil {
		err = f.Truncate(int64(len(text)))
	}
	return errors.Join(err, f.Sync(), f.Close())
}
