package child

// Limits bound the resources of a plugin. Zero is no limit. They are the kernel's limits of a process (on Linux; elsewhere
// there are none), so each child of a plugin has the same limits for itself.
//
// They protect against broken plugins, not against hostile ones. They are set just after the plugin was started, on a busy
// node some milliseconds later, and a plugin that is setuid to another user escapes all of them except those of dmonitor
// itself. The service manager has to bound all plugins together (TasksMax, MemoryMax).
type Limits struct {
	// Memory is how many bytes of private writable memory a process may have (RLIMIT_DATA), used or not, including the stacks
	// of threads. Memory that is reserved without the right to write to it doesn't count (mmap(2), PROT_NONE): runtimes
	// such as Java's and Go's reserve more than any machine has.
	Memory uint64
	// Processes is how many processes and threads dmonitor's user may have in addition to those of the latest count: at the
	// start, and every ten minutes. The kernel counts by user (RLIMIT_NPROC), so all plugins share it; it doesn't limit
	// root's.
	Processes uint64
	// Files is how many files a process may have open (RLIMIT_NOFILE). It may raise that to four times as many by itself.
	Files uint64
	// FileSize is how many bytes each file may have that a process writes (RLIMIT_FSIZE).
	FileSize uint64
}

// DefaultLimits returns limits that are high enough for usual plugins, on a machine with this many bytes of memory (0:
// unknown), where this many plugins run at once.
//
// Measured: a plugin in Perl or Python needs 5 to 40 MB, one that starts a Java or Go runtime 100 to 200 MB. But Java's
// runtime reserves as much as a 64th of the machine's memory when it starts (its InitialRAMPercentage), and more for itself;
// a sixteenth is four times that. A plugin has one to four processes, and one with a Java runtime some thirty threads on a
// machine with many processors. 1,024 open files are the usual limit on Unix systems.
func DefaultLimits(memory uint64, atOnce int) Limits {
	return Limits{
		Memory: max(1<<30, memory/16), Processes: max(1024, 32*uint64(max(0, atOnce))), Files: 1024, FileSize: 256 << 20,
	}
}
