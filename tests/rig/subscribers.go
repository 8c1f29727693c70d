package rig

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
)

// Customers is the end of the subscribers' addresses in tests.
const Customers = "@customers.example"

// OfferMail lets customers subscribe to the page, at the highest pace. Forms and links lead to the first node. more is further lines of its file.
func (s *Shop) OfferMail(smtpURL, more string) {
	s.t.Helper()
	first := s.Nodes[0]
	Write(s.t, filepath.Join(first.Etc(), "cluster.yaml"), "public_url: http://"+first.Addr+":8081\n")
	Write(s.t, filepath.Join(first.Etc(), "status.d/shop/page"), `title: Example Shop
url: https://status.example.com
components: {Web shop: www.example.com/https}
after: 1s
subscribe: mail
mail_from: Shop status <shop@example.com>
mails_per_minute: 6000
smtp_url: `+smtpURL+"\n"+more)
}

// WritePrivate writes a configuration file that only its owner can read.
func (n *Node) WritePrivate(name, text string) {
	n.t.Helper()
	file := filepath.Join(n.Etc(), name)
	Write(n.t, file, text)
	if err := os.Chmod(file, 0o600); err != nil {
		n.t.Fatal(err)
	}
}

// Readers returns the addresses of so many customers.
func Readers(n int) (all []string) {
	for i := range n {
		all = append(all, fmt.Sprint("reader", i, Customers))
	}
	return all
}

// AddSubscribers adds addresses to the page's list.
func (s *Shop) AddSubscribers(addresses ...string) {
	s.t.Helper()
	file := filepath.Join(s.t.TempDir(), "list")
	Write(s.t, file, strings.Join(addresses, "\n")+"\n")
	if out, code := s.Nodes[0].Run("subscribers", "shop", "--add", file); code != 0 {
		s.t.Fatalf("add subscribers: exit code %d\n%s", code, out)
	}
}

// AwaitList waits until a node has these numbers for the page's list, and returns the list.
func (s *Shop) AwaitList(n *Node, want subscriber.Tally) (list subscriber.Overview) {
	s.t.Helper()
	Until(s.t, fmt.Sprintf("the list has %+v", want), func() bool {
		out, _ := n.Run("subscribers", "shop", "--json")
		list = subscriber.Overview{}
		return json.Unmarshal([]byte(out), &list) == nil && list.Counts == want
	})
	return list
}

// WantNoAddressLogged fails the test if a node has logged a customer's address.
func (s *Shop) WantNoAddressLogged() {
	s.t.Helper()
	for _, n := range s.Nodes {
		for line := range strings.Lines(n.Log()) {
			if strings.Contains(line, Customers) {
				s.t.Errorf("%s has logged an address: %s", n.Addr, line)
			}
		}
	}
}

// AwaitMail waits for a mail to a recipient that has a text in its subject.
func (s *Shop) AwaitMail(to, subject string) (found Letter) {
	s.t.Helper()
	Until(s.t, fmt.Sprintf("the mail %q to %s", subject, to), func() bool {
		for _, found = range s.Mails(to) {
			if strings.Contains(found.Subject, subject) {
				return true
			}
		}
		return false
	})
	return found
}

// Link returns a subscriber's link in the plain part; empty if there is none.
func (l Letter) Link(to subscriber.Action) string {
	return regexp.MustCompile(`http\S+/` + string(to) + `\?\S+`).FindString(l.Text)
}

// Submit is Get for posting a form. Unless visitor is empty, the request comes as from a proxy that names this IP address.
func Submit(url, form, visitor string) (code int, body string) {
	r, err := http.NewRequest(http.MethodPost, url, strings.NewReader(form)) //nolint:noctx // The transport has a timeout.
	if err != nil {
		return 0, err.Error()
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if visitor != "" {
		r.Header.Set("X-Forwarded-For", visitor)
	}
	return answerTo(r)
}
