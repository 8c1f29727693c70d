package confdir

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// manyPages reads a folder with some pages, each with a logo of a size.
func manyPages(n, logo int) (Snapshot, Problems) {
	files := fstest.MapFS{}
	for i := range n {
		files[fmt.Sprintf("status.d/p%d/page", i)] = &fstest.MapFile{Data: []byte("components: {Websites: \"@acme\"}\nreport: monthly\n")}
		files[fmt.Sprintf("status.d/p%d/logo.png", i)] = &fstest.MapFile{Data: append([]byte("\x89PNG\r\n\x1a\n"), make([]byte, logo)...)}
	}
	return Read(files, Defaults{})
}

func TestLimitsOfAllPages(t *testing.T) {
	t.Parallel()
	before, problems := manyPages(200, 10_000)
	if len(problems) > 0 || len(before.Pages) != 200 || before.Pages[0].Report != events.ReportsMonthly {
		t.Fatalf("%d pages; %v", len(before.Pages), problems.Err())
	}
	for want, c := range map[string]struct{ pages, logo int }{"has more than 200 pages": {201, 0}, "at most 2048 KiB are allowed": {40, 60_000}} {
		fresh, problems := manyPages(c.pages, c.logo)
		if !strings.Contains(fmt.Sprint(problems.Err()), want) {
			t.Errorf("got %v, want %s", problems.Err(), want)
		}
		if kept := keepPages(before.Pages, fresh.Pages, problems); len(kept) != 200 || len(kept[0].LogoPNG) != len(before.Pages[0].LogoPNG) {
			t.Errorf("%s: the pages that were in force haven't stayed as they were", want)
		}
	}
}
