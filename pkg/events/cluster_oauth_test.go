package events_test

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// sampleOAuth logs in to the mail server with OAuth.
func sampleOAuth() *events.Contribution {
	edited := at(-24 * time.Hour)
	return &events.Contribution{
		Node: "tokyo-1", Time: at(-time.Hour),
		Recipients: []events.Recipient{{Address: "call/ann", Edited: edited}},
		Cluster: &events.Cluster{
			SMTPURL: "smtp://monitor%40example.com@smtp.office365.com:587", Secrets: []string{"smtp-oauth"}, Edited: edited,
			OAuth: &events.MailOAuth{
				TokenURL: "https://login.microsoftonline.com/example.com/oauth2/v2.0/token", ClientID: "6f1d0c5e-9a7b-42d3-b8e0-a4c7d2f95e13",
				Scope: "https://outlook.office365.com/.default", Secret: "smtp-oauth",
			},
		},
	}
}
