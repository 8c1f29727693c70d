package validate

import (
	"cmp"
	"slices"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer"
)

const (
	sameAccount = " has the same user and password at the same server, so mail to subscribers could use up the quota of your notifications"
	sameServer  = "smtp_url: your notifications use the same server, so mail to subscribers may delay them, or use up their quota; " +
		"check that the page has a quota of its own, because a second login often shares one"
)

// sharing compares a page's account with those of the notifications. Nodes without the variable use the file, so both count.
func (j *pageMail) sharing(p *events.StatusPage) {
	const remedy = "give the page a mail account of its own"
	own := j.accountOfPage(p.Mail)
	inFile := j.accountOfCluster(j.cluster())
	onThisNode := smtp.Options{URL: cmp.Or(j.inEnv.URL, inFile.URL, mailer.DefaultSMTPURL)}
	switch {
	case smtp.SameAccount(own, inFile):
		j.refuse(p, "smtp_url", confdir.ClusterFile+sameAccount, remedy)
	case smtp.SameAccount(own, j.inEnv):
		j.refuse(p, "smtp_url", proc.Prefix+"SMTP_URL"+sameAccount, remedy)
	case smtp.SameServer(own, inFile), smtp.SameServer(own, onThisNode):
		j.note(p, sameServer)
	}
}

// pagesElsewhere compares the folder's cluster.yaml with the pages in other sources. A page whose account it takes would stop sending.
func (j *pageMail) pagesElsewhere() {
	if j.merged == nil || j.folder.Cluster == nil {
		return
	}
	inFile := j.accountOfCluster(j.folder.Cluster)
	for _, p := range j.merged.next.Pages {
		inFolder := slices.ContainsFunc(j.folder.Pages, func(own events.StatusPage) bool { return own.Name == p.Name })
		if inFolder || p.Mail == nil {
			continue
		}
		switch own := j.accountOfPage(p.Mail); {
		case smtp.SameAccount(own, inFile):
			j.problems = append(j.problems, confdir.Problem{
				File: confdir.ClusterFile, Key: "smtp_url", Message: "smtp_url: the status page " + p.Name + sameAccount,
				Remedy: "use another account here, or in " + fileOfPage(&p) + " of the source " + p.From,
			})
		case smtp.SameServer(own, inFile):
			j.note(&p, sameServer)
		}
	}
}

func accountIn(e *proc.Env) smtp.Options {
	return smtp.Options{URL: e.SMTPURL, PasswordFile: e.SMTPPassword}
}

func (j *pageMail) accountOfPage(m *events.PageMail) smtp.Options {
	return j.accountOfCluster(&events.Cluster{SMTPURL: m.SMTPURL, Password: m.Password, OAuth: m.OAuth})
}

// accountOfCluster returns an account for comparing, also in a checkout that lacks its secrets.
func (j *pageMail) accountOfCluster(c *events.Cluster) smtp.Options {
	account := smtp.Options{URL: j.filled(c.SMTPURL)}
	secret := c.Password
	if c.OAuth != nil {
		secret = c.OAuth.Secret
	}
	switch secret {
	case "":
	case events.ClusterSecret: // It stands in cluster.yaml itself.
		secrets := j.secrets
		secrets.Catalog = &events.Catalog{Cluster: c, Secrets: secrets.Catalog.Secrets}
		server, _ := secrets.MailServer() // checkMailServer reports its error.
		account.Password = server.Secret.Reveal()
	default:
		account.Password = j.filled("{{secret." + secret + "}}")
	}
	return account
}

// filled returns a setting for comparing. A secret that can't be read here is taken to be equal only to itself.
func (j *pageMail) filled(setting string) string {
	text, _ := confdir.FillSecrets(setting, func(name string) (events.SecretValue, error) { // The reader has refused bad names.
		value, err := j.secrets.Text("{{secret." + name + "}}")
		if err != nil {
			value = "secret." + name
		}
		return events.NewSecretValue(value), nil
	})
	return text
}
