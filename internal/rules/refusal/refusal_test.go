package refusal

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"testing"
)

// Clients of the API rely on these statuses.
func TestStatus(t *testing.T) {
	want := map[Reason]int{
		Malformed: http.StatusBadRequest, WrongMethod: http.StatusMethodNotAllowed, TooLarge: http.StatusRequestEntityTooLarge,
		Invalid: http.StatusUnprocessableEntity, Unidentified: http.StatusUnauthorized, Forbidden: http.StatusForbidden,
		TooOften: http.StatusTooManyRequests, NotFound: http.StatusNotFound, Conflict: http.StatusConflict, Outdated: http.StatusPreconditionFailed,
		Unconfirmed: http.StatusConflict, StillDown: http.StatusConflict, TooMany: http.StatusUnprocessableEntity, Busy: http.StatusTooManyRequests,
		Unavailable: http.StatusServiceUnavailable, Undecided: http.StatusServiceUnavailable, ProviderFailed: http.StatusBadGateway,
		"of a newer version": http.StatusUnprocessableEntity,
	}
	if len(want) != len(statuses)+1 {
		t.Errorf("this test knows %d of %d reasons", len(want)-1, len(statuses))
	}
	for reason, status := range want {
		err := fmt.Errorf("wrapped: %w", New(reason, "no"))
		if Status(err) != status || !Is(err, reason) || Is(err, "another") {
			t.Errorf("%s has the status %d, want %d", reason, Status(err), status)
		}
	}
	if err := errors.New("no majority"); Status(err) != http.StatusServiceUnavailable || Is(err, Unavailable) {
		t.Errorf("a failure has the status %d, or is a refusal", Status(err))
	}
}

func TestJSON(t *testing.T) {
	for _, c := range []struct {
		refusal Error
		json    string
	}{
		{Error{Reason: NotFound, Text: "no"}, `{"why":"not_found","text":"no"}`},
		{Error{Reason: Unconfirmed, Text: "no", Warnings: []string{"gap"}}, `{"why":"unconfirmed","text":"no","warnings":["gap"]}`},
	} {
		if got, _ := json.Marshal(&c.refusal); string(got) != c.json {
			t.Errorf("got %s, want %s", got, c.json)
		}
		var read Error
		if err := json.Unmarshal([]byte(c.json), &read); err != nil || !reflect.DeepEqual(read, c.refusal) {
			t.Errorf("%s is read as %+v, %v", c.json, read, err)
		}
	}
}
