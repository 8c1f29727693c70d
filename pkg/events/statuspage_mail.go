package events

// PageMail is the account through which a status page sends mail to its subscribers.
type PageMail struct {
	SMTPURL   string     `json:"smtp_url"`                  // without a password; it may name secrets
	Password  string     `json:"password_secret,omitempty"` // the name of the secret that has the password
	OAuth     *MailOAuth `json:"smtp_oauth,omitempty"`      // instead of Password
	From      string     `json:"mail_from"`
	PerMinute int        `json:"mails_per_minute"`
}
