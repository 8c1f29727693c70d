package mailer

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/desk/drilldesk"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// drills sends the steps of drills. Every mailer watches every drill, and the first one claims a step that is due. Nothing of it passes
// through the outbox. While no drill runs, it only listens.
type drills struct {
	m     *Mailer
	store store.Drills
	desk  *drilldesk.Desk
	wake  chan struct{} // has room for one

	mu      sync.Mutex
	watched map[string]watchedDrill // by person
	noting  map[string]bool         // the people whose answer to an outage is about to be stored
}

type watchedDrill struct {
	drill.Drill
	heard time.Time // when a node last tried to write the record; the stream may take a while to store it
}

func newDrills(m *Mailer) *drills {
	return &drills{
		m: m, store: store.NewDrills(m.bus), desk: drilldesk.New(m.bus, m.now), wake: make(chan struct{}, 1),
		watched: map[string]watchedDrill{}, noting: map[string]bool{},
	}
}

// run sends what is due until ctx ends.
func (d *drills) run(ctx context.Context) error {
	records, err := d.store.Listen(d.watch)
	if err != nil {
		return err
	}
	defer records.Stop()
	remarks, err := d.m.bus.SubscribeRemarks(d.noteRemark)
	if err != nil {
		return err
	}
	defer remarks.Stop()
	var sending sync.WaitGroup
	defer sending.Wait()
	sending.Go(func() { d.catchUp(ctx) })
	for ctx.Err() == nil {
		people := d.people()
		for _, person := range people {
			d.advance(ctx, person, &sending)
		}
		if len(people) > 0 {
			sleep.For(ctx, d.m.timing.due)
			continue
		}
		select {
		case <-ctx.Done():
		case <-d.wake:
		}
	}
	return nil
}

// catchUp looks for running drills twice. A drill that was offered just before this mailer listened may be stored only after the first look.
func (d *drills) catchUp(ctx context.Context) {
	d.findRunning(ctx)
	sleep.For(ctx, d.m.timing.call)
	d.findRunning(ctx)
}

// findRunning watches the drills that began before this mailer started. After a restart, the nearest copy may lack one until there is a majority.
func (d *drills) findRunning(ctx context.Context) {
	for ; ctx.Err() == nil; sleep.For(ctx, d.m.timing.answers) {
		if d.m.bus.Majority(ctx) != nil {
			continue
		}
		all, err := d.store.All(ctx)
		for _, r := range all {
			d.watch(r)
		}
		if err == nil {
			return
		}
	}
}

// watch begins to watch the drill in a record, if there is anything to do for it.
func (d *drills) watch(r drill.Record) {
	if !r.Busy() {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.watched[r.Person] = watchedDrill{r.Drill, time.Now()}
	select {
	case d.wake <- struct{}{}:
	default:
	}
}

// keepWatching takes a record as it is stored, and stops watching it if nothing is left to do.
func (d *drills) keepWatching(person string, r drill.Record) {
	d.mu.Lock()
	defer d.mu.Unlock()
	heard := d.watched[person].heard
	d.watched[person] = watchedDrill{r.Drill, heard}
	if !r.Busy() && time.Since(heard) > d.m.timing.call {
		delete(d.watched, person)
	}
}

func (d *drills) people() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Sorted(maps.Keys(d.watched))
}

// awaitsReply reports whether a reply of a recipient could acknowledge a drill.
func (d *drills) awaitsReply(recipient string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, w := range d.watched {
		if w.Awaits(recipient) {
			return true
		}
	}
	return false
}

// advance claims what is due in the record of a person, and begins to send it.
func (d *drills) advance(ctx context.Context, person string, sending *sync.WaitGroup) {
	catalog := d.m.catalog.Load()
	if catalog == nil {
		return
	}
	sender := drill.Sender{Node: d.m.node, Catalog: *catalog, Reaches: d.reaches, Opens: d.needsEnd, Spares: d.spares}
	claiming, cancel := context.WithTimeout(ctx, d.m.timing.call/3)
	defer cancel()
	var work drill.Work
	ran := false
	r, err := d.store.Change(claiming, person, func(old drill.Record) (next drill.Record, _ error) {
		ran = old.Drill.Runs()
		next, work = old.Claim(sender, d.now())
		return next, nil
	})
	if err != nil {
		d.m.log.Debug().Err(err).Msgf("the drill of %s can't go on now; trying again", person)
		return
	}
	d.keepWatching(person, r)
	if ran && !r.Drill.Runs() {
		d.m.log.Warn().Msgf("the drill of %s has ended: %s", person, r.Drill.Verdict())
	}
	for _, s := range work.Steps {
		sending.Go(func() { d.sendStep(ctx, r.Drill, s) })
	}
	for _, open := range work.Ends {
		sending.Go(func() { d.sendEnd(ctx, r.Drill, open) })
	}
	for _, open := range work.GivenUp {
		d.m.log.Error().Msgf("no node could notify %s that the drill of %s is over; close it there by hand", open.To, person)
	}
}

// record stores what has become of a claim. It tries for as long as that may count, and for a moment if the mailer stops.
func (d *drills) record(ctx context.Context, person string, change func(drill.Record) drill.Record) {
	for began := time.Now(); ; sleep.For(ctx, d.m.timing.due) {
		storing, cancel := context.WithTimeout(context.WithoutCancel(ctx), d.m.timing.call/3)
		_, err := d.store.Change(storing, person, func(old drill.Record) (drill.Record, error) { return change(old), nil })
		cancel()
		if err == nil {
			return
		}
		if ctx.Err() != nil || time.Since(began) > drill.Lasts {
			d.m.log.Warn().Err(err).Msgf("can't store what was sent for the drill of %s; another node may send it again", person)
			return
		}
	}
}

func (d *drills) now() time.Time { return d.m.now().UTC().Truncate(time.Millisecond) }

// catalog returns this node's copy of the configuration; an empty one until that is read.
func (d *drills) catalog() events.Catalog { return *d.m.secrets().Catalog }
