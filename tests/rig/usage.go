package rig

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Usage is what the kernel says about a process with all its descendants. Reading it doesn't wake them.
type Usage struct {
	PIDs     []int
	CPU      time.Duration // so far
	Wakeups  int64         // how often a thread has waited so far
	Written  int64         // bytes for the disk so far, in whole pages, without the file system's journal
	Own      int64         // bytes of memory that no file backs
	Resident int64         // see Memory
	PSS      int64         // bytes of memory; a page that several processes share is divided among them
}

// Used returns the usage of a process.
func Used(t testing.TB, pid int) Usage {
	t.Helper()
	u := Usage{CPU: CPU(t, pid), Own: Own(t, pid), Resident: Memory(t, pid)}
	number := func(path, name string) int64 {
		text, _ := os.ReadFile(path) // What has just ended uses nothing.
		return numberAfter(string(text), "\n"+name+":")
	}
	for _, p := range descendants(t, []int{pid}) {
		u.PIDs = append(u.PIDs, p.pid)
		dir := fmt.Sprintf("/proc/%d/", p.pid)
		u.Written += number(dir+"io", "write_bytes")
		u.PSS += number(dir+"smaps_rollup", "Pss") << 10
		threads, _ := filepath.Glob(dir + "task/*/status") // The pattern is valid.
		for _, status := range threads {
			u.Wakeups += number(status, "voluntary_ctxt_switches")
		}
	}
	return u
}

// Own returns only Usage.Own. For the rest the kernel walks through all pages, which slows a large process down.
func Own(t testing.TB, pid int) (bytes int64) {
	t.Helper()
	for _, p := range descendants(t, []int{pid}) {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.pid)) // What has just ended uses nothing.
		bytes += numberAfter(string(status), "\nRssAnon:") << 10
	}
	return bytes
}
