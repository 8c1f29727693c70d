package bus

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
)

// Members are asked every few seconds, and their reports hardly ever change. So a question names the reports that its sender has, and a
// member whose report is among them sends only its sum and the time.

// headerHave has the sums of those reports, with blanks between them.
const headerHave = "Dmonitor-Have"

// A repeat stands for a report that the one who asks has.
type repeat struct {
	Same string    `json:"same"`
	Now  time.Time `json:"now"`
}

// sum identifies all of a report but its time.
func (r memberReport) sum() string {
	r.Now = time.Time{}
	data, _ := json.Marshal(r) // If it fails, so does the answer.
	sum := sha256.Sum256(data)
	return base64.RawURLEncoding.EncodeToString(sum[:12])
}

// answerWith replies with a report, or with its repeat.
func (m *member) answerWith(request *nats.Msg, r memberReport) {
	r.Sum = r.sum()
	if slices.Contains(strings.Fields(request.Header.Get(headerHave)), r.Sum) {
		m.answer(request, repeat{r.Sum, r.Now})
		return
	}
	m.answer(request, r)
}

// heardReports are reports as they were sent, by their sums.
type heardReports map[string][]byte

// read returns the report in an answer, and its whole text.
func (have heardReports) read(answer []byte) (r memberReport, text []byte, ok bool) {
	var again repeat
	if json.Unmarshal(answer, &again) != nil {
		return r, nil, false
	}
	text = answer
	if again.Same != "" {
		text = have[again.Same]
	}
	ok = json.Unmarshal(text, &r) == nil && r.Name != ""
	r.Now = again.Now
	return r, text, ok
}
