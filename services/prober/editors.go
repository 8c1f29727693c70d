package prober

import (
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

// editorsFor is how long a reading of editors.yaml counts.
const editorsFor = time.Second

// editorsIn returns a function that says what a configuration folder allows the checks of editors. The scheduler reports mistakes in the
// file.
func editorsIn(dir string) func() confdir.Editors {
	var (
		mu      sync.Mutex
		read    time.Time
		allowed confdir.Editors
	)
	return func() confdir.Editors {
		mu.Lock()
		defer mu.Unlock()
		if time.Since(read) > editorsFor {
			allowed, _ = confdir.ReadEditors(os.DirFS(dir))
			read = time.Now()
		}
		return allowed
	}
}

// runRestricted runs an editor's check with what this node allows. The plugin enforces the rest.
func (p *Prober) runRestricted(ctx context.Context, run events.Run) plugin.Answer {
	var allowed confdir.Editors
	if p.o.Editors != nil {
		allowed = p.o.Editors()
	}
	run, err := allowed.Allow(run)
	if err != nil {
		return plugin.Answer{Started: time.Now(), Verdict: plugin.Judge(plugin.Seen{NotRun: fmt.Errorf("not run: %w", err)})}
	}
	return RunWithSecrets(ctx, p.runner, run, p.o.Secrets)
}
