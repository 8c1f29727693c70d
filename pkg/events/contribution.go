package events

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Contribution is one source of the configuration, such as the folder of a node, as stored in BucketConfig.
type Contribution struct {
	V          int          `json:"v"`
	Node       string       `json:"node"`
	Source     Source       `json:"source,omitzero"`
	Checks     []Definition `json:"checks"`
	Recipients []Recipient  `json:"recipients"`         // mail addresses
	Channels   []Recipient  `json:"channels,omitempty"` // all others but rotas
	OnCall     []Recipient  `json:"on_call,omitempty"`  // rotas, as rota/NAME
	Rotas      []Rota       `json:"rotas,omitempty"`
	Revoked    []Revocation `json:"revoked,omitempty"`
	Hosts      []HostFile   `json:"hosts,omitempty"`
	Off        []OffCheck   `json:"off,omitempty"`      // checks that hosts have from their groups, and that their own folders switch off
	Paused     []Pause      `json:"paused,omitempty"`   // only StoreName has them
	PausedJobs []OffCheck   `json:"jobs,omitempty"`     // the heartbeat checks among Paused, and those that watch an expiry
	Pieces     []Piece      `json:"pieces,omitempty"`   // where checks, hosts and off are, if they don't fit into this message
	Lists      []GroupList  `json:"lists,omitempty"`    // the node's groups
	Secrets    []Secret     `json:"secrets,omitempty"`  // the files in secrets.d
	Pages      []StatusPage `json:"pages,omitempty"`    // the folders in status.d
	Logins     Logins       `json:"logins,omitzero"`    // people.d and login.yaml
	Cluster    *Cluster     `json:"cluster,omitempty"`  // cluster.yaml
	Inbound    []Inbound    `json:"inbound,omitempty"`  // the files in inbound.d
	Swaps      []Swap       `json:"swaps,omitempty"`    // in the order in which they were made; only StoreName has them
	Absences   []Absence    `json:"absences,omitempty"` // only StoreName has them
	Known      []KnownNode  `json:"known,omitempty"`    // sorted by name; only RevokedName has them
	Time       time.Time    `json:"time"`               // when the node read its folder

	// PageChannels is Catalog.PageChannels, as a node last saw it. That is how the cluster remembers a channel that has left its page.
	PageChannels []string `json:"page_channels,omitempty"`
}

// Subject returns the key in BucketConfig.
func (c *Contribution) Subject() string { return ConfigKey(c.Node) }

// Validate returns an error if a field breaks the rules.
func (c *Contribution) Validate() error {
	if err := cmp.Or(ValidateNode(c.Node), c.Source.validate()); err != nil {
		return err
	}
	for i := range c.Checks {
		if err := c.Checks[i].Validate(); err != nil {
			return fmt.Errorf("check %s: %w", c.Checks[i].Check, err)
		}
	}
	for _, r := range c.AllRecipients() {
		if err := r.Validate(); err != nil {
			return err
		}
	}
	for i := range c.Hosts {
		if err := c.Hosts[i].Validate(); err != nil {
			return fmt.Errorf("host %s: %w", Excerpt(c.Hosts[i].Host), err)
		}
	}
	for _, o := range c.Off {
		if err := cmp.Or(o.Check.Validate(), validateTime("edited", o.Edited)); err != nil {
			return fmt.Errorf("off: %w", err)
		}
	}
	if err := validatePauses(c.Paused); err != nil {
		return fmt.Errorf("paused: %w", err)
	}
	for i := range c.Lists {
		if err := c.Lists[i].validate(); err != nil {
			return fmt.Errorf("lists: %w", err)
		}
	}
	for i := range c.Rotas {
		if err := c.Rotas[i].Validate(); err != nil {
			return err
		}
	}
	if err := cmp.Or(validateRevocations(c.Revoked), validateSecrets(c.Secrets), c.Logins.validate(), c.Cluster.validate(), validateKnown(c.Known)); err != nil {
		return err
	}
	if err := cmp.Or(validatePieces(c.Node, c.Pieces), validatePages(c.Pages), validateInbound(c.Inbound), validateChanges(c.Swaps, c.Absences)); err != nil {
		return err
	}
	return validateTime("time", c.Time)
}

// AllRecipients returns the recipients of all lists.
func (c *Contribution) AllRecipients() []Recipient {
	return slices.Concat(c.Recipients, c.Channels, c.OnCall)
}

func (c *Contribution) tidy() {
	c.Recipients, c.Channels, c.OnCall = splitRecipients(c.AllRecipients(), func(r Recipient) string { return r.Address })
	c.Checks, c.Recipients, c.Time = neverNull(slices.Clone(c.Checks)), neverNull(c.Recipients), stamp(c.Time)
	for i := range c.Checks {
		c.Checks[i].tidy()
	}
	for i := range c.Recipients {
		c.Recipients[i].tidy()
	}
	for i := range c.Channels {
		c.Channels[i].tidy()
	}
	for i := range c.OnCall {
		c.OnCall[i].tidy()
	}
	c.Rotas = omitEmpty(slices.Clone(c.Rotas))
	for i := range c.Rotas {
		c.Rotas[i].tidy()
	}
	c.Hosts = omitEmpty(slices.Clone(c.Hosts))
	for i := range c.Hosts {
		c.Hosts[i].tidy()
	}
	c.Off = omitEmpty(slices.Clone(c.Off))
	for i := range c.Off {
		c.Off[i].Edited = stamp(c.Off[i].Edited)
	}
	c.Paused = omitEmpty(slices.Clone(c.Paused))
	for i := range c.Paused {
		c.Paused[i].Since = stamp(c.Paused[i].Since)
	}
	c.Lists = omitEmpty(slices.Clone(c.Lists))
	for i := range c.Lists {
		c.Lists[i] = c.Lists[i].tidied()
	}
	c.Revoked = omitEmpty(slices.Clone(c.Revoked))
	for i := range c.Revoked {
		c.Revoked[i].tidy()
	}
	c.Secrets = omitEmpty(slices.Clone(c.Secrets))
	for i, s := range c.Secrets {
		c.Secrets[i] = Secret{Name: s.Name, Sealed: s.Sealed, Edited: stamp(s.Edited)}
	}
	c.Source.Since = stamp(c.Source.Since)
	c.Known, c.PageChannels = omitEmpty(c.Known), omitEmpty(c.PageChannels)
	c.Pieces, c.Pages, c.Logins = omitEmpty(c.Pieces), tidyPages(c.Pages), c.Logins.tidied()
	c.Cluster, c.Inbound, c.Swaps, c.Absences = c.Cluster.tidied(), tidyInbound(c.Inbound), tidySwaps(c.Swaps), tidyAbsences(c.Absences)
}

func (c *Contribution) version() *int             { return &c.V }
func (c *Contribution) belongsOn(key string) bool { return key == c.Subject() }
