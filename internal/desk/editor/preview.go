package editor

import (
	"context"
	"os"
	"slices"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/publish"
	"github.com/dmonitor/dmonitor/plugins"
)

// Previewed requests the URL of a new web check once, and returns the form with the conditions that the reply suggests. If anything is
// wrong, it returns the form as it is: Put names the mistake, and a site that is down can be added, too.
func (e *Editor) Previewed(ctx context.Context, who access.Person, f Form) Form {
	if f.Kind != KindURL || who.May(access.Editor, f.Check().Host) != nil {
		return f
	}
	if b, err := e.begin(ctx); err == nil {
		f, _ = b.previewed(ctx, f)
	}
	return f
}

// previewed is Previewed for a person who may add the check. It also says why the check may not see its page.
func (b *batch) previewed(ctx context.Context, f Form) (_ Form, doubt string) {
	parsed, problems := confdir.ParseCheckText(f.Check(), []byte(f.File()), b.o.Defaults)
	if len(problems) > 0 {
		return f, ""
	}
	run, err := b.allowed().Allow(publish.Restricted(parsed.Definition, b.cat).Run)
	if err != nil {
		return f, ""
	}
	p := plugins.PreviewOf(ctx, run.Plugin, run.Args)
	f.Rules = slices.Clone(f.Rules)
	for _, condition := range p.Conditions() {
		f.Rules = append(f.Rules, ruleOf(condition, false))
	}
	switch {
	case p.Challenger != "":
		return f, p.Challenger + " answers with a bot challenge; exempt the nodes from it"
	case p.OtherSite != "":
		return f, "it redirects to another site, " + p.OtherSite
	case p.Failure != "" && ctx.Err() != nil:
		return f, "the time for first requests was over, so it gets no conditions from its reply"
	case p.Failure != "":
		return f, "the first request has failed: " + p.Failure
	}
	return f, ""
}

// readEditors returns what this node's editors.yaml says.
func (e *Editor) readEditors() (allowed confdir.Editors) {
	if e.o.Config != "" {
		allowed, _ = confdir.ReadEditors(os.DirFS(e.o.Config)) // The scheduler reports its mistakes.
	}
	return allowed
}
