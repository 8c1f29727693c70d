package bus

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// RememberAfter is for how long FollowCatalog first tries to read the configuration from the bus. After that it uses the copy
// that this member has stored. An ordinary start takes less time: a cluster was ready after 0.6 s (median).
const RememberAfter = 5 * time.Second

const (
	rememberFile    = "catalog.json" // in the data folder
	rememberVersion = 1
	rememberBytes   = 1 << 30 // a thousand times the configuration of three nodes with 2,000 checks
)

// A memory is a copy of the last configuration, on disk. With it, a member that starts without a majority knows which checks to
// run. As soon as the bucket has a leader, its configuration replaces the copy.
type memory struct {
	folder string      // empty: nothing is stored
	usable atomic.Bool // the file had contributions when it was read
	used   atomic.Bool // the use of the copy has been logged
	behind atomic.Bool // a change hasn't been stored

	next    atomic.Pointer[configRead]            // what to store once it is in force; nil: nothing
	atStart atomic.Pointer[[]events.Contribution] // what the file had when the bus was opened, until somebody takes it

	mu   sync.Mutex
	last [sha256.Size]byte // hash of the file, as this process read or wrote it last
}

// remembered is the content of the file.
type remembered struct {
	V             int                        `json:"v"`
	Contributions map[string]json.RawMessage `json:"contributions"`    // by node
	Pieces        map[string][]byte          `json:"pieces,omitempty"` // by key, compressed as in the bucket
}

// open reads the file, before anything can replace it. It returns nil if the file can't be read; FollowCatalog logs that.
func (m *memory) open() []events.Contribution {
	all, _ := m.get()
	m.atStart.Store(&all)
	m.usable.Store(len(all) > 0)
	return all
}

// put stores the contributions of all nodes, unless the file has them already. They are as in the bucket: the pieces of large ones are
// separate.
func (m *memory) put(all []events.Contribution, pieces map[string][]byte) error {
	if m.folder == "" {
		return nil
	}
	r := remembered{V: rememberVersion, Contributions: map[string]json.RawMessage{}, Pieces: pieces}
	for _, c := range all {
		data, err := events.Encode(&c)
		if err != nil {
			return err
		}
		r.Contributions[c.Node] = data
	}
	data, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if len(data) > rememberBytes {
		return fmt.Errorf("%d bytes, at most %d are allowed", len(data), rememberBytes)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	sum := sha256.Sum256(data)
	if sum == m.last {
		return nil
	}
	if err := folder.Replace(filepath.Join(m.folder, rememberFile), data); err != nil {
		return err
	}
	m.last = sum
	return nil
}

// get returns the stored contributions, nil if there are none. If one can't be read, get returns an error for the whole file,
// because only this program writes it.
func (m *memory) get() ([]events.Contribution, error) {
	if m.folder == "" {
		return nil, nil
	}
	name := filepath.Join(m.folder, rememberFile)
	info, err := os.Stat(name)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err == nil && info.Size() > rememberBytes {
		err = fmt.Errorf("more than %d bytes", rememberBytes)
	}
	var data []byte
	if err == nil {
		data, err = os.ReadFile(name)
	}
	var all []events.Contribution
	if err == nil {
		all, err = decodeRemembered(data)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.last = sha256.Sum256(data)
	return all, nil
}

func decodeRemembered(data []byte) ([]events.Contribution, error) {
	var r remembered
	dec := json.NewDecoder(bytes.NewReader(data))
	dec.DisallowUnknownFields()
	if err := dec.Decode(&r); err != nil {
		return nil, err
	}
	if _, err := dec.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("unexpected data after the end")
	}
	if r.V != rememberVersion {
		return nil, fmt.Errorf("version %d: want %d", r.V, rememberVersion)
	}
	all := []events.Contribution{}
	for node, raw := range r.Contributions {
		c, err := events.Decode[events.Contribution](events.ConfigKey(node), raw)
		if err != nil {
			return nil, err
		}
		pieces := make([]events.Contribution, len(c.Pieces))
		for i, p := range c.Pieces {
			piece, sum, err := readPiece(pieceMessage(p.Key, r.Pieces[p.Key]), node)
			if err == nil && sum != p.Sum {
				err = errPieces
			}
			if err != nil {
				return nil, fmt.Errorf("piece %s: %w", p.Key, err)
			}
			pieces[i] = piece
		}
		if len(pieces) > 0 {
			c = c.Join(pieces)
		}
		all = append(all, c)
	}
	return all, nil
}
