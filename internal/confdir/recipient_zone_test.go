package confdir

import (
	"testing"
	"testing/fstest"
)

func TestARecipientHasItsOwnZone(t *testing.T) {
	s, problems := Read(fstest.MapFS{
		"alert.d/a@example.com": {Data: []byte("when: mon-fri 09:00 to 17:00\nzone: Asia/Tokyo\n")},
		"alert.d/b@example.com": {},
		"alert.d/c@example.com": {Data: []byte("zone: Tokio\n")},
	}, Defaults{Zone: "Europe/Berlin"})
	if len(problems) != 1 || problems[0].File != "alert.d/c@example.com" || len(s.Recipients) != 2 {
		t.Fatal(problems.Err())
	}
	if own, other := s.Recipients[0], s.Recipients[1]; own.Zone != "Asia/Tokyo" || own.When[0].Zone != "Asia/Tokyo" || other.Zone != "Europe/Berlin" {
		t.Errorf("%+v", s.Recipients)
	}
}
