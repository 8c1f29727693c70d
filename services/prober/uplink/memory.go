package uplink

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/uplink/proof"
)

const (
	// memoryFile has the proof.Memory, in Options.Data.
	memoryFile = "uplink.json"
	// saveEvery is the shortest time between two writes. While a node learns 20,000 checks, each second has news.
	saveEvery = 5 * time.Second
	// lookupsAtOnce is how many hosts are looked up in a second at most.
	lookupsAtOnce = 50
	// lookupLimit is enough to get past two silent resolvers.
	lookupLimit = 15 * time.Second
)

// startChores looks up hosts and writes the file, if that is due. The caller holds the lock.
func (w *Watch) startChores(ctx context.Context, now time.Time) {
	if w.busy || w.closed {
		return
	}
	names := w.state.TakeNames(lookupsAtOnce)
	saves := w.state.Changes() != w.saved && now.Sub(w.savedAt) >= saveEvery
	if len(names) == 0 && !saves {
		return
	}
	w.busy = true
	w.tasks.Go(func() {
		if saves {
			w.save()
		}
		w.lookUp(ctx, names)
		w.mu.Lock()
		defer w.mu.Unlock()
		w.busy = false
	})
}

func (w *Watch) lookUp(ctx context.Context, names map[events.Check]string) {
	ctx, cancel := context.WithTimeout(ctx, lookupLimit)
	defer cancel()
	var lookups sync.WaitGroup
	defer lookups.Wait()
	for c, host := range names {
		lookups.Go(func() {
			address, err := w.o.Network.Address(ctx, host)
			w.mu.Lock()
			defer w.mu.Unlock()
			switch {
			case err == nil:
				w.state.Resolved(c, address)
			case ctx.Err() == nil: // After a timeout, the check's next try asks again.
				w.state.Unresolved(c)
			}
		})
	}
}

func (w *Watch) load() (m proof.Memory) {
	if w.o.Data == "" {
		return m
	}
	text, err := os.ReadFile(filepath.Join(w.o.Data, memoryFile))
	if err == nil {
		err = json.Unmarshal(text, &m)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		w.o.Log.Warn().Err(err).Msgf("can't read %s; the node learns anew which checks need the Internet", memoryFile)
	}
	return m
}

// save writes the file if there is news. Two goroutines must not call it at once. After an error, the next news brings another attempt.
func (w *Watch) save() {
	w.mu.Lock()
	isNews := w.state.Changes() != w.saved
	m := w.state.Memory()
	w.saved = w.state.Changes()
	w.savedAt = time.Now()
	w.mu.Unlock()
	if !isNews || w.o.Data == "" {
		return
	}
	text, err := json.Marshal(m)
	if err == nil {
		err = folder.Replace(filepath.Join(w.o.Data, memoryFile), append(text, '\n'))
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // A remote prober needs no data folder.
		w.o.Log.Warn().Err(err).Msgf("can't write %s; if this node restarts while it is offline, it reports false outages", memoryFile)
	}
}
