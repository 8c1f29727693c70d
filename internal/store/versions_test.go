package store

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// archive is the stored files of the source tokyo on a real bus, and its folder.
type archive struct {
	*testing.T
	Versions
	folder fstest.MapFS
	ring   *key.Ring
	now    time.Time

	vanished []string
}

func newArchive(t *testing.T, keys ...string) *archive {
	a := &archive{T: t, Versions: NewVersions(faketime.Member(t).Bus(0)), folder: fstest.MapFS{}, now: time.Now()}
	if len(keys) > 0 {
		a.ring = bustest.NewRing(t, keys...)
	}
	return a
}

// save writes a file, unless its name is empty, and stores the folder.
func (a *archive) save(name, text string) History {
	a.Helper()
	if name != "" {
		a.folder[name] = &fstest.MapFile{Data: []byte(text), Mode: 0o640}
	}
	r, err := files.NewReader(a.folder, a.ring != nil)
	a.must(err)
	h, err := a.Add(a.Context(), a.history("tokyo"), Draft{Time: a.now, Folder: r, Vanished: a.vanished}, a.ring)
	a.must(err)
	return h
}

func (a *archive) must(err error) {
	if a.Helper(); err != nil {
		a.Fatal(err)
	}
}

func (a *archive) history(source string) History {
	a.Helper()
	h, err := a.Get(a.Context(), source)
	a.must(err)
	return h
}

func (a *archive) file(source string, version int, name string) files.File {
	a.Helper()
	all, err := a.Files(a.Context(), a.history(source), version, a.ring)
	a.must(err)
	i := slices.IndexFunc(all, func(f files.File) bool { return f.Path == name })
	if i < 0 {
		a.Fatalf("version %d of %s lacks %s", version, source, name)
	}
	return all[i]
}

// pieces returns the pieces that the bus has.
func (a *archive) pieces() (all [][]byte) {
	a.must(a.bus.Read(a.Context(), events.StreamRecords, pieceKind.subject("*"), func(data []byte) {
		if len(data) > 0 {
			all = append(all, data)
		}
	}))
	return all
}

func TestAnEditStoresOnlyItsSlot(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		a := newArchive(t, key.New())
		for i := range 2000 {
			a.folder[fmt.Sprintf("hosts.d/h%d/ssh", i)] = &fstest.MapFile{}
		}
		a.save("secrets.d/shop", "geheim")
		before := len(a.pieces())
		if h := a.save("", ""); len(h.Versions) != 1 {
			t.Errorf("%d versions without an edit", len(h.Versions))
		}
		v := a.save("hosts.d/h7/ssh", "agree: 3").Newest()
		if more := len(a.pieces()) - before; more != 1 || v.Files != 2001 || len(v.Changes) != 1 || v.Changes[0].String() != "changed hosts.d/h7/ssh" {
			t.Errorf("%d more pieces, for %+v", more, v)
		}
		if old, now := a.file("tokyo", 1, "hosts.d/h7/ssh"), a.file("tokyo", 2, "hosts.d/h7/ssh"); len(old.Data) > 0 || string(now.Data) != "agree: 3" {
			t.Errorf("first %q, then %q", old.Data, now.Data)
		}
	})
}

// The newest version stays for good, an older one for 90 days after it was replaced, and a copy keeps what it needs.
func TestOldVersionsGo(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		a := newArchive(t, key.New())
		a.save("hosts.d/a/ssh", "")
		a.save("oncall.d/ops", "ann")
		a.must(a.Copy(t.Context(), "tokyo", "tokyo.old"))
		a.now = a.now.Add(5 * keepVersions)
		if h := a.save("oncall.d/ops", "bob"); len(h.Versions) != 2 || h.Versions[0].Number != 2 {
			t.Fatalf("after a long time, and an edit: %+v", h.Versions)
		}
		a.now = a.now.Add(5 * keepVersions)
		a.save("oncall.d/ops", "eve")
		a.must(a.Tidy(t.Context(), a.now.Add(5*keepVersions)))
		if h := a.history("tokyo"); len(h.Versions) != 1 || string(a.file("tokyo", 4, "oncall.d/ops").Data) != "eve" {
			t.Errorf("after a long time without an edit: %+v", h.Versions)
		}
		a.file("tokyo", 4, "hosts.d/a/ssh")
		if got := a.file("tokyo.old", 2, "oncall.d/ops"); string(got.Data) != "ann" {
			t.Errorf("the copy has %q", got.Data)
		}
		a.must(a.Delete(t.Context(), "tokyo.old"))
		a.must(a.Tidy(t.Context(), a.now))
		if n := len(a.pieces()); n != 2 {
			t.Errorf("%d pieces are left for the two slots of one version", n)
		}
	})
}

