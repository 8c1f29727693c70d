package alerts

import (
	"cmp"
	"context"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// tendEvery is how often a node with senders stores what it has heard, and tries again to read their keys.
	tendEvery = 5 * time.Second
	// refusalShownFor is how long it is a problem that a sender's last request was refused.
	refusalShownFor = time.Hour
	// unclearShownFor is how long it is a problem that a request may not have done what it meant. A job may send only one each night.
	unclearShownFor = 24 * time.Hour
)

// Intake takes reports, and says which alerts share a key.
type Intake interface {
	alert.Intake
	Ask(ctx context.Context, q alert.Question) (alert.Known, error)
}

// Options of a Door. All but Log and Metrics are needed.
type Options struct {
	Bus      *bus.Bus
	Node     string
	Data     string
	Intake   Intake
	Entrance func() beat.Entrance
	Secret   func(c events.Catalog, name string) (events.SecretValue, error)
	Now      func() time.Time
	Problems problem.Reporter
	Log      zerolog.Logger
	Metrics  prometheus.Registerer
}

// Door receives alerts. It runs once.
type Door struct {
	o       Options
	metrics metrics
	keys    atomic.Pointer[keys] // nil: the configuration isn't known yet

	mu       sync.Mutex // guards what follows
	heard    map[string]store.Heard
	unclear  map[string]string // by sender: a hash of the id in its unclear request, if that came since the start
	unsaved  bool
	stranger store.Request
}

// keys is what follows from one configuration.
type keys struct {
	files    map[string]events.Inbound
	byHash   map[string]sender
	owners   map[string]string  // by hash, also of former keys
	limits   map[string]*limits // by name; they outlast an edit
	problems map[string]events.Problem
	deaf     bool // some sender may have a key that this node doesn't know
}

type sender struct {
	events.Inbound
	*limits
	hosts func() func(host string) string // spells them; the first request makes it
}

// New returns a Door.
func New(o Options) *Door {
	d := &Door{o: o, metrics: newMetrics(o.Metrics), heard: map[string]store.Heard{}, unclear: map[string]string{}}
	heard, err := store.LoadHeard(o.Data)
	if err != nil {
		o.Log.Warn().Err(err).Msg("ignored when the senders of alerts last reported")
	}
	maps.Copy(d.heard, heard)
	return d
}

// Run follows the configuration until ctx ends.
func (d *Door) Run(ctx context.Context) error {
	asked, err := store.ServeReception(d.o.Bus, d.reception)
	if err != nil {
		return err
	}
	defer asked.Stop()
	catalogs, done := make(chan events.Catalog), make(chan error)
	go func() { done <- d.o.Bus.FollowCatalog(ctx, func(c events.Catalog) { catalogs <- c }) }()
	var catalog events.Catalog
	var tick <-chan time.Time
	for shown := map[string]events.Problem{}; ; {
		select {
		case catalog = <-catalogs:
			d.configure(catalog)
		case <-tick:
			if d.keys.Load().deaf { // A new cluster key may open the secret.
				d.configure(catalog)
			}
			d.save()
		case err := <-done:
			d.save()
			if ctx.Err() != nil {
				return nil
			}
			return err
		}
		d.askAboutFormerKeys(ctx)
		shown, tick = d.report(shown), nil
		if len(catalog.Inbound) > 0 {
			tick = time.After(tendEvery)
		}
	}
}

func (d *Door) configure(c events.Catalog) {
	before := d.keys.Load()
	k := &keys{files: c.Inbound, byHash: map[string]sender{}, limits: map[string]*limits{}, problems: map[string]events.Problem{}}
	hosts := sync.OnceValue(func() func(string) string { return source.AlertHosts(c) })
	senders := inbound.Senders(c.Inbound, func(name string) (events.SecretValue, error) { return d.o.Secret(c, name) })
	for _, s := range senders {
		k.limits[s.Name] = newLimits()
		if before != nil && before.limits[s.Name] != nil {
			k.limits[s.Name] = before.limits[s.Name]
		}
		d.metrics.add(s.Name)
		_, published := c.Secrets[s.SecretName()]
		switch other := c.Inbound[s.SameAs]; {
		case s.Err != nil:
			k.deaf = k.deaf || published || s.Secret != ""
			if published || s.Secret == "" { // The scheduler reports a missing secret that a file names.
				k.problems["key "+s.Name] = senderProblem(problem.SenderLacksKey, s.Name, s.Err.Error(),
					"has no key on this node, so its alerts are refused: "+s.Err.Error(), "run as root: dmonitor inbound "+s.Name)
			}
		case s.SameAs == "":
			k.byHash[s.Hash] = sender{s.Inbound, k.limits[s.Name], hosts}
		case other.Secret != s.Secret || other.KeyHash != s.KeyHash: // It also reports what it can see without the secrets.
			k.problems["key "+s.Name] = senderProblem(problem.SenderSharesKey, s.Name, s.SameAs,
				"has the same key as "+s.SameAs+", which gets the alerts of both", "give each file its own key")
		}
	}
	k.owners = d.rememberKeys(senders, before, k)
	d.keys.Store(k)
}

