package examples

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var update = flag.Bool("update", false, "write the code blocks of the pages anew")

const (
	page  = "../../docs/reference/events.md"
	inner = "../../docs/development/bus.md"
	guide = "../../docs/guides/subscribe.md"
)

// block is a marked code block: the file or output that it shows, and its text.
var block = regexp.MustCompile("(?s)<!-- (file|output): (\\S+) -->\n```\\w*\n(.*?)```\n")

// The code blocks on the pages are identical to the files, and each example of a message is shown or linked. The test is not parallel,
// because it may write the pages.
func TestPageShowsTheFiles(t *testing.T) {
	all := refresh(t, page) + refresh(t, guide) + content(t, inner)
	golden, err := filepath.Glob("../../pkg/events/testdata/*.json")
	if err != nil || len(golden) == 0 {
		t.Fatalf("golden messages: %v, %v", golden, err)
	}
	for _, file := range append(golden, "../examples/subscriber.py", "subscriber/main.go", "outage-opened.headers.txt") {
		if !strings.Contains(all, file+" -->") && !strings.Contains(all, file+")") {
			t.Errorf("%s is neither shown nor linked", file)
		}
	}
}

// refresh compares the marked blocks of a page with what they show, and returns the page.
func refresh(t *testing.T, page string) string {
	t.Helper()
	text := content(t, page)
	if marks, blocks := strings.Count(text, "<!-- "), len(block.FindAllString(text, -1)); marks != blocks || blocks == 0 {
		t.Fatalf("%s: %d marks and %d blocks", page, marks, blocks)
	}
	fresh := block.ReplaceAllStringFunc(text, func(s string) string {
		m := block.FindStringSubmatch(s)
		want := strings.Join(wantLines(), "\n") + "\n"
		if m[1] == "file" {
			want = content(t, filepath.Join(filepath.Dir(page), m[2]))
		}
		if m[3] != want && !*update {
			t.Errorf("%s: the page shows\n%s\nwant (go test -update)\n%s", m[2], m[3], want)
		}
		return strings.TrimSuffix(s, m[3]+"```\n") + want + "```\n"
	})
	if *update {
		if err := os.WriteFile(page, []byte(fresh), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return fresh
}

// The page's tables name every subject, stream and bucket, and every value that a reader may meet.
func TestPageNamesEverything(t *testing.T) {
	t.Parallel()
	text := content(t, page) + content(t, inner)
	check := events.Check{Host: "<host>", Test: "<test>"}
	names := []string{
		events.OutageSubject("<event>", check), events.ProposeSubject("<event>", check), events.ResultSubject("<node>", check),
		events.PresenceSubject("<node>"), events.JobsSubject("<node>"), events.ConfirmSubject(check), events.NoticeSubject("<notice>"),
		events.DeliverySubject("<outcome>", "<notice>"), "$KV." + events.BucketConfig + "." + events.ConfigKey("<node>"),
		events.SubjectConfig + "<node>", events.StreamOutages, events.StreamNotices, events.StreamDeliveries, events.StreamResults,
		events.BucketConfig, events.BucketLeases, events.StreamTroubles,
		events.TroubleSubject("<event>", events.TroubleKey{Kind: "<kind>", Node: "<about>"}),
		events.ProposeTroubleSubject("<event>", events.TroubleKey{Kind: "<kind>", Node: "<about>"}),
		events.SubjectUncommitted + "<node>", events.SubjectTold + "<node>", events.SubjectToldAsk + "<node>",
	}
	names = append(names, words(events.Statuses)...)
	names = append(names, words(events.Events)...)
	names = append(names, words(events.Votes)...)
	names = append(names, words(events.Outcomes)...)
	names = append(names, words(events.TroubleKinds)...)
	names = append(names, words(events.TroubleEvents)...)
	for _, w := range names {
		if !strings.Contains(text, "`"+w+"`") {
			t.Errorf("`%s` is not on the page", w)
		}
	}
	for _, what := range []string{
		fmt.Sprintf("at most %d MiB", events.MaxMessage>>20), fmt.Sprintf("at most %d bytes", events.MaxHostLen),
		fmt.Sprintf("after %s silent ones", map[int]string{5: "five"}[int(events.PresenceTimeout/events.PresenceInterval)]),
	} {
		if !strings.Contains(text, what) {
			t.Errorf("the page should say %q", what)
		}
	}
}

func content(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func words[T ~string](list []T) []string {
	var out []string
	for _, v := range list {
		out = append(out, string(v))
	}
	return out
}

// wantLines returns what the examples print about the two events of TestProgramsOfThePage.
func wantLines() []string {
	return []string{"opened www.example.com/ssh 4806c730e350fee8-opened", "closed www.example.com/ssh 4806c730e350fee8-closed"}
}
