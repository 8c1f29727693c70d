package site

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAnswerHasTheLookOfItsPageWhileThatIsServed(t *testing.T) {
	t.Parallel()
	for _, settings := range []*events.StatusPage{{Title: "Example Shop"}, nil} {
		var html strings.Builder
		if err := (Answer{Text: "signup_leave"}).Write(&html, "shop", settings); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(html.String(), "Example Shop") != (settings != nil) {
			t.Errorf("with the settings %+v, it is:\n%s", settings, &html)
		}
	}
}
