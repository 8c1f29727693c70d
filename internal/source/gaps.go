package source

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Gaps returns the files that are in force, and that some stored files lack or have only in an older form. The node may have died before
// it stored its last edit.
func Gaps(c *events.Contribution, stored []files.File) (gaps []string) {
	has := index{}
	for _, f := range stored {
		page := f.Path
		if parts := strings.Split(f.Path, "/"); len(parts) == 3 && parts[0] == confdir.StatusDir {
			page = parts[0] + "/" + parts[1]
		}
		if at, ok := has.edited(page); !ok || f.Time.After(at) {
			has[strings.ToLower(page)] = f.Time
		}
	}
	for file, edited := range Paths(c) {
		if at, ok := has.edited(file); !ok || edited.Sub(at) > time.Millisecond && !at.IsZero() {
			gaps = append(gaps, file)
		}
	}
	slices.Sort(gaps)
	return slices.Compact(gaps)
}

// Outdated returns the files of which other sources have a newer edit.
func Outdated(restored []files.File, others []events.Contribution) (names []string) {
	theirs := indexOf(others...)
	for _, f := range restored {
		if at, _ := theirs.edited(f.Path); at.After(f.Time) {
			names = append(names, f.Path)
		}
	}
	return names
}

// Remaining returns the files that a source has given up, and that stay in force all the same, by the other source that has them.
func Remaining(before, after events.Contribution, others []events.Contribution) map[string][]string {
	had, has, all := indexOf(before), indexOf(after), map[string][]string{}
	for i := range others {
		for file := range Paths(&others[i]) {
			_, was := had.edited(file)
			if _, is := has.edited(file); was && !is {
				all[others[i].Name()] = append(all[others[i].Name()], file)
			}
		}
	}
	return all
}
