package remarkcode

import (
	"fmt"
	"hash/crc32"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// commentSteps is the highest step of a comment.
const commentSteps = 1_000_000

// Comment returns a comment on an outage. If comments were counted, two people who write at the same moment would get the same id, and the
// log would drop one comment. With a checksum as the step, it drops only a form that was sent twice.
func Comment(c events.Check, outage, by, text string, now time.Time) events.Remark {
	sum := crc32.ChecksumIEEE(fmt.Appendln(nil, by, now.Truncate(time.Minute).Unix(), text))
	r := events.Remark{Outage: outage, Check: c, Kind: events.Commented, Step: 1 + int(sum%commentSteps), Time: now, By: by, Reason: text, Code: Plain}
	r.ID = events.RemarkID(r.Outage, r.Kind, r.Step)
	return r
}
