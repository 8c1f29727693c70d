package docs

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/dmonitor/dmonitor/internal/confdir"
)

// recipientExample is a recipient's file on the page of the channels. Its first line has its path, or several.
var (
	recipientExample = regexp.MustCompile("(?s)```yaml\n(# [^\n]*alert\\.d/.*?)```\n")
	recipientFile    = regexp.MustCompile(`alert\.d/[a-z]+/\w+`)
)

// Each example of a recipient's file can be read as it is. Package channels tests its settings.
func TestChannelExamples(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../docs/reference/channels.md")
	if err != nil {
		t.Fatal(err)
	}
	examples := recipientExample.FindAllStringSubmatch(string(text), -1)
	if len(examples) == 0 {
		t.Error("the page has no examples")
	}
	for _, m := range examples {
		first, _, _ := strings.Cut(m[1], "\n")
		for _, file := range recipientFile.FindAllString(first, -1) {
			s, problems := confdir.Read(fstest.MapFS{file: &fstest.MapFile{Data: []byte(m[1]), Mode: 0o640}}, confdir.Defaults{})
			if len(problems) > 0 || len(s.Settings) != 1 {
				t.Errorf("%s: %v, %v", file, s.Settings, problems)
			}
		}
	}
}
