package subscription

import (
	"context"
	"net/http"
	"strings"

	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/statuspage/site"
)

// maxForm is how many bytes of a form are read.
const maxForm = 4 << 10

// Visit says which form a request is for.
type Visit struct {
	Page     string
	Settings *events.StatusPage // nil: the page was removed, is private, or never existed
	Action   subscriber.Action
}

// Serve answers a request for a form. Only a POST changes something, because mail scanners open links. It needs no cookie, and never redirects.
func (s *Service) Serve(w http.ResponseWriter, r *http.Request, v Visit) {
	h := w.Header()
	if r.Method != http.MethodGet && r.Method != http.MethodHead && r.Method != http.MethodPost {
		h.Set("Allow", "GET, HEAD, POST")
		http.Error(w, "only GET and POST are answered", http.StatusMethodNotAllowed)
		return
	}
	r.Body = http.MaxBytesReader(w, r.Body, maxForm)
	answer := s.useLink
	if v.Action == subscriber.Subscribe {
		answer = s.subscribe
	}
	a, status := answer(r, v)
	if a.Text == words.SignupLater {
		h.Set("Retry-After", "600")
	}
	h.Set("Content-Type", site.ContentType(site.Index))
	h.Set("Content-Security-Policy", site.AnswerPolicy()+"; frame-ancestors 'none'")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Cache-Control", "no-store")
	h.Set("Referrer-Policy", "no-referrer") // The address has the token.
	h.Set("X-Robots-Tag", "noindex")
	w.WriteHeader(status)
	_ = a.Write(w, v.Page, v.Settings) // fails only if the visitor has gone away
}

// enteredAddress returns the address in a form.
func enteredAddress(r *http.Request) (subscriber.Address, error) {
	text := r.PostFormValue("email")
	if len(r.PostForm["email"]) > 1 {
		return "", subscriber.ErrAddress
	}
	return subscriber.ParseAddress(smtp.InDNS(strings.TrimSpace(text)))
}

func (s *Service) subscribe(r *http.Request, v Visit) (site.Answer, int) {
	if r.Method != http.MethodPost {
		return site.Answer{Text: words.SignupHint, Form: true}, http.StatusOK
	}
	address, err := enteredAddress(r)
	if err != nil {
		return site.Answer{Text: words.SignupInvalid, Form: true}, http.StatusBadRequest
	}
	err = s.door.forStranger(r, func(ctx context.Context) error {
		if s.o.Unsettled() {
			return errClock
		}
		return s.lists.Ask(ctx, v.Page, address, s.o.Now())
	})
	if err != nil {
		return s.failed(v, err, site.Answer{Form: true})
	}
	return site.Answer{Text: words.SignupAsked}, http.StatusOK
}

// linkTexts are the texts of each kind of link.
var linkTexts = map[subscriber.Action]struct{ question, button, done words.Key }{
	subscriber.Confirm:     {words.SignupConfirmText, words.SignupConfirm, words.SignupConfirmed},
	subscriber.Unsubscribe: {words.SignupLeaveText, words.SignupLeave, words.SignupLeft},
}

func (s *Service) useLink(r *http.Request, v Visit) (site.Answer, int) {
	texts := linkTexts[v.Action]
	id, valid, err := s.ownerOf(r, v)
	switch {
	case err != nil:
		return s.failed(v, err, site.Answer{Button: texts.button})
	case !valid:
		return site.Answer{Text: words.SignupBadLink}, http.StatusNotFound
	case r.Method != http.MethodPost:
		return site.Answer{Text: texts.question, Button: texts.button}, http.StatusOK
	}
	if err := s.door.forOwner(r, id, func(ctx context.Context) error { return s.carryOut(ctx, v, id) }); err != nil {
		return s.failed(v, err, site.Answer{Button: texts.button})
	}
	if v.Settings == nil || v.Settings.Mail == nil { // The team may have copied the list to another page.
		return site.Answer{Text: words.SignupLeftFormer}, http.StatusOK
	}
	return site.Answer{Text: texts.done}, http.StatusOK
}

// ownerOf returns whose link a request is for, and reports whether the link is valid. It asks the bus only if this node knows no such list.
func (s *Service) ownerOf(r *http.Request, v Visit) (_ subscriber.ID, valid bool, err error) {
	secret, known := s.lists.Secret(v.Page)
	if !known {
		err = s.door.forStranger(r, func(ctx context.Context) error {
			_, err := s.lists.List(ctx, v.Page)
			return err
		})
		secret, known = s.lists.Secret(v.Page)
	}
	id, valid := secret.Check(v.Action, r.URL.Query().Get(subscriber.TokenField))
	return id, known && valid, err
}

func (s *Service) carryOut(ctx context.Context, v Visit, id subscriber.ID) error {
	_, err := s.lists.Change(ctx, v.Page, func(_ subscriber.Secret, l subscriber.List) (subscriber.Edits, error) {
		switch {
		case v.Action == subscriber.Unsubscribe:
			return l.Remove(id), nil
		case s.o.Unsettled():
			return nil, errClock
		default:
			return l.Confirm(id, s.o.Now())
		}
	})
	return err
}

// failed returns the answer after an error. again lets the visitor try once more.
func (s *Service) failed(v Visit, err error, again site.Answer) (site.Answer, int) {
	switch {
	case refusal.Is(err, refusal.NotFound):
		return site.Answer{Text: words.SignupExpired, Form: true}, http.StatusGone
	case refusal.Is(err, refusal.TooMany):
		return site.Answer{Text: words.SignupFull}, refusal.Status(err)
	}
	s.o.Log.Debug().Err(err).Msgf("a visitor of the status page %s can't %s", v.Page, v.Action)
	again.Text = words.SignupLater
	return again, refusal.Status(err)
}
