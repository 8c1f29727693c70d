package events

import "cmp"

// MailOAuth is smtp_oauth: how a node gets the tokens with which it logs in to the mail server. TokenURL, ClientID and Scope may name secrets.
type MailOAuth struct {
	TokenURL string `json:"token_url"`
	ClientID string `json:"client_id"`
	Scope    string `json:"scope,omitempty"`

	// Secret is the name of the secret that has client_secret; see ClusterSecret. Unlike Cluster.Password, it never goes to the mail server.
	Secret string `json:"secret"`
}

func (o *MailOAuth) validate() error {
	if o == nil {
		return nil
	}
	return cmp.Or(validateText("token_url", o.TokenURL, maxGlob), validateText("client_id", o.ClientID, maxGlob),
		validateText("scope", o.Scope, maxGlob), ValidateSecret(o.Secret))
}
