package roster

import (
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhoCanOnlyBeCalledIsNotNotified(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	s.files.Logins.People[3].Steps = []events.PersonStep{{To: "call/dave"}}
	s.publish()
	out := s.do(ann, take("dave", jan(6, 18), jan(7, 9)))
	if !slices.Equal(out.Notified, []string{"person/ann"}) || !strings.Contains(s.Book.Changes[0].Text, "dave can't be notified of this") {
		t.Errorf("%+v", out)
	}
}
