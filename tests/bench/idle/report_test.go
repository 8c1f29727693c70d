package idle

import (
	"cmp"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"time"
)

const month = 30 * 24 * time.Hour

// monthly returns the bytes of the window as GB a month.
func (r result) monthly(bytes int64) float64 {
	return float64(bytes) / 1e9 * float64(month) / float64(r.took)
}

// used returns by how much a counter of each node has grown.
func (r result) used(counter func(sample) int64) (each []int64) {
	for i := range r.after {
		each = append(each, counter(r.after[i])-counter(r.before[i]))
	}
	return each
}

func mean(all []int64) (sum int64) {
	for _, n := range all {
		sum += n
	}
	return sum / int64(len(all))
}

func sentBytes(s sample) int64 { return s.sent.bytes }
func computed(s sample) int64  { return int64(s.CPU) }

func report(results []result) {
	fmt.Printf("\n%d cores, %v. The mean of a setup's nodes, and in brackets the highest.\n\n", runtime.NumCPU(), *window)
	fmt.Println("| setup | sent, GB a month | packets a second | written, GB a month | % of a core | wake-ups a second | own MB | resident MB | PSS MB |")
	fmt.Println("|---|---|---|---|---|---|---|---|---|")
	for _, r := range results {
		if r.split == nil {
			r.printRow()
		}
	}
	printYear(results)
	printCaveats()
	for _, r := range results {
		if r.split != nil {
			r.printSplit()
		}
	}
	fmt.Println()
}

// printCaveats says what the column "written" has too much or too little of.
func printCaveats() {
	const firstSnapshots = 4 * time.Minute
	if *settle < firstSnapshots {
		fmt.Println("\nWritten is too high: two to three minutes after its start, a node writes 1 MB once.")
	}
	if *window%time.Hour != 0 {
		fmt.Println("\nWritten has its share of the hourly summaries only with -window 1h. A shorter window has none of them, or too many.")
	}
}

// printYear compares each cluster that has the data of a year with the empty one beside it.
func printYear(results []result) {
	for _, year := range results {
		program, is := strings.CutPrefix(year.name, "year")
		i := slices.IndexFunc(results, func(r result) bool { return r.name == "empty"+program })
		if !is || i < 0 {
			continue
		}
		ratio := func(counter func(sample) int64) float64 { return year.rate(counter) / results[i].rate(counter) }
		fmt.Printf("\n%s sends %.2f times as much as %s, and computes %.2f times as much.\n", year.name, ratio(sentBytes), results[i].name, ratio(computed))
	}
}

// rate returns by how much a counter of the mean node has grown each second.
func (r result) rate(counter func(sample) int64) float64 {
	return float64(mean(r.used(counter))) / r.took.Seconds()
}

func (r result) printRow() {
	sent, written := r.used(sentBytes), r.used(func(s sample) int64 { return s.Written })
	cpu := r.used(computed)
	megabytes := func(level func(sample) int64) float64 {
		var each []int64
		for _, s := range r.after {
			each = append(each, level(s))
		}
		return float64(mean(each)) / 1e6
	}
	pss := ""
	if len(r.pids) == 1 { // The nodes of a cluster share the pages of their program.
		pss = fmt.Sprintf("%.0f", megabytes(func(s sample) int64 { return s.PSS }))
	}
	disk := fmt.Sprintf("%.1f (%.1f)", r.monthly(mean(written)), r.monthly(slices.Max(written)))
	if r.diskless {
		disk = "no disk"
	}
	fmt.Printf("| %s | %.1f (%.1f) | %.0f | %s | %.2f (%.2f) | %.0f | %.0f | %.0f | %s |\n", r.name,
		r.monthly(mean(sent)), r.monthly(slices.Max(sent)), r.rate(func(s sample) int64 { return s.sent.count }),
		disk,
		100*float64(mean(cpu))/float64(r.took), 100*float64(slices.Max(cpu))/float64(r.took), r.rate(func(s sample) int64 { return s.Wakeups }),
		megabytes(func(s sample) int64 { return s.Own }), megabytes(func(s sample) int64 { return s.Resident }), pss)
}

func (r result) printSplit() {
	nodes := int64(len(r.pids))
	perMinute := func(t traffic) float64 { return float64(t.count) / float64(nodes) / r.took.Minutes() }
	fmt.Printf("\n| %s: sent by a node; replies count with their requests | GB a month | a minute |\n|---|---|---|\n", r.name)
	rest := mean(r.used(sentBytes))
	for _, kind := range largestFirst(r.split.sent) {
		t := r.split.sent[kind]
		if kind != handshakes {
			rest -= t.bytes / nodes
		}
		fmt.Printf("| %s | %.2f | %.1f |\n", r.split.named(kind), r.monthly(t.bytes/nodes), perMinute(t))
	}
	fmt.Printf("| TLS, TCP and IP | %.2f | |\n", r.monthly(rest))
	fmt.Printf("\n| %s: written by a node; a synced write takes at least 4 KiB | writes a minute |\n|---|---|\n", r.name)
	for _, file := range largestFirst(r.split.writes) {
		fmt.Printf("| %s | %.1f |\n", r.split.named(file), perMinute(r.split.writes[file]))
	}
}

func largestFirst(all map[string]traffic) []string {
	return slices.SortedFunc(maps.Keys(all), func(a, b string) int {
		return cmp.Or(cmp.Compare(all[b].bytes, all[a].bytes), cmp.Compare(all[b].count, all[a].count), cmp.Compare(a, b))
	})
}

// named replaces the Raft groups in a subject or a path by their streams and consumers.
func (s *split) named(text string) string {
	for group, name := range s.groups {
		text = strings.ReplaceAll(text, group, "("+name+")")
	}
	return text
}
