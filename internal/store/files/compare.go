package files

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
)

// Action is what happened to a file.
type Action string

// The actions.
const (
	Added   Action = "added"
	Changed Action = "changed"
	Touched Action = "touched" // only its time, mode or owner has changed
	Removed Action = "removed"
)

// Text returns the action for people, to follow a number of files.
func (a Action) Text() string {
	if a == Touched {
		return "with another time, mode or owner"
	}
	return string(a)
}

// Change is a file that differs between two versions.
type Change struct {
	Path   string `json:"file"`
	Action Action `json:"action"`

	Before, After *File `json:"-"` // nil: there is none
}

// Compare returns the files that differ between two sorted lists, sorted. Folders count only if their mode or owner differs.
func Compare(before, after []File) (all []Change) {
	for len(before)+len(after) > 0 {
		var c Change
		if len(before) > 0 && (len(after) == 0 || before[0].Path <= after[0].Path) {
			c.Before = &before[0]
		}
		if len(after) > 0 && (len(before) == 0 || after[0].Path <= before[0].Path) {
			c.After, after = &after[0], after[1:]
		}
		if c.Before != nil {
			before = before[1:]
		}
		c.Path, c.Action = cmp.Or(c.After, c.Before).Path, action(c.Before, c.After)
		if c.Action != "" {
			all = append(all, c)
		}
	}
	return all
}

func action(before, after *File) Action {
	isFile := func(f *File) bool { return f != nil && !f.Mode.IsDir() }
	switch {
	case isFile(after) && !isFile(before):
		return Added
	case isFile(before) && !isFile(after):
		return Removed
	case before == nil || after == nil:
		return ""
	case !bytes.Equal(before.Data, after.Data) || before.Omitted != after.Omitted:
		return Changed
	case before.Mode != after.Mode || !before.Time.Equal(after.Time) || *cmp.Or(before.Owner, &Owner{}) != *cmp.Or(after.Owner, &Owner{}):
		return Touched
	default:
		return ""
	}
}

// Keep returns files with what they had before, where the configuration keeps that in force, too: in folders that have vanished, and in
// files and folders that can't be read. It reports whether there was any such file.
func Keep(before, now []File, vanished []string) (all []File, some bool) {
	at := make(map[string]int, len(now))
	for i, f := range now {
		at[f.Path] = i
		if f.Omitted == Unreadable {
			vanished = append(slices.Clip(vanished), f.Path)
		}
	}
	all = slices.Clone(now)
	for _, f := range before {
		inside := func(dir string) bool { return dir == "." || strings.HasPrefix(f.Path+"/", dir+"/") }
		switch i, has := at[f.Path]; {
		case !slices.ContainsFunc(vanished, inside):
		case !has:
			all, some = append(all, f), true
		case now[i].Omitted == Unreadable:
			all[i], some = f, true
		}
	}
	Sort(all)
	return all, some
}
