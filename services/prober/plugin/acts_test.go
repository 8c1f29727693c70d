package plugin

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/child"
)

// beBombed runs the plugins of TestForkBomb; see TestMain.
func beBombed(dir string) int {
	r, err := NewRunner(Options{Dirs: []string{dir}, Node: "n", Limits: child.Limits{Processes: 100}})
	if err != nil {
		return 1
	}
	verdicts := map[string]string{}
	run := func(name string, timeout time.Duration) string {
		a := r.Run(context.Background(), order(name, timeout))
		return fmt.Sprintf("%s: %s", a.Status, a.Output)
	}
	beside := make(chan string)
	go func() { beside <- run("beside", patient) }()
	verdicts["bomb"] = run("bomb", 3*time.Second)
	verdicts["beside"] = <-beside
	verdicts["after"] = run("after", patient)
	_ = json.NewEncoder(os.Stdout).Encode(verdicts)
	return 0
}

// beTested prints the result of a self-test in a folder that isn't the configuration's own; see TestMain.
func beTested(dir string) int {
	r, err := NewRunner(Options{Dirs: []string{"/nonexistent", dir}, Node: "n"})
	if err != nil {
		return 1
	}
	for _, w := range r.SelfTest(context.Background()) {
		fmt.Printf("%s: %s\n", w.Plugin, w.Why)
	}
	return 0
}

// beResident runs checks in a worker, writes its process id, and waits until it is killed; see TestMain.
func beResident(dir, port string) int {
	r, err := NewRunner(Options{Dirs: []string{dir}, Node: "n", Resident: true})
	if err != nil {
		return 1
	}
	for r.WorkerState().Starts == 0 {
		r.Run(context.Background(), order("ssh", 100*time.Millisecond, "127.0.0.1", "-p", port))
	}
	go r.Run(context.Background(), order("ssh", long, "127.0.0.1", "-p", port))
	fmt.Println(findWorker(dir))
	time.Sleep(time.Hour)
	return 0
}

// findWorker returns the process id of the worker whose program is in this folder; 0 if there is none.
func findWorker(dir string) int { return findChild(dir, "check_worker") }

// findChild returns the child of this process that runs the included plugins of a folder under a name; 0 if there is none.
func findChild(dir, name string) int {
	dir, _ = filepath.EvalSymlinks(dir) // as the kernel names it
	children, _ := filepath.Glob("/proc/self/task/*/children")
	for _, file := range children {
		pids, _ := os.ReadFile(file)
		for pid := range strings.FieldsSeq(string(pids)) {
			argv, _ := os.ReadFile("/proc/" + pid + "/cmdline")
			exe, _ := os.Readlink("/proc/" + pid + "/exe")
			if bytes.HasPrefix(argv, []byte(name)) && exe == filepath.Join(dir, "dmonitor-plugins") {
				id, _ := strconv.Atoi(pid)
				return id
			}
		}
	}
	return 0
}

// openMany opens files until it can't. It waits until its limit is set, and raises it as far as possible.
func openMany() int {
	var limit syscall.Rlimit
	for limit.Max != 400 {
		if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
			return 3
		}
		time.Sleep(time.Millisecond)
	}
	limit.Cur = limit.Max
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return 3
	}
	var open []*os.File
	for range 100_000 {
		f, err := os.Open(os.DevNull)
		if err != nil {
			fmt.Printf("%d files\n", len(open))
			fmt.Fprintln(os.Stderr, err.Error()) // in Go's words, "too many open files"
			fmt.Fprintln(os.Stderr, "Too many open files")
			return 4 // no verdict
		}
		open = append(open, f)
	}
	fmt.Println("OK")
	return 0
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
