package main

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kong"
	"github.com/rogpeppe/go-internal/testscript"

	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/shape"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// What the commands print with --json keeps all fields that are recorded in testdata/shapes, and every command with that flag has a record.
// The session in testdata/answers asks the questions.
func TestJSONShapes(t *testing.T) {
	testrun.Long(t, "needs more loopback addresses than 127.0.0.1")
	t.Parallel()
	today := map[string]shape.Shape{}
	t.Cleanup(func() { // The session is a parallel subtest, so it ends after this function.
		if t.Failed() {
			return
		}
		for _, command := range withJSON(kong.Must(&commands{}).Model.Node) {
			asked := func(question string) bool { return question == command || strings.HasPrefix(question, command+", ") }
			if !slices.ContainsFunc(slices.Collect(maps.Keys(today)), asked) {
				t.Errorf("dmonitor %s has --json: add a line `shape '%[1]s' ARG...` to testdata/answers/json.txtar, and use -update", command)
			}
		}
		shape.Check(t, today, *updatePage)
	})
	session := sessions("testdata/answers")
	session.Cmds["shape"] = func(ts *testscript.TestScript, _ bool, args []string) {
		today[args[0]] = shapeOf(t, ts, args[0], args[1:])
	}
	testscript.Run(t, session)
}

// withJSON returns the commands that have the flag --json.
func withJSON(n *kong.Node) (all []string) {
	if slices.ContainsFunc(n.Flags, func(f *kong.Flag) bool { return f.Name == "json" }) {
		all = append(all, n.Path())
	}
	for _, child := range n.Children {
		all = append(all, withJSON(child)...)
	}
	return all
}

// shapeOf runs a command in this process until it prints JSON. The question is the command, and after a comma which of its answers is meant.
func shapeOf(t *testing.T, ts *testscript.TestScript, question string, args []string) shape.Shape {
	t.Helper()
	command, _, _ := strings.Cut(question, ", ")
	var environ []string
	for _, name := range []string{"DMONITOR_CONFIG", "DMONITOR_DATA", "DMONITOR_NODE", "DMONITOR_AGREE", "DMONITOR_CLIENT_LISTEN", "PATH"} {
		environ = append(environ, name+"="+ts.Getenv(name))
	}
	for end := time.Now().Add(patience); ; time.Sleep(200 * time.Millisecond) { // The node may have no results yet.
		line := slices.Concat(strings.Fields(command), args, []string{"--json"})
		if i := slices.Index(line, "THIS-MONTH"); i >= 0 { // A month may end between two attempts.
			line[i] = events.MonthOf(time.Now())
		}
		out, problems := shape.NewWriter(), &bytes.Buffer{}
		code := (&app{ctx: t.Context(), host: "alone", environ: environ, stdout: out, stderr: problems}).main(line)
		s, err := out.Shape()
		ts.Check(err)
		if len(s) > 0 {
			return s
		}
		if code == proc.ExitUsage || time.Now().After(end) {
			ts.Fatalf("dmonitor %q printed no JSON: %s%s", line, out.Body, problems)
		}
	}
}
