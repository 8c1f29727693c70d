package main

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type checksCmd struct {
	Pattern  string `arg:"" optional:"" help:"HOST/TEST for all settings of one check. HOST, @GROUP or a pattern such as 'www.*' or '*/ssh' for a part of the list."`
	Problems bool   `help:"List only checks that aren't OK."`
	Down     bool   `help:"List only checks that are DOWN."`
	JSON     bool   `name:"json" help:"Print as JSON."`
}

// Help is shown under the command's flags.
func (checksCmd) Help() string {
	return "Lists every check with its state, the folder of the file that defines it, and who is notified. What is wrong comes first.\n" +
		"With HOST/TEST: the value of each setting and where it comes from, the command that the nodes run, and who would be notified now.\n" +
		"Where dmonitor doesn't run, the files in the configuration folder count, and no states are known.\n\n" +
		"    dmonitor checks www.example.com/https"
}

// inventory prints an inventory.
type inventory struct {
	view.Inventory
	env proc.Env
}

// Run lists checks, or shows the settings of one.
func (c checksCmd) Run(a *app) error {
	host, test, _ := strings.Cut(c.Pattern, "/")
	if events.ValidatePattern(c.Pattern) != nil {
		if ascii, ok := confdir.ASCIIHost(host); ok {
			c.Pattern = strings.TrimSuffix(ascii+"/"+test, "/")
		}
	}
	if err := events.ValidatePattern(c.Pattern); err != nil && c.Pattern != "" {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	i, err := a.takeInventory(c.Pattern, c.Pattern == "" && (c.Problems || c.Down))
	if err != nil {
		return err
	}
	now := a.now()
	if check, err := events.ParseCheck(c.Pattern); err == nil {
		if known, ok := i.Catalog.Spelled(check); ok {
			return i.show(a, c.JSON, known, now)
		}
	}
	rows := i.Checks(c.Pattern, now)
	if c.Pattern != "" && len(rows) == 0 {
		return hintError{fmt.Errorf("no check matches %s", c.Pattern), otherChecks(i.Named(), c.Pattern)}
	}
	shown := slices.DeleteFunc(slices.Clone(rows), func(r view.CheckRow) bool {
		return c.Down && r.State != events.StateDown || c.Problems && r.State == events.StateOK
	})
	if c.JSON {
		return printJSON(a.stdout, shown, nil)
	}
	i.print(a.stdout, widthOf(a.stdout), shown, i.Count(rows, now))
	return nil
}

// takeInventory is view.ReadInventory. If the bus of this host can't be reached, it reads the configuration folder.
func (a *app) takeInventory(pattern string, wrong bool) (inventory, error) {
	b, e, err := a.connect()
	if catalog, ok := a.inFolder(&e, err, "and no states are known"); ok {
		return inventory{view.Inventory{Catalog: catalog}, e}, nil
	}
	if err != nil {
		return inventory{}, err
	}
	defer closeBus(b)
	i, err := view.ReadInventory(a.ctx, b, pattern, wrong, a.now())
	if err != nil {
		return inventory{}, logGone(err)
	}
	return inventory{i, e}, nil
}

// otherChecks says which checks there are instead of those that a pattern names.
func otherChecks(c events.Catalog, pattern string) string {
	host, test, _ := strings.Cut(pattern, "/")
	if node, off := c.Off[events.Check{Host: host, Test: test}]; off {
		return fmt.Sprintf("%s switches it off, on %s", path.Join(confdir.HostsDir, host, test), node)
	}
	if strings.ContainsAny(host, "*?[@") {
		return "dmonitor checks lists all checks; patterns are 'www.*', '*/ssh' and @GROUP"
	}
	hosts, tests := map[string]string{}, []string{}
	for check := range c.Checks {
		hosts[strings.ToLower(check.Host)] = check.Host
		if events.SameHost(check.Host, host) {
			tests = append(tests, check.Test)
		}
	}
	slices.Sort(tests)
	if len(tests) > 0 {
		if meant := confdir.Nearest(test, tests); meant != "" {
			return fmt.Sprintf("did you mean %s/%s?", hosts[strings.ToLower(host)], meant)
		}
		return fmt.Sprintf("%s has %s; to add a check: dmonitor add %s %s", host, strings.Join(tests[:min(len(tests), 8)], ", "), host, test)
	}
	names := make([]string, 0, len(hosts))
	for name := range hosts {
		names = append(names, name)
	}
	slices.Sort(names)
	if meant := hosts[confdir.Nearest(host, names)]; meant != "" {
		if test != "" {
			meant += "/" + test
		}
		return "did you mean " + meant + "?"
	}
	if part := strings.ToLower(host); slices.ContainsFunc(names, func(name string) bool { return strings.Contains(name, part) }) {
		return fmt.Sprintf("some hosts have that in their names: dmonitor checks '*%s*'", host)
	}
	return fmt.Sprintf("dmonitor checks lists all checks; to add one: dmonitor add %s %s", host, cmp.Or(test, "ping"))
}
