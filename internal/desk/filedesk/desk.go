package filedesk

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
)

const (
	publishWait = 5 * time.Second // for the node to notice a file
	lookEvery   = 200 * time.Millisecond
)

// Desk changes the folder of one node.
type Desk struct {
	Bus  *bus.Bus
	Node apply.Node
	Key  key.Source
	Vet  apply.Vet // nil: there are no further checks
	Page string    // DMONITOR_HTTP_URL; empty: url in cluster.yaml
	Now  func() time.Time

	saving     sync.Mutex
	addingPage sync.Mutex // is locked before saving
}

// May returns a refusal unless a person may use the desk on this node.
func (d *Desk) May(who access.Person) error {
	if err := who.May(access.Admin, access.Everything); err != nil {
		return err
	}
	if !isWritable(d.Node.Config) {
		return refusal.Newf(refusal.Conflict, "dmonitor may not write to %s, so edit the files on the machine", d.Node.Config)
	}
	return nil
}

// Change is what somebody wants to do with one file.
type Change struct {
	Name      string
	Revision  string // of the file that she has opened; empty: it is new
	Text      string
	Delete    bool
	Confirmed []string // the warnings of an earlier refusal that she accepts
	Host      string   // the Host header of her request
}

// content returns the text as an editor on the node would save it.
func (c Change) content() []byte {
	text := strings.ReplaceAll(c.Text, "\r\n", "\n") // Browsers send that.
	if text != "" && !strings.HasSuffix(text, "\n") {
		text += "\n"
	}
	return []byte(text)
}

// Save carries out a change. After a refusal for mistakes, MistakesIn returns them.
func (d *Desk) Save(ctx context.Context, who access.Person, c Change) error {
	if err := d.May(who); err != nil {
		return err
	}
	d.saving.Lock()
	defer d.saving.Unlock()
	next, err := d.prepare(c)
	if err != nil {
		return err
	}
	sources, err := desk.Sources(ctx, d.Bus)
	if err != nil {
		return err
	}
	before, err := d.read(unchanged(d.Node.Config), sources)
	if err != nil {
		return err
	}
	after, err := d.read(next, sources)
	if err != nil {
		return err
	}
	if err := d.judge(ctx, who, c, before, after); err != nil {
		return err
	}
	if _, err := d.prepare(c); err != nil { // To read a large folder takes seconds.
		return err
	}
	if err := desk.AuditFile(ctx, d.Bus, d.entry(who, c, before, after)); err != nil {
		return err
	}
	if err := next.write(); err != nil {
		return refusal.Newf(refusal.Conflict, "%s can't be written: %v", c.Name, err)
	}
	if !source.SameContent(before.own, after.own) {
		d.awaitPublished(ctx, before.published)
	}
	return nil
}

// entry returns the audit's entry. It names a check or a status page as the entry for an edited file does, which is then left out.
func (d *Desk) entry(who access.Person, c Change, before, after reading) store.AuditEntry {
	e := store.AuditEntry{Time: d.Now(), By: who.Name, Action: string(change.Changed), Target: c.Name, Node: d.Node.Name}
	if c.Delete {
		e.Action = string(change.Removed)
	} else if c.Revision == "" {
		e.Action = string(change.Added)
	}
	top, rest, _ := strings.Cut(c.Name, "/")
	e.Kind = auditKinds[top]
	switch top {
	case confdir.HostsDir:
		e.Target = rest
	case confdir.StatusDir:
		e.Target = strings.TrimSuffix(c.Name, "/"+confdir.PageFile)
	}
	if copies := after.stillWith(c); copies != "" {
		e.Action = "deleted one copy of"
		e.Detail = "it is still on " + copies
		return e
	}
	return e.AsOnDisk(before.catalog, after.catalog)
}

// auditKinds has the kind for each name at the top of the folder that the desk changes.
var auditKinds = map[string]store.AuditKind{
	confdir.HostsDir: store.AuditCheck, confdir.GroupsDir: store.AuditCheck, confdir.AlertDir: store.AuditRecipient,
	confdir.OnCallDir: store.AuditRota, confdir.StatusDir: store.AuditPage, confdir.SecretsDir: store.AuditSecret,
	confdir.InboundDir: store.AuditSender, confdir.ClusterFile: store.AuditCluster,
	confdir.PeopleDir: store.AuditPerson, confdir.RevokedDir: store.AuditPerson, confdir.LoginFile: store.AuditPerson,
}

// awaitPublished waits a moment for the node to publish its folder again. So the next page has the change, and a new recipient can get a test.
func (d *Desk) awaitPublished(ctx context.Context, last time.Time) {
	ctx, stop := context.WithTimeout(ctx, publishWait)
	defer stop()
	for sleep.For(ctx, lookEvery) {
		sources, err := desk.Sources(ctx, d.Bus)
		if own, _ := d.ownIn(sources); err != nil || !own.Time.Equal(last) {
			return
		}
	}
}
