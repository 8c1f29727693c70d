package confdir

import (
	"fmt"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// byName finds {{secret.NAME}}, also if it is misspelled, so that it is reported instead of being sent. Other braces are text: a program
// may have templates of its own.
var byName = regexp.MustCompile(`(?i)\{\{\s*(secrets?\b[^{}]*?)\s*\}\}`)

// loginInURL matches the start of an address up to the end of its login.
var loginInURL = regexp.MustCompile(`^[a-z]+://[^/?#]*@`)

// nameIn returns the name in one match of byName, and whether a file may name that secret.
func nameIn(placeholder string) (name string, err *Problem) {
	name, ok := strings.CutPrefix(byName.FindStringSubmatch(placeholder)[1], "secret.")
	switch {
	case !ok || events.ValidateSecret(name) != nil: // It may be the secret itself, so it isn't quoted.
		return "", &Problem{
			Message: "want {{secret.NAME}}", Remedy: "NAME is a file in " + SecretsDir + ", with lower-case letters, digits and . - _",
		}
	case name == events.BeatSecret || reservedSecret(name):
		return "", &Problem{Message: "the secret " + name + " is reserved", Remedy: "give your secret another name"}
	}
	return name, nil
}

// FillSecrets replaces each {{secret.NAME}} in a value of alert.d, login.yaml or cluster.yaml. In the login of an address, special
// characters of the secret are percent-encoded. Placeholders inside of a secret are text.
func FillSecrets(text string, secret func(name string) (events.SecretValue, error)) (string, error) {
	var b strings.Builder
	done, login := 0, len(loginInURL.FindString(text))
	for _, at := range byName.FindAllStringIndex(text, -1) {
		name, p := nameIn(text[at[0]:at[1]])
		if p != nil {
			return "", fmt.Errorf("%s; %s", p.Message, p.Remedy)
		}
		value, err := secret(name)
		if err != nil {
			return "", err
		}
		plain := value.Reveal()
		if at[0] < login { // A colon stays, because one secret may have user and password.
			plain = strings.NewReplacer("%3A", ":", "+", "%20").Replace(url.QueryEscape(plain))
		}
		b.WriteString(text[done:at[0]] + plain)
		done = at[1]
	}
	return b.String() + text[done:], nil
}

// named adds the secrets that a value names to a sorted list, and reports those that it can't name.
func (l *lines) named(names []string, key string, line int, text string) []string {
	for _, placeholder := range byName.FindAllString(text, -1) {
		name, p := nameIn(placeholder)
		if p != nil {
			l.report(line, key+": "+p.Message, p.Remedy)
		} else if at, known := slices.BinarySearch(names, name); !known {
			names = slices.Insert(names, at, name)
		}
	}
	return names
}

// withoutNames returns a value with a digit in place of each secret, for checks of its form.
func withoutNames(text string) string { return byName.ReplaceAllString(text, "1") }

// secretKey matches the settings of channels that are secret by their name.
var secretKey = regexp.MustCompile(`token|secret|pass|auth|header|credential|(^|[-_]|api)key`)

// inTheClear returns the line of a value that is surely secret and stands in the file itself; 0 if there is none. Beside a secret by name,
// a chat, a topic or the address of a server doesn't count.
func inTheClear(f field) int {
	if f.key == "url" && len(f.vals) == 1 {
		login := loginInURL.FindString(strings.TrimSpace(f.vals[0].text))
		if _, password, _ := strings.Cut(login, "://"); strings.Contains(password, ":") {
			if _, password, _ = strings.Cut(password, ":"); !byName.MatchString(password) {
				return f.line
			}
		}
	}
	for _, e := range f.entries {
		isSecret := secretKey.MatchString(e.key) || strings.HasPrefix(e.value.text, "xapp-") // Slack's setting answers is a token.
		if isSecret && !byName.MatchString(e.value.text) {
			return e.line
		}
	}
	return 0
}

// secretsByName reports the secrets that channels, status pages, login.yaml and cluster.yaml name and that no source has.
func (f *flaws) secretsByName() {
	for _, r := range f.catalog.Recipients {
		f.secrets(recipientFile(r.Address), r.Secrets, "notifications to "+r.Address+" may fail")
	}
	for _, p := range f.catalog.Pages {
		if p.Mail != nil {
			f.secrets(path.Join(StatusDir, p.Name, PageFile), p.Mail.Secrets, "the subscribers of "+p.Name+" get no mail")
		}
	}
	if p := f.catalog.Logins.Provider; p != nil {
		f.secrets(LoginFile, p.Secrets, "nobody can log in by single sign-on")
	}
	if c := f.catalog.Cluster; c != nil {
		f.secrets(ClusterFile, c.Secrets, "no mail can be sent through its server")
		f.secrets(ClusterFile, c.HeartbeatNames, "no outgoing heartbeat is sent")
	}
}
