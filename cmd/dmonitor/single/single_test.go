package single

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/key"
)

const (
	initialised = `{"node":"first"}`
	threeNodes  = "127.0.0.1\n127.0.0.2\n127.0.0.3\n"
)

type files = map[string]string

// newMachine returns a folder with these files, and the variables for its etc and var.
func newMachine(t *testing.T, all files) (dir string, environ []string) {
	t.Helper()
	dir = t.TempDir()
	for name, text := range all {
		if err := create(filepath.Join(dir, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir, []string{"DMONITOR_CONFIG=" + dir + "/etc", "DMONITOR_DATA=" + dir + "/var"}
}

// The node and its commands get the same name and agree, and a variable wins.
func TestLoad(t *testing.T) {
	used := files{"var/init.json": initialised}
	const old = `{"node":"old","restored":true}`
	restored := files{"var/names.json": old}
	for name, c := range map[string]struct {
		files      files
		use        Use
		vars, want string
	}{
		"an ordinary node":  {nil, Command, "", "host auto 127.0.0.1:8080 http://127.0.0.1:8080"},
		"the first start":   {nil, RunInit, "", "host auto :8080 http://localhost:8080"},
		"a new container":   {used, RunInit, "DMONITOR_NODE= DMONITOR_AGREE=", "first auto :8080 http://localhost:8080"},
		"a command":         {used, Command, "", "first auto :8080 http://localhost:8080"},
		"without --init":    {used, Run, "", "first auto 127.0.0.1:8080 http://127.0.0.1:8080"},
		"variables":         {used, RunInit, "DMONITOR_NODE=fra DMONITOR_AGREE=2 DMONITOR_HTTP_LISTEN=:90", "fra 2 :90 http://localhost:90"},
		"other nodes":       {files{"etc/nodes.txt": threeNodes}, RunInit, "", "host auto :8080 http://localhost:8080"},
		"a restore":         {restored, RunInit, "", "old auto :8080 http://localhost:8080"},
		"an ordinary one":   {restored, Run, "", "old auto 127.0.0.1:8080 http://127.0.0.1:8080"},
		"with a new name":   {restored, Run, "DMONITOR_NODE=fra", "fra auto 127.0.0.1:8080 http://127.0.0.1:8080"},
		"into a cluster":    {files{"var/names.json": old, "etc/nodes.txt": threeNodes}, Run, "", "host auto 127.0.0.1:8080 http://127.0.0.1:8080"},
		"no restore":        {files{"var/names.json": `{"node":"old"}`}, Run, "", "host auto 127.0.0.1:8080 http://127.0.0.1:8080"},
		"another site once": {files{"var/init.json": `{"node":"first","grown":true}`}, RunInit, "", "first auto :8080 http://localhost:8080"},
	} {
		_, environ := newMachine(t, c.files)
		e, err := Load(append(environ, strings.Fields(c.vars)...), "host", c.use)
		agree := fmt.Sprint(e.Agree)
		if e.Defaults().AutoAgree {
			agree = "auto"
		}
		if got := fmt.Sprintf("%s %s %s %s", e.Node, agree, e.HTTPListen, e.PageURL()); err != nil || got != c.want || e.Site != e.Node {
			t.Errorf("%s: %s at %s (%v); want %s", name, got, e.Site, err, c.want)
		}
	}
}

// Init creates only what is missing, and nothing if it refuses.
func TestInit(t *testing.T) {
	for name, c := range map[string]struct {
		files            files
		creates, refusal string
	}{
		"nothing is there":            {nil, "etc/cluster.key etc/people.d/admin var/init.json", ""},
		"a key and an admin":          {files{"etc/cluster.key": key.New(), "etc/people.d/ann": "role: admin\n"}, "var/init.json", ""},
		"admin is a viewer":           {files{"etc/people.d/admin": "role: viewer\n"}, "etc/cluster.key var/init.json", ""},
		"one of three":                {files{"etc/cluster.key": key.New(), "etc/nodes.txt": threeNodes}, "var/init.json", ""},
		"one of three, without a key": {files{"etc/nodes.txt": threeNodes}, "", "copy the file"},
		"the folder was emptied":      {files{"etc/cluster.key": key.New(), "var/init.json": initialised}, "", ""},
		"the data can't be read":      {files{"var": ""}, "", "not a directory"},
		"the key is lost":             {files{"var/init.json": initialised}, "", "put the key back"},
		"the name is lost":            {files{"var/init.json": "{"}, "", "is damaged"},
	} {
		dir, environ := newMachine(t, c.files)
		e, err := Load(environ, "host", RunInit)
		if err == nil {
			err = Init(&e, zerolog.Nop())
		}
		if (err == nil) != (c.refusal == "") || !strings.Contains(fmt.Sprint(err), c.refusal) {
			t.Errorf("%s: %v; want the refusal %q", name, err, c.refusal)
		}
		var written []string
		for _, file := range []string{"etc/cluster.key", "etc/people.d/admin", "var/init.json"} {
			if text, _ := os.ReadFile(filepath.Join(dir, file)); string(text) != c.files[file] {
				written = append(written, file)
			}
		}
		if got := strings.Join(written, " "); got != c.creates {
			t.Errorf("%s: wrote %q; want %q", name, got, c.creates)
		}
	}
}

func TestANewContainerIsCalledHome(t *testing.T) {
	const id = "3f9c2a7b1d04"
	for rule, c := range map[string]struct {
		files            files
		use              Use
		host, vars, want string
	}{
		"the first start":   {nil, RunInit, id, "", "home"},
		"without --init":    {nil, Run, id, "", id},
		"with a host name":  {nil, RunInit, "nas", "", "nas"},
		"with a variable":   {nil, RunInit, id, "DMONITOR_NODE=fra", "fra"},
		"one of several":    {files{"etc/nodes.txt": threeNodes}, RunInit, id, "", id},
		"it has a name":     {files{"var/init.json": initialised}, RunInit, id, "", "first"},
		"it has run before": {files{"var/a/jetstream/b/streams/RECORDS/msgs/1.blk": ""}, RunInit, id, "", id},
	} {
		_, environ := newMachine(t, c.files)
		if e, err := Load(append(environ, strings.Fields(c.vars)...), c.host, c.use); err != nil || e.Node != c.want {
			t.Errorf("%s: the node is %s, want %s (%v)", rule, e.Node, c.want, err)
		}
	}
}

func TestInitHint(t *testing.T) {
	for rule, c := range map[string]struct {
		files files
		vars  string
		want  bool
	}{
		"an empty container":      {files{".dockerenv": ""}, "", true},
		"it has needed --init":    {files{".dockerenv": "", "etc/cluster.key": "", "var/init.json": initialised}, "", true},
		"no container":            {nil, "", false},
		"it has files":            {files{".dockerenv": "", "etc/hosts.d/a/ping": ""}, "", false},
		"its page has an address": {files{".dockerenv": ""}, "DMONITOR_HTTP_LISTEN=off", false},
	} {
		root, environ := newMachine(t, c.files)
		e, err := Load(append(environ, strings.Fields(c.vars)...), "host", Run)
		if hint := InitHint(root, &e); err != nil || strings.Contains(hint, "run --init") != c.want {
			t.Errorf("%s: %q, %v", rule, hint, err)
		}
	}
}
