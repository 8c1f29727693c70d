package arch

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// The linker ignores a wrong name after -X. tests/deb and tests/compose run the programs, but take minutes.
func TestEveryBuildStampsTheVersion(t *testing.T) {
	t.Parallel()
	stamp := regexp.MustCompile(`-X ` + regexp.QuoteMeta(Prefix) + `([\w/]+)\.version=`)
	for _, file := range []string{"Makefile", "Dockerfile", "packaging/build"} {
		text, err := os.ReadFile("../../" + file)
		found := stamp.FindSubmatch(text)
		if found == nil {
			t.Fatalf("%s stamps no version: %v", file, err)
		}
		source, err := os.ReadFile("../../" + string(found[1]) + "/version.go")
		if !strings.Contains(string(source), "\nvar version string\n") {
			t.Errorf("%s stamps a variable that doesn't exist: %v", file, err)
		}
	}
}
