package v1

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
)

func TestSubscribers(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.fill()
		s.expect("admin", "POST /subscribers/shop", `{"emails":["zoe@example.com","ben"]}`, 422, "emails[1]")
		s.expect("admin", "POST /subscribers/shop", `{"emails":["amy@example.com","ben@bücher.example"]}`, 200, `"added":2`)
		s.expect("admin", "POST /subscribers/shop/remove", `{"email":"amy@example.com"}`, 204)
		s.expect("admin", "POST /subscribers/shop/remove", `{"email":"amy@example.com"}`, 404)
		s.expect("admin", "GET /subscribers/shop", "", 200, "ben@xn--", `"total":1`)
		s.expect("admin", "GET /subscribers/*", "", 404)
		s.expect("limited-admin", "GET /subscribers/shop", "", 403)
		s.expect("viewer", "GET /subscribers", "", 200, `"subscribed":1`)

		s.options.Lists = nil // That desk has no key.
		s.expect("viewer", "GET /subscribers", "", 200, `{"page":"shop","mails_per_minute":30}`)
		s.expect("admin", "GET /subscribers/shop", "", 503)
	})
}
