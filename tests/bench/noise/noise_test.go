//go:build bench

package noise

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

var (
	givenProgram = flag.String("program", "", "absolute path of the dmonitor to run; default: it is built from this tree")
	givenCommit  = flag.String("commit", "", "the commit whose dmonitor to run")
	checks       = flag.Int("checks", 40, "how many websites fail by chance, for each row of the table")
	window       = flag.Duration("window", 5*time.Minute, "for how long they do")
	chance       = flag.Float64("chance", 0.01, "the probability that a request fails")
)

func TestMain(m *testing.M) { rig.Main(m) }

// layout says who runs the checks.
type layout struct {
	name             string
	members, probers int
	blocked          bool // the last member reaches no website
}

var layouts = []layout{
	{name: "one", members: 1},
	{name: "three", members: 3},
	{name: "blocked", members: 3, blocked: true},
	{name: "twelve", members: 3, probers: 9},
}

// variant is how a set of websites fails, and how they are checked.
type variant struct {
	hangs     bool
	noRetries bool
}

// settings returns the variant's lines for the file of a check.
func (v variant) settings() string {
	if v.noRetries {
		return "retries: 0\n"
	}
	return ""
}

// columns returns the variant's two cells of a table. quick names the failure of a website that doesn't hang.
func (v variant) columns(quick string) string {
	failure := quick
	if v.hangs {
		failure = "hangs"
	}
	if v.noRetries {
		return failure + "\t0"
	}
	return failure + "\tdefault"
}

// It is a test because Go runs no benchmarks side by side.
func TestNoise(t *testing.T) {
	if *checks < 1 || *window < noisyInterval {
		t.Fatalf("%d checks for %v; want one check and %v at least", *checks, *window, noisyInterval)
	}
	program := rig.Program(t, *givenProgram, *givenCommit)
	variants := []variant{{}, {noRetries: true}, {hangs: true}, {hangs: true, noRetries: true}}
	if !knowsRetries(t, program) {
		t.Log("this program doesn't know the key retries, so all checks have its default")
		variants = slices.DeleteFunc(variants, func(v variant) bool { return v.noRetries })
	}
	falseRows := make([][]string, len(layouts))
	realRows := make([][]string, len(layouts))
	t.Cleanup(func() {
		printTable(fmt.Sprintf("Healthy websites fail %g %% of their requests:", *chance*100),
			"false outages\tintervals\ta day, for 100 checks a minute\trequests in an interval", falseRows)
		printTable(fmt.Sprintf("Seconds until the mail about a real fault, with an interval of %v; median (range) of %d:", faultInterval(), faultsInSet),
			"from the fault\tfrom the first failed try", realRows)
	})
	for i, l := range layouts {
		t.Run(l.name, func(t *testing.T) {
			t.Parallel()
			falseRows[i], realRows[i] = measure(t, l, program, variants)
		})
	}
}

// measure returns a layout's rows of both tables.
func measure(t *testing.T, l layout, program string, variants []variant) (falseRows, realRows []string) {
	c := newCluster(t, l)
	control := c.addNoisySet(variant{}, 5, 0)
	var noisy []*noisySet
	var faults []*faultSet
	for _, v := range variants {
		noisy = append(noisy, c.addNoisySet(v, *checks, *chance))
		faults = append(faults, c.addFaultSet(v))
	}
	c.start(program)

	control.begin(c)
	for i := range variants {
		noisy[i].begin(c)
		faults[i].begin(c)
	}
	time.Sleep(*window + 2*noisyInterval) // The last rounds must end.
	for i := range variants {
		realRows = append(realRows, faults[i].awaitRow(c))
		falseRows = append(falseRows, noisy[i].row(c))
	}
	c.wantUndisturbed()
	if outages := control.outages.Load(); outages > 0 {
		t.Fatalf("websites without any failure had %d outages, so this machine is too busy", outages)
	}
	return falseRows, realRows
}

func printTable(title, columns string, rows [][]string) {
	fmt.Printf("\n%s\n", title)
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "nodes\tfailure\tretries\t"+columns)
	for i, l := range layouts {
		for _, row := range rows[i] {
			fmt.Fprintln(w, l.name+"\t"+row)
		}
	}
	w.Flush()
}
