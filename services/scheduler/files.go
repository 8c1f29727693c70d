package scheduler

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Timing of storing the files. They are stored when what they mean has been published, so an edit doesn't wait for that.
const (
	filesAfter   = time.Second // after a change that wasn't published, such as of a mode
	filesRetry   = 5 * time.Second
	filesTimeout = 5 * time.Minute
	filesReport  = time.Minute // how long it may fail before that is a problem
	keyFiles     = "config files"
)

// fileSignals says when the files of the directory have to be stored. Any goroutine may use it.
type fileSignals struct {
	stamps    chan confdir.Stamps // the newest ones that keepFiles has not handled
	published chan struct{}
	losses    atomic.Int64 // how often the directory was lost
	permit    atomic.Pointer[permit]
}

// permit says that the bus has the content of the directory as it was after so many losses.
type permit struct {
	losses   int64
	vanished []string // folders whose files stay as they are stored
}

func newFileSignals() *fileSignals {
	return &fileSignals{stamps: make(chan confdir.Stamps, 1), published: make(chan struct{}, 1)}
}

func (f *fileSignals) scanned(s confdir.Stamps) { replaceLatest(f.stamps, s) }

// resume says that the bus has the directory's content. A node that has never had any is no source, and stores no files.
func (f *fileSignals) resume(losses int64, isSource bool, vanished []string) {
	if isSource {
		f.permit.Store(&permit{losses, vanished})
		replaceLatest(f.published, struct{}{})
	}
}

// suspend stores no files until the next call of resume.
func (f *fileSignals) suspend() { f.permit.Store(nil) }

// permitted returns nil until the versions of a lost directory are safe with its old source.
func (f *fileSignals) permitted() *permit {
	if p := f.permit.Load(); p != nil && p.losses == f.losses.Load() {
		return p
	}
	return nil
}

// fileKeeper stores a version of the directory's files after each change.
type fileKeeper struct {
	versions  store.Versions
	node, dir string
	secrets   source.Secrets

	stored   *files.Stamps // of the newest version; nil: unknown
	keyless  bool          // that version has no secrets
	vanished []string      // its permit's
}

// keepFiles works until ctx ends.
func (s *Scheduler) keepFiles(ctx context.Context) error {
	signals, report := s.contrib.files, &s.contrib.report
	k := fileKeeper{versions: s.versions, node: s.o.Node, dir: s.o.Dir, secrets: s.contrib.secrets}
	var seen *confdir.Stamps
	var due <-chan time.Time
	for worked := time.Now(); ; {
		select {
		case <-ctx.Done():
			return nil
		case stamps := <-signals.stamps:
			seen = &stamps
			if due == nil {
				due = time.After(filesAfter)
			}
			continue
		case <-signals.published:
			if seen == nil {
				continue
			}
		case <-due:
		}
		var err error
		due = nil
		if p := signals.permitted(); p != nil {
			if k.stored == nil {
				err = s.inheritVersions(ctx)
			}
			if err == nil {
				err = k.store(ctx, files.StampsOf(*seen), p.vanished)
			}
		}
		if err == nil {
			worked = time.Now()
			report.reportUnstored(nil)
			continue
		}
		s.log.Debug().Err(err).Msg("can't store the files of the configuration; trying again")
		due = time.After(filesRetry)
		if errors.Is(err, store.ErrFull) || time.Since(worked) > filesReport && s.o.Bus.Majority(ctx) == nil {
			report.reportUnstored(err)
			due = time.After(filesReport)
		}
	}
}

// store stores the slots whose stamps have changed.
func (k *fileKeeper) store(ctx context.Context, stamps files.Stamps, vanished []string) error {
	ring := k.secrets.Ring()
	if k.keyless != (ring == nil) || !slices.Equal(k.vanished, vanished) {
		k.stored, k.keyless, k.vanished = nil, ring == nil, vanished
	}
	if k.stored != nil && *k.stored == stamps {
		return nil
	}
	ctx, stop := context.WithTimeout(ctx, filesTimeout)
	defer stop()
	h, err := k.versions.Get(ctx, k.node)
	if err != nil {
		return err
	}
	d := store.Draft{Time: time.Now().UTC(), Node: k.node, Vanished: vanished}
	if d.Folder, err = files.NewReader(os.DirFS(k.dir), ring != nil); err != nil {
		return err
	}
	if k.stored != nil && len(h.Versions) > 0 {
		d.Changed = func(slot int) bool { return k.stored[slot] != stamps[slot] }
	}
	if _, err := k.versions.Add(ctx, h.Settled(events.Source{}), d, ring); err != nil {
		return err
	}
	k.stored = &stamps
	return nil
}

// reportUnstored reports that the files can't be stored; nil: they can again.
func (r *reporter) reportUnstored(err error) {
	switch {
	case r.to == nil:
	case err == nil:
		r.to.Resolve(keyFiles)
	default:
		r.to.Report(keyFiles, problem.New(problem.FilesUnstored, events.Problem{
			Subject: r.dir, Cause: err.Error(),
			Text:   fmt.Sprintf("the cluster has no copy of the latest files in %s, so they would be lost with this node: %v", r.dir, err),
			Remedy: "keep a copy of the folder until this line disappears; dmonitor config list --all shows what is stored",
		}))
	}
}
