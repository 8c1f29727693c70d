package subscriber

import (
	"slices"
	"strings"
	"testing"
)

func TestParseAddress(t *testing.T) {
	t.Parallel()
	longest := strings.Repeat("a", 64) + "@" + strings.Repeat(strings.Repeat("b", 63)+".", 2) + strings.Repeat("c", 61)
	for text, want := range map[string]Address{
		" Ann.O'Neil+shop@Example.COM\n": "Ann.O'Neil+shop@example.com", "1@163.example": "1@163.example", "a@xn--bcher-kva.example": "a@xn--bcher-kva.example",
		longest: Address(longest),
	} {
		if got, err := ParseAddress(text); got != want || err != nil {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
	for _, text := range []string{
		"", "ann", "@example.com", "ann@", "root@mail", "root@a.LocalHost", "root@localhost.localdomain", "a@192.0.2.1", "a@[192.0.2.1]", "a@example.com.",
		"a..b@example.com", "a@-b.example", "a@b-.example", "a@b_c.example", "a@example.com,b@example.com", "Ann <a@example.com>", `"buy this"@example.com`,
		"a%example.net@example.com", "|a@example.com", "a\r\nb@example.com", "ä@example.com", longest + "c",
		strings.Repeat("a", 65) + "@example.com", "a@" + strings.Repeat("b", 64) + ".example",
	} {
		if got, err := ParseAddress(text); err == nil {
			t.Errorf("%q is taken as %q", text, got)
		}
	}
}

func TestRepliesLoseTheirAddresses(t *testing.T) {
	t.Parallel()
	got := Address("ann@example.com").Hide(`550 <ANN@example.com>: no user "Ann", try ann@example.net; bad link https://a.example/confirm?token=12 in planning`)
	if want := "550 [address] no user [address] try [address] bad link [address] in planning"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestALinkHasOnePurpose(t *testing.T) {
	t.Parallel()
	id := secret.ID("ann@example.com")
	token := secret.token(Confirm, id)
	if got, ok := secret.Check(Confirm, token); got != id || !ok {
		t.Errorf("her own token: %s, %v", got, ok)
	}
	for name, wrong := range map[string]string{
		"empty": "", "cut": token[:len(token)-1], "for another action": secret.token(Unsubscribe, id), "of another list": Secret{2}.token(Confirm, id),
		"for another person": string(secret.ID("bob@example.com")) + token[idLength:],
	} {
		if _, ok := secret.Check(Confirm, wrong); ok {
			t.Errorf("a token that is %s counts", name)
		}
	}
}

// Links in people's inboxes, and stored lists, depend on these values.
func TestIDsAndLinksStayAsTheyAre(t *testing.T) {
	t.Parallel()
	got := secret.Link("https://status.example.com", Unsubscribe, secret.ID("A.nn+shop@googlemail.com"))
	if want := "https://status.example.com/unsubscribe?token=38dabb4db56b55d19b12bb5dfc2415fb572d79d1a4a179fb"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
	if got := []int{ID("07").Part(), ID("08").Part(), ID("ff").Part()}; !slices.Equal(got, []int{0, 1, 31}) {
		t.Errorf("the parts are %v", got)
	}
}
