package filedesk

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"unicode"
	"unicode/utf8"

	"golang.org/x/sys/unix"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
)

const (
	mostListed = 300 // files in a Listing
	mostName   = 600 // bytes of a path
)

// File is a file of the folder.
type File struct {
	Name     string
	Text     string // empty for a secret
	Revision string // changes with each edit

	// Only Open sets these.
	Mistakes confdir.Problems
	Notes    []string // valid, but perhaps a mistake

	Overrider string // in a Listing: the source whose copy is in force instead

	mode fs.FileMode
}

// IsSecret reports whether nobody may read a file on the page.
func IsSecret(name string) bool { return strings.HasPrefix(name, confdir.SecretsDir+"/") }

// IsRevocation reports whether nobody may change or delete a file on the page. That would let a lost phone in again.
func IsRevocation(name string) bool { return strings.HasPrefix(name, confdir.RevokedDir+"/") }

// Listing is some of the folder's files.
type Listing struct {
	Files     []File // sorted, those with mistakes first
	More      int
	Elsewhere string // names the sources with files that the folder lacks
}

// List returns the files whose names contain a text. They have no content.
func (d *Desk) List(ctx context.Context, who access.Person, find string) (l Listing, err error) {
	if err := d.May(who); err != nil {
		return l, err
	}
	now, err := d.present(ctx)
	if err != nil {
		return l, err
	}
	mistakes := map[string]confdir.Problems{}
	for _, p := range now.mistakes {
		mistakes[p.File] = append(mistakes[p.File], p)
	}
	var wrong, others []string
	err = fs.WalkDir(os.DirFS(d.Node.Config), ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case name == ".":
			return err
		case e.IsDir() && !confdir.Reads(name):
			return fs.SkipDir
		case !e.Type().IsRegular(), !confdir.Reads(name), !strings.Contains(strings.ToLower(name), strings.ToLower(find)):
		case mistakes[name] != nil:
			wrong = append(wrong, name)
		default:
			others = append(others, name)
		}
		return nil // The node reports a folder that it can't read.
	})
	l.Elsewhere = now.elsewhere()
	overriders := now.overriders()
	for _, name := range slices.Concat(wrong, others) {
		if len(l.Files) == mostListed {
			l.More++
		} else if _, refused := d.load(name); refused == nil {
			l.Files = append(l.Files, File{Name: name, Mistakes: mistakes[name], Overrider: overriders[keyOf(name)]})
		}
	}
	return l, err
}

// Has reports whether a person could open a file.
func (d *Desk) Has(who access.Person, name string) bool {
	_, err := d.load(name)
	return err == nil && d.May(who) == nil
}

// Open returns a file, with what is wrong in it. If only other sources have the file, it returns a note that says so with the refusal.
func (d *Desk) Open(ctx context.Context, who access.Person, name string) (File, error) {
	if err := d.May(who); err != nil {
		return File{}, err
	}
	f, refused := d.load(name)
	if refused != nil && !refusal.Is(refused, refusal.NotFound) {
		return f, refused
	}
	now, err := d.present(ctx)
	if refused != nil {
		if copies := now.copiesOf(name); copies != "" {
			f.Notes = []string{name + " is on " + copies + "; edit it there, because a new file here would override it"}
		}
		return f, refused
	}
	f.Mistakes, f.Notes = now.about(name)
	return f, err
}

// present judges the folder as it is.
func (d *Desk) present(ctx context.Context) (reading, error) {
	sources, err := desk.Sources(ctx, d.Bus)
	if err != nil {
		return reading{}, err
	}
	return d.read(unchanged(d.Node.Config), sources)
}

// load reads a file from the disk. The error is a refusal, with the reason NotFound if a file of that name may be created.
func (d *Desk) load(name string) (File, error) {
	if err := vetName(name); err != nil {
		return File{}, err
	}
	info, err := d.regularFile(name)
	if err != nil {
		return File{}, err
	}
	if info.Size() > confdir.MaxFile {
		return File{}, tooLarge(name)
	}
	data, err := os.ReadFile(filepath.Join(d.Node.Config, name))
	if err != nil {
		return File{}, refusal.Newf(refusal.Conflict, "%s can't be read: %v", name, errors.Unwrap(err))
	}
	if err := vetContent(name, data); err != nil {
		return File{}, err
	}
	f := File{Name: name, mode: info.Mode().Perm()}
	if !IsSecret(name) {
		f.Text = string(plaintext.Of(data))
	}
	f.Revision = fmt.Sprintf("%.12x", sha256.Sum256(fmt.Append(nil, info.ModTime().UnixNano(), f.Text)))
	return f, nil
}

