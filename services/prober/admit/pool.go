package admit

import "time"

// A pool is a number of slots. Each run takes one of the node's. Where memory is short, a program also takes one of a smaller pool.
type pool struct {
	slots, reserve int
	ofPrograms     bool
}

const (
	// programMemory is what a plugin that runs as a program counts for at least. Most end too soon to be measured.
	programMemory = 16 << 20
	// leastPrograms leaves a reserve.
	leastPrograms = 2
)

// ProgramsFor returns Limits.Programs for so many bytes.
func ProgramsFor(memory uint64) int {
	if memory == 0 {
		return 0
	}
	return int(max(memory/programMemory, leastPrograms)) //nolint:gosec // no machine has 2^55 bytes
}

// everyRun returns the pool of all runs.
func (l Limits) everyRun() pool { return pool{slots: l.Slots, reserve: l.Reserve} }

// poolOfPrograms returns a pool of so many slots. As in the other pool, a fifth of it is the reserve.
func poolOfPrograms(all int) pool {
	reserve := max(1, all/5)
	return pool{slots: all - reserve, reserve: reserve, ofPrograms: true}
}

// programsFor returns the pool of programs for the first request of a line; the zero pool if that limits nothing.
//
// Suppose a plugin was seen to take 64 MB. Then each of its runs counts four times, and the pool has fewer slots. That holds up no plugin's
// only run, however large it is.
func (q *Queue) programsFor(l *line, n need) pool {
	all := q.limits.Programs
	if all == 0 || !n.isProgram() {
		return pool{}
	}
	if l.ofGroup.programs > 0 {
		bytes := max(l.ofGroup.size, programMemory)
		for _, r := range q.running {
			if r.need.isProgram() {
				bytes += max(r.line.ofGroup.size, programMemory)
			}
		}
		average := bytes / uint64(q.all.programs+1)                      //nolint:gosec // a count
		all = max(int(uint64(all)*programMemory/average), leastPrograms) //nolint:gosec // no more than before
	}
	if all >= q.limits.Slots+q.limits.Reserve {
		return pool{}
	}
	return poolOfPrograms(all)
}

// held returns how many of the pool's slots a share holds.
func (p pool) held(s *share) int {
	if p.ofPrograms {
		return s.programs
	}
	return s.slots
}

func (l *line) isCapped() bool { return l.pool.ofPrograms }

func (q *Queue) isFull(p pool) bool { return p.held(&q.all) >= p.slots+p.reserve }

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
