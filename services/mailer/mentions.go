package mailer

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/mention"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
)

// mentions looks up the ids of those whom chats may have to mention. Every mailer does, because each may send. A notification uses what is
// known, and never waits.
type mentions struct {
	m *Mailer

	mu          sync.Mutex
	directories map[string]*mention.Directory // by channels.Workspace
}

// targets returns whom the messages on this route mention.
func (r *route) targets() []string {
	if r.program != "" {
		return nil
	}
	return channels.MentionTargets(r.channel, channels.Settings(r.settings))
}

func (r *route) workspace() string { return channels.Workspace(channels.Settings(r.settings)) }

// routes returns the recipients that mention somebody.
func (x *mentions) routes() map[string]route {
	out := map[string]route{}
	for _, to := range x.m.recipients() {
		if !channels.CanMention(channelOf(to)) {
			continue
		}
		if way, err := x.m.channels.route(to); err == nil && len(way.targets()) > 0 {
			out[to] = way
		}
	}
	return out
}

// with calls use with the directory of a route. Nobody else uses a directory meanwhile, so use must not wait.
func (x *mentions) with(way route, use func(*mention.Directory)) {
	x.mu.Lock()
	defer x.mu.Unlock()
	workspace := way.workspace()
	if x.directories[workspace] == nil {
		x.directories[workspace] = &mention.Directory{}
	}
	use(x.directories[workspace])
}

// run keeps the directories up to date until ctx ends.
func (x *mentions) run(ctx context.Context) {
	for x.m.catalog.Load() == nil && ctx.Err() == nil {
		sleep.For(ctx, x.m.timing.due)
	}
	for ; ctx.Err() == nil; sleep.For(ctx, ticker.Until(x.m.timing.answers)) {
		used := map[string]bool{}
		for to, way := range x.routes() {
			used[way.workspace()] = true
			x.lookUp(ctx, to, way)
		}
		x.mu.Lock()
		maps.DeleteFunc(x.directories, func(workspace string, _ *mention.Directory) bool { return !used[workspace] })
		x.mu.Unlock()
	}
}

// lookUp makes the lookups that are due for a recipient. Whoever is on call comes first.
func (x *mentions) lookUp(ctx context.Context, recipient string, way route) {
	catalog := *x.m.catalog.Load()
	people := slices.Concat(mention.OnCall(catalog, way.targets(), x.m.now()), mention.Everybody(catalog, way.targets()))
	for ctx.Err() == nil {
		var address string
		x.with(way, func(d *mention.Directory) { address = d.Due(catalog, people, time.Now()) })
		if address == "" {
			return
		}
		id, f := channels.LookUp(ctx, recipient, channels.Settings(way.settings), address)
		x.with(way, func(d *mention.Directory) {
			if f != nil {
				d.Fail("the lookup failed: "+f.Text, f.After, time.Now())
			} else {
				d.Store(address, id, time.Now())
			}
		})
	}
}

// ofOnCall returns a route whose message mentions those who are on call now.
func (x *mentions) ofOnCall(way route) route {
	catalog := x.m.catalog.Load()
	if catalog == nil {
		return way
	}
	return x.of(way, *catalog, mention.OnCall(*catalog, way.targets(), x.m.now())...)
}

// of returns a route whose message mentions these people instead of its targets, if it has any.
func (x *mentions) of(way route, catalog events.Catalog, people ...string) route {
	if len(way.targets()) == 0 {
		return way
	}
	var ids []string
	x.with(way, func(d *mention.Directory) { ids = d.IDs(catalog, people) })
	way.settings.Values = channels.Mentioning(way.settings.Values, ids)
	return way
}

// problems returns a problem for each recipient that can't mention somebody, by key.
func (x *mentions) problems() map[string]events.Problem {
	out := map[string]events.Problem{}
	for to, way := range x.routes() {
		catalog := *x.m.catalog.Load()
		var missing []string
		var why string
		x.with(way, func(d *mention.Directory) {
			missing, why = d.Missing(catalog, mention.Everybody(catalog, way.targets()))
		})
		if len(missing) == 0 {
			continue
		}
		out["mention "+strings.ToLower(to)] = problem.New(problem.MentionsMissing, events.Problem{
			Subject: to, Cause: problem.Facts(missing, why),
			Text:   fmt.Sprintf("Messages to %s are sent, but can't mention %s: %s", to, strings.Join(missing, ", "), why),
			Remedy: "Check alert.d/" + to + ". Each person's file in people.d needs the mail address of her Slack account, as login or as a step",
		})
	}
	return out
}
