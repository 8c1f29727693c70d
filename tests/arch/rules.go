package arch

// Rule is something that must hold for the whole tree.
type Rule struct {
	Name  string
	Says  string // the rule in one sentence
	Check func(*Tree) []Finding
}

// Rules has all rules. A new one needs a case in rules_test.go that breaks it, or the tests fail.
var Rules = []Rule{
	{"layers", "imports go one way: pkg/events ← the floors of internal ← services ← cmd", layers},
	{"events-std", "pkg/events imports the standard library only", eventsStandardOnly},
	{"embed", "only internal/bus/embed imports the NATS server, tests excepted", serverOnlyInEmbed},
	{"testhelp", "helpers for tests are imported by tests only", testHelpersOnlyInTests},
	{"pure-imports", "pure packages import pkg/events and the standard library, and nothing that reaches the machine", pureImports},
	{"pure-clock", "pure packages never read the clock and never wait", pureClock},
	{"problems", "every problem of dmonitor itself has a row in the table in internal/rules/problem", problemsFromTable},
	{"package-doc", "every package has a doc comment", packageDoc},
	{"package-files", "every Go file that a package's comment names exists", filesInComments},
	{"paths", "every path that the pages for contributors name exists", namedPaths},
	{"replace", "only internal/base/folder writes and replaces files, so that a power cut leaves the old one or the new one", replacesFiles},
	{"once", "small helpers exist once: events.Span, Count, Cut and Excerpt; testkit.Eventually and Log", writtenOnce},
	{"english", "decide by a field such as Code: only legacy.go reads sentences, and the places in tests/arch/english_allowed.go", readsEnglish},
	{"pinned", "legacy_test.go spells out the sentences that legacy.go reads", pinnedSentences},
	{"modules", "the product is one module without replace lines; the tests are another", modules},
	{"workspace", "go.work names both modules", workspace},
	{"versions", "both modules ask for the same version of a dependency and of Go", versions},
	{"skips", testingPage + " says which tests are skipped, and when", namedSkips},
	{"fake-time", "a new test with a bus of one member runs in fake time", loneBuses},
	{"tour", "every function that " + tourPage + " names is in the file that it names", tourStops},
	{"size", "no file is longer than 400 lines without a reason", fileSize},
}