// A list that changes all the time must not fill the log that notifications need.
func TestVersionsHaveALimitOfSize(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		a := newArchive(t)
		list := make([]byte, 7<<20)
		for range 5 {
			_, _ = rand.Read(list)
			a.folder["groups.d/web/hosts"] = &fstest.MapFile{Data: list}
			a.save("", "")
		}
		h := a.history("tokyo")
		if size := len(bytes.Join(a.pieces(), nil)); size > sourceBytes || len(h.Versions) < 2 || !bytes.Equal(a.file("tokyo", 5, "groups.d/web/hosts").Data, list) {
			t.Errorf("%d versions in %d MiB", len(h.Versions), size>>20)
		}
	})
}

func TestNoVersionIsStrandedByANewKey(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		a := newArchive(t)
		a.save("secrets.d/shop", "geheim")
		if got := a.file("tokyo", 1, "secrets.d/shop"); got.Omitted != files.Secret || len(got.Data) > 0 {
			t.Errorf("without a key: %+v", got)
		}
		first, second := key.New(), key.New()
		a.ring = bustest.NewRing(t, first)
		a.save("", "")
		a.must(a.Copy(t.Context(), "tokyo", "tokyo.old"))
		a.ring = bustest.NewRing(t, second, first)
		if h := a.save("", ""); len(h.Versions) != 2 {
			t.Errorf("a new key made %d versions of two", len(h.Versions))
		}
		earlier := a.ring
		a.ring = bustest.NewRing(t, second)
		if _, err := a.Files(t.Context(), a.history("tokyo"), 2, a.ring); !errors.Is(err, ErrLost) {
			t.Errorf("without the first key: %v", err)
		}
		a.must(a.Reseal(t.Context(), a.ring, earlier))
		for _, source := range []string{"tokyo", "tokyo.old"} {
			if got, keys := a.file(source, 2, "secrets.d/shop"), a.history(source).Keys; string(got.Data) != "geheim" || !slices.Equal(keys, a.ring.IDs()) {
				t.Errorf("%s: %q, with the keys %q", source, got.Data, keys)
			}
		}
		for _, piece := range a.pieces() {
			if key.SealedBy(string(piece)) != KeyID(a.ring) {
				t.Errorf("a piece begins with %.30q", piece)
			}
		}
	})
}

// If the key is replaced without a time in between, the node still stores its files.
func TestFilesAreStoredAfterAKeyIsLost(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		a := newArchive(t, key.New())
		a.save("oncall.d/ops", "ann")
		a.ring = bustest.NewRing(t, key.New())
		a.file("tokyo", a.save("", "").Newest().Number, "oncall.d/ops")
	})
}

// While a folder is empty by accident, other edits are stored, and its files stay.
func TestFilesOfAVanishedFolderStay(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		a := newArchive(t, key.New())
		a.save("secrets.d/shop", "geheim")
		a.save("hosts.d/a/ssh", "agree: 3")
		a.folder, a.vanished = fstest.MapFS{}, []string{"hosts.d", "secrets.d"}
		v := a.save("oncall.d/ops", "ann").Newest()
		if v.Files != 3 || len(v.Changes) != 1 || string(a.file("tokyo", v.Number, "secrets.d/shop").Data) != "geheim" {
			t.Errorf("%+v", v)
		}
	})
}
