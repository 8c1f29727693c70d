package change

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Kind is a kind of file. The checks are none: there may be 100,000, so they are only counted.
type Kind string

// The kinds. Newer versions may add some.
const (
	Recipient   Kind = "recipient"
	Rota        Kind = "rota"
	Person      Kind = "person" // also login.yaml
	Sender      Kind = "sender"
	Secret      Kind = "secret"
	Page        Kind = "page"
	Cluster     Kind = "cluster"
	Revocation  Kind = "revocation"
	Group       Kind = "group"
	Host        Kind = "host"
	Maintenance Kind = "maintenance"
	Off         Kind = "off" // a file that switches off a check of a group
)

// row is what this package knows about a kind of file.
type row struct {
	kind    Kind
	fields  []string // of events.Catalog
	files   func(*events.Catalog) map[string]File
	effects func(p pair, name string, action Action) []string
}

// kinds has every kind of file, in the order in which people read them.
var kinds = []row{
	{Recipient, []string{"Recipients"}, recipients, pair.recipient},
	{Rota, []string{"Rotas"}, rotas, pair.rota},
	{Person, []string{"Logins"}, people, pair.person},
	{Sender, []string{"Inbound"}, senders, pair.sender},
	{Secret, []string{"Secrets"}, secrets, pair.secret},
	{Page, []string{"Pages"}, pages, pair.page},
	{Cluster, []string{"Cluster"}, cluster, pair.cluster},
	{Revocation, []string{"Revocations"}, revocations, pair.revocation},
	{Group, []string{"Groups", "Lists"}, groups, pair.group},
	{Host, []string{"Hosts"}, hosts, pair.host},
	{Maintenance, []string{"Hosts"}, maintenance, pair.maintenance},
	{Off, []string{"Off"}, switchedOff, pair.off},
}

// File is a file that is in force.
type File struct {
	Path     string    // relative to the configuration folder
	Settings []Setting // all that its kind has, always in the same order
	Source   string    // that has it; empty if the configuration doesn't say
	Edited   time.Time // zero if the configuration doesn't say

	name string // of what it defines
}

// Files returns the files of one kind. Their key is the path, in lower case where case doesn't count.
func Files(c events.Catalog, kind Kind) map[string]File {
	for _, k := range kinds {
		if k.kind == kind {
			return k.files(&c)
		}
	}
	return nil
}

// The files of which there is only one.
const (
	loginFile   = "login.yaml"
	clusterFile = "cluster.yaml"
)

func recipients(c *events.Catalog) map[string]File {
	all := map[string]File{}
	for _, r := range c.Recipients {
		sealed := r.Sealed
		if r.Holder != "" {
			sealed = unpublished
		}
		all[strings.ToLower("alert.d/"+r.Address)] = File{"alert.d/" + r.Address, []Setting{
			{"hosts", set(strings.Fields(strings.ToLower(strings.Join(r.Hosts, " ")))), ByValue},
			{"tests", set(r.Tests), ByValue},
			{"operator", strconv.FormatBool(r.Operator), ByValue},
			{"else", set(r.Else), ByValue},
			{"when", windows(r.When), ByName},
			{"after", r.After.Duration().String(), ByValue},
			{"next", r.Next.Duration().String(), ByValue},
			{"warnings", string(r.Warnings), ByValue},
			{"the hours of warnings", windows(r.WarningHours), ByName},
			{"reports", string(r.Reports), ByValue},
			{"turn_reminder", r.TurnReminder.Duration().String(), ByValue},
			{"the channel's settings", sealed, Encrypted},
			{"secrets", set(r.Secrets), ByValue},
		}, r.From, r.Edited, r.Address}
	}
	return all
}

