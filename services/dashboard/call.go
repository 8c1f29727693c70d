package dashboard

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Twilio sends the key that somebody presses during a call to an address with a token for this call, and speaks the reply. It speaks only
// a reply with the status 200, so that is also the status if nothing could be acknowledged.

const (
	keyPatience = 10 * time.Second // Twilio waits for 15 s.
	keyFailed   = "Sorry, the acknowledgement could not be stored. Please try again later, on the page."
)

// pressed answers Twilio's request.
func (d *Dashboard) pressed(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(detached(r), keyPatience)
	defer cancel()
	text, next, genuine := d.press(ctx, r)
	if !genuine {
		http.Error(w, "this request is not from Twilio, or not about a recent call", http.StatusForbidden)
		return
	}
	w.Header().Set("Content-Type", "text/xml; charset=utf-8")
	_, _ = io.WriteString(w, phone.Reply(text, next)) // Twilio may have hung up.
}

// press returns what to say, and the address for another key, if one is expected.
func (d *Dashboard) press(ctx context.Context, r *http.Request) (text, next string, genuine bool) {
	var catalog events.Catalog
	d.watch.withBoard(ctx, func(b *board.Board) { catalog = b.Known() })
	token := r.PathValue("token")
	a, err := d.ring().CheckAnswer(token, catalog.Everybody(), d.now())
	if err != nil || d.o.Settings == nil || r.ParseForm() != nil {
		return keyFailed, "", catalog.Checks == nil && d.ring() != nil // This node may still be reading its configuration.
	}
	log, _, err := store.Calls(d.bus, a.Recipient).Get(ctx)
	var settings events.ChannelSettings
	if err == nil {
		settings, err = d.o.Settings(&catalog, a.Recipient)
	}
	c := log.Find(a.Outage)
	if err != nil || c == nil {
		d.log.Warn().Err(err).Msgf("%s can't acknowledge a call now", a.Recipient)
		return keyFailed, "", true
	}
	address := phone.KeyAddress(c.Page, token)
	asked := strings.TrimSuffix(address+"?"+r.URL.RawQuery, "?")
	if !phone.IsSigned(r.Header.Get("X-Twilio-Signature"), strings.TrimSpace(settings.Values["token"]), asked, r.PostForm) {
		d.log.Warn().Msgf("a key in a call to %s has no effect: it is not signed with the token in alert.d/%[1]s", a.Recipient)
		return "", "", false
	}
	switch {
	case r.PostForm.Get("Digits") != "1":
		return "That was another key. To acknowledge, press 1.", asked, true
	case c.Drill != "":
		return d.pressedInDrill(ctx, catalog, key.Answer{Recipient: a.Recipient, Outage: c.Drill}), "", true
	case c.Test:
		return "The key works. Goodbye.", "", true
	}
	heard, _ := strconv.Atoi(r.URL.Query().Get("heard"))
	heard = min(max(heard, c.Named), len(c.Outages))
	given := bus.Answer{By: oncall.Reader(catalog, a.Recipient), Because: "pressed 1 during the call", May: oncall.Answerable(catalog, a.Recipient)}
	open, acknowledged, err := store.NewPhoneAnswers(d.bus).Acknowledge(ctx, c, heard, given)
	if errors.Is(err, bus.ErrMayNot) {
		return oncall.ViewersMayNot + " Goodbye.", "", true
	}
	if err != nil {
		d.log.Warn().Err(err).Msgf("%s can't acknowledge a call now", a.Recipient)
		return keyFailed, "", true
	}
	d.log.Info().Msgf("%s acknowledged %s, during a call", a.Recipient, events.Count(acknowledged, "outage"))
	d.noteAnswer(ctx, catalog, a.Recipient, drill.ByKey)
	text = keyResult(open, acknowledged)
	if heard == len(c.Outages) {
		return text + " Goodbye.", "", true
	}
	return text + " There is more. " + phone.Summary(c.Outages[heard:]) + " To acknowledge that, too, press 1.", address + "?heard=" + strconv.Itoa(len(c.Outages)), true
}

// keyResult says what a key has done.
func keyResult(open, acknowledged int) string {
	switch {
	case open == 0:
		return "It has ended. There is nothing to acknowledge."
	case acknowledged < open:
		return fmt.Sprintf("Not acknowledged: %s, because somebody has undone that since the call began.", events.Count(open-acknowledged, "outage"))
	default:
		return "Acknowledged " + events.Count(acknowledged, "outage") + "."
	}
}
