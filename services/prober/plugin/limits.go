package plugin

import (
	"bytes"
	"fmt"
	"slices"
	"syscall"
)

// Signs, in the words of the C library and the usual interpreters, that a process was refused something. LANG is set, so
// the words are English.
var (
	signsOfMemory = signs("annot allocate memory", "ut of memory", "OutOfMemory", "MemoryError", "bad_alloc",
		"nsufficient memory", "Not enough space", "ould not reserve") // the last three are Java's
	signsOfProcesses = signs("Resource temporarily unavailable", "annot fork", "an't fork", "fork failed", "an't start new thread",
		"unable to create native thread", "unable to create new native thread", "pthread_create failed", "ut of system resources")
	// A Java runtime that can't start ends with 1, which would mean a warning.
	signsOfJavaFailure = signs("There is insufficient memory for the Java Runtime Environment", "Error occurred during initialization of VM",
		"Could not create the Java Virtual Machine")
	signsOfKill     = signs("Killed") // A shell reports a child that SIGKILL has ended, and goes on.
	signsOfFiles    = signs("oo many open files")
	signsOfFileSize = signs("ile too large", "ile size limit exceeded")
)

func signs(words ...string) (out [][]byte) {
	for _, w := range words {
		out = append(out, []byte(w))
	}
	return out
}

func shows(text []byte, signs [][]byte) bool {
	return slices.ContainsFunc(signs, func(sign []byte) bool { return bytes.Contains(text, sign) })
}

// isCrowded reports whether a plugin with this output may have been refused a process. Java's runtime writes that to
// standard output.
func isCrowded(stdout, stderr []byte) bool {
	return shows(stderr, signsOfProcesses) || shows(stdout, signsOfProcesses)
}

// limit returns which limit of this node a run has reached, so that its output says nothing about the host; empty if none,
// or if that is unknown. Words alone prove nothing about memory and processes: a plugin may repeat another host's output. So
// they count only if this node has seen that the plugin used half of its memory, or that most of the processes existed.
func (s *Seen) limit() string {
	mentions := func(signs [][]byte) bool { return shows(s.Stderr, signs) || shows(s.Stdout, signs) }
	l := s.Limits
	switch {
	case l.Processes > 0 && s.Crowded && (s.TimedOut > 0 || mentions(signsOfProcesses)):
		return fmt.Sprintf("the plugins of this node have reached the limit of %d processes", l.Processes)
	case l.Memory > 0 && s.Resident >= l.Memory/2 && (s.Signal != 0 && s.TimedOut == 0 || mentions(signsOfMemory)):
		return fmt.Sprintf("it has reached this node's limit of %s of memory", mebibytes(l.Memory))
	case l.FileSize > 0 && s.Signal == syscall.SIGXFSZ:
		return s.limitOfFileSize()
	}
	return ""
}

// limitOfFiles returns which limit of files a run has probably reached, if the run is unknown anyway. The node can't verify
// these limits afterwards, and what a plugin writes to standard error may come from the host (by ssh, for example). So the
// words never overrule a verdict, or a host could avoid being judged. They only explain why there is none.
func (s *Seen) limitOfFiles() string {
	switch {
	case s.Limits.FileSize > 0 && shows(s.Stderr, signsOfFileSize):
		return s.limitOfFileSize()
	case s.Limits.Files > 0 && shows(s.Stderr, signsOfFiles):
		return fmt.Sprintf("it has reached this node's limit of %d open files", s.Limits.Files)
	}
	return ""
}

func (s *Seen) limitOfFileSize() string {
	return fmt.Sprintf("it has reached this node's limit of %s for a file", mebibytes(s.Limits.FileSize))
}

func mebibytes(n uint64) string { return fmt.Sprintf("%d MiB", n>>20) }
