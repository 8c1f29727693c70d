package outbox

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// Suppose Ann acknowledges an outage while Bob's call is in the queue. His phone stays silent, but the notice is used up. If he becomes due
// again, everybody who is due gets one more reminder.

// afterSilentCall is how long that reminder waits: latestWord leaves out one that follows a notice within a minute.
const afterSilentCall = time.Minute + skew

// lacksCall reports whether the last call to one of some people has stayed silent, and no reminder has followed.
func (o *owing) lacksCall(x *story, people []person, st *quiet.Standing) bool {
	for _, p := range people {
		last := lastOf(o.line(p.to), func(r *row) bool {
			isAbout := r.story == x || st.Flapping && o.sameEpisode(r.story, x)
			return isAbout && r.role().opens() && r.final() // A queued call must not count: its remark is stored after it.
		})
		if last == nil || last.answer.Code != delivery.CodeNoCall {
			continue
		}
		due := last.at.Add(afterSilentCall)
		if o.now.Before(due) {
			o.next = moment.Sooner(o.next, due)
		} else if st.Word == nil || st.Word.Time.Before(due) {
			return true
		}
	}
	return false
}
