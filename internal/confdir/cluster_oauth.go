package confdir

import (
	"slices"
	"strings"
	"unicode"

	"github.com/goccy/go-yaml/ast"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const oauthKey = "smtp_oauth"

var oauthKeys = []string{"token_url", "client_id", "client_secret", "scope"}

// oauthLogin is smtp_oauth as the file has it.
type oauthLogin struct {
	events.MailOAuth // without Secret
	line             int
	secret           scalar   // client_secret
	names            []string // the secrets that the other keys name, sorted
}

// oauth reads smtp_oauth. It returns nil if the file doesn't have the key, or if its value has no keys. Remedies suggest a name for the secret.
func (l *lines) oauth(fields []field, suggested string) *oauthLogin {
	at := slices.IndexFunc(fields, func(f field) bool { return f.key == oauthKey })
	if at < 0 {
		return nil
	}
	o := &oauthLogin{line: fields[at].line}
	m, ok := fields[at].node.(*ast.MappingNode)
	if !ok {
		l.report(o.line, oauthKey+": want "+strings.Join(oauthKeys, ", ")+" below it", "write each as key: value, indented by two spaces")
		return nil
	}
	before := len(l.problems)
	for _, f := range l.mapping(m, oauthKeys) {
		text := strings.TrimSpace(l.word(f))
		switch f.key {
		case "client_secret":
			o.secret = scalar{text, f.line}
			continue
		case "token_url":
			o.TokenURL = text
		case "client_id":
			o.ClientID = text
		case "scope":
			o.Scope = text
		}
		o.names = l.named(o.names, f.key, f.line, text)
		if mistake := oauthMistake(f.key, text); mistake != "" {
			l.report(f.line, f.key+": "+mistake, "")
		}
	}
	if len(l.problems) == before { // Otherwise a key may only be misspelled.
		l.completeOAuth(o, suggested)
	}
	return o
}

// oauthMistake returns what is wrong with a value other than the secret.
func oauthMistake(key, text string) string {
	form := withoutNames(text)
	beginsWithSecret := strings.HasPrefix(text, "{{") // Only a node that has the secret can check it.
	switch {
	case text == "":
	case strings.Contains(form, "{{"):
		return "this placeholder doesn't work here; only {{secret.NAME}} does"
	case strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII }):
		return "has a character that is not ASCII; copy the value again"
	case key == "token_url" && !beginsWithSecret:
		if err := setting.ValidateTokenURL(form); err != nil {
			return err.Error()
		}
	}
	return ""
}

// completeOAuth reports the keys that are missing.
func (l *lines) completeOAuth(o *oauthLogin, suggested string) {
	for _, k := range []struct{ key, value, remedy string }{
		{"token_url", o.TokenURL, "at Microsoft it is https://login.microsoftonline.com/TENANT/oauth2/v2.0/token, with your tenant's id"},
		{"client_id", o.ClientID, "write the id of the application"},
		{"client_secret", o.secret.text, `add client_secret: "{{secret.` + suggested + `}}", and write the secret's value to ` + SecretFile(suggested)},
	} {
		if k.value == "" {
			l.report(o.line, oauthKey+": "+k.key+" is missing", k.remedy)
		}
	}
}

// oauthServer is mailServer for a file that has smtp_oauth.
func (l *lines) oauthServer(server, password scalar, o *oauthLogin) string {
	const example = "smtp://monitor%40example.com@smtp.office365.com:587"
	if password.text != "" {
		l.report(password.line, "smtp_password: "+oauthKey+" logs in without a password", "leave one out")
	}
	if server.text == "" {
		l.report(o.line, oauthKey+": there is no smtp_url", "write the mailbox and the server that it is for, such as smtp_url: "+example)
		return ""
	}
	if isOneSecret(server.text) {
		return server.text
	}
	u := l.serverURL(server)
	if u == nil {
		return ""
	}
	_, hasPassword := u.User.Password()
	switch {
	case hasPassword:
		l.report(server.line, "smtp_url: has a password, but "+oauthKey+" logs in without one", "leave one out")
		return ""
	case u.User.Username() == "" && !byName.MatchString(server.text):
		l.report(server.line, "smtp_url: names no mailbox for "+oauthKey, "write it before the server, as in "+example)
	case u.Query().Get("tls") == "off" && !isLoopback(u.Hostname()):
		l.report(server.line, "smtp_url: tls=off would send the token in the clear", "leave it out, or use smtps://")
	}
	return server.text
}
