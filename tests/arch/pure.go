package arch

import (
	"cmp"
	"fmt"
	"go/ast"
	"slices"
)

// purePackages only make decisions: state, input and now go in, new state and decisions come out.
var purePackages = []string{
	"pkg/oncall", "pkg/beat", "internal/rules/cover", "internal/rules/oncall/phone", "internal/rules/oncall/delivery", "internal/base/moment", "internal/base/words",
	"services/scheduler/plan", "services/prober/admit", "services/arbiter/round", "services/arbiter/trouble", "internal/rules/history/summary", "services/arbiter/findings",
	"services/arbiter/unheard",
	"services/mailer/outbox", "services/mailer/batch", "services/mailer/told", "services/mailer/letter", "services/mailer/quiet",
	"internal/rules/history/past", "internal/rules/history/report", "internal/rules/oncall/shifts", "services/mailer/digest",
	"services/prober/trace/when",
	"internal/view/board", "internal/view/graph", "internal/rules/paths", "internal/view/why", "internal/rules/customer", "services/statuspage/site",
	"internal/rules/oncall/reach", "internal/base/rotatext", "internal/rules/change", "internal/rules/oncall/turns", "internal/base/setting", "cmd/dmonitor/setup/plan",
	"internal/rules/alert", "internal/rules/expiry", "internal/rules/inbound", "internal/rules/oncall/roster", "internal/rules/cause",
	"internal/rules/retention", "internal/rules/guard",
}

// impure are the parts of the standard library that use the machine, the network, randomness or the log. A path also stands for
// everything below it.
var impure = []string{"os", "net", "log", "math/rand", "crypto/rand", "syscall", "unsafe", "plugin", "testing", "runtime"}

// harmless are exceptions from impure: they only parse text.
var harmless = []string{"net/url", "net/netip"}

// clockFuncs are the functions of package time that read the clock or wait.
var clockFuncs = []string{"Now", "Since", "Until", "After", "AfterFunc", "Sleep", "Tick", "NewTimer", "NewTicker"}

func pure(f *File) bool { return !f.Test && slices.Contains(purePackages, f.Dir) }

// pureImports also reports a pure package that doesn't exist: otherwise a rule about nothing would hold for ever.
func pureImports(t *Tree) []Finding {
	var found []Finding
	seen := map[string]bool{}
	for _, f := range t.Files {
		if !pure(f) {
			continue
		}
		seen[f.Dir] = true
		for _, i := range f.Imports {
			if why := impurity(f.Dir, i.Path); why != "" {
				found = append(found, Finding{f.at(i.Line), fmt.Sprintf("a pure package imports %s: %s", i.Path, why)})
			}
		}
	}
	for _, dir := range purePackages {
		if !seen[dir] {
			found = append(found, Finding{dir, "this pure package does not exist: correct the list in tests/arch/pure.go"})
		}
	}
	return found
}

// impurity returns why a pure package in dir may not import a path; empty if it may.
func impurity(dir, imported string) string {
	if ours, ok := own(imported); ok {
		if ours == "pkg/events" || below(ours, dir) || slices.Contains(purePackages, ours) {
			return ""
		}
		return "of the project's own only pkg/events and other pure packages may be imported here"
	}
	if !standard(imported) {
		return "only pkg/events and the standard library may be imported here"
	}
	if slices.Contains(harmless, imported) {
		return ""
	}
	if slices.ContainsFunc(impure, func(p string) bool { return below(imported, p) }) {
		return "it reaches outside"
	}
	return ""
}

// pureClock finds every mention of a clock function, called or not, whatever name the file gives package time. It refuses a dot
// import, because that would hide them.
func pureClock(t *Tree) []Finding {
	var found []Finding
	for _, f := range t.Files {
		if !pure(f) {
			continue
		}
		for _, i := range f.Imports {
			if i.Path != "time" {
				continue
			}
			if i.Name == "." {
				found = append(found, Finding{f.at(i.Line), "imports time with a dot"})
				continue
			}
			found = append(found, clockUses(f, cmp.Or(i.Name, "time"))...)
		}
	}
	return found
}

// clockUses finds name.Now and the like in a file.
func clockUses(f *File, name string) []Finding {
	var found []Finding
	ast.Inspect(f.AST, func(n ast.Node) bool {
		sel, ok := n.(*ast.SelectorExpr)
		if !ok {
			return true
		}
		x, ok := sel.X.(*ast.Ident)
		if ok && x.Name == name && slices.Contains(clockFuncs, sel.Sel.Name) {
			found = append(found, Finding{f.at(f.line(sel.Pos())), "a pure package uses time." + sel.Sel.Name})
		}
		return true
	})
	return found
}