// senderProblem returns a problem whose text begins with the sender's file.
func senderProblem(code problem.Code, name, cause, text, remedy string) events.Problem {
	file := confdir.InboundDir + "/" + name
	return problem.New(code, events.Problem{Subject: file, Cause: cause, Text: file + " " + text, Remedy: remedy})
}

// report replaces the problems that are shown, and returns the new ones.
func (d *Door) report(shown map[string]events.Problem) map[string]events.Problem {
	k := d.keys.Load()
	now := maps.Clone(k.problems)
	maps.Copy(now, d.responderProblems(k))
	maps.Copy(now, d.formerKeyProblems())
	for name, h := range d.reception().Senders {
		if k.limits[name] == nil {
			continue
		}
		if r := h.Unclear; d.o.Now().Sub(r.Time) < unclearShownFor {
			now["unclear "+name] = senderProblem(problem.RequestUnclear, name, r.Reason,
				"sent a request that may leave an alert open: "+r.Reason, "see: dmonitor inbound "+name)
		}
		isShown := h.Refused.Reason == h.Unclear.Reason
		if r := h.Refused; !isShown && !r.Time.Before(h.Accepted.Time) && d.o.Now().Sub(r.Time) < refusalShownFor {
			now["refused "+name] = senderProblem(problem.RequestRefused, name, r.Reason,
				"sent a request that was refused: "+r.Reason, "see: dmonitor inbound "+name)
		}
	}
	for key := range shown {
		if _, still := now[key]; !still {
			d.o.Problems.Resolve(problem.KindInbound + " " + key)
		}
	}
	for key, p := range now {
		d.o.Problems.Report(problem.KindInbound+" "+key, p)
	}
	return now
}

// hear notes a request of a sender; without a name, one with an unknown key. A request may be accepted and have a reason, if a part is lost.
func (d *Door) hear(name string, r store.Request, accepted bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if name == "" {
		d.stranger = r
		return
	}
	h := d.heard[name]
	if r.Reason != "" {
		h.Refused = r
	}
	r.Reason = ""
	if accepted {
		h.Accepted = r
	}
	d.heard[name], d.unsaved = h, true
}

// hearMeaning notes what was ignored in a known sender's request, and what was unclear. The latter stays until the sender shows that it can
// resolve the alert: its other requests say nothing about that.
func (d *Door) hearMeaning(x *exchange, r store.Request, accepted bool) {
	if x.sender.Name == "" {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	h, id := d.heard[x.sender.Name], beat.HashID(x.message.ID)
	if ignored := strings.Trim(x.message.Ignored+"; "+x.lost, "; "); ignored != "" {
		r.Reason = ignored
		h.Ignored = r
	}
	if accepted && x.message.Elsewhere != "" {
		r.Reason = x.message.Elsewhere
		h.Elsewhere = r
	}
	switch {
	case x.unclear != "":
		r.Reason = x.unclear
		h.Unclear, d.unclear[x.sender.Name] = r, id
	case accepted && x.message.Ends() && cmp.Or(d.unclear[x.sender.Name], id) == id:
		h.Unclear = store.Request{}
	}
	d.heard[x.sender.Name] = h
}

func (d *Door) reception() store.Reception {
	entrance := d.o.Entrance()
	d.mu.Lock()
	defer d.mu.Unlock()
	senders := map[string]store.Heard{}
	for name, h := range d.heard {
		h.Keys = nil
		h.Former = inbound.FormerUse{}
		senders[name] = h
	}
	return store.Reception{Node: d.o.Node, Entrance: entrance, Senders: senders, Stranger: d.stranger}
}

// save stores what was heard of the senders that still have a file.
func (d *Door) save() {
	k := d.keys.Load()
	d.mu.Lock()
	due := d.unsaved && k != nil
	d.unsaved = false
	var heard map[string]store.Heard
	if due {
		maps.DeleteFunc(d.heard, func(name string, _ store.Heard) bool { return k.limits[name] == nil })
		heard = maps.Clone(d.heard)
	}
	d.mu.Unlock()
	if !due {
		return
	}
	if err := store.SaveHeard(d.o.Data, heard); err != nil {
		d.o.Log.Warn().Err(err).Msg("can't store when the senders of alerts last reported")
	}
}
