package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber/listfile"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func printSubscribers(w io.Writer, o *subscriber.Overview) {
	n := o.Counts
	fmt.Fprintf(w, "%s: %s, %d set aside, %d unconfirmed\n", o.Page, events.Count(n.Subscribed, "subscriber"), n.Aside, n.Unconfirmed)
	switch {
	case o.PerMinute == 0:
		fmt.Fprintln(w, "Nobody gets mail: the page was removed, or lacks `subscribe: mail`.")
	case n.Waiting == 0:
		fmt.Fprintln(w, "No mails are waiting.")
	case !o.Failure.Since.IsZero():
		fmt.Fprintf(w, "Still waiting: %s.\n", events.Count(n.Waiting, "mail"))
	default:
		fmt.Fprintf(w, "Still waiting: %s. That takes %s at %d a minute.\n",
			events.Count(n.Waiting, "mail"), subscriber.TakesAbout(n.Waiting, o.PerMinute), o.PerMinute)
	}
	if f := o.Failure; !f.Since.IsZero() {
		fmt.Fprintf(w, "The page's mail account has been failing since %s: %s\n", moment(f.Since), events.CleanText(f.Text, events.MaxReason))
		if f.Remedy != "" {
			fmt.Fprintln(w, "  "+f.Remedy)
		}
	}
	if len(o.Subscribers) > 0 {
		fmt.Fprintf(w, "To see all addresses: dmonitor subscribers %s --format csv\n", o.Page)
	}
	printSetAside(w, o.Subscribers)
}

func printSetAside(w io.Writer, all []subscriber.Listed) {
	var rows [][]string
	for _, one := range all {
		if one.Standing == subscriber.StandsAside {
			rows = append(rows, []string{string(one.Address), moment(one.Since), strings.Join(strings.Fields(one.Reason), " ")})
		}
	}
	if len(rows) > 0 {
		fmt.Fprintln(w)
		table(w, []string{"SET ASIDE", "SINCE", "REASON"}, rows)
	}
}

func printAddedSubscribers(w io.Writer, page string, added int, file listfile.File) {
	fmt.Fprintf(w, "Added %s to %s.\n", events.Count(added, "subscriber"), page)
	if known := len(file.Addresses) - added; known > 0 {
		fmt.Fprintf(w, "  skipped %d subscribed already\n", known)
	}
	for _, why := range listfile.Skips {
		if n := file.Skipped[why]; n > 0 {
			fmt.Fprintf(w, "  skipped %d %s\n", n, why)
		}
	}
	if len(file.Ignored) > 0 {
		fmt.Fprintf(w, "  ignored %s: %s\n", events.Count(len(file.Ignored), "column"), strings.Join(file.Ignored, ", "))
		fmt.Fprintln(w, "If an ignored column says that somebody wants no mail, delete that address with --remove.")
	}
}
