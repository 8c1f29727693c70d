package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/machine"
	"github.com/dmonitor/dmonitor/cmd/dmonitor/validate"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

type addCmd struct {
	Host     string   `arg:"" help:"The host, such as www.example.com, or with a port: www.example.com:8443. Or the URL of a web check: https://shop.example.com/health. Or - for a list of addresses on standard input."`
	Tests    []string `arg:"" optional:"" name:"test" help:"What to check, such as https or ping: the name of a plugin without check_. After a URL: the name of its check (default: its path)."`
	Interval string   `placeholder:"TIME" help:"How often every node runs them, such as 5m (default: DMONITOR_INTERVAL)."`
	Retries  string   `placeholder:"N" help:"How often a node tries again before it reports DOWN, 0 to 5 (default: 2 for most included tests, 0 for others)."`
	Note     string   `placeholder:"TEXT" help:"What to do if they are down, shown in each notification."`

	Beat beatFlags `embed:""`
	List listFlags `embed:""`

	Assert []string `sep:"none" placeholder:"CONDITION" help:"For a URL: it is down unless this holds, such as '$.status == \"UP\"'. May be repeated."`
	Warn   []string `sep:"none" placeholder:"CONDITION" help:"For a URL: a warning unless this holds, such as 'time < 500ms'. May be repeated."`

	url string // of a web check
}

// Help is shown under the command's flags.
func (addCmd) Help() string {
	var b strings.Builder
	b.WriteString("Creates a file for each check in hosts.d/HOST of the configuration folder. It changes no file that exists.\n")
	b.WriteString("If another source has one of the checks, such as an applied folder, it creates nothing.\n\n")
	b.WriteString("    dmonitor add www.example.com https ping\n")
	b.WriteString("    dmonitor add https://www.example.com/\n")
	b.WriteString("    dmonitor add db.example.com backup --expect \"daily 03:00 Europe/Berlin\"\n")
	b.WriteString("    dmonitor add - --group acme < sites.txt\n")
	b.WriteString("\nA list has up to 1,000 addresses. Its checks are stored in the running cluster, like those from the web page.\n")
	b.WriteString("\nThe command requests a URL once. If the site answers in its own domain, the check demands that from then on.\n")
	b.WriteString("If it asks for a password, the check accepts that.\n")
	b.WriteString("\nIncluded tests:\n\n")
	for _, p := range plugins.All() {
		fmt.Fprintf(&b, "    %-9s %s\n", p.Name, p.Does)
	}
	b.WriteString("\nOther settings, such as arguments, are lines in the file: see man dmonitor-config.")
	return b.String()
}

// Run creates the files of new checks.
func (c addCmd) Run(a *app) error {
	if c.Host == "-" || c.List != (listFlags{}) {
		return c.addList(a)
	}
	e, err := a.env()
	if err != nil {
		return err
	}
	if strings.Contains(c.Host, "://") {
		if c, err = c.forURL(); err != nil {
			return err
		}
	}
	if host, test, ok := strings.Cut(c.Host, "/"); ok && len(c.Tests) == 0 && events.ValidateTest(test) == nil { // as other commands write a check
		c.Host, c.Tests = host, []string{test}
	}
	if err := c.usage(); err != nil {
		return err
	}
	if c.Beat != (beatFlags{}) {
		return c.addBeat(a, &e)
	}
	if err := c.refuseTaken(a, &e); err != nil {
		return err
	}
	var preview plugins.Preview
	if c.url != "" {
		preview = plugins.PreviewOf(a.ctx, events.WebPlugin, c.webArgs())
		c.Assert = append(c.Assert, preview.Conditions()...)
	}
	runs, nodes := map[string]string{}, a.nodesUp()
	for _, test := range c.Tests {
		if c.url != "" {
			runs[test] = c.webRuns()
		} else if runs[test], err = whatRuns(&e, nodes, c.Host, test); err != nil {
			return err
		}
	}
	content := c.content()
	done, problems, err := confdir.Add(e.Config, c.Host, c.Tests, content)
	if len(problems) > 0 {
		return fmt.Errorf("%w: nothing was created: %w", proc.ErrUsage, problems.Err())
	}
	for _, check := range done.Created {
		fmt.Fprintf(a.stdout, "Created %s\n  %s\n", filepath.Join(e.Config, confdir.HostsDir, check.Host, check.Test), runs[check.Test])
	}
	for _, check := range done.Replaced {
		fmt.Fprintf(a.stdout, "The settings in %s no longer count for %s\n", filepath.Join(e.Config, check.File), check.Check)
	}
	for _, check := range done.Existing {
		fmt.Fprintf(a.stdout, "%s has a file already, which is unchanged: %s\n", check.Check, filepath.Join(e.Config, check.File))
	}
	if err != nil {
		return hintError{fmt.Errorf("can't create the files: %w", err), whyNotWritten(err, e.Config)}
	}
	if c.url != "" && len(done.Existing) > 0 {
		fmt.Fprintln(a.stdout, "For another check, write its name after the URL.")
	}
	a.afterAdding(&e, c.Interval, done)
	if c.url != "" && len(done.Created) > 0 {
		a.noteWhoAnswers(preview)
	}
	return exitIf(len(content) > 0 && len(done.Existing) > 0) // The settings were not written.
}

