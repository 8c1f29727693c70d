package pipeline

import (
	"fmt"
	"runtime"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/tests/bench/floor"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// costs has what each contender took for a check of each kind, round by round; 0 if it ran none.
type costs map[[2]string][]cost // contender, kind

func (c costs) median(contender, kind string) time.Duration {
	var all []time.Duration
	for _, m := range c[[2]string{contender, kind}] {
		if m.cpu > 0 {
			all = append(all, m.cpu)
		}
	}
	if len(all) == 0 {
		return 0
	}
	return floor.Median(all)
}

// ratio compares two contenders round by round, since the machine's speed changes.
func (c costs) ratio(contender, other, kind string) (ratio float64, measured bool) {
	var all []float64
	of := c[[2]string{other, kind}]
	for i, m := range c[[2]string{contender, kind}] {
		if i < len(of) && m.cpu > 0 && of[i].cpu > 0 {
			all = append(all, float64(m.cpu)/float64(of[i].cpu))
		}
	}
	if len(all) == 0 {
		return 0, false
	}
	return floor.Median(all), true
}

// row is a line of the table: a figure, what it should be, and whether it is.
type row struct{ figure, value, target, verdict string }

const notMeasured = "NOT MEASURED"

// upTo is a row for a figure that should be at most so large. Format shows both.
func upTo(figure string, value, target float64, measured bool, format string) row {
	if !measured {
		return row{figure, notMeasured, "≤ " + fmt.Sprintf(format, target), ""}
	}
	return row{figure, fmt.Sprintf(format, value), "≤ " + fmt.Sprintf(format, target), rig.Reached(value <= target)}
}

// results of everything, as they are reported.
type figures struct {
	costs    costs
	capacity capacity
	missing  []string // contenders that weren't measured, and why
}

func (f *figures) rows() []row {
	ofPlain, hasPlain := f.costs.ratio(ours, plainLoop, "http")
	ofNagios, hasNagios := f.costs.ratio(ours, nagios4, "http")
	ofC, hasC := f.costs.ratio(ours, cLoop, program)
	c := f.capacity
	goal := min(1500, 0.6*c.plain)
	return []row{
		upTo("CPU of an http check, relative to the plain Go loop", ofPlain, 1.5, hasPlain, "%.2f ×"),
		upTo("the same, relative to Nagios 4 with C plugins", ofNagios, 0.15, hasNagios, "%.2f ×"),
		upTo("CPU of any other executable, relative to a loop in C", ofC, 1.3, hasC, "%.2f ×"),
		{
			"http checks per second that one node sustains", fmt.Sprintf("%.0f (%.2f of the plain loop)", c.sustained, c.sustained/c.plain),
			"≥ 1500, or 0.6 of the plain loop", rig.Reached(c.sustained >= goal),
		},
		upTo("delay of check starts at half that rate, 99th percentile", ms(c.late), 5, true, "%.1f ms"),
		upTo("CPU of an http check at that rate on one node, relative to the plain Go loop", float64(c.cpu)/float64(c.leastCPU), 1.5, true, "%.2f ×"),
		upTo(fmt.Sprintf("memory of a node with %d http checks", checks), float64(c.memory)/(1<<20), 64, true, "%.0f MiB"),
	}
}

func ms(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// print writes the tables.
func (f *figures) print(rounds int, all []kind, contenders []contender) {
	fmt.Printf("\n%d cores, %d rounds, medians\n\n| figure | measured | target | |\n|---|---|---|---|\n", runtime.NumCPU(), rounds)
	for _, r := range f.rows() {
		fmt.Printf("| %s | %s | %s | %s |\n", r.figure, r.value, r.target, r.verdict)
	}
	fmt.Printf("\n| CPU per check, µs |")
	for _, k := range all {
		fmt.Printf(" %s |", k.name)
	}
	fmt.Printf("\n|---|%s\n", strings.Repeat("---|", len(all)))
	for _, c := range contenders {
		fmt.Printf("| %s |", c.name)
		for _, k := range all {
			if cpu := f.costs.median(c.name, k.name); cpu > 0 {
				fmt.Printf(" %d |", cpu.Microseconds())
			} else {
				fmt.Print(" |")
			}
		}
		fmt.Println()
	}
	fmt.Println()
	for _, m := range f.missing {
		fmt.Println(notMeasured + ": " + m)
	}
}
