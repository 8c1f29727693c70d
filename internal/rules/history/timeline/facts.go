package timeline

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// topic is what facts must have in common to share a line.
type topic struct {
	kind string // see Line
	verb string
	news string // of a delivery: what it said
	same string // anything else that must not differ
}

// fact is one thing that happened to one outage.
type fact struct {
	topic
	at        time.Time
	outage    *Outage
	reason    string
	recipient string // only of a delivery
}

func factsOf(outages []Outage, remarks []events.Remark, deliveries []events.Delivery) (all []fact) {
	byID := map[string]*Outage{}
	for i := range outages {
		byID[outages[i].ID] = &outages[i]
		all = append(all, ofOutage(&outages[i])...)
	}
	kinds := map[string]events.RemarkKind{}
	for _, r := range remarks {
		kinds[r.ID] = r.Kind
		if o := byID[r.Outage]; o != nil && r.Kind != events.Reminded { // A reminder shows by its deliveries.
			all = append(all, ofRemark(o, &r))
		}
	}
	for _, d := range delivery.Verdicts(deliveries) {
		wasTried := d.Outcome == events.Failed || delivery.Reached(&d)
		if o := byID[d.Outage]; o != nil && wasTried {
			all = append(all, ofDelivery(o, &d, kinds[d.Remark]))
		}
	}
	return all
}

func ofOutage(o *Outage) []fact {
	down := fact{kind: string(events.Opened), verb: "DOWN", same: o.Name, at: o.Opened, outage: o, reason: fold.Reason(o.Output)}
	if o.Ended.IsZero() {
		return []fact{down}
	}
	end := fact{kind: string(events.Closed), verb: "UP", same: o.Name, at: o.Ended, outage: o}
	if o.Removed {
		end.kind = string(events.Removed)
		end.verb = "Removed, paused, closed or expired:"
	}
	return []fact{down, end}
}

func ofRemark(o *Outage, r *events.Remark) fact {
	f := fact{kind: string(r.Kind), verb: verbOf(r), same: r.Reason, at: r.Time, outage: o, reason: r.Reason}
	if r.Kind == events.Suppressed {
		f.same = string(r.Cause)
	}
	return f
}

func verbOf(r *events.Remark) string {
	hasEnd := !r.Ends.IsZero()
	switch {
	case r.Kind == events.Acknowledged && hasEnd:
		return "For " + events.Span(r.Ends.Sub(r.Time)) + ", " + r.By + " acknowledged"
	case r.Kind == events.Acknowledged:
		return r.By + " acknowledged"
	case r.Kind == events.Unacknowledged && hasEnd:
		return "The acknowledgement ended for"
	case r.Kind == events.Unacknowledged:
		return r.By + " undid the acknowledgement of"
	case r.Kind == events.Commented:
		return r.By + " commented on"
	case r.Kind == events.Suppressed:
		return "Suppressed " + newsOf(r.Event)
	case r.Kind == events.Flapping:
		return "FLAPPING"
	default:
		return "STEADY"
	}
}

// ofDelivery returns the fact of a delivery. about is the kind of the remark that it has passed on, if any.
func ofDelivery(o *Outage, d *events.Delivery, about events.RemarkKind) fact {
	f := fact{kind: string(d.Outcome), verb: "Notified", news: newsOf(d.Event), at: d.Time, outage: o, recipient: d.Recipient}
	if about == events.Acknowledged {
		f.news = "the acknowledgement of"
	}
	if about == events.Flapping {
		f.news = "FLAPPING"
	}
	if d.Outcome == events.Failed {
		f.verb = "Could not notify"
		f.reason = d.Answer
	}
	return f
}

func newsOf(e events.Event) string {
	switch e {
	case events.Opened:
		return "DOWN"
	case events.Closed:
		return "UP"
	default:
		return "the end of"
	}
}