func rotas(c *events.Catalog) map[string]File {
	all := map[string]File{}
	for key, r := range c.Rotas {
		var turns strings.Builder
		for _, t := range r.Turns {
			fmt.Fprintf(&turns, "%s %d %q %q %q %q %q\n", window(t.Window), t.Days, t.First, t.At, cmp.Or(t.Zone, "UTC"), t.People, t.Because)
			if t.Hours > 0 || len(t.Only) > 0 { // For other lines, the text stays, because the audit has stored its fingerprint.
				fmt.Fprintf(&turns, "  %d %s\n", t.Hours, windows(t.Only))
			}
		}
		all["oncall.d/"+key] = File{"oncall.d/" + r.Name, []Setting{{"turns", turns.String(), ByName}}, r.From, r.Edited, key}
	}
	return all
}

// people has people.d and login.yaml. The first four settings of each are fixed, as in OfCheck.
func people(c *events.Catalog) map[string]File {
	all := map[string]File{}
	for _, p := range c.Logins.People {
		all["people.d/"+p.Name] = File{"people.d/" + p.Name, append([]Setting{
			{"role", string(p.Role), ByValue}, {"hosts", setting.Unordered(p.Hosts), ByValue}, {"login", p.Login, ByValue}, {"group", p.Group, ByValue},
		}, onCall(&p)...), p.From, p.Edited, p.Name}
	}
	if p := c.Logins.Provider; p != nil {
		secret := ""
		if p.HasSecret {
			secret = cmp.Or(c.Secrets[events.ProviderSecret].Sealed, unpublished)
		}
		all[loginFile] = File{loginFile, []Setting{
			{"issuer", p.Issuer, ByValue},
			{"client_id", p.ClientID, ByValue},
			{"scopes", setting.Unordered(p.Scopes), ByValue},
			{"groups_claim", p.GroupsClaim, ByValue},
			{"name", p.Name, ByValue},
			{"client_secret", secret, Encrypted},
			{"secrets", set(p.Secrets), ByValue},
			{"trust_claim", p.TrustClaim, ByValue},
		}, p.From, p.Edited, ""}
	}
	return all
}

// onCall returns nothing for a person without these keys, so that her file keeps the fingerprint that the audit has stored.
func onCall(p *events.Person) []Setting {
	if len(p.Steps)+len(p.Away) == 0 && p.Zone == "" {
		return nil
	}
	var steps, away []string
	for _, s := range p.Steps {
		steps = append(steps, s.String())
	}
	for _, a := range p.Away {
		away = append(away, a.From.UTC().Format(time.RFC3339)+"/"+a.Until.UTC().Format(time.RFC3339))
	}
	return []Setting{{"notify", strings.Join(steps, ", "), ByValue}, {"away", set(away), ByName}, {"zone", p.Zone, ByValue}}
}

func secrets(c *events.Catalog) map[string]File {
	all := map[string]File{}
	for name, s := range c.Secrets {
		if name != events.ProviderSecret && name != events.ClusterSecret && name != events.HeartbeatSecret {
			all["secrets.d/"+name] = File{"secrets.d/" + name, []Setting{{"value", cmp.Or(s.Sealed, unpublished), Encrypted}}, s.From, s.Edited, name}
		}
	}
	return all
}

func pages(c *events.Catalog) map[string]File {
	all := map[string]File{}
	for _, p := range c.Pages {
		var components strings.Builder
		for _, part := range p.Components {
			fmt.Fprintf(&components, "%q %q %q\n", part.Name, part.Title, set(part.Checks))
		}
		all["status.d/"+p.Name] = File{"status.d/" + p.Name, append([]Setting{
			{"title", p.Title, ByValue},
			{"url", p.URL, ByValue},
			{"home", p.Home, ByValue},
			{"after", p.After.Duration().String(), ByValue},
			{"login", strconv.FormatBool(p.Login), ByValue},
			{"components", components.String(), ByName},
			{"recipients", set(p.Recipients), ByValue},
			{"report", string(p.Report), ByValue},
			{"logo", string(p.LogoSVG) + "\x00" + string(p.LogoPNG), ByName},
			{"style", p.Style, ByName},
			{"language", cmp.Or(p.Language, "en"), ByValue},
			{"words", fmt.Sprintf("%q", p.Words), ByName},
		}, subscribing(&p)...), p.From, p.Edited, p.Name}
	}
	return all
}

