package bus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/base/owner"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A container that is created again keeps its data folder, but gets a new host name and so a new node name. Then no node has the
// old name: its configuration must not stay in force, and no node may report it missing. A node that is only down keeps its
// configuration.

const (
	namesFile = "names.json" // in the data folder
	// formerFor is how long this member reports a former name. A node that was down all the time may still expect it.
	formerFor = 30 * 24 * time.Hour
	maxFormer = 16
	// dropAgain is the pause between two tries to drop a former name's configuration.
	dropAgain = 10 * time.Second
)

// A nameList has the present and former names of the node with this data folder.
type nameList struct {
	folder string // empty: nothing is stored

	writing sync.Mutex // locked before mu, and until the file is written, so that readers of the names don't wait for the disk
	mu      sync.Mutex // guards the rest
	nameRecord
}

// nameRecord is the content of the file.
type nameRecord struct {
	Node   string                `json:"node"`             // the present one
	Former map[string]formerName `json:"former,omitempty"` // by name

	Restored bool `json:"restored,omitempty"` // Node is the name in the backup of a single node, from which the folder was restored
}

type formerName struct {
	Until   time.Time `json:"until"`             // when the folder got another name
	Dropped bool      `json:"dropped,omitempty"` // its configuration is gone
}

// open reads the former names and stores the present one.
func (l *nameList) open(node string, now time.Time) error {
	if l.folder == "" {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	data, err := os.ReadFile(filepath.Join(l.folder, namesFile))
	if err == nil {
		err = json.Unmarshal(data, &l.nameRecord)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		l.nameRecord = nameRecord{Node: node} // Replace the bad file.
		return errors.Join(fmt.Errorf("read the former names of this node: %w", err), l.write(l.nameRecord))
	}
	if l.Former == nil {
		l.Former = map[string]formerName{}
	}
	if l.Node != "" && l.Node != node {
		l.Former[l.Node] = formerName{Until: now}
		l.Restored = false
	}
	l.Node = node
	maps.DeleteFunc(l.Former, func(name string, f formerName) bool {
		return name == node || events.ValidateNode(name) != nil || f.Dropped && now.Sub(f.Until) > formerFor
	})
	for len(l.Former) > maxFormer {
		delete(l.Former, slices.MinFunc(slices.Collect(maps.Keys(l.Former)), func(a, b string) int { return l.Former[a].Until.Compare(l.Former[b].Until) }))
	}
	return l.write(l.nameRecord)
}

// storeRestoredName gives a restored folder the name of the single node whose backup it has. A node that starts there under another name has
// replaced that one.
func storeRestoredName(data, node string) error {
	l := nameList{folder: data}
	if err := l.write(nameRecord{Node: node, Restored: true}); err != nil {
		return err
	}
	return owner.Give(data, namesFile)
}

// RestoredName returns the name that a data folder has from the backup of a single node. It is empty if there is none, or if a node has used
// the folder under another name since.
func RestoredName(data string) string {
	var r nameRecord
	text, _ := os.ReadFile(filepath.Join(data, namesFile)) // A node that starts reports what is wrong with the file.
	if json.Unmarshal(text, &r) != nil || !r.Restored || events.ValidateNode(r.Node) != nil {
		return ""
	}
	return r.Node
}

// write replaces the file.
func (l *nameList) write(r nameRecord) error {
	data, err := json.Marshal(r)
	if err == nil {
		err = folder.Replace(filepath.Join(l.folder, namesFile), append(data, '\n'))
	}
	if err != nil {
		return fmt.Errorf("store the former names of this node: %w", err)
	}
	return nil
}

// change stores something about a former name, if it is still in the list. nil removes it.
func (l *nameList) change(name string, f *formerName) error {
	l.writing.Lock()
	defer l.writing.Unlock()
	next := l.former()
	if _, ok := next[name]; !ok {
		return nil
	}
	if f == nil {
		delete(next, name)
	} else {
		next[name] = *f
	}
	l.mu.Lock()
	l.Former = next
	record := l.nameRecord
	l.mu.Unlock()
	return l.write(record) // Former is always replaced as a whole, so nobody changes it now.
}

func (l *nameList) former() map[string]formerName {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.Former)
}

// Former returns the former names of this member, and when it got another one. No node needs to report them missing.
func (b *Bus) Former() map[string]time.Time {
	out := map[string]time.Time{}
	for name, f := range b.names.former() {
		out[name] = f.Until
	}
	return out
}

// DropFormer deletes the configuration of this member's former names, and calls dropped. Then it watches until ctx ends whether
// another node gets one of these names. Call it when the configuration is stored under the present name, so that no check is
// missing in between. If another node has a former name by now, its configuration stays.
func (b *Bus) DropFormer(ctx context.Context, dropped func()) {
	former := b.names.former()
	for _, name := range slices.Sorted(maps.Keys(former)) {
		sub, err := b.nc.Subscribe(events.PresenceSubject(name), func(*nats.Msg) { b.giveUpName(name) })
		if err == nil {
			defer func() { _ = sub.Unsubscribe() }() // fails only if the connection is closed
		}
		for f := former[name]; !f.Dropped && ctx.Err() == nil; {
			if err := b.dropFormer(ctx, name, f); err == nil {
				break
			} else if ctx.Err() == nil {
				b.log.Debug().Err(err).Msgf("can't delete the configuration of this node's former name %s; trying again", name)
			}
			sleep.For(ctx, dropAgain) // the loop sees that ctx has ended
		}
	}
	if ctx.Err() == nil {
		dropped()
	}
	if len(former) > 0 {
		<-ctx.Done()
	}
}

func (b *Bus) dropFormer(ctx context.Context, name string, f formerName) error {
	switch err := b.gone(ctx, name); {
	case errors.Is(err, ErrThere):
		b.giveUpName(name)
		return nil
	case err != nil:
		return err
	}
	_, err := b.DropContribution(ctx, name)
	if err != nil && !errors.Is(err, ErrNotFound) {
		return err
	}
	if err == nil {
		b.log.Info().Msgf("this node was called %s before: dropped the configuration of that name", name)
	}
	f.Dropped = true
	return b.names.change(name, &f)
}

// giveUpName removes a former name from the list, because another node has it now.
func (b *Bus) giveUpName(name string) {
	if err := b.names.change(name, nil); err != nil {
		b.log.Warn().Err(err).Msgf("another node has the former name %s now; can't store that", name)
	}
}
