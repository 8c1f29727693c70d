package wide

import (
	_ "embed"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// A call is one thing that is timed.
type call struct {
	name  string  // of the command, page or request
	line  string  // the arguments, or the path and the body
	units float64 // the most times that it should take as long as status
}

const usualUnits = 2

//go:embed calls.txt
var table string

var tableLine = regexp.MustCompile(`(?m)^([^#\n][^:\n]*?)(?: (\d+))?: (.*)$`)

// allCalls returns a call of each command, page and request that the product has, unless calls.txt says why not.
func allCalls(b *testing.B) (all []call) {
	b.Helper()
	var listed []call
	for _, row := range tableLine.FindAllStringSubmatch(table, -1) {
		units, err := strconv.ParseFloat(row[2], 64)
		if err != nil {
			units = usualUnits
		}
		listed = append(listed, call{row[1], row[3], units})
	}
	places := strings.NewReplacer("{host}", "$DOWN", "{test}", "http", "{outage}", "$OUTAGE")
	for _, name := range slices.Concat(commands(b, "dmonitor"), pages(b), requests(b)) {
		isListed := slices.ContainsFunc(listed, func(c call) bool {
			prefix, isMany := strings.CutSuffix(c.name, "*")
			return c.name == name || isMany && strings.HasPrefix(name, prefix)
		})
		if _, line, _ := strings.Cut(name, " "); !isListed {
			all = append(all, call{name, places.Replace(line), usualUnits})
		}
	}
	return append(all, slices.DeleteFunc(listed, func(c call) bool { return strings.HasPrefix(c.line, "- ") })...)
}

// commands asks the command line's model for the commands below one.
func commands(b *testing.B, above string) (all []string) {
	b.Helper()
	cmd := exec.CommandContext(b.Context(), rig.Binary(b), slices.Concat([]string{"complete", "--"}, strings.Fields(above)[1:], []string{""})...)
	cmd.Env = []string{"DMONITOR_CONFIG=" + b.TempDir()}
	below, err := cmd.Output()
	must(b, err)
	if len(below) == 0 || above == "dmonitor plugin" || above == "dmonitor creds revoke" { // What follows these is an argument.
		return []string{above}
	}
	for word := range strings.FieldsSeq(string(below)) {
		all = append(all, commands(b, above+" "+word)...)
	}
	return all
}

// pages reads the web page's table of routes.
func pages(b *testing.B) (all []string) {
	b.Helper()
	files, err := filepath.Glob(filepath.Join(rig.Root(b), "services/dashboard/*.go"))
	must(b, err)
	var code string
	for _, file := range slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		code += read(b, file)
	}
	var value func(expression string) string
	value = func(expression string) (text string) {
		for part := range strings.SplitSeq(expression, " + ") {
			if literal, err := strconv.Unquote(part); err == nil {
				text += literal
			} else if constant := regexp.MustCompile(`\b` + part + ` += (.*)`).FindStringSubmatch(code); constant != nil {
				text += value(constant[1])
			} else {
				text += phone.KeyPath // the only one from another package
			}
		}
		return text
	}
	for _, row := range regexp.MustCompile(`\{(get|post), ([^,]+), \w+,`).FindAllStringSubmatch(code, -1) {
		all = append(all, strings.ToUpper(row[1])+" "+strings.TrimSuffix(value(row[2]), "{$}"))
	}
	if len(all) == 0 {
		b.Fatal("found no page")
	}
	return all
}

// requests reads the API's description, which its own tests compare with its table of routes.
func requests(b *testing.B) (all []string) {
	b.Helper()
	files, err := filepath.Glob(filepath.Join(rig.Root(b), "services/api/v1/openapi/*.yaml"))
	must(b, err)
	for _, file := range files {
		var part struct {
			Paths map[string]map[string]yaml.RawMessage
		}
		must(b, yaml.Unmarshal([]byte(read(b, file)), &part))
		for path, methods := range part.Paths {
			for _, method := range []string{"get", "post", "put", "patch", "delete"} {
				if methods[method] != nil {
					all = append(all, strings.ToUpper(method)+" /api/v1"+path)
				}
			}
		}
	}
	if len(all) == 0 {
		b.Fatal("found no request of the API")
	}
	slices.Sort(all)
	return all
}

func read(b *testing.B, file string) string {
	b.Helper()
	data, err := os.ReadFile(file)
	must(b, err)
	return string(data)
}

func must(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}
