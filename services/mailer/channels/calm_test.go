package channels

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

// Nobody is woken by what they only have to read, and it opens no incident.
func TestNobodyHasToGetUp(t *testing.T) {
	t.Parallel()
	kinds := map[string]struct {
		tag      string
		priority int
		incident bool
	}{
		"opened": {"red_circle", 4, true}, "digest": {"large_blue_circle", 3, false}, "turn": {"large_blue_circle", 3, false},
		"report": {"large_blue_circle", 3, false}, "warning": {"yellow_circle", 3, true}, "incident": {"large_blue_circle", 3, false},
		"group": {"yellow_circle", 3, false}, "source": {"yellow_circle", 3, false},
	}
	for _, kind := range bulletinKinds(t) {
		if _, ok := kinds[kind]; !ok {
			t.Errorf("the bulletin %s has no row in this test", kind)
		}
	}
	for kind, want := range kinds {
		var got struct {
			Tags     []string
			Priority int
		}
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if err := json.NewDecoder(r.Body).Decode(&got); err != nil {
				t.Error(err)
			}
			reply(w, http.StatusOK, object{"id": "hwQ2YpKdmg1R", "event": "message", "topic": "x"})
		}))
		_, f := Send(t.Context(), "ntfy", Settings{URL: server.URL + "/x"}, notification("ntfy", "1a2b", kind, "", false))
		server.Close()
		if f != nil || !slices.Equal(got.Tags, []string{want.tag}) || got.Priority != want.priority {
			t.Errorf("%s: got %v and %+v, want %+v", kind, f, got, want)
		}
		m, s := start(t, "pagerduty")
		if _, f := Send(t.Context(), "pagerduty", s, notification("pagerduty", "1a2b", kind, "", false)); f != nil || (len(m.all()) > 0) != want.incident {
			t.Errorf("%s: got %v and %d incidents", kind, f, len(m.all()))
		}
	}
}

// bulletinKinds reads the source of pkg/events, so it also finds kinds that are added later.
func bulletinKinds(t *testing.T) (kinds []string) {
	t.Helper()
	declaration := regexp.MustCompile(`BulletinKind += "(.+?)"`)
	files, _ := filepath.Glob("../../../pkg/events/*.go") // The pattern is valid.
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range declaration.FindAllStringSubmatch(string(source), -1) {
			kinds = append(kinds, match[1])
		}
	}
	if len(kinds) == 0 {
		t.Fatal("pkg/events declares no kinds of bulletins")
	}
	return kinds
}
