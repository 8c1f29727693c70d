package main

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func (s senderView) key() string { return cmp.Or(s.Key, "("+s.NoKey+")") }

func (s senderView) recipients() string {
	if s.NoRecipients {
		return "none, on purpose"
	}
	return cmp.Or(strings.Join(s.Recipients, ", "), "as "+confdir.AlertDir+" says")
}

func (s senderView) wait() string {
	if s.For == "" {
		return "0: people are notified at once"
	}
	return s.For + ": a shorter alert notifies nobody"
}

func (s senderView) printProblems(w io.Writer) {
	for _, p := range s.Problems {
		fmt.Fprintf(w, "problem of %s: %s\n", s.Name, p)
	}
	if s.Unclear.Reason != "" {
		fmt.Fprintf(w, "last unclear request of %s: %s\n", s.Name, requestText(s.Unclear))
	}
	if s.Elsewhere.Reason != "" {
		fmt.Fprintf(w, "last request without effect of %s: %s\n", s.Name, requestText(s.Elsewhere))
	}
	if s.Ignored.Reason != "" {
		fmt.Fprintf(w, "last ignored fields of %s: %s\n", s.Name, requestText(s.Ignored))
	}
}

func requestText(r store.Request) string {
	if r.Time.IsZero() {
		return "none"
	}
	text := fmt.Sprintf("%s from %s at %s", moment(r.Time), r.From, r.Node)
	return events.CleanText(strings.TrimSuffix(text+": "+r.Reason, ": "), events.MaxAlertDescription)
}

func (v *inboundView) printUnknownKey(w io.Writer) {
	if v.UnknownKey.Reason != "" {
		fmt.Fprintln(w, "last request without a known key: "+requestText(v.UnknownKey))
	}
}

func (v *inboundView) printOne(w io.Writer, s senderView) {
	columns(w, [][]string{
		{"file", confdir.InboundDir + "/" + s.Name + " on " + s.Source},
		{"key", s.key()},
		{"recipients", s.recipients()},
		{"for", s.wait()},
		{"expire", cmp.Or(s.Expire, confdir.Duration(inbound.DefaultExpire)+" for Alertmanager and Grafana, never for others")},
		{"last report", requestText(s.Accepted)},
		{"last refused", requestText(s.Refused)},
	})
	s.printProblems(w)
	v.printUnknownKey(w)
	s.printRules(w)
	key := cmp.Or(s.Key, "KEY")
	each := func(form, path string) {
		for _, address := range v.Addresses {
			fmt.Fprintf(w, form, address+path)
		}
	}
	fmt.Fprintf(w, "\nAlertmanager, below receivers:\n  - name: dmonitor\n    webhook_configs:\n")
	each("      - url: %s\n", inbound.WebhookPath+key)
	fmt.Fprintln(w, "\nGrafana, one Webhook in a contact point for each URL:")
	each("  %s\n", inbound.WebhookPath+key)
	fmt.Fprintln(w, "\nIn place of PagerDuty (Events API v2), with the key as routing key:")
	each("  %s\n", inbound.PagerDutyPath)
	fmt.Fprintln(w, "\nIn place of Opsgenie, as in Zabbix, with the key as API key:")
	each("  %s\n", inbound.OpsgeniePath)
	fmt.Fprintf(w, "\nA script; end the alert with \"status\":\"resolved\":\n  curl -fsS -m 10 --retry 5 %s%s%s \\\n    -d '%s'\n", v.Addresses[0], inbound.WebhookPath, key,
		`{"id":"test","host":"www.example.com","title":"A test","status":"firing"}`)
	if v.note != "" {
		fmt.Fprintln(w, "\nnote: "+v.note)
	}
}
