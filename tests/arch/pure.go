package arch

import (
	"cmp"
	"fmt"
	"go/ast"
	"slices"
	"strings"
)

// purePackages only make decisions: state, input and now go in, new state and decisions come out. A path that ends in /... stands for
// all packages below it, apart from testHelpers.
var purePackages = []string{
	"internal/base/moment",
	"internal/base/natstext",
	"internal/base/phrase",
	"internal/base/plaintext",
	"internal/base/sent",
	"internal/mail/letter",
	"internal/rules/...",
	"internal/view/board",
	"internal/view/graph",
	"internal/view/why",
	"services/scheduler/plan",
	"services/prober/admit",
	"services/prober/others",
	"services/prober/retry",
	"services/prober/trace/when",
	"services/prober/uplink/proof",
	"services/arbiter/findings",
	"services/arbiter/round",
	"services/arbiter/trouble",
	"services/arbiter/unheard",
	"services/mailer/batch",
	"services/mailer/chat",
	"services/mailer/digest",
	"services/mailer/outbox",
	"services/mailer/quiet",
	"services/mailer/backtester",
	"services/mailer/told",
	"services/statuspage/site",
	"cmd/dmonitor/setup/plan",
}

// IsPure reports whether the package in a folder is one of purePackages.
func IsPure(dir string) bool {
	return slices.ContainsFunc(purePackages, func(entry string) bool { return lists(entry, dir) })
}

// lists reports whether an entry of purePackages stands for a folder.
func lists(entry, dir string) bool {
	parent, all := strings.CutSuffix(entry, "/...")
	if all {
		return below(dir, parent) && !slices.Contains(testHelpers, dir)
	}
	return dir == entry
}

// impure are the parts of the standard library that use the machine, the network, randomness or the log. A path also stands for
// everything below it.
var impure = []string{"os", "net", "log", "math/rand", "crypto/rand", "syscall", "unsafe", "plugin", "testing", "runtime"}

// harmless may be imported all the same: they only parse text.
var harmless = []string{
	"net/url", "net/netip", "golang.org/x/text/encoding/unicode", "golang.org/x/text/transform", "golang.org/x/net/idna", "golang.org/x/net/publicsuffix",
}

// clockFuncs are the functions of package time that read the clock or wait.
var clockFuncs = []string{"Now", "Since", "Until", "After", "AfterFunc", "Sleep", "Tick", "NewTimer", "NewTicker"}

func pure(f *File) bool { return !f.Test && IsPure(f.Dir) }

// pureImports also reports a pure package that doesn't exist: otherwise a rule about nothing would hold for ever.
func pureImports(t *Tree) []Finding {
	var found []Finding
	for _, f := range t.Files {
		if !pure(f) {
			continue
		}
		for _, i := range f.Imports {
			if why := impurity(f.Dir, i.Path); why != "" {
				found = append(found, Finding{f.at(i.Line), fmt.Sprintf("a pure package imports %s: %s", i.Path, why)})
			}
		}
	}
	for _, entry := range purePackages {
		if !slices.ContainsFunc(t.Files, func(f *File) bool { return !f.Test && lists(entry, f.Dir) }) {
			found = append(found, Finding{entry, "this pure package does not exist: correct the list in tests/arch/pure.go"})
		}
	}
	return found
}

// impurity returns why a pure package in dir may not import a path; empty if it may.
func impurity(dir, imported string) string {
	if ours, ok := own(imported); ok {
		if ours == "pkg/events" || below(ours, dir) || IsPure(ours) {
			return ""
		}
		return "of the project's own only pkg/events and other pure packages may be imported here"
	}
	if slices.Contains(harmless, imported) {
		return ""
	}
	if !standard(imported) {
		return "only pkg/events and the standard library may be imported here"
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
