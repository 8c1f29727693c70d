package notifydesk

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing/fstest"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// CanLink reports whether the configuration lacks the web page's address, and this node could store it.
func (d Desk) CanLink(c events.Catalog) bool {
	if c.Cluster != nil {
		return c.Cluster.URL == "" && writable(filepath.Join(d.Config, confdir.ClusterFile))
	}
	return d.canWrite(confdir.ClusterFile)
}

// Link adds the web page's address to cluster.yaml as url. The rest of that file stays as it is, and so do its owner and mode.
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
	if d.elsewhere(sources, func(c events.Contribution) bool { return c.Cluster != nil }) { // A newer file would replace its mail server.
		return refusal.Newf(refusal.Conflict, "another source has %s; add this line there: url: %s", confdir.ClusterFile, address)
	}
	if !d.canWrite(confdir.ClusterFile) {
		return refusal.Newf(refusal.Conflict, "%s may not write to %s; add this line there: url: %s", d.Node, confdir.ClusterFile, address)
	}
	file := filepath.Join(d.Config, confdir.ClusterFile)
	line, err := urlLine(file, address)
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
	if err := appendTo(file, line); err != nil {
		return err
	}
	d.await(ctx, func(c events.Catalog) bool { return c.Cluster != nil && c.Cluster.URL == address })
	return nil
}

// urlLine returns what to append to the file. It refuses if the result would have a mistake.
func urlLine(file, address string) (string, error) {
	old, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return "", err
	}
	line := fmt.Sprintf("url: %q\n", address)
	if len(old) > 0 && !bytes.HasSuffix(old, []byte("\n")) {
		line = "\n" + line
	}
	if _, problems := confdir.ReadCluster(fstest.MapFS{confdir.ClusterFile: {Data: append(old, line...), Mode: 0o600}}); len(problems) > 0 {
		return "", refusal.Newf(refusal.Conflict, "%s can't take this address (%s); edit that file", confdir.ClusterFile, problems[0].Message)
	}
	return line, nil
}

func appendTo(file, text string) error {
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600) // It may get a password later.
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	return errors.Join(err, f.Sync(), f.Close())
}