func cluster(c *events.Catalog) map[string]File {
	f := c.Cluster
	if f == nil {
		return nil
	}
	sealed := ""
	if f.Password == events.ClusterSecret {
		sealed = cmp.Or(f.Sealed, unpublished)
	}
	return map[string]File{clusterFile: {clusterFile, slices.Concat([]Setting{
		{"smtp_url", f.SMTPURL, ByName}, // At some providers the user's name is the token.
		{"the secret of smtp_password", f.Password, ByValue},
		{"smtp_password", sealed, Encrypted},
		{"mail_from", f.MailFrom, ByValue},
		{"url", f.URL, ByValue},
		{"secrets", set(f.Secrets), ByValue},
	}, oauth(f), https(f.HTTPS), heartbeat(f), public(f), checkFrom(f)), f.From, f.Edited, ""}}
}

// oauth returns nothing for a file without the key, as heartbeat does.
func oauth(f *events.Cluster) []Setting {
	o := f.OAuth
	if o == nil {
		return nil
	}
	sealed := ""
	if o.Secret == events.ClusterSecret {
		sealed = cmp.Or(f.Sealed, unpublished)
	}
	return []Setting{
		{"token_url", o.TokenURL, ByValue}, // It gets the secret, so whoever reviews a change must see it.
		{"client_id", o.ClientID, ByValue},
		{"the secret of client_secret", o.Secret, ByValue},
		{"client_secret", sealed, Encrypted},
		{"scope", o.Scope, ByValue},
	}
}

// heartbeat returns nothing for a file without the key, so that it keeps the fingerprint that the audit has stored.
func heartbeat(f *events.Cluster) []Setting {
	if f.Heartbeat == "" && len(f.HeartbeatNames) == 0 {
		return nil
	}
	secret, sealed := f.Heartbeat, ""
	if f.Heartbeat == events.HeartbeatSecret {
		secret, sealed = "", cmp.Or(f.SealedHeartbeat, unpublished)
	}
	return []Setting{
		{"the secret of heartbeat_url", secret, ByValue},
		{"heartbeat_url", sealed, Encrypted},
		{"the secrets in heartbeat_url", set(slices.DeleteFunc(slices.Clone(f.HeartbeatNames), func(name string) bool { return name == secret })), ByValue},
	}
}

// public returns nothing for a file without these keys, as heartbeat does.
func public(f *events.Cluster) []Setting {
	if f.PublicListen == "" && f.PublicURL == "" {
		return nil
	}
	return []Setting{{"public_listen", f.PublicListen, ByValue}, {"public_url", f.PublicURL, ByValue}}
}

// checkFrom returns nothing for a file without the key, as heartbeat does.
func checkFrom(f *events.Cluster) []Setting {
	if len(f.CheckFrom) == 0 {
		return nil
	}
	return []Setting{{"check_from", fmt.Sprint(f.CheckFrom), ByName}}
}

func https(h *events.HTTPS) []Setting {
	auto := "auto"
	if h == nil {
		h, auto = &events.HTTPS{}, ""
	}
	port := func(n int) string { return strings.TrimPrefix(strconv.Itoa(n), "0") } // 0 isn't set.
	return []Setting{
		{"https", auto, ByValue},
		{"acme_url", h.Authority, ByValue},
		{"acme_root", h.Root, ByName},
		{"acme_email", h.Contact, ByValue},
		{"acme_skip", set(h.Skip), ByValue},
		{"http_port", port(h.HTTPPort), ByValue},
		{"https_port", port(h.HTTPSPort), ByValue},
	}
}

func revocations(c *events.Catalog) map[string]File {
	all := map[string]File{}
	for _, r := range c.Revocations {
		path := "revoked.d/" + r.String()
		all[path] = File{Path: path, name: r.String(), Settings: []Setting{
			{"before", r.Before.UTC().Format(time.RFC3339), ByValue}, {"because", r.Because, ByName},
		}}
	}
	return all
}
