package dashboard

import (
	"context"
	"errors"
	"fmt"
	"html/template"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk/alertdesk"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/desk/filedesk"
	"github.com/dmonitor/dmonitor/internal/desk/listdesk"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Options configure a dashboard.
type Options struct {
	Bus     *bus.Bus
	Node    string // the process that serves the page
	Version string
	// Names are the host names of a proxy in front. If there are any, strangers can reach the page. So without a key it shows only /status.
	Names []string
	// Page returns the address at which people open the page; nil: there is none.
	Page func() string
	// LocalOnly says that without a key, other machines see only /status.
	LocalOnly bool
	// ForLAN is proc.Env.ForLAN. Such a node is probably in a container, and prints a link for the first login.
	ForLAN bool
	// Public are patterns (events.ValidatePattern) of the checks that /status shows to everybody.
	Public []string
	// Config is the configuration folder, to which operators can add Tests; no tests: they can't.
	Config string
	Tests  []Test
	// Files changes that folder for admins; nil: they can't.
	Files *filedesk.Desk
	// LinkCommand is the whole command that prints a login link for the admin of a container; empty: the page names only the subcommand.
	LinkCommand string
	// Manual is the folder of the rendered manual. While it is missing, the page has no links to it.
	Manual string
	// Key is the cluster key, which verifies an operator's token; with it, everybody must log in. Nil: nobody can.
	Key key.Source
	// Lists counts the subscribers of status pages; nil: a desk of its own.
	Lists *listdesk.Desk
	// Access says who sent a request; nil: the dashboard runs a guard of its own.
	Access *access.Guard
	// Editor changes the stored checks; nil: the dashboard has one of its own.
	Editor *editor.Editor
	// BeatAddress returns the address of a heartbeat check, or "" if it can't; nil: it isn't shown.
	BeatAddress func(events.Catalog, events.Check) string
	// Settings returns the settings of a recipient, with their secrets; nil: no key that is pressed during a call counts.
	Settings func(c *events.Catalog, recipient string) (events.ChannelSettings, error)
	// Problems receives the problems of the page itself; nil: they are only logged.
	Problems problem.Reporter
	// Now returns the corrected time, with the machine's monotonic reading; nil: time.Now.
	Now func() time.Time
	Log zerolog.Logger
}

// Dashboard serves the page of a cluster. Create it with New.
type Dashboard struct {
	o        Options
	bus      *bus.Bus
	access   *access.Guard
	names    []string // the valid ones of Options.Names
	shown    []string // the valid ones of Options.Public
	alerts   *alertdesk.Desk
	watch    *watcher
	sessions sessions
	public   publicPage
	trials   trials
	own      ownTrials
	slow     slowReads
	offered  shownSets
	html     func() *template.Template // parsed for the first request
	handler  http.Handler
	routes   []route
	streams  chan struct{} // one token for each open stream of events
	over     chan struct{} // closed when Run ends
	log      zerolog.Logger
}

// New returns a dashboard. It ignores a wrong setting and reports it, because hosts are monitored with or without a page.
func New(o Options) (*Dashboard, error) {
	if o.Bus == nil {
		return nil, errors.New("a dashboard needs a bus")
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	d := &Dashboard{
		o: o, bus: o.Bus, watch: newWatcher(o.Bus, o.Now, o.Log), log: o.Log, alerts: alertdesk.New(o.Bus, o.Node, o.Now, o.Log),
		html:    sync.OnceValue(func() *template.Template { return templates(o.Now) }),
		streams: make(chan struct{}, mostStreams), over: make(chan struct{}),
	}
	if o.Lists == nil {
		d.o.Lists = listdesk.New(o.Bus, o.Key, d.now)
	}
	d.access = o.Access
	if d.access == nil {
		d.access = access.New(access.Options{Bus: o.Bus, Node: o.Node, Key: o.Key, Now: o.Now, Log: o.Log})
	}
	if o.Editor == nil {
		d.o.Editor = editor.New(editor.Options{Bus: o.Bus, Node: o.Node, Config: o.Config, Now: o.Now})
	}
	d.names = d.valid("DMONITOR_HTTP_NAMES", o.Names, events.ValidateHost, "Want names of hosts with a comma between them: monitor.example.com,tools.example.com")
	d.shown = d.valid("DMONITOR_HTTP_PUBLIC", o.Public, events.ValidatePattern, "Want HOST/TEST or HOST with a comma between them: www.example.com,mail.*/smtp")
	d.routes = d.table()
	d.handler = d.guard(d.mux())
	return d, nil
}

// valid returns the valid values of a setting, and reports the others.
func (d *Dashboard) valid(setting string, values []string, check func(string) error, remedy string) []string {
	var good []string
	var wrong []error
	for _, v := range values {
		v = strings.TrimSpace(v)
		if err := check(v); err != nil && v != "" {
			wrong = append(wrong, err)
		} else if v != "" {
			good = append(good, v)
		}
	}
	if err := errors.Join(wrong...); err != nil {
		text := fmt.Sprintf("%s is wrong, so the page does without a part of it: %s", setting, strings.ReplaceAll(err.Error(), "\n", "; "))
		d.log.Error().Msg(text + ". " + remedy)
		d.report(setting, problem.New(problem.PageSettingInvalid, events.Problem{Subject: setting, Cause: err.Error(), Text: text, Remedy: remedy}))
	}
	return good
}

func (d *Dashboard) report(key string, p events.Problem) {
	if d.o.Problems != nil {
		d.o.Problems.Report(problem.KindPage+" "+key, p)
	}
}

// ServeHTTP answers requests for the page. Before Run, and after it, it asks clients to try again.
func (d *Dashboard) ServeHTTP(w http.ResponseWriter, r *http.Request) { d.handler.ServeHTTP(w, r) }

// Run follows the bus while somebody uses the page. It returns nil when ctx ends. If it can't follow the bus, it reports a problem
// and tries again, so that the other parts of the process continue.
func (d *Dashboard) Run(ctx context.Context) error {
	defer close(d.over)
	if d.o.Access == nil {
		var guard sync.WaitGroup
		defer guard.Wait()
		guard.Go(func() { _ = d.access.Run(ctx) }) // If it fails, nobody gets in.
	}
	for {
		err := d.watch.run(ctx)
		if ctx.Err() != nil {
			return nil
		}
		d.log.Error().Err(err).Msg("the page can't follow the bus; it is tried again")
		d.report("bus", problem.New(problem.PageLostBus, events.Problem{
			Cause: err.Error(),
			Text:  "The page can't follow the bus: " + err.Error(), Remedy: "It is tried again. `dmonitor status` shows the same as the page.",
		}))
		sleep.For(ctx, leaseEvery)
		if d.o.Problems != nil {
			d.o.Problems.Resolve(problem.KindPage + " bus")
		}
	}
}

// now returns the time for what the page shows and stores. Deadlines of connections need the machine's clock.
func (d *Dashboard) now() time.Time { return d.o.Now() }
