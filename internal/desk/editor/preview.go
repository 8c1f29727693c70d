package editor

import (
	"context"
	"os"
	"slices"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/publish"
	"github.com/dmonitor/dmonitor/internal/feature"
	"github.com/dmonitor/dmonitor/plugins"
)

// Previewed requests the URL of a new web check once, and returns the form with the conditions that the reply suggests. If anything is
// wrong, it returns the form as it is: Put names the mistake, and a site that is down can be added, too.
func (e *Editor) Previewed(ctx context.Context, who access.Person, f Form) Form {
	if f.Kind != KindURL || who.May(access.Editor, f.Check().Host) != nil {
		return f
	}
	parsed, problems := confdir.ParseCheckText(f.Check(), []byte(f.File()), e.o.Defaults)
	cat, err := e.o.Bus.Catalog(ctx)
	if err != nil || len(problems) > 0 {
		return f
	}
	run, err := e.readEditors().Allow(publish.Restricted(parsed.Definition, cat).Run)
	if err != nil {
		return f
	}
	nodesReadDomain := func() bool {
		nodes, err := feature.Nodes(ctx, e.o.Bus)
		return err == nil && feature.AllCurrent(nodes)
	}
	f.Rules = slices.Clone(f.Rules)
	for _, condition := range plugins.PreviewOf(ctx, run.Plugin, run.Args).Conditions(nodesReadDomain) {
		f.Rules = append(f.Rules, ruleOf(condition, false))
	}
	return f
}

// readEditors returns what this node's editors.yaml says.
func (e *Editor) readEditors() (allowed confdir.Editors) {
	if e.o.Config != "" {
		allowed, _ = confdir.ReadEditors(os.DirFS(e.o.Config)) // The scheduler reports its mistakes.
	}
	return allowed
}
