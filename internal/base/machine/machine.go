// Package machine finds out how much of its machine a process may use, and whether that is a container.
package machine

import (
	"fmt"
	"io/fs"
	"math"
	"path"
	"slices"
	"strconv"
	"strings"
)

// Share returns the cores and the bytes of memory that this process may use, given those of the machine and the root folder. A control
// group may allow less, and so may each one above it. Above memory.high, the kernel slows a process down until it is useless.
func Share(root fs.FS, cores float64, memory uint64) (float64, uint64) {
	numbers := func(name string) (all []float64) {
		text, _ := fs.ReadFile(root, name) // Without the file, there is no limit.
		for word := range strings.FieldsSeq(string(text)) {
			if n, err := strconv.ParseUint(word, 10, 62); err == nil && n > 0 {
				all = append(all, float64(n))
			}
		}
		return all
	}
	if shown := memTotal(root); shown > 0 {
		memory = min(memory, shown)
	}
	groups, _ := fs.ReadFile(root, "proc/self/cgroup")
	for line := range strings.Lines(string(groups)) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3) // number, controllers (none in version 2), path
		if len(fields) < 3 {
			continue
		}
		for group := path.Clean("/" + fields[2]); ; group = path.Dir(group) {
			dir := path.Join("sys/fs/cgroup", fields[1], group) + "/"
			if quota := slices.Concat(numbers(dir+"cpu.max"), numbers(dir+"cpu.cfs_quota_us"), numbers(dir+"cpu.cfs_period_us")); len(quota) == 2 {
				cores = math.Min(cores, quota[0]/quota[1])
			}
			for _, most := range slices.Concat(numbers(dir+"memory.max"), numbers(dir+"memory.high"), numbers(dir+"memory.limit_in_bytes")) {
				memory = min(memory, uint64(most))
			}
			if group == "/" {
				break
			}
		}
	}
	return cores, memory
}

// memTotal returns the bytes of memory in /proc/meminfo; 0 if they are unknown. In an LXC container only that file has the container's size:
// the limit is on a control group that the container can't see, and the kernel's sysinfo answers for the host.
func memTotal(root fs.FS) uint64 {
	text, _ := fs.ReadFile(root, "proc/meminfo")
	var kB uint64
	_, _ = fmt.Sscanf(string(text), "MemTotal: %d kB", &kB) // It is the first line.
	return min(kB, math.MaxUint64>>10) << 10
}
