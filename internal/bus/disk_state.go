package bus

import (
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/base/natstext"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// This file decides what the state of the data folder means, without a disk and without a clock.

const (
	// diskHangs is how long writing one small file may take.
	diskHangs = 10 * time.Second
	// unanswered is for how long writes to the logs may get no reply. Until then they count as slow.
	unanswered = events.UncommittedAfter
	// reopenFirst and reopenMost are the pauses between two attempts to open the stores again.
	reopenFirst, reopenMost = 2 * time.Second, time.Minute
	// reopenBytes must be free for such an attempt, or it would fail at once.
	reopenBytes = 1 << 20
	// A folder is almost full if less than a tenth of its file system is free, and also less than lowBytes or lowFiles. The
	// logs need about 100 MB. The warning ends when half as much again is free.
	lowPart  = 10
	lowBytes = 256 << 20
	lowFiles = 1000
)

// diskSeen is the result of one check of the data folder.
type diskSeen struct {
	store     error         // the write error that the embedded server remembers
	probe     error         // why a small file can't be written
	probing   time.Duration // for how long such a file has been written
	silent    time.Duration // for how long writes to the logs have got no reply, although the logs have a leader
	clustered bool
	space     folder.Space
	counted   bool // space is known
}

// lacksRoom reports whether the disk is as good as full.
func (s diskSeen) lacksRoom() bool {
	return s.counted && (s.space.Free < reopenBytes || s.space.TotalFiles > 0 && s.space.FreeFiles == 0)
}

// diskState is what is known of the data folder.
type diskState struct {
	dir    string
	fault  *events.Problem // why this member can't store anything; nil if it can
	silent *events.Problem // writes get no reply, although this member's disk works
	low    *events.Problem // the folder is almost full

	reopen time.Time // the stores are not opened again before this time
	pause  time.Duration
}

// see evaluates a check, and reports whether the stores should be opened again now.
func (d *diskState) see(s diskSeen, now time.Time) (reopen bool) {
	d.fault, d.silent = d.faultOf(s), nil
	if d.fault == nil && s.silent >= unanswered {
		d.silent = new(problem.New(problem.WritesUnanswered, events.Problem{
			Cause:  s.silent.Round(time.Second).String(),
			Urgent: true,
			Text:   fmt.Sprintf("the outage log has answered no write for %v, although it has a leader: outages can't be stored", s.silent.Round(time.Second)),
			Remedy: "look for a slow or full disk under the data folder of each node (DMONITOR_DATA); " +
				"if there is none, restart dmonitor there, one node after the other",
		}))
	}
	d.seeSpace(s)
	broken := s.store != nil || d.silent != nil && !s.clustered
	if !broken {
		if now.Sub(d.reopen) >= reopenMost { // Until then the stores may fail again.
			d.pause = 0
		}
		return false
	}
	if s.probe != nil || s.probing > 0 || s.lacksRoom() || now.Before(d.reopen) {
		return false
	}
	d.pause = min(max(2*d.pause, reopenFirst), reopenMost)
	d.reopen = now.Add(d.pause)
	return true
}

// faultOf returns why this member can't store anything; nil if it can.
func (d *diskState) faultOf(s diskSeen) *events.Problem {
	room := ""
	if s.counted {
		room = " (" + s.space.String() + ")"
	}
	why := s.probe
	if why == nil {
		why = s.store
	}
	switch {
	case s.probe == nil && s.probing >= diskHangs:
		return d.newFault(problem.DiskHangs, s.probing.Round(time.Second).String(),
			fmt.Sprintf("the disk under the data folder %s hangs: writing a small file takes longer than %v", d.dir, s.probing.Round(time.Second)),
			"check the disk (dmesg, iostat); dmonitor goes on by itself when it can write again")
	case why == nil:
		return nil
	case isFull(why):
		return d.newFault(problem.DiskFull, strings.TrimSpace(room),
			fmt.Sprintf("the disk under the data folder %s is full%s", d.dir, room),
			"free space there; dmonitor goes on by itself")
	case isReadOnly(why):
		return d.newFault(problem.DiskReadOnly, "",
			fmt.Sprintf("the data folder %s can't be written: its file system is read-only", d.dir),
			"check the disk (dmesg), and mount it writable again; dmonitor goes on by itself")
	default:
		return d.newFault(problem.DiskUnwritable, why.Error()+room,
			fmt.Sprintf("the data folder %s can't be written%s: %v", d.dir, room, why),
			"check the disk (dmesg), and the folder's owner and mode; dmonitor goes on by itself when it can write again")
	}
}

func (d *diskState) newFault(code problem.Code, cause, text, remedy string) *events.Problem {
	return new(problem.New(code, events.Problem{
		Subject: d.dir, Cause: cause, Urgent: true, Text: text + ". Outages can't be stored on this node", Remedy: remedy,
	}))
}

// The embedded server passes on only the text of an error.
func isFull(err error) bool {
	return strings.Contains(err.Error(), "no space left") || strings.Contains(err.Error(), "quota exceeded") ||
		natstext.NoResources.In(err.Error())
}

func isReadOnly(err error) bool { return strings.Contains(err.Error(), "read-only file system") }

// seeSpace warns before the folder is full.
func (d *diskState) seeSpace(s diskSeen) {
	if !s.counted {
		d.low = nil
		return
	}
	enough := func(free, total, most uint64) bool {
		least := min(total/lowPart, most)
		if d.low != nil {
			least += least / 2
		}
		return free >= least
	}
	if enough(s.space.Free, s.space.Total, lowBytes) && enough(s.space.FreeFiles, s.space.TotalFiles, lowFiles) {
		d.low = nil
		return
	}
	d.low = new(problem.New(problem.DiskLow, events.Problem{
		Subject: d.dir, Cause: s.space.String(),
		Text:   fmt.Sprintf("the disk under the data folder %s is almost full (%s)", d.dir, s.space),
		Remedy: "free space there before it is full: then this node can't store outages any more",
	}))
}

// problems returns what is wrong now, by key.
func (d *diskState) problems() map[string]*events.Problem {
	low := d.low
	if d.fault != nil {
		low = nil // The fault is worse.
	}
	return map[string]*events.Problem{"disk": d.fault, "disk silent": d.silent, "disk space": low}
}

// worst returns the most urgent problem; nil if there is none.
func (d *diskState) worst() *events.Problem {
	for _, p := range []*events.Problem{d.fault, d.silent, d.low} {
		if p != nil {
			return p
		}
	}
	return nil
}
