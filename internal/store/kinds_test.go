package store

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mention is a place where the source names a kind of record.
type mention struct {
	file string
	expr string // a literal, or the name of a constant
}

// mentions finds all ways to name a kind of record in the source.
type mentions struct {
	all       []mention
	constants map[string]string // the expression of each constant of the type RecordKind, by its name
	file      string
}

// bare returns an expression without its package.
func bare(e ast.Expr) string {
	if s, ok := e.(*ast.SelectorExpr); ok {
		return s.Sel.Name
	}
	return types.ExprString(e)
}

var spelledOut = regexp.MustCompile(regexp.QuoteMeta(events.SubjectRecords) + `(\w+)`)

func (m *mentions) add(expr string) { m.all = append(m.all, mention{m.file, expr}) }

func (m *mentions) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.ValueSpec: // const x RecordKind = "x"
		for i, value := range n.Values {
			if n.Type != nil && bare(n.Type) == "RecordKind" {
				m.constants[n.Names[i].Name] = bare(value)
				m.add(bare(value))
			}
		}
	case *ast.CallExpr: // RecordSubject(x, name), RecordKind(x)
		if called := bare(n.Fun); called == "RecordSubject" || called == "RecordKind" {
			m.add(bare(n.Args[0]))
		}
	case *ast.BinaryExpr: // SubjectRecords + "x.", SubjectRecords + string(x)
		if conversion, ok := n.Y.(*ast.CallExpr); ok && bare(n.X) == "SubjectRecords" {
			m.add(bare(conversion.Args[0]))
		} else if bare(n.X) == "SubjectRecords" {
			m.add(bare(n.Y))
		}
	case *ast.BasicLit: // "dmonitor.records.x.name"
		if found := spelledOut.FindStringSubmatch(n.Value); found != nil {
			m.add(strconv.Quote(found[1]))
		}
	case *ast.CompositeLit: // kind[T]{name: x, ...}
		if n.Type != nil && strings.HasPrefix(bare(n.Type), "kind[") {
			m.add(bare(n.Elts[0].(*ast.KeyValueExpr).Value))
		}
	}
	return true
}

// findMentions reads the product's source, without the tests.
func findMentions(t *testing.T) *mentions {
	t.Helper()
	tree, m := os.DirFS("../.."), &mentions{constants: map[string]string{}}
	relevant := regexp.MustCompile(`RecordKind|RecordSubject|SubjectRecords|dmonitor\.records|kind\[`)
	read := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		src, err := fs.ReadFile(tree, path)
		if err != nil || !relevant.Match(src) {
			return err
		}
		f, err := parser.ParseFile(token.NewFileSet(), path, src, parser.SkipObjectResolution)
		if err == nil {
			m.file = path
			ast.Inspect(f, m.visit)
		}
		return err
	}
	for _, dir := range []string{"cmd", "internal", "pkg", "services"} {
		if err := fs.WalkDir(tree, dir, read); err != nil {
			t.Fatal(err)
		}
	}
	return m
}

func TestEveryKindOfRecordHasOneRow(t *testing.T) {
	t.Parallel()
	anyKind := []mention{{"pkg/events/subject.go", "k"}, {"pkg/events/subject.go", `">"`}, {"internal/store/record.go", "name"}}
	source, inUse := findMentions(t), map[events.RecordKind]bool{}
	for _, m := range source.all {
		if slices.Contains(anyKind, m) {
			continue
		}
		expr := m.expr
		if value, ok := source.constants[expr]; ok {
			expr = value
		}
		name := events.RecordKind(strings.Trim(expr, `".`))
		inUse[name] = true
		if !slices.ContainsFunc(kinds, func(r row) bool { return r.name == name }) {
			t.Errorf("%s: the kind of record %s is not in the list kinds in internal/store/kinds.go", m.file, expr)
		}
	}
	for _, r := range kinds {
		if !inUse[r.name] {
			t.Errorf("the kind %s has two rows, or nothing uses it", r.name)
		}
		delete(inUse, r.name)
	}
}

// Nothing enforces the shares of these kinds, so they can take the room of the waiting notifications. The list may only become shorter.
func TestNoFurtherKindGrowsWithoutALimit(t *testing.T) {
	t.Parallel()
	known := []events.RecordKind{
		"alert", "bundle", "calls", "certificate", "departure", "digest", "feed", "finding", "format", "heard", "maintenance", "month", "page",
		"replies", "restored", "served", "shifts", "source", "spent", "update", "waiting",
	}
	for _, r := range kinds {
		if isEstimated := r.share.by == ""; isEstimated != slices.Contains(known, r.name) {
			t.Errorf("%s: give a new kind an enforced share, and take a kind that has got one off this list", r.name)
		}
	}
}