// regularFile refuses a name unless it leads through folders to a regular file, without any link.
func (d *Desk) regularFile(name string) (info fs.FileInfo, err error) {
	reached := ""
	for part := range strings.SplitSeq(name, "/") {
		reached = path.Join(reached, part)
		info, err = os.Lstat(filepath.Join(d.Node.Config, reached))
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return nil, refusal.Newf(refusal.NotFound, "there is no file %s", name)
		case errors.Is(err, syscall.ENOTDIR):
			return nil, refusal.Newf(refusal.Invalid, "%s is a file, so it can't contain another one", path.Dir(reached))
		case err != nil:
			return nil, refusal.Newf(refusal.Invalid, "%s can't be opened: %v", reached, errors.Unwrap(err))
		case info.Mode()&fs.ModeSymlink != 0:
			return nil, refusal.Newf(refusal.Forbidden, "%s is a link, so edit it on the machine", reached)
		}
	}
	if !info.Mode().IsRegular() {
		return nil, refusal.Newf(refusal.Invalid, "%s is a folder, or no regular file; add the name of a file", name)
	}
	return info, nil
}

func vetName(name string) error {
	isHidden := func(r rune) bool { return !unicode.IsPrint(r) || r == '\\' }
	if !fs.ValidPath(name) || name == "." || len(name) > mostName || strings.ContainsFunc(name, isHidden) {
		return refusal.New(refusal.Invalid, "write the file's path within the configuration folder, such as hosts.d/www.example.com/https")
	}
	return vetContent(name, nil)
}

func vetContent(name string, data []byte) error {
	if len(data) > confdir.MaxFile {
		return tooLarge(name)
	}
	switch apply.FateOf(name, data) {
	case apply.Unread:
		return refusal.Newf(refusal.Invalid, "dmonitor reads no file %s; write cluster.yaml, login.yaml, or a path in a folder such as hosts.d, "+
			"alert.d or status.d. It ignores hidden files, and names such as ping~ or README.md", name)
	case apply.StaysOnNode:
		return refusal.Newf(refusal.Forbidden, "%s can't be edited here: the cluster key, nodes.txt, editors.yaml and programs stay on the machine", name)
	case apply.Sent:
	}
	if text := plaintext.Of(data); !utf8.Valid(text) || slices.Contains(text, 0) {
		return refusal.Newf(refusal.Invalid, "%s is no text in UTF-8, so edit it on the machine", name)
	}
	return nil
}

func tooLarge(name string) error {
	return refusal.Newf(refusal.TooLarge, "%s has more than %d KiB, which is too large for this editor", name, confdir.MaxFile>>10)
}

// prepare returns the folder with a change, unless the file isn't as the change expects.
func (d *Desk) prepare(c Change) (edited, error) {
	old, err := d.load(c.Name)
	missing := refusal.Is(err, refusal.NotFound)
	switch {
	case err != nil && (!missing || c.Delete):
		return edited{}, err
	case !missing && c.Revision == "":
		return edited{}, refusal.Newf(refusal.Conflict, "%s exists already; choose another name, or open that file", c.Name)
	case !missing && IsRevocation(c.Name):
		return edited{}, refusal.Newf(refusal.Forbidden, "%s keeps revoked sessions and tokens out, so it can't be changed or deleted here", c.Name)
	case old.Revision != c.Revision:
		return edited{}, refusal.Newf(refusal.Outdated, "somebody has changed or deleted %s since you opened it", c.Name)
	}
	if locked := lockedOnTheWay(filepath.Join(d.Node.Config, c.Name)); locked != "" {
		return edited{}, refusal.Newf(refusal.Conflict, "dmonitor may not write to %s; edit it on the machine, or make it writable for the user %d", locked, os.Getuid())
	}
	if c.Delete {
		return without(d.Node.Config, c.Name), nil
	}
	if err := vetContent(c.Name, c.content()); err != nil {
		return edited{}, err
	}
	return with(d.Node.Config, c.Name, c.content(), old.mode, d.Now()), nil
}

// lockedOnTheWay returns the file, or the nearest folder above it, if this process may not write to that; otherwise "". A writable folder
// would be enough to replace the file, but its owner has a reason.
func lockedOnTheWay(file string) string {
	if exists(file) && !isWritable(file) {
		return file
	}
	dir := filepath.Dir(file)
	for !exists(dir) {
		dir = filepath.Dir(dir)
	}
	if !isWritable(dir) {
		return dir
	}
	return ""
}

func isWritable(name string) bool { return unix.Access(name, unix.W_OK) == nil }

func exists(name string) bool {
	_, err := os.Lstat(name)
	return !errors.Is(err, fs.ErrNotExist)
}
