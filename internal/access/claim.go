package access

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/expiry"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// How long sessions and links are valid.
const (
	SessionLife  = 30 * 24 * time.Hour
	ProviderLife = 12 * time.Hour // of a session by single sign-on; then the provider is asked again
	MaxLinkLife  = 7 * 24 * time.Hour

	LongSessionLife   = 365 * 24 * time.Hour // of a session by a link, on a single node with Options.LAN
	DeviceLinkLife    = 10 * time.Minute
	ColleagueLinkLife = time.Hour
)

// KeyHolder is the name under which somebody acts who has made her link with the cluster key, and named no person. She is an admin. A file
// of this name in people.d isn't hers, and changes none of her rights.
const KeyHolder = "key-holder"

// claim is who somebody has proved to be. It has no rights: see person.
type claim struct {
	ID      string    `json:"i,omitempty"` // of a session or a link
	Name    string    `json:"n,omitempty"` // with Address, only what the person was called at the login
	Classic bool      `json:"c,omitempty"` // needs no file in people.d
	ByKey   bool      `json:"y,omitempty"` // see KeyHolder
	First   bool      `json:"f,omitempty"` // see Link
	Address string    `json:"a,omitempty"` // as the provider has verified it, or as login.yaml trusts it
	Groups  []string  `json:"g,omitempty"` // those at the provider that have a file
	Issuer  string    `json:"p,omitempty"` // the provider
	Trusted string    `json:"u,omitempty"` // the claim from which Address was taken on trust
	KeyID   string    `json:"k,omitempty"` // the key that made the token or the link
	Issued  time.Time `json:"t"`           // when the token or the link was made; revocations compare this
	Began   time.Time `json:"b,omitzero"`  // of a session
	Expires time.Time `json:"e"`

	Session *claim `json:"s,omitempty"` // only in a link for another device: the session that has made it
	Maker   *claim `json:"m,omitempty"` // only in a link for a colleague: the session or the token of the admin who has made it
}

// person returns the rights of a claim in a configuration.
func (c claim) person(cat events.Catalog) (Person, error) {
	name, files, err := c.files(cat.Logins)
	if err != nil {
		return Person{}, err
	}
	revoked := func(name string) bool {
		_, is := cat.Revoked(events.CredentialOperator, name, c.Issued)
		return is
	}
	files = slices.DeleteFunc(files, func(f events.Person) bool { return revoked(f.Name) })
	if len(files) == 0 || revoked(name) || revoked(c.Name) {
		return Person{}, unauthorized(fmt.Sprintf("The access of %s is revoked.", name))
	}
	p := Person{Name: name, Classic: c.Classic, Since: c.Began, files: files, catalog: &cat, claim: c}
	for _, f := range files {
		if f.Role.Includes(Viewer) && !p.Is(f.Role) {
			p.Role = f.Role
		}
	}
	if p.Role == "" {
		return Person{}, unauthorized(fmt.Sprintf("The role %s is unknown to this node. Upgrade the node.", files[0].Role))
	}
	p.Hosts = p.limit(p.Role)
	return p, nil
}

// files returns the person's name, and the files whose rights add up. A file with the person's address counts instead of those of groups.
func (c claim) files(l events.Logins) (name string, files []events.Person, err error) {
	if c.ByKey {
		return c.Name, []events.Person{{Role: Admin}}, nil // It has no name, so it is nobody's own file.
	}
	if c.Address == "" {
		file, ok := l.Person(c.Name)
		switch {
		case !ok && !c.Classic:
			return "", nil, unauthorized(fmt.Sprintf("No node has the file people.d/%s.", c.Name))
		case !ok, c.Classic && file.Role.Includes(Operator): // A file only limits an operator's token.
			file.Role = Operator
		}
		return c.Name, []events.Person{file}, nil
	}
	if p := l.Provider; p == nil || p.Issuer != c.Issuer || c.Trusted != "" && c.Trusted != p.TrustClaim {
		return "", nil, unauthorized("The identity provider has changed. Log in again.")
	}
	if file, ok := ownFile(l.People, c.Address); ok {
		return file.Name, []events.Person{file}, nil
	}
	for _, p := range l.People {
		if p.Group != "" && slices.Contains(c.Groups, p.Group) {
			files = append(files, p)
		}
	}
	if len(files) == 0 {
		return "", nil, unauthorized(noFileFor(c.Address))
	}
	return nameFor(c.Address), files, nil
}

// ownFile returns the first file with an address.
func ownFile(people []events.Person, address string) (events.Person, bool) {
	for _, p := range people {
		if p.Login != "" && lowerASCII(p.Login) == lowerASCII(address) {
			return p, true
		}
	}
	return events.Person{}, false
}

