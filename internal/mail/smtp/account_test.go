package smtp

import "testing"

func TestSameAccountAndServer(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		a, b            string
		account, server bool
	}{
		{"smtp://Ann:pw@MAIL.example.com.:587?tls=required", "smtps://ann:pw@mail.example.com", true, true},
		{"smtp://ann%40example.com@mx", "smtp://ann@example.com@mx", true, true},
		{"smtp://ann@localhost", "smtp://ann@[::1]:587", true, true},
		{"smtp://ann@[2001:db8::1]", "smtp://ann@[2001:DB8:0::1]", true, true},
		{"smtp://ann@smtp.office365.com", "smtp://ann@outlook.office365.com", true, true},
		{"smtp://ann@mx", "smtp://bob@mx", false, true},
		{"smtp://apikey:one@mx", "smtp://apikey:One@mx", false, true},
		{"smtp://ann@mx", "smtp://ann@mx2", false, false},
		{"smtp://mx", "smtp://ann@mx", false, true},
		{"smtp://mx", "smtp://MX:25", false, true},
		{"smtp://mx", "smtp://mx2", false, false},
		{"", "", false, false},
		{"smtp://%@mx", "smtp://%@mx", false, false},
	} {
		a := Options{URL: c.a}
		b := Options{URL: c.b}
		if SameAccount(a, b) != c.account || SameServer(a, b) != c.server {
			t.Errorf("want %+v", c)
		}
	}
}

func TestOnlyAClearReplyBlamesTheSender(t *testing.T) {
	t.Parallel()
	for f, want := range map[Failure]bool{
		{Step: EndOfData, Code: 454, Text: "Throttling failure: Daily message quota exceeded."}:                   true,
		{Step: Data, Code: 550, Text: "5.4.5 Too much"}:                                                           true,
		{Step: RcptTo, Code: 553, Text: "5.7.1 <a@example.com>: Sender address rejected: not owned by user"}:      true,
		{Step: RcptTo, Code: 501, Text: "5.1.5 Recipient address reserved by RFC 2606"}:                           false,
		{Step: RcptTo, Code: 554, Text: "5.7.1 <credits@example.com>: Recipient address rejected: Access denied"}: false,
		{Step: RcptTo, Code: 452, Text: "4.2.2 Mailbox is over quota"}:                                            false,
	} {
		if f.BlamesSender() != want {
			t.Errorf("%v: want %v", &f, want)
		}
	}
}
