package setup

import (
	"errors"
	"net/url"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
)

// The client secret has a file of its own. While a mistake keeps the previous cluster.yaml in force, that still needs its password.
const clientSecretByName = "{{secret.smtp-oauth}}"

// wantedOAuth returns the flags for OAuth. Microsoft has only one scope for mail, so people needn't type it.
func wantedOAuth(o Options) (plan.OAuth, error) {
	want := o.OAuth
	if want == (plan.OAuth{}) {
		return want, nil
	}
	if want.TokenURL == "" || want.ClientID == "" || o.SMTP == "" {
		return want, errors.New("OAuth needs --smtp, --smtp-token-url and --smtp-client-id")
	}
	if u, err := url.Parse(want.TokenURL); err == nil && want.Scope == "" && strings.EqualFold(u.Hostname(), "login.microsoftonline.com") {
		want.Scope = "https://outlook.office365.com/.default"
	}
	return want, nil
}

// oauthLines returns smtp_oauth with its keys.
func oauthLines(o plan.OAuth) string {
	lines := []string{"smtp_oauth:\n"}
	for _, line := range [][2]string{{"token_url", o.TokenURL}, {"client_id", o.ClientID}, {"client_secret", clientSecretByName}, {"scope", o.Scope}} {
		if line[1] != "" {
			lines = append(lines, "  "+line[0]+": "+strconv.Quote(line[1])+"\n")
		}
	}
	return strings.Join(lines, "")
}

// withOAuth puts lines in the place of smtp_oauth and the keys below it, or at the end. No lines remove it.
func withOAuth(text, lines string) string {
	var out strings.Builder
	below := false
	for _, line := range split(text) {
		content := strings.TrimSpace(line)
		switch {
		case content == "" || strings.HasPrefix(line, "#"): // It may stand between two of the keys.
		case below && (strings.HasPrefix(line, " ") || content == "}"):
			continue
		default:
			below = strings.HasPrefix(line, "smtp_oauth:")
		}
		out.WriteString(line)
	}
	return withLine(out.String(), "smtp_oauth:", lines)
}

// mailSecret returns the name of the file in secrets.d that gets the password, or the client secret.
func mailSecret(want plan.Mail) string {
	if want.ByToken() {
		return "smtp-oauth"
	}
	return "smtp"
}
