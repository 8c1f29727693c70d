// Package validate judges a configuration folder before a node reads it: what a node would refuse is a problem, and what is valid but
// probably a mistake is a note. It is beside the command line because it asks the mailer, the prober and the scheduler, which no other
// layer may import together.
//
// Guarantees:
//
//   - It changes no file and nothing in the cluster. It runs the folder's programs that list hosts, unless it is told not to.
//   - The folder is judged among the other sources: those in the cluster, or else those that this node read last. If neither can be read,
//     the folder is judged alone, and the report says why.
//   - Files count as readable if the service's user can read them, whoever runs the command.
package validate

import (
	"cmp"
	"context"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/machine"
	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Ask puts a question to the bus. It returns the question's error, or why the bus can't be reached.
type Ask func(question func(context.Context, *bus.Bus) error) error

// Options say which folder is judged, and how.
type Options struct {
	Env        proc.Env // of this node; Config is the folder in use
	Dir        string   // empty: the folder in use, and whether this node could start with it
	User       string   // whom the service runs as; empty: find that out
	NoPrograms bool     // don't run the programs that list the hosts of groups
	Ask        Ask
	Stderr     io.Writer // for the process that lists the plugins as their user

	// Service has the defaults of the running node; nil: those in Env count. A shell lacks the variables of the service.
	Service *apply.Node
}

// Report is the verdict on a folder, as dmonitor validate --json prints it.
type Report struct {
	Valid      bool              `json:"valid"`
	Checks     int               `json:"checks"`
	Hosts      int               `json:"hosts"`
	Windows    int               `json:"maintenance_windows"`
	Recipients int               `json:"recipients"`
	Nodes      int               `json:"nodes"`
	Problems   []confdir.Problem `json:"problems"`
	Notes      []string          `json:"notes"`   // valid, but perhaps a mistake
	User       string            `json:"user"`    // whose rights to read the files were checked
	Rotas      []Rota            `json:"rotas"`   // the next turns of each
	Ignored    []string          `json:"ignored"` // names in the folder that nothing reads

	Changes    *Changes `json:"changes"`                // null if the folder isn't valid, or couldn't be compared
	Uncompared string   `json:"not_compared,omitempty"` // why it couldn't be compared

	Backtest *backtest.Report `json:"trial,omitempty"` // the command adds it

	Source events.Contribution `json:"-"` // what the node would publish; zero unless there are Changes
	Files  fs.FS               `json:"-"` // the folder

	WhyUser string `json:"-"` // how we know the user
	Zone    string `json:"-"` // of maintenance windows that name none
}

// Folder judges a folder. What is wrong with the folder is in the report; an error means that the options are wrong.
func Folder(ctx context.Context, o Options) (Report, error) {
	e, installed, dir := o.Env, o.Env.Config, cmp.Or(o.Dir, o.Env.Config)
	e.Config = dir
	defaults := e.Defaults()
	if o.Service != nil {
		defaults = o.Service.ForFiles()
	}
	who, err := machine.ServiceUser(o.User, e.Data, machine.UnitDirs)
	if err != nil {
		return Report{}, err
	}
	if !o.NoPrograms {
		defaults.Programs = runHostPrograms(ctx, dir, &e)
	}
	snapshot, problems := confdir.Read(who.FS(dir), defaults)
	problems = slices.Concat(problems, snapshot.ParentProblems(), snapshot.Circles())
	snapshot = snapshot.ExpandParents()
	var merged *mergedFolder // nil: the folder is judged alone
	var uncompared error
	if len(problems) == 0 {
		merged, uncompared = mergeFolder(o.Ask, e, snapshot, installed)
	}
	secrets := namedSecrets(snapshot, merged, &e, installed)
	pageProblems, pageNotes := checkPageMail(snapshot, merged, e, installed, secrets)
	problems = slices.Concat(problems, checkChannels(snapshot, &e, secrets), checkMailServer(secrets), checkHeartbeat(secrets), pageProblems)
	source.AddSettingLines(who.FS(dir), problems)
	if len(snapshot.Nodes) < 2 { // Otherwise another node may have the file; then it is a note.
		problems = append(problems, merged.stillMissing(confdir.MissingRecipients(who.FS(dir), snapshot))...)
	}
	problem, note := checkKey(&e, who, snapshot.Nodes, o.Dir == "")
	if problem != nil {
		problems = append(problems, *problem)
	}
	problems = append(problems, checkSettings(&e, who, snapshot.Nodes, o.Dir == "" && problem == nil)...)
	another := !folder.Same(dir, installed)
	if another { // Its files may be copied into the one in use, which has further plugins.
		e.Plugins = append([]string{filepath.Join(installed, "plugins")}, e.Plugins...)
	}
	problems = append(problems, merged.onNodes(o.Ask, refusedArguments(snapshot, &e), snapshot.Cluster)...)
	v := summarise(snapshot, problems)
	v.User, v.WhyUser, v.Zone, v.Rotas = who.Name, who.Why, defaults.Zone, rotasOf(snapshot, merged)
	v.Ignored = ignoredFiles(snapshot, &e, installed)
	v.Notes = append(v.Notes, slices.Concat(notesOnIgnored(v.Ignored), notesOnRevocations(snapshot, who.FS(dir)))...)
	if note != "" {
		v.Notes = append(v.Notes, note)
	}
	v.Notes = append(v.Notes, notesOnPrograms(snapshot)...)
	v.Notes = append(v.Notes, slices.Concat(notesOnBeats(snapshot), notesOnPing(snapshot, merged), notesOnPages(snapshot), pageNotes)...)
	v.Notes = append(v.Notes, slices.Concat(notesOnChannels(snapshot, secrets), notesOnMailServer(secrets), notesOnCluster(snapshot.Cluster, &e))...)
	v.Notes = append(v.Notes, notesOnHosts(snapshot, merged, time.Now())...)
	v.Notes = append(v.Notes, notesOnPublic(who.FS(dir), snapshot, merged, e.Node)...)
	v.Notes = append(v.Notes, notesOnZones(who.FS(dir), defaults.Zone)...)
	v.Notes = append(v.Notes, notesOnFlaws(o.Ask, snapshot, merged, &e, installed, problems)...)
	v.Notes = append(v.Notes, notesOnPlugins(ctx, withRealPlugins(snapshot), &e, o.Stderr)...)
	v.Notes = append(v.Notes, notesOnSecrets(snapshot, &e, machine.PluginUser(machine.UnitDirs))...)
	if unheard := v.Checks > 0 && v.Recipients == 0; unheard && o.Dir == "" {
		v.Notes = append(v.Notes, noteOnOwnFolder(e, o.Ask, snapshot.Catalog(e.Node)))
	} else if unheard {
		v.Notes = append(v.Notes, nobodyNotified(dir, snapshot.Catalog(e.Node)))
	}
	if v.Valid && merged != nil {
		v.Changes, uncompared = merged.changes(snapshot, another)
		v.Source, v.Files = merged.proposed, who.FS(dir)
	}
	if v.Valid && uncompared != nil {
		v.Uncompared = uncompared.Error()
	}
	return v, nil
}

func summarise(s confdir.Snapshot, problems confdir.Problems) Report {
	hosts := map[string]bool{}
	for _, d := range s.Checks {
		hosts[d.Host] = true
	}
	windows, counted := 0, map[string]bool{} // All hosts of a group have one file.
	for _, h := range s.Hosts {
		for _, p := range h.AllPlans() {
			if file := setting.File(h.Host, p.Group, confdir.MaintenanceFile); !counted[file] {
				counted[file] = true
				windows += len(p.Windows)
			}
		}
	}
	return Report{
		Valid: len(problems) == 0, Checks: len(s.Checks), Hosts: len(hosts), Windows: windows, Recipients: len(s.Recipients),
		Nodes: max(1, len(s.Nodes)), Problems: append([]confdir.Problem{}, problems...), Notes: []string{},
	}
}
