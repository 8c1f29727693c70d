// Package wide times every command, page and request of one node with a year of history, for a small estate and for one ten times as large.
// It takes their names from the product, so a new one is timed, too. If that needs arguments, the benchmark fails until calls.txt has them.
package wide

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

var (
	smallSize = flag.Int("hosts", 200, "of the small estate, a multiple of 100")
	seed      = flag.Uint64("seed", 1, "for the estates")
)

func TestMain(m *testing.M) { rig.Main(m) }

// timing is how long a call took, in units: the time of status in the same estate.
type timing struct{ best, first float64 }

// firstOverview also pays for what the web page keeps in memory while somebody uses it.
var firstOverview = call{"GET /", "/ for the first time", 5}

func BenchmarkEverything(b *testing.B) {
	calls := allCalls(b)
	for b.Loop() {
		small, smallUnit := measure(b, *smallSize, calls)
		large, largeUnit := measure(b, 10**smallSize, calls)
		calls := append(slices.Clone(calls), firstOverview)
		worst := func(c call) float64 { return max(small[c].best, large[c].best) }
		slices.SortStableFunc(calls, func(x, y call) int { return cmp.Compare(worst(y)/y.units, worst(x)/x.units) })
		w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0) // A benchmark's own log would be cut.
		fmt.Fprintf(w, "\ntimes as long as status\t%d hosts\t%d hosts\tthe first time\ttarget\t\n", *smallSize, 10**smallSize)
		fmt.Fprintf(w, "(status itself)\t%v\t%v\t\t\t\n", smallUnit.Round(time.Millisecond), largeUnit.Round(time.Millisecond))
		for _, c := range calls {
			kind, _, _ := strings.Cut(c.name, " ")
			fmt.Fprintf(w, "%s %.60s\t%.1f\t%.1f\t%.1f\t%.0f\t%s\n", kind, c.line, small[c].best, large[c].best, large[c].first, c.units, rig.Reached(worst(c) <= c.units))
		}
		w.Flush()
	}
}

// measure makes each call three times. A change may be refused when it is repeated.
func measure(b *testing.B, hosts int, calls []call) (all map[call]timing, unit time.Duration) {
	b.Helper()
	e := newEstate(b, hosts)
	defer e.node.Stop()
	began := time.Now()
	e.device = e.node.LogIn(e.token) // That ends on the overview.
	took := map[call][]time.Duration{firstOverview: {time.Since(began)}}
	for _, c := range calls {
		for try := range 3 {
			began := time.Now()
			if err := e.do(c.name, c.line); err == nil {
				took[c] = append(took[c], time.Since(began))
			} else if try == 0 {
				b.Errorf("%s, with %d hosts: %.400v\nDoes it need a line in calls.txt?", c.name, hosts, err)
				break
			}
		}
	}
	unit = slices.Min(took[call{"dmonitor status", "status", usualUnits}])
	all = map[call]timing{}
	for c, times := range took {
		all[c] = timing{float64(slices.Min(times)) / float64(unit), float64(times[0]) / float64(unit)}
	}
	return all, unit
}

func (e *estate) must(name, line string) {
	e.b.Helper()
	must(e.b, e.do(name, line))
}

var firstID = regexp.MustCompile(`"id": ?"([^"]+)"`)

// do makes a call.
func (e *estate) do(name, line string) error {
	e.calls++
	e.words["N"] = strconv.Itoa(e.calls)
	e.words["OUT"] = filepath.Join(filepath.Dir(e.node.Etc()), "out"+e.words["N"])
	word := func(name string) string { return e.words[name] }
	method, _, _ := strings.Cut(name, " ")
	if method == "dmonitor" {
		args := strings.Fields(line)
		for i := range args {
			args[i] = os.Expand(strings.ReplaceAll(args[i], "_", " "), word)
		}
		_, errs, code := e.node.RunAll(args...)
		if code > 1 || code == 1 && strings.Contains(errs, "dmonitor: ") { // Otherwise 1 means that something is down.
			return fmt.Errorf("exit code %d: %s", code, errs)
		}
		return nil
	}
	switch line = os.Expand(line, word); {
	case strings.HasPrefix(line, "/api/v1/"), line == "/metrics":
		return e.request(method, line)
	case method != http.MethodGet:
		return fmt.Errorf("a form can't be sent: %s", line)
	}
	if page := e.device.LandsOn(line); page == "" || page == "/login" {
		return fmt.Errorf("%s leads to %q", line, page)
	}
	return nil
}

// request sends a request with a token.
func (e *estate) request(method, line string) error {
	path, body, _ := strings.Cut(line, " ")
	r, err := http.NewRequestWithContext(e.b.Context(), method, "http://"+e.node.Addr+":8080"+path, strings.NewReader(body))
	must(e.b, err)
	r.Header.Set("Authorization", "Bearer "+e.token)
	r.Header.Set("Content-Type", "application/json")
	reply, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	answer, err := io.ReadAll(reply.Body)
	if reply.StatusCode/100 != 2 {
		return fmt.Errorf("%s: %s", reply.Status, answer)
	}
	if id := firstID.FindSubmatch(answer); id != nil {
		e.words["ID"] = string(id[1])
	}
	return err
}