// lowerASCII leaves other letters alone: Unicode's rules would make the Kelvin sign a k, and so one address another.
func lowerASCII(s string) string {
	return strings.Map(func(r rune) rune {
		if 'A' <= r && r <= 'Z' {
			return r + 'a' - 'A'
		}
		return r
	}, s)
}

// nameFor returns the name under which somebody without a file of their own acts: bob-at-example-com. If the address can't be read back from
// that, a fingerprint follows. So ann.lee@ and ann-lee@ have different names.
func nameFor(address string) string {
	address = lowerASCII(address)
	words := strings.FieldsFunc(strings.Replace(address, "@", " at ", 1), func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') })
	name := strings.Join(words, "-")
	if name == "" || len(name) <= events.MaxNodeLen && strings.ReplaceAll(strings.Replace(name, "-at-", "@", 1), "-", ".") == address {
		return name
	}
	sum := sha256.Sum256([]byte(address))
	end := fmt.Sprintf("-%x", sum[:5])
	return strings.TrimRight(name[:min(len(name), events.MaxNodeLen-len(end))], "-") + end
}

// purpose is what a text is encrypted for, so that it can't be used for anything else. No recipient or secret has such a name.
type purpose string

const (
	forSession purpose = "login session"
	forLink    purpose = "login link"
	forDevice  purpose = "login device" // Such a link must not pass for an ordinary one, which gives 30 days.
	forSignOn  purpose = "login attempt"
)

// mostSealed is the longest text that open looks at, in bytes: browsers keep no longer cookie.
const mostSealed = 4096

func seal[T any](ring *key.Ring, what purpose, v T) (string, error) {
	data, err := json.Marshal(v)
	if err != nil {
		return "", err
	}
	return ring.Seal(data, string(what))
}

func open[T any](ring *key.Ring, what purpose, text string) (v T, err error) {
	if len(text) > mostSealed {
		return v, key.ErrSealed
	}
	data, err := ring.Open(text, string(what))
	if err == nil {
		err = json.Unmarshal(data, &v)
	}
	return v, err
}

// tokenClaim returns what a token of either kind proves. With the refusal of one that has expired, it returns what that has proved.
func tokenClaim(ring *key.Ring, text string, now time.Time) (claim, error) {
	classic := false
	c, err := ring.CheckPersonToken(text, now)
	if errors.Is(err, key.ErrNotToken) {
		classic = true
		c, err = ring.CheckToken(text, now)
	}
	if err != nil && !errors.Is(err, key.ErrExpired) {
		return claim{}, unauthorized("This token is refused: " + err.Error())
	}
	proved := claim{Name: c.Name, Classic: classic, KeyID: c.KeyID, Issued: c.Issued, Expires: c.Expires}
	if err != nil {
		return proved, unauthorized("This token is refused: " + proved.asToken().Text(now) + "; " + proved.asToken().Remedy())
	}
	return proved, nil
}

// asToken describes the token that has proved a claim.
func (c claim) asToken() expiry.Credential {
	form := expiry.PersonToken
	if c.Classic {
		form = expiry.OperatorToken
	}
	return expiry.Credential{Form: form, Kind: events.CredentialOperator, Name: c.Name, KeyID: c.KeyID, Issued: c.Issued, Expires: c.Expires}
}

// Link is an address that logs somebody in once. Opening it only shows a button, so a mail scanner doesn't use it up.
type Link struct {
	Page    string // the address of the first page of any node
	Name    string // empty: the link is for the KeyHolder
	Classic bool   // the person is an operator, and needs no file in people.d
	First   bool   // the link ends with the first login on the node, because it stays in a log
	Life    time.Duration

	maker *claim // the link ends with this session or token; nil: it was made with the key
}

// URL makes a new link.
func (l Link) URL(ring *key.Ring, now time.Time) (string, error) {
	now = now.UTC().Truncate(time.Second)
	c := claim{
		ID: rand.Text(), Name: cmp.Or(l.Name, KeyHolder), ByKey: l.Name == "", Classic: l.Classic, First: l.First, Maker: l.maker,
		Issued: now, Expires: now.Add(min(l.Life, MaxLinkLife)),
	}
	if err := events.ValidateCredential(events.CredentialOperator, c.Name); err != nil {
		return "", err
	}
	text, err := seal(ring, forLink, c)
	if err != nil {
		return "", fmt.Errorf("make a link: %w", err)
	}
	return linkAt(l.Page, text), nil
}

// loginCommand returns the command that prints another link for the same person.
func (c claim) loginCommand() string {
	if c.ByKey {
		return "dmonitor login"
	}
	return "dmonitor login " + c.Name
}

func linkAt(page, secret string) string {
	return strings.TrimRight(page, "/") + "/login?" + url.Values{"link": {secret}}.Encode()
}
