package dashboard

import (
	"net/http"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/incident"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// outlook is what a silence means for customers.
type outlook []customer.Outlook

// Paragraphs returns its texts.
func (o outlook) Paragraphs() (all []string) {
	for _, one := range o {
		all = append(all, one.Text())
	}
	return all
}

// Digest stands for the texts in the field "seen" of a form that shows them.
func (o outlook) Digest() string {
	var texts []string
	for _, one := range o {
		texts = append(texts, one.Gist())
	}
	return customer.ID(texts...)
}

// confirmData is the data of the page that asks before a silence is stored.
type confirmData struct {
	events.Silence
	Patterns   []string // of all silences, which are alike otherwise
	For, Start string   // for the form
	Back       string
	Outlook    outlook
}

// Title returns the title of the browser's tab.
func (c confirmData) Title() string { return "silence " + c.Pattern + "?" }

// foresee returns what an order means for customers, as sentences. If it concerns them, and the person hasn't read that in the form, foresee
// asks her instead. A request without the field "seen" is from a program, which can't answer. Several orders differ only in their patterns.
func (d *Dashboard) foresee(w http.ResponseWriter, r *http.Request, orders ...events.Order) (said []string, asked bool) {
	o := orders[0]
	if o.Kind != events.OrderSilence && o.Kind != events.OrderPlan {
		return nil, false
	}
	mayAnnounce := d.person(r).Can(access.Operator, access.Everything)
	var silences []events.Silence
	var patterns []string
	for _, one := range orders {
		silences = append(silences, incident.SilenceOf(one, d.now()))
		patterns = append(patterns, one.Pattern)
	}
	all, err := incident.ForeseeAll(r.Context(), d.bus, d.o.Lists.Count, silences, d.now(), mayAnnounce)
	if err != nil {
		return []string{incident.Unforeseen}, false
	}
	_, public := events.PublicReason(o.Because)
	concerned := public || slices.ContainsFunc(all, func(one customer.Outlook) bool { return one.Sees != customer.SeesNothing })
	if seen := r.PostFormValue("seen"); !concerned || !r.PostForm.Has("seen") || seen == outlook(all).Digest() {
		return outlook(all).Paragraphs(), false
	}
	data := confirmData{Silence: silences[0], Patterns: patterns, For: r.PostFormValue("for"), Back: local(r.PostFormValue("back")), Outlook: all}
	if o.Kind == events.OrderPlan {
		data.Start = o.From.Format(time.RFC3339)
	}
	d.show(w, http.StatusOK, d.frame(r, "confirm", data))
	return nil, true
}

// preview returns what an hour's silence of the form's pattern means for customers, with a private reason and with a public one. A person
// learns that only about what she may silence.
func preview(f *customer.Facts, who access.Person, pattern string) (private, public outlook) {
	if len(f.Catalog.Pages) == 0 || events.ValidatePattern(pattern) != nil || who.MaySilence(pattern, "") != nil {
		return nil, nil
	}
	s, mayAnnounce := events.Silence{Pattern: pattern, From: f.Now, Until: f.Now.Add(time.Hour)}, who.Can(access.Operator, access.Everything)
	private = f.Foresee(s, mayAnnounce)
	s.Because = "public: your text"
	if mayAnnounce && private[0].Page != "" {
		public = f.Foresee(s, mayAnnounce)
	}
	return private, public
}
