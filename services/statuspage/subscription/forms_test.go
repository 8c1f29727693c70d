package subscription

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/mail"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/rules/words"
)

// A customer subscribes and leaves. On her way she reads each text, in the page's own words.
func TestSubscribeConfirmUnsubscribe(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newShop(t, &smtptest.Inbox{})
		s.page.Words = map[string]string{}
		for _, k := range words.Keys() {
			if words.OfSignup(k) {
				s.page.Words[k] = "⟦" + k + "⟧"
			}
		}
		s.run(s.Service)
		read := s.visit(get(shopURL+"/subscribe?email=bob@example.net"), 200) + s.visit(form("annika"), 400)
		step := func(r *http.Request, status int, want subscriber.Counts) {
			t.Helper()
			read += s.visit(r, status)
			if got := s.counts(); got != want {
				t.Fatalf("after %s %s: %+v, want %+v", r.Method, r.URL, got, want)
			}
		}
		step(form("annika@bücher.example"), 200, subscriber.Counts{Unconfirmed: 1})
		confirm := linkIn(s.mail(1), subscriber.Confirm)
		step(get(confirm), 200, subscriber.Counts{Unconfirmed: 1})
		step(post(confirm+"0"), 404, subscriber.Counts{Unconfirmed: 1})
		step(post(confirm), 200, subscriber.Counts{Subscribed: 1})

		s.Offer(s.incident())
		update := s.mail(2)
		if got := update.Get(t, "Subject"); got != "[Shop] Investigating: Cards fail" || !strings.Contains(update.HTML, "We &lt;look&gt; into it.") {
			t.Errorf("%s\n%s", got, update.HTML)
		}
		leave := linkIn(update, subscriber.Unsubscribe)
		for _, m := range s.inbox.All() {
			for _, header := range []string{"List-Unsubscribe: <" + leave + ">\r\n", "List-Unsubscribe-Post: List-Unsubscribe=One-Click\r\n"} {
				if !strings.Contains(string(m.Data), header) {
					t.Errorf("a mail lacks %s%s", header, m.Data)
				}
			}
			read += smtptest.Parse(t, m.Data).HTML
		}
		step(get(leave), 200, subscriber.Counts{Subscribed: 1})
		step(post(leave), 200, subscriber.Counts{})
		step(post(leave), 200, subscriber.Counts{})
		step(post(confirm), 410, subscriber.Counts{})

		gone, cancel := context.WithCancel(t.Context())
		cancel()
		step(post(leave).WithContext(gone), 503, subscriber.Counts{})
		s.add(subscriber.Most)
		step(form("annika@example.net"), 422, subscriber.Counts{Subscribed: subscriber.Most})
		s.page.Mail = nil
		read += s.visit(post(leave), 200)
		for _, text := range s.page.Words {
			if !strings.Contains(read, text) {
				t.Errorf("nobody reads the text %s", text)
			}
		}
		if strings.Contains(read+s.log.String(), "annika") {
			t.Error("her address is in an answer, the text of a mail, or the log")
		}
	})
}

func TestTheFormAnswersTheSameForEveryAddress(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newShop(t, &smtptest.Inbox{})
		s.add(1)
		want := s.visit(form("new@example.net"), 200)
		for _, address := range []string{"new@example.net", "customer0@example.net"} {
			if got := s.visit(form(address), 200); got != want {
				t.Errorf("%s gets another answer: %s", address, got)
			}
		}
	})
}

func TestAFloodHarmsOnlyItsSender(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newShop(t, &smtptest.Inbox{})
		from := func(peer, forwarded string) *http.Request {
			r := form("ann@example.net")
			r.RemoteAddr = peer + ":1024"
			r.Header.Set("X-Forwarded-For", forwarded)
			return r
		}
		for i := range visitorAtOnce {
			s.visit(from("192.0.2.1", fmt.Sprint("198.51.100.", i)), 200)
		}
		s.visit(from("192.0.2.1", "203.0.113.1"), 429)
		s.visit(from("10.0.0.1", "203.0.113.1, 192.0.2.1"), 429)
		s.visit(from("10.0.0.1", "203.0.113.1"), 200)

		secret, _ := s.lists.Secret("shop")
		s.visit(post(secret.Link(shopURL, subscriber.Unsubscribe, secret.ID("ann@example.net"))), 200) // also from 192.0.2.1
	})
}

// Without a list there is no secret, and the zero value must not serve as one.
func TestNoLinkIsValidWithoutAList(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var none subscriber.Secret
		newShop(t, &smtptest.Inbox{}).visit(post(none.Link(shopURL, subscriber.Unsubscribe, none.ID("ann@example.net"))), 404)
	})
}

func TestALaneServesOneAndLetsFewWait(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		l, began := newLane(), make(chan bool, mostWaiting+1)
		slow := func(ctx context.Context) error {
			began <- true
			<-ctx.Done()
			return nil
		}
		for range mostWaiting {
			go func() { _ = l.pass(t.Context(), slow) }()
		}
		synctest.Wait()
		if err := l.pass(t.Context(), slow); !errors.Is(err, errTooOften) || len(began) != 1 {
			t.Errorf("%d are served, and one more gets %v", len(began), err)
		}
	})
}

// Whatever the form accepts is one recipient, and adds nothing else to the mail.
func FuzzForm(f *testing.F) {
	for _, body := range []string{"email=ann%40example.com", "email=+O'Neil%2Bx@B%C3%BCcher.example&x=1", "email=a@example.com%0D%0Ab", "email=a@b.example&email=c"} {
		f.Add("application/x-www-form-urlencoded", body)
	}
	f.Add("multipart/form-data; boundary=b", "--b\r\nContent-Disposition: form-data; name=email\r\n\r\nann@example.com\r\n--b--\r\n")
	encode := func(t testing.TB, to subscriber.Address) (smtp.Message, smtptest.Parsed) {
		m, err := smtp.Encode(letter.Subscriber{From: "status@example.com", To: string(to), Unsubscribe: shopURL}.Confirmation(shopURL, time.Time{}))
		if err != nil {
			t.Fatalf("%q: %v", to, err)
		}
		return m, smtptest.Parse(t, m.Data)
	}
	_, usual := encode(f, "ann@example.com")
	f.Fuzz(func(t *testing.T, kind, body string) {
		r := request(http.MethodPost, shopURL+"/subscribe", body)
		r.Header.Set("Content-Type", kind)
		address, err := enteredAddress(r)
		if err != nil {
			return
		}
		m, got := encode(t, address)
		if to, err := mail.ParseAddress(got.Header.Get("To")); err != nil || *to != (mail.Address{Address: string(address)}) || m.To != to.String() {
			t.Errorf("%q: the mail goes to %s and %v: %v", address, m.To, to, err)
		}
		if len(got.Header) != len(usual.Header) || got.Text != usual.Text || got.HTML != usual.HTML {
			t.Errorf("%q changes the mail:\n%s", address, m.Data)
		}
	})
}
