package token

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"

	"golang.org/x/oauth2"
)

// Failure is why there is no token.
type Failure struct {
	Temporary bool   // it may pass by itself
	Text      string // what happened, without secrets; it may be long
	Remedy    string
}

const (
	inFile      = " in cluster.yaml"
	unreachable = "Let this node connect to the server in token_url, perhaps through HTTPS_PROXY, or correct token_url" + inFile
	wrongURL    = "Correct token_url" + inFile
	wrongTenant = "Write the Directory (tenant) ID from the application's overview in Microsoft Entra into token_url" + inFile
	wrongScope  = "Write scope: https://outlook.office365.com/.default below smtp_oauth" + inFile
)

// microsoftRemedies are for the numbers that follow AADSTS in the refusals of Microsoft Entra.
var microsoftRemedies = map[string]string{
	"7000222": "The client secret has expired. Create a new one in Microsoft Entra, under the application's Certificates & secrets, " +
		"and write its Value to the secret in client_secret",
	"7000215": "Microsoft doesn't know this client secret. Write the secret's Value, not its Secret ID, to the secret in client_secret. " +
		"If you no longer have the value, create a new secret",
	"700016":  "The tenant has no such application. Copy client_id and the tenant's id in token_url from the application's overview in Microsoft Entra",
	"7000112": "The application is disabled. Enable it in Microsoft Entra, under Enterprise applications",
	"7000229": "The tenant has no service principal for the application. Grant admin consent under its API permissions in Microsoft Entra",
	"53003":   "A Conditional Access policy blocks the application. Allow it from the addresses of all nodes",
	"90002":   wrongTenant, "900021": wrongTenant, "900023": wrongTenant, "50059": wrongTenant,
	"70011": wrongScope, "1002012": wrongScope, "500011": wrongScope, "900144": wrongScope,
}

// microsoftCode returns the number after AADSTS; empty if the text is not from Microsoft.
func microsoftCode(text string) string {
	_, rest, _ := strings.Cut(text, "AADSTS")
	return strings.TrimSuffix(rest, strings.TrimLeft(rest, "0123456789"))
}

// failure describes an error of package oauth2. That error is not quoted as a whole, because it has the address, and may have all of a reply.
func (c Client) failure(err error, previous string) *Failure {
	var f *Failure
	if reply, ok := errors.AsType[*oauth2.RetrieveError](err); ok {
		f = refusal(reply)
	} else {
		f = unanswered(err)
	}
	inForm := url.QueryEscape(c.Secret)
	inHeader := base64.StdEncoding.EncodeToString([]byte(url.QueryEscape(c.ID) + ":" + inForm))
	f.Text = Hide(f.Text, c.Secret, inForm, inHeader, previous)
	return f
}

// refusal describes a reply that has no token.
func refusal(reply *oauth2.RetrieveError) *Failure {
	status := reply.Response.StatusCode
	f := &Failure{Text: fmt.Sprintf("token_url replies HTTP %d", status)}
	description, _, _ := strings.Cut(reply.ErrorDescription, "Trace ID:") // The rest differs each time, and would look like another problem.
	for _, says := range []string{reply.ErrorCode, strings.Trim(description, ". \r\n")} {
		if says != "" {
			f.Text += ": " + says
		}
	}
	overloaded := status >= 500 || status == http.StatusTooManyRequests || status == http.StatusRequestTimeout
	switch remedy := microsoftRemedies[microsoftCode(description)]; {
	case overloaded, reply.ErrorCode == "temporarily_unavailable":
		f.Temporary = true
		f.Remedy = "The server in token_url has a problem, and dmonitor tries again. If that lasts, ask whoever runs it"
	case status/100 == 3:
		f.Remedy = "The client secret doesn't follow a redirect. Write the final address as token_url" + inFile
	case remedy != "":
		f.Remedy = remedy
	case reply.ErrorCode == "invalid_scope":
		f.Remedy = "Correct scope below smtp_oauth" + inFile
	case reply.ErrorCode == "" && status != http.StatusUnauthorized:
		f.Remedy = wrongURL
	default:
		f.Remedy = "Correct client_id or client_secret" + inFile + ", or allow this client the grant client_credentials"
	}
	return f
}

// unanswered describes why there was no reply, or none that can be read.
func unanswered(err error) *Failure {
	failed, noReply := errors.AsType[*url.Error](err)
	_, badCertificate := errors.AsType[*tls.CertificateVerificationError](err)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return &Failure{Temporary: true, Text: "token_url doesn't reply in time", Remedy: unreachable}
	case !noReply:
		return &Failure{Temporary: true, Text: "the reply of token_url has no token; is a proxy or a login page in between?", Remedy: wrongURL}
	case badCertificate:
		remedy := wrongURL + ", or this node's clock; for an authority of your own set SSL_CERT_FILE"
		return &Failure{Text: "token_url: " + failed.Err.Error(), Remedy: remedy}
	case errors.Is(err, errElsewhere), errors.Is(err, http.ErrSchemeMismatch):
		return &Failure{Text: "token_url: " + failed.Err.Error(), Remedy: wrongURL}
	}
	reason := failed.Err
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Source != nil { // Our own port differs each time.
		reason = op.Err
	}
	return &Failure{Temporary: true, Text: "token_url can't be reached: " + reason.Error(), Remedy: unreachable}
}
