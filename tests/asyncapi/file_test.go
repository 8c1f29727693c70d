package asyncapi

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/goccy/go-yaml"
)

// document is the part of AsyncAPI 3.0 that is compared with the code.
type document struct {
	AsyncAPI   string             `yaml:"asyncapi"`
	Channels   map[string]channel `yaml:"channels"`
	Operations map[string]struct {
		Channel reference `yaml:"channel"`
	} `yaml:"operations"`
	Components struct {
		Messages map[string]struct {
			Headers *reference `yaml:"headers"`
			Payload *reference `yaml:"payload"`
		} `yaml:"messages"`
		Schemas map[string]schema `yaml:"schemas"`
	} `yaml:"components"`
}

type reference struct {
	Ref string `yaml:"$ref"`
}

type channel struct {
	Address    string `yaml:"address"`
	Parameters map[string]struct {
		Enum []string `yaml:"enum"`
	} `yaml:"parameters"`
	Messages map[string]reference `yaml:"messages"`
	Stream   string               `yaml:"x-stream"`
	Bucket   string               `yaml:"x-bucket"`
}

type schema struct {
	Ref        string            `yaml:"$ref"`
	Type       string            `yaml:"type"`
	Format     string            `yaml:"format"`
	Enum       []string          `yaml:"enum"`
	Const      any               `yaml:"const"`
	Pattern    string            `yaml:"pattern"`
	MaxLength  *int              `yaml:"maxLength"`
	MaxItems   *int              `yaml:"maxItems"`
	Minimum    *int              `yaml:"minimum"`
	Maximum    *int              `yaml:"maximum"`
	Required   []string          `yaml:"required"`
	Properties map[string]schema `yaml:"properties"`
	Items      *schema           `yaml:"items"`
}

const (
	publicFile   = "../../docs/asyncapi.yaml"
	internalFile = "../../docs/development/bus.yaml"
)

// requestPrefix begins the subjects of JetStream's own requests, as readers send them. They have no type in pkg/events.
const requestPrefix = "_dmonitor.read."

type object = map[string]any

func parse(t *testing.T, path string) (file object) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err == nil {
		err = yaml.Unmarshal(bytes.ReplaceAll(data, []byte("../asyncapi.yaml#"), []byte("#")), &file)
	}
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// joined returns both files as one, in JSON, without the requests of readers.
func joined(t *testing.T) []byte {
	t.Helper()
	all, public := parse(t, internalFile), parse(t, publicFile)
	section := func(of object, path ...string) object {
		for _, key := range path {
			of = of[key].(object)
		}
		return of
	}
	section(all, "channels")["outages"] = section(public, "channels")["outages"]
	section(all, "operations")["tellOutage"] = section(public, "operations")["tellOutage"]
	section(all, "components", "messages")["outage"] = section(public, "components", "messages")["outage"]
	maps.Copy(section(all, "components", "schemas"), section(public, "components", "schemas"))
	data, err := json.Marshal(all)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// Other tools get only what docs/reference/events.md promises, in a file that needs no other one.
func TestThePublicFile(t *testing.T) {
	t.Parallel()
	public := parse(t, publicFile)
	var addresses []string
	for _, c := range public["channels"].(object) {
		addresses = append(addresses, c.(object)["address"].(string))
	}
	slices.Sort(addresses)
	want := []string{
		requestPrefix + "{reader}.DIRECT.GET.OUTAGES", requestPrefix + "{reader}.STREAM.INFO.OUTAGES", "dmonitor.outages.{event}.{test}.{host}",
	}
	if !slices.Equal(addresses, want) {
		t.Errorf("channels %q, want %q", addresses, want)
	}
	text, _ := json.Marshal(public) // It was YAML.
	for _, ref := range regexp.MustCompile(`"#/components/(\w+)/(\w+)"`).FindAllStringSubmatch(string(text), -1) {
		if public["components"].(object)[ref[1]].(object)[ref[2]] == nil {
			t.Errorf("%s is not in the file", ref[0])
		}
	}
}

func read(t *testing.T) document {
	t.Helper()
	var d document
	if err := yaml.Unmarshal(joined(t), &d); err != nil {
		t.Fatal(err)
	}
	if d.AsyncAPI != "3.0.0" || len(d.Channels) == 0 {
		t.Fatalf("version %q with %d channels: not the file this test knows", d.AsyncAPI, len(d.Channels))
	}
	return d
}
