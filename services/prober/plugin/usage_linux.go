package plugin

import (
	"bytes"
	"os"
	"strconv"
	"time"
)

const (
	// The time between two looks at a plugin grows up to these, while it computes and while it sleeps.
	lookAwake, lookAsleep = 100 * time.Millisecond, 500 * time.Millisecond
	// maxThreads bounds the threads of a plugin and its children that one look reads.
	maxThreads = 64
	// measureAfter is how long a plugin runs before a look also reads its memory. Those that hang matter, and quick ones don't pay for it.
	measureAfter = 250 * time.Millisecond
	// littleMemory is not reported: every plugin is assumed to take that much.
	littleMemory = 16 << 20
)

// observer follows how a plugin and its children use the processor, in /proc. It has to look while they run, because the kernel doesn't
// add up how long children waited.
type observer struct {
	watcher func(computes bool) // may be nil
	asleep  bool
	began   time.Time
	next    time.Time        // when to look again
	threads map[string]Usage // as last seen, by id
	memory  uint64           // the most that its processes were seen to have together
}

// look reads the threads of a process and of its children, and tells the watcher if they have begun to sleep or to compute.
func (o *observer) look(pid int, now time.Time) {
	asleep := !o.read(pid)
	if asleep != o.asleep && o.watcher != nil {
		o.watcher(!asleep)
	}
	pause := min(now.Sub(o.began)/2, lookAwake)
	o.asleep = asleep
	if asleep {
		pause = min(now.Sub(o.began), lookAsleep)
	}
	o.next = now.Add(max(pause, firstLook))
}

// read records the times of all threads, and reports whether one of them runs or waits for a processor. It also tells the kernel to
// kill these processes first. Most plugins end before the first look, so they don't pay for that.
func (o *observer) read(pid int) (computes bool) {
	if o.threads == nil {
		o.threads = map[string]Usage{}
	}
	seen := 0
	var memory uint64
	measures := time.Since(o.began) >= measureAfter
	for todo := []string{strconv.Itoa(pid)}; len(todo) > 0 && seen < maxThreads; todo = todo[1:] {
		if _, known := o.threads[todo[0]]; !known {
			setOOMScore(todo[0], scoreOfPlugins)
		}
		if measures {
			memory += privateMemory(todo[0])
		}
		dir := "/proc/" + todo[0] + "/task/"
		threads, _ := os.ReadDir(dir) // It may have ended, or be hidden.
		for _, t := range threads[:min(len(threads), maxThreads-seen)] {
			seen++
			file := func(name string) []byte {
				text, _ := os.ReadFile(dir + t.Name() + "/" + name)
				return text
			}
			computes = computes || isRunnable(file("stat"))
			if u, ok := parseSchedstat(file("schedstat")); ok {
				o.threads[t.Name()] = u
			}
			for child := range bytes.FieldsSeq(file("children")) {
				todo = append(todo, string(child))
			}
		}
	}
	o.memory = max(o.memory, memory)
	return computes
}

// isRunnable reads the state in a thread's stat. It follows the name, which is in brackets and may contain anything.
func isRunnable(stat []byte) bool {
	return bytes.HasPrefix(stat[bytes.LastIndexByte(stat, ')')+1:], []byte(" R"))
}

// complete adds what was observed to the usage that the kernel reported. Children that came and went between two looks are assumed to
// have waited as the others did. Threads wait side by side, so no more counts than what the run took beyond its processor time.
func (o *observer) complete(u Usage, elapsed time.Duration) Usage {
	var seen Usage
	for _, t := range o.threads {
		seen.CPU, seen.Waited = seen.CPU+t.CPU, seen.Waited+t.Waited
	}
	if o.memory > littleMemory {
		u.Memory = max(u.Memory, o.memory)
	}
	if seen.CPU > 0 {
		u.CPU = max(u.CPU, seen.CPU) // The kernel leaves out children that were killed.
		waited := float64(seen.Waited) * float64(u.CPU) / float64(seen.CPU)
		u.Waited = time.Duration(max(0, min(waited, float64(elapsed-u.CPU))))
	}
	return u
}
