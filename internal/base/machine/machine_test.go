package machine

import (
	"testing"
	"testing/fstest"
)

func rootWith(files ...string) fstest.MapFS {
	root := fstest.MapFS{}
	for i := 0; i < len(files); i += 2 {
		root[files[i]] = &fstest.MapFile{Data: []byte(files[i+1])}
	}
	return root
}

func TestMachine(t *testing.T) {
	const own, top = "proc/self/cgroup", "sys/fs/cgroup/"
	for name, c := range map[string]struct {
		files  []string
		cores  float64
		memory uint64
	}{
		"no control groups": {nil, 4, 8000},
		"no limits":         {[]string{own, "0::/a\n", top + "a/cpu.max", "max 100000\n", top + "a/memory.max", "max\n"}, 4, 8000},
		"a container":       {[]string{own, "0::/\n", top + "cpu.max", "25000 100000\n", top + "memory.max", "500\n"}, 0.25, 500},
		"a slice":           {[]string{own, "0::/a/b\n", top + "a/cpu.max", "150000 100000\n", top + "a/b/cpu.max", "900000 100000\n"}, 1.5, 8000},
		"MemoryHigh":        {[]string{own, "0::/a\n", top + "a/memory.high", "600\n", top + "a/memory.max", "900\n"}, 4, 600},
		"LXC":               {[]string{own, "0::/\n", top + "memory.max", "max\n", "proc/meminfo", "MemTotal:         2 kB\nMemFree:  1 kB\n"}, 4, 2048},
		"version 1": {[]string{
			own, "2:memory:/a\n1:cpu,cpuacct:/a\n", top + "memory/a/memory.limit_in_bytes", "700\n",
			top + "cpu,cpuacct/a/cpu.cfs_quota_us", "-1\n", top + "cpu,cpuacct/a/cpu.cfs_period_us", "100000\n",
			top + "cpu,cpuacct/cpu.cfs_quota_us", "50000\n", top + "cpu,cpuacct/cpu.cfs_period_us", "100000\n",
		}, 0.5, 700},
	} {
		if cores, memory := Share(rootWith(c.files...), 4, 8000); cores != c.cores || memory != c.memory {
			t.Errorf("%s: %v cores and %d bytes, want %v and %d", name, cores, memory, c.cores, c.memory)
		}
	}
}

func FuzzMachine(f *testing.F) {
	f.Add("0::/../a\n", "0 0")
	f.Fuzz(func(t *testing.T, groups, limit string) {
		root := rootWith("proc/self/cgroup", groups, "sys/fs/cgroup/cpu.max", limit, "sys/fs/cgroup/memory.max", limit, "proc/meminfo", "MemTotal: "+limit)
		if cores, memory := Share(root, 4, 8000); !(cores > 0 && cores <= 4) || memory == 0 || memory > 8000 {
			t.Errorf("%v cores and %d bytes", cores, memory)
		}
	})
}
