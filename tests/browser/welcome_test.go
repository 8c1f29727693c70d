//go:build browser

package browser

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// pushServer answers as ntfy does, but refuses topics with "typo" in their name. It counts the other pushes.
func pushServer(t *testing.T, pushes *atomic.Int32) string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		switch {
		case r.Method == http.MethodGet:
			_, _ = io.WriteString(w, `{"healthy":true}`)
		case strings.Contains(string(body), "typo"):
			http.Error(w, `{"code":40301,"http":403,"error":"s3cret-typo is forbidden"}`, http.StatusForbidden)
		default:
			pushes.Add(1)
			_, _ = io.WriteString(w, `{"id":"1"}`)
		}
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// submit fills in the one field of a form, and presses its button.
func (b *tab) submit(form, value string) {
	b.t.Helper()
	b.until(form+" is there", fmt.Sprintf(`document.querySelector(%q) !== null`, form))
	eval[bool](b, fmt.Sprintf(`document.querySelector("%[1]s label :is(input, select, textarea)").value = %q; document.querySelector("%[1]s button").click(); true`, form, value))
}

// inspect photographs a page on a laptop and on a phone. It must fit, and have no topic.
func (b *tab) inspect(name string) {
	b.t.Helper()
	for _, width := range []int{1280, 390} {
		b.resize(width, 844)
		b.picture(fmt.Sprint(name, "-", width))
		if wide := eval[int](b, `document.documentElement.scrollWidth`); wide > width {
			b.t.Errorf("%s is %d pixels wide in a window of %d", name, wide, width)
		}
	}
	if eval[bool](b, `document.documentElement.outerHTML.includes("s3cret")`) {
		b.t.Errorf("%s shows the topic", name)
	}
}

// An admin gets from three empty nodes to a push with the page alone, although she mistypes the address twice.
func TestWelcome(t *testing.T) {
	var pushes atomic.Int32
	server := pushServer(t, &pushes)
	s := &editStage{stage: &stage{t: t, nodes: rig.NewNodes(t, len(sites), map[string]string{"people.d/eva": "role: admin\n"})}}
	for i, n := range s.nodes {
		n.Set("DMONITOR_NODE", sites[i])
		rig.Write(t, filepath.Join(n.Etc(), "editors.yaml"), "networks: [127.0.0.1]\n")
		n.Start()
	}
	rig.WaitClients(t, s.nodes)
	rig.Until(t, "the nodes know eva", func() bool {
		known, _ := os.ReadFile(filepath.Join(s.nodes[1].Data(), "catalog.json"))
		return strings.Contains(string(known), `"eva"`)
	})
	b := s.editor(t, 390, 844)
	home := eval[string](b, `location.origin`)
	b.open(home)
	b.says("#first-check", "Addresses to check")
	b.inspect("empty")
	if words := eval[string](b, `document.querySelector(".first").innerText`); regexp.MustCompile(`(?m)^\s*[.,]`).MatchString(words) {
		t.Errorf("on a phone, a line begins with a full stop or a comma:\n%s", words)
	}

	eval[bool](b, `document.querySelector("[name=address]").value = "half"; window.before = document.body.dataset.asked; look(); true`)
	b.until("what she has typed survives a new look", `document.body.dataset.asked !== before && document.querySelector("[name=address]").value === "half"`)
	b.submit("#first-check", server)
	b.says(".first", "Done: 1 check")
	b.until("loopback isn't suggested", `document.querySelector("[name=page]").value === ""`)
	b.submit("#store-url", "http://typo.test")
	b.says(".done", "Stored the address")
	b.open(home + "/notices")
	b.until("the form has the stored address", `document.querySelector("[name=page]")?.value === "http://typo.test"`)
	b.submit("#store-url", home)
	b.says(".done", "Stored the address")

	b.submit("#add-recipient", server+"/hooks/s3cret")
	b.says("#failure", "doesn't say which channel")
	b.inspect("refused")
	b.submit("#add-recipient", server+"/s3cret-typo")
	b.says("#results", "3 of 3 not delivered")
	b.says("#results", "https://:TOKEN@host/topic")
	b.inspect("failed")
	wrong := regexp.MustCompile(`ntfy/\w+`).FindString(b.text(".done"))
	b.open(home)
	b.says(".first", "This list stays")
	b.inspect("untested")
	b.open(home + "/notices")
	eval[bool](b, fmt.Sprintf(`document.getElementById("remove-%s").open = true`, wrong))
	b.inspect("recipients")
	eval[bool](b, `document.querySelector("#everybody [open] button").click(); true`)
	b.says(".done", "Removed "+wrong)
	b.inspect("removed")

	b.submit("#add-recipient", server+"/s3cret")
	b.says("#results", "All were accepted")
	b.submit("#add-recipient", server+"/s3cret")
	b.says(".done", "Unchanged")
	if n := pushes.Load(); n != 3 {
		t.Errorf("%d pushes, want one from each node", n)
	}
	b.open(home)
	b.until("the first steps are gone", `document.querySelector("#matrix a") !== null && document.querySelector(".first") === null`)
	rig.Write(t, filepath.Join(s.nodes[0].Etc(), "hosts.d/127.0.0.1/http-4"), "url: "+server+"\nnote: Jellyfin in the living room, behind the old television\n")
	b.open(home + "/?find=jellyfin")
	b.says("#matrix", "Jellyfin in the living room")
	b.inspect("note")
	b.open(home + "/audit")
	b.says("main", "removed alert.d/"+wrong)
	b.inspect("audit")
}
