package events

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Every prober publishes its presence once per PresenceInterval. After PresenceTimeout without one, the node counts as down.
const (
	PresenceInterval = time.Second
	PresenceTimeout  = 5 * time.Second
)

// Limits of the lists of plugins in a Presence.
const (
	MaxPlugins  = 1000
	MaxWithheld = 20
)

// Presence is published by each prober every second. It says that the node is up, and which plugins it can run.
type Presence struct {
	V        int      `json:"v"`
	Node     string   `json:"node"`
	Site     string   `json:"site"`
	Version  string   `json:"version"`  // version of dmonitor
	Instance string   `json:"instance"` // differs between two processes that use the same node name
	Plugins  []string `json:"plugins"`  // without "check_", sorted
	Running  int      `json:"running"`  // plugins running now
	Late     uint64   `json:"late"`     // jobs dropped as late since the start
	Leaving  bool     `json:"leaving"`  // the prober is stopping; this is its last message
	// Withheld are plugins that are installed but would not work, so they are not in Plugins. They are sorted by name.
	Withheld []Withheld `json:"withheld,omitempty"`
	// Own are those of Plugins that have the name of an included plugin, but are people's own.
	Own []string `json:"own,omitempty"`
	// SiteProof shows that the node really is at Site. Without it, its votes don't count while another node proves that it is there.
	SiteProof string `json:"site_proof,omitempty"`
	Arbiter   bool   `json:"arbiter,omitempty"` // the same process has an arbiter, and it judges
	Format    int    `json:"format,omitempty"`  // see Format; 0: 3 or older
	Offline   bool   `json:"offline,omitempty"` // the node doesn't reach the Internet, and abstains from the checks there
}

// Withheld is a plugin that is installed on a node but would not work there.
type Withheld struct {
	Plugin string `json:"plugin"` // without "check_"
	Why    string `json:"why"`    // and what to do about it; at most MaxReason bytes
}

// Subject returns the subject on which the presence is published.
func (p *Presence) Subject() string { return PresenceSubject(p.Node) }

// Validate returns an error if a field breaks the rules.
func (p *Presence) Validate() error {
	if err := ValidateNode(p.Node); err != nil {
		return err
	}
	if err := ValidateSite(p.Site); err != nil {
		return err
	}
	if err := validateID("instance", p.Instance); err != nil {
		return err
	}
	if err := validateText("version", p.Version, maxShortText); err != nil {
		return err
	}
	if p.Running < 0 {
		return fmt.Errorf("running %d: want 0 or more", p.Running)
	}
	if err := validateText("site proof", p.SiteProof, maxShortText); err != nil {
		return err
	}
	if len(p.Plugins) > MaxPlugins {
		return fmt.Errorf("plugins: %d of them, at most %d are allowed", len(p.Plugins), MaxPlugins)
	}
	for _, name := range p.Plugins {
		if err := ValidatePlugin(name); err != nil {
			return err
		}
	}
	if len(p.Withheld) > MaxWithheld {
		return fmt.Errorf("withheld: %d plugins, at most %d are allowed", len(p.Withheld), MaxWithheld)
	}
	for _, w := range p.Withheld {
		if err := errors.Join(ValidatePlugin(w.Plugin), validateText("why", w.Why, MaxReason)); err != nil {
			return err
		}
	}
	return nil
}

// tidy drops plugins with invalid names: a strange file in the plugin folder must not make a node look down.
func (p *Presence) tidy() {
	p.Version = CleanText(p.Version, maxShortText)
	names := slices.DeleteFunc(slices.Clone(p.Plugins), func(s string) bool { return ValidatePlugin(s) != nil })
	slices.Sort(names)
	names = slices.Compact(names)
	p.Plugins = neverNull(names[:min(len(names), MaxPlugins)])
	withheld := slices.DeleteFunc(slices.Clone(p.Withheld), func(w Withheld) bool { return ValidatePlugin(w.Plugin) != nil })
	slices.SortFunc(withheld, func(a, b Withheld) int { return cmp.Compare(a.Plugin, b.Plugin) })
	for i := range withheld {
		withheld[i].Why = CleanText(withheld[i].Why, MaxReason)
	}
	p.Withheld = withheld[:min(len(withheld), MaxWithheld)]
	if len(p.Withheld) == 0 {
		p.Withheld = nil // as a reader gets it
	}
}

func (p *Presence) version() *int                 { return &p.V }
func (p *Presence) belongsOn(subject string) bool { return subject == p.Subject() }
