// Command raced reads the import paths of packages, and prints those that "make test-race" tests.
package main

import (
	"bufio"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/tests/arch"
)

const module = "github.com/dmonitor/dmonitor/"

// leftOut has the folders that need no race detector, beside the pure packages.
var leftOut = []string{
	"tests/sim", "tests/sim/beats", "tests/chance", "tests/arch", // Their stories and rules start no goroutine.
	"tests/gate", "tests/gate/raced", "tests/supply", // "make test-gate RACE=1" has them.
}

func main() {
	paths := bufio.NewScanner(os.Stdin)
	for paths.Scan() {
		if isRaced(strings.TrimPrefix(paths.Text(), module)) {
			fmt.Println(paths.Text())
		}
	}
	if err := paths.Err(); err != nil {
		fmt.Fprintln(os.Stderr, "raced: read the packages:", err)
		os.Exit(1)
	}
}

func isRaced(dir string) bool {
	isBenchmark := strings.HasPrefix(dir, "tests/bench/")
	return !arch.IsPure(dir) && !isBenchmark && !slices.Contains(leftOut, dir)
}
