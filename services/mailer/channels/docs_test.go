package channels

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
)

// TestPage compares docs/reference/channels.md with the code: its examples are valid, and its table has each channel with all settings.
func TestPage(t *testing.T) {
	page, err := os.ReadFile("../../../docs/reference/channels.md")
	if err != nil {
		t.Fatal(err)
	}
	included, _, found := strings.Cut(string(page), "\n## Your own channel\n")
	if !found {
		t.Error("the section about own channels is missing")
	}
	shown := map[string]bool{}
	for _, m := range regexp.MustCompile("(?s)```yaml\n# (?:/etc/dmonitor/)?(alert\\.d/[^\n]*)\n(.*?)```").FindAllStringSubmatch(included, -1) {
		var file struct {
			URL      string
			Settings map[string]string
		}
		if err := yaml.Unmarshal([]byte(m[2]), &file); err != nil {
			t.Errorf("%s: %v", m[1], err)
		}
		for _, channel := range regexp.MustCompile(`alert\.d/(\w+)/`).FindAllStringSubmatch(m[1], -1) {
			if err := Validate(channel[1], Settings{URL: file.URL, Values: file.Settings}); err != nil {
				t.Errorf("%s: %v", m[1], err)
			}
			shown[channel[1]] = true
		}
	}
	rows := ""
	for line := range strings.Lines(included) {
		if strings.HasPrefix(line, "| [`") {
			rows += line
		}
	}
	for name, v := range services() {
		if !shown[name] {
			t.Errorf("%s has no example", name)
		}
		row := regexp.MustCompile("\\| \\[`"+name+"`\\].*").FindAllString(rows, -1)
		for _, k := range v.keys {
			if !strings.Contains(strings.Join(row, ""), "`"+k.name+"`") {
				t.Errorf("the row of %s lacks %s", name, k.name)
			}
		}
	}
}