// usage returns an error if a test is missing, or if conditions lack a URL.
func (c addCmd) usage() error {
	if c.url == "" && len(c.Assert)+len(c.Warn) > 0 {
		return hintError{fmt.Errorf("%w: --assert and --warn need a URL", proc.ErrUsage), "write for example: dmonitor add https://" + events.Excerpt(c.Host) + "/health --assert ..."}
	}
	if len(c.Tests) == 0 {
		return hintError{fmt.Errorf("%w: what should be checked on %s?", proc.ErrUsage, events.Excerpt(c.Host)), "name one or more tests, such as ping, ssh or https; dmonitor add --help lists them"}
	}
	return nil
}

// content returns the content of the files. JSON's strings are also valid in YAML.
func (c addCmd) content() []byte {
	var b bytes.Buffer
	if c.url != "" {
		c.webContent(&b)
	}
	if c.Interval != "" {
		fmt.Fprintf(&b, "interval: %s\n", inQuotes(c.Interval))
	}
	if c.Retries != "" {
		fmt.Fprintf(&b, "retries: %s\n", inQuotes(c.Retries))
	}
	if c.Note != "" {
		fmt.Fprintf(&b, "note: %s\n", inQuotes(c.Note))
	}
	return b.Bytes()
}

func inQuotes(s string) string {
	if !strings.ContainsFunc(s, func(r rune) bool { return !('a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9') }) {
		return s
	}
	var b strings.Builder
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	_ = enc.Encode(s) // a string can always be encoded
	return strings.TrimSpace(b.String())
}

// nodesUp returns the nodes that are up; none if the bus can't be reached.
func (a *app) nodesUp() (nodes []events.Presence) {
	_ = a.ask(func(ctx context.Context, b *bus.Bus) error { // After an error, this node's files decide.
		k, err := view.Learn(ctx, b, events.StatesRequest{})
		nodes = k.Nodes
		return err
	})
	return nodes
}

// whatRuns says which plugin runs a test. It returns an error if no node can run the plugin, or if it doesn't work without arguments.
func whatRuns(e *proc.Env, nodes []events.Presence, host, test string) (string, error) {
	if valid := events.ValidateTest(test) == nil; !valid { // Add explains that.
		return "", nil
	}
	finder := plugin.Finder{Dirs: machine.PluginOptions(e).Dirs}
	file, notHere := finder.Find(test)
	nowhere, own := confdir.NoPlugin(nodes, test), filepath.Join(e.Config, confdir.HostsDir, host, test)
	withheld := slices.ContainsFunc(nodes, func(n events.Presence) bool {
		return slices.ContainsFunc(n.Withheld, func(w events.Withheld) bool { return w.Plugin == test })
	})
	all := plugins.All()
	included := slices.IndexFunc(all, func(p plugins.About) bool { return p.Name == test })
	switch {
	case nowhere != nil && (withheld || notHere != nil && included < 0): // A new file counts before its node has announced it.
		known := finder.Plugins()
		for _, p := range all {
			known = append(known, p.Name)
		}
		hint := fmt.Sprintf("put a plugin that works into %s; if a node that isn't up has it, create the file yourself: %s", filepath.Join(e.Config, "plugins"), own)
		if meant := confdir.Nearest(test, slices.Sorted(slices.Values(known))); meant != "" && meant != test {
			hint = "did you mean " + meant + "? If not, " + hint
		}
		return "", hintError{fmt.Errorf("nothing was created: %w", nowhere), hint}
	case machine.IsIncluded(e, test):
		if _, _, noPort := net.SplitHostPort(host); noPort != nil && !all[included].HostOnly {
			return "", hintError{
				fmt.Errorf("nothing was created: %s%s needs arguments: %s", plugin.Prefix, test, all[included].Arguments),
				fmt.Sprintf("write the host with its port, for example: dmonitor add %s:5432 %s", host, test),
			}
		}
		return fmt.Sprintf("%s%s %s", plugin.Prefix, test, all[included].Does), nil
	case notHere == nil:
		return "runs " + file, nil
	}
	return fmt.Sprintf("there is no plugin %s%s on this node; only nodes that have it run the check", plugin.Prefix, test), nil
}

// whyNotWritten says what to do if the configuration folder can't be written.
func whyNotWritten(err error, config string) string {
	switch {
	case errors.Is(err, fs.ErrPermission):
		return "run the command as root"
	case errors.Is(err, syscall.EROFS):
		return config + " is read-only here; run the command where it can be written"
	default:
		return "is there room on the disk, and is " + filepath.Join(config, confdir.HostsDir) + " a folder?"
	}
}

// afterAdding says what happens next.
func (a *app) afterAdding(e *proc.Env, interval string, done confdir.Addition) {
	if len(done.Created) == 0 {
		return
	}
	within, err := confdir.ParseDuration(interval)
	if err != nil {
		within = e.Interval
	}
	it, target := "it", done.Created[0].String()
	if len(done.Created) > 1 {
		it, target = "them", done.Created[0].Host
	}
	if isStopped(e) {
		fmt.Fprintf(a.stdout, "dmonitor doesn't run here. As soon as it does, every node runs %s.\n", it)
	} else {
		fmt.Fprintf(a.stdout, "Every node runs %s within %s. To run %s now: dmonitor try %s\n", it, events.Span(within), it, target)
	}
	if len(recipientsIn(e.Config)) == 0 {
		fmt.Fprintln(a.stdout, "note: "+validate.NoRecipients(*e, a.ask))
	}
}
