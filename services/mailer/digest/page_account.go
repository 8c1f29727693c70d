package digest

import (
	"cmp"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
)

// PageAccount returns the warning that the mail account of a status page fails; none if it works, or has only just begun to fail.
func PageAccount(page string, f subscriber.Failure, now time.Time) []Finding {
	if f.Since.IsZero() || f.NewsAt().After(now) {
		return nil
	}
	text := "the status page " + page + " can't send mail to its subscribers: " + f.Text
	return []Finding{Own("subscribers "+page, text, cmp.Or(f.Remedy, "See dmonitor status"), f.Since, f.NewsAt())}
}
