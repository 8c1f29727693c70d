package editor

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// One editor's large checks don't keep the changes of others from coming into force.
func TestAFullHostStopsNobodyElse(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, nil)
		long := strings.Repeat("<", 3900)
		text := fmt.Sprintf("plugin: tcp\nargs: [-p, '1', -s, '%s', -e, '%[1]s', -e, '%[1]s']\n", long)
		var err error
		for i := 0; err == nil && i < 70; i++ { // So many fit into no message.
			_, err = s.Put(t.Context(), request(ann, fmt.Sprintf("web1/t%d", i)), text)
		}
		if status(err) != http.StatusUnprocessableEntity || !strings.Contains(err.Error(), "checks of web1 would take more than 1 MiB") {
			t.Fatalf("the host has room for all: %v", err)
		}
		s.put("WEB1/t0", text+"note: it only replaces itself\n")
		if s.put("db1/ping", ""); !strings.Contains(s.published(), "db1/ping") {
			t.Error("another host's check is not in force")
		}
	})
}

func TestRoomForAllHosts(t *testing.T) {
	t.Parallel()
	var all []store.Check
	for i := range 65 {
		c := store.Check{Text: strings.Repeat("a", hostRoom/2-1000)}
		c.Definition.Check = events.Check{Host: fmt.Sprint("web", i), Test: "ping"}
		all = append(all, c)
	}
	add := func(n int) error {
		return newRoom(all[:n], events.Catalog{}).take(confdir.CheckText{Definition: all[n].Definition}, all[n].Text)
	}
	if err := add(63); err != nil {
		t.Error(err)
	}
	if err := add(64); status(err) != http.StatusUnprocessableEntity {
		t.Errorf("beyond the room: %v", err)
	}
}

func TestALimitedEditorSuppressesNobodyFurtherBehind(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, map[string]string{"hosts.d/web1/_host": "parents: [router]", "hosts.d/db1/_host": "parents: [web1/ssh]"})
		if _, err := s.Put(t.Context(), request(web, "router/ping"), ""); status(err) != http.StatusForbidden {
			t.Errorf("db1 is behind router: %v", err)
		}
	})
}

func TestARemovedRecipientIsRefused(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const text = "recipients: [bob@example.com]"
		s := newStage(t, map[string]string{"alert.d/bob@example.com": ""})
		s.put("web1/ping", text)
		s.files(nil)
		if _, err := s.Put(t.Context(), request(ann, "web2/ping"), text); status(err) != http.StatusUnprocessableEntity {
			t.Errorf("only a stored check names him: %v", err)
		}
	})
}
