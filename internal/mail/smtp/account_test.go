package smtp

import "testing"

func TestSameAccountAndRelay(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		a, b           string
		account, relay bool
	}{
		{"smtp://Ann@MAIL.example.com.:587?tls=required", "smtps://ann:pw@mail.example.com", true, false},
		{"smtp://ann%40example.com@mx", "smtp://ann@example.com@mx", true, false},
		{"smtp://ann@localhost", "smtp://ann@[::1]:587", true, false},
		{"smtp://ann@[2001:db8::1]", "smtp://ann@[2001:DB8:0::1]", true, false},
		{"smtp://ann@smtp.office365.com", "smtp://ann@outlook.office365.com", true, false},
		{"smtp://ann@mx", "smtp://bob@mx", false, false},
		{"smtp://ann@mx", "smtp://ann@mx2", false, false},
		{"smtp://mx", "smtp://ann@mx", false, false},
		{"smtp://mx", "smtp://MX:25", false, true},
		{"smtp://mx", "smtp://mx2", false, false},
		{"", "", false, false},
		{"smtp://%@mx", "smtp://%@mx", false, false},
	} {
		if SameAccount(c.a, c.b) != c.account || SameRelay(c.a, c.b) != c.relay {
			t.Errorf("want %+v", c)
		}
	}
}
