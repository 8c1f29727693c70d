package admit

import (
	"cmp"
	"time"
)

// A pool is a number of slots. A program takes one of the pool of programs. Every run also takes one of a second pool, which is as large as
// memory and open files allow: some thousands, unless people have set a limit.
type pool struct {
	slots, reserve int
	ofPrograms     bool
	short          Short // why it isn't larger
}

const (
	// programMemory is what a plugin that runs as a program counts for at least. Most end too soon to be measured.
	programMemory = 16 << 20
	// leastPrograms leaves a reserve.
	leastPrograms = 2

	// While an included plugin waits for its host, it holds about this much. It may try several addresses at once.
	runMemory = 64 << 10
	runFiles  = 4
	// mostRuns keeps the queue quick, which looks at every run many times a second.
	mostRuns = 20_000
)

// RunsFor returns Limits.Runs and Limits.RunsShort for so many bytes and open files. Zero means unknown.
func RunsFor(memory, files uint64) (int, Short) {
	runs, short := uint64(mostRuns), Worker
	if memory > 0 && memory/runMemory < runs {
		runs, short = memory/runMemory, RunMemory
	}
	if files > 0 && files/runFiles < runs {
		runs, short = files/runFiles, Files
	}
	return int(runs), short //nolint:gosec // at most mostRuns
}

// ProgramsFor returns Limits.Programs for so many bytes.
func ProgramsFor(memory uint64) int {
	if memory == 0 {
		return 0
	}
	return int(max(memory/programMemory, leastPrograms)) //nolint:gosec // no machine has 2^55 bytes
}

// MostPrograms returns how many programs run at once at most.
func (q *Queue) MostPrograms() int {
	all := q.limits.Slots + q.limits.Reserve
	return min(all, cmp.Or(q.limits.Programs, all))
}

// everyRun returns the pool of all runs.
func (l Limits) everyRun() pool {
	if l.Runs == 0 {
		return pool{slots: l.Slots, reserve: l.Reserve, short: Slots}
	}
	return poolOf(l.Runs, l.RunsShort)
}

// poolOf returns a pool of so many slots. A fifth of it is the reserve.
func poolOf(all int, short Short) pool {
	reserve := max(1, all/5)
	return pool{slots: all - reserve, reserve: reserve, ofPrograms: short == Programs, short: short}
}

// programsFor returns the pool of programs for the first request of a line; the zero pool if it is no program.
//
// Suppose a plugin was seen to take 64 MB. Then each of its runs counts four times, and the pool has fewer slots. That holds up no plugin's
// only run, however large it is.
func (q *Queue) programsFor(l *line, n need) pool {
	if !n.isProgram() {
		return pool{}
	}
	all := q.limits.Programs
	if all > 0 && l.ofGroup.programs > 0 {
		bytes := max(l.ofGroup.size, programMemory)
		for _, group := range q.groups {
			bytes += uint64(group.programs) * max(group.size, programMemory) //nolint:gosec // a count
		}
		average := bytes / uint64(q.all.programs+1)                      //nolint:gosec // a count
		all = max(int(uint64(all)*programMemory/average), leastPrograms) //nolint:gosec // no more than before
	}
	if all == 0 || all >= q.limits.Slots+q.limits.Reserve {
		return pool{slots: q.limits.Slots, reserve: q.limits.Reserve, ofPrograms: true, short: Slots}
	}
	return poolOf(all, Programs)
}

// held returns how many of the pool's slots a share holds.
func (p pool) held(s *share) int {
	if p.ofPrograms {
		return s.programs
	}
	return s.slots
}

func (l *line) isCapped() bool { return l.pool.ofPrograms }

func (p pool) size() int { return p.slots + p.reserve }

func (q *Queue) isFull(p pool) bool { return p.held(&q.all) >= p.size() }

// take counts a run that begins to hold a slot.
func (s *share) take(n need) {
	s.slots++
	s.memory += n.memory
	if n.isProgram() {
		s.programs++
	}
}

// release undoes take.
func (s *share) release(n need) {
	s.slots--
	s.memory -= n.memory
	if n.isProgram() {
		s.programs--
	}
}

// Measured records the memory that a run has taken, also one that was stopped. A run may end before its plugin has its full size, so
// only those that were long and complete lower the estimate, each by an eighth.
func (q *Queue) Measured(r *Request, memory uint64, elapsed time.Duration) {
	group := r.line.ofGroup
	if elapsed >= quickRun && !r.stopped {
		group.size -= group.size / 8
	}
	group.size = max(group.size, memory)
}