func streamConfig(t *testing.T, b *bus.Bus, stream string) jetstream.StreamConfig {
	t.Helper()
	s, err := b.JetStream().Stream(t.Context(), stream)
	if err != nil {
		t.Fatal(err)
	}
	return s.CachedInfo().Config
}

// While every kind keeps to its share, the stream has room for as many waiting notifications as their row says.
func TestSharesLeaveRoomForWaitingNotifications(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ctx, b := t.Context(), faketime.Member(t).Bus(0)
		records := streamConfig(t, b, events.StreamRecords)
		if records.MaxMsgs > 0 {
			t.Errorf("the stream takes only %d messages, but the shares are in bytes", records.MaxMsgs)
		}
		var waiting share
		var others []row
		left := int(records.MaxBytes)
		for _, r := range kinds {
			t.Logf("%-12s %6.1f MiB  %s", r.name, float64(r.share.bytes)/(1<<20), cmp.Or(r.share.by, "estimated"))
			if r.share.bytes == 0 {
				t.Errorf("%s has no share", r.name)
			}
			if r.name == events.RecordWaiting {
				waiting = r.share
				continue
			}
			others = append(others, r)
			left -= r.share.bytes
		}
		// The figure is spelled out here, so that nobody finds room for a new kind by lowering it in the table.
		if promised := 150_000; waiting.usages[0].records < promised {
			t.Fatalf("only %d notifications can wait, but the package's comment promises %d", waiting.usages[0].records, promised)
		}
		t.Logf("the other shares leave %d of %d MiB", left>>20, records.MaxBytes>>20)
		if left < waiting.bytes {
			t.Fatalf("the other shares leave %d MiB for the notifications that wait, want %d", left>>20, waiting.bytes>>20)
		}

		const scale = 2048 // The same on a real bus, with a stream that is so many times smaller.
		records.MaxBytes /= scale
		if _, err := b.JetStream().UpdateStream(ctx, records); err != nil {
			t.Fatal(err)
		}
		for _, r := range others {
			if err := b.Store(ctx, events.RecordSubject(r.name, "all"), make([]byte, r.share.bytes/scale)); err != nil {
				t.Fatalf("fill the share of %s: %v", r.name, err)
			}
		}
		wanted := waiting.usages[0].records / scale
		for i := range wanted {
			if err := b.PutWaiting(ctx, usualWaiting(fmt.Sprintf("r%d@example.com", i))); err != nil {
				t.Fatalf("the stream took %d notifications, want %d: %v", i, wanted, err)
			}
		}
	})
}

// The comment at alert.DefaultLimits counts on this size.
func TestAnOpenAlertWithTheLongestTextTakes9KiB(t *testing.T) {
	t.Parallel()
	const openAlertBytes = 9 << 10
	text := events.Alert{Title: strings.Repeat("t", events.MaxAlertTitle), Description: strings.Repeat("d", events.MaxAlertDescription)}
	for i := range events.MaxAlertLabels {
		text.Labels = append(text.Labels, events.AlertLabel{Name: fmt.Sprint("label", i), Value: strings.Repeat("v", 155)})
	}
	text = alert.Report{Alert: text}.Tidied().Alert
	if len(text.Labels) == events.MaxAlertLabels {
		t.Fatal("the text is not beyond the limit")
	}
	check := events.Check{Host: "www.example.com", Test: "disk" + events.AlertMark + sampleAlert}
	fired := alert.Mark{Action: alert.Fire, At: sampleTime, Node: "fra", Said: sampleTime, Check: check}
	record, err := alertKind.encoding.encode(alert.Record{
		ID: sampleAlert, Sender: "grafana", Marks: []alert.Mark{fired, fired}, Alert: &text, Check: check, Worded: sampleTime, Latest: sampleTime,
	})
	if err != nil || len(record) > openAlertBytes {
		t.Errorf("the record has %d bytes, want at most %d: %v", len(record), openAlertBytes, err)
	}
	finding, err := events.Encode(&events.Finding{
		Kind: events.FindingWarning, Check: check, Since: sampleTime, Noted: sampleTime, Output: text.Title, By: "fra", ReportedBy: "grafana", Alert: &text,
		Votes: []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Up, Status: events.Warning, Output: text.Title, Time: sampleTime}},
	})
	if err != nil || len(finding) > openAlertBytes {
		t.Errorf("the finding has %d bytes, want at most %d: %v", len(finding), openAlertBytes, err)
	}
}
