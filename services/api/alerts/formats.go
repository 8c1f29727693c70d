package alerts

import (
	"crypto/rand"
	"encoding/base64"
	"errors"
	"net/http"
	"path"
	"regexp"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
)

// format is how the requests of one vendor look, and its replies.
type format interface {
	key(r *http.Request, body []byte) (string, error)
	limit() int64 // of the body
	parse(r *http.Request, body []byte) (inbound.Message, *refusal.Error)
	unknownKey() refusal.Reason
	accepted(inbound.Message) (code int, _ reply)
	refused(why string) reply
}

// reply has the fields of all formats.
type reply struct {
	Status    string         `json:"status,omitempty"`
	Message   string         `json:"message,omitempty"`
	Errors    []string       `json:"errors,omitempty"`
	ID        string         `json:"id,omitempty"`
	DedupKey  string         `json:"dedup_key,omitempty"`
	Result    string         `json:"result,omitempty"`
	Data      *requestStatus `json:"data,omitempty"`
	Took      *float64       `json:"took,omitempty"`
	RequestID string         `json:"requestId,omitempty"`
}

// formatOf returns the format of a request; nil if it is not for a Door. People add slashes, or leave an empty variable for the key.
func formatOf(r *http.Request) format {
	clean := path.Clean("/"+r.URL.EscapedPath()) + "/"
	if key, ok := strings.CutPrefix(clean, inbound.WebhookPath); ok && (key != "" || r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/")) {
		return webhook{strings.TrimSuffix(key, "/")}
	}
	if strings.HasPrefix(clean, inbound.OpsgeniePath+"/") {
		return opsgenieRequest(r)
	}
	if strings.HasPrefix(clean, inbound.OpsgenieHeartbeatsPath+"/") {
		return heartbeat{}
	}
	if clean == inbound.PagerDutyPath+"/" {
		return &pagerDuty{}
	}
	return nil
}

// posted returns what a parser found in a request, which must have a body.
func posted(r *http.Request, m inbound.Message, err error) (inbound.Message, *refusal.Error) {
	switch {
	case errors.Is(err, inbound.ErrNoAction):
		return inbound.Message{}, refusal.New(refusal.NotFound, err.Error())
	case r.Method != http.MethodPost && r.Method != http.MethodPut:
		return inbound.Message{}, refusal.New(refusal.WrongMethod, "use POST")
	case err != nil:
		return inbound.Message{}, refusal.New(refusal.Malformed, err.Error())
	}
	return m, nil
}

type webhook struct{ inPath string }

func (w webhook) key(*http.Request, []byte) (string, error) { return w.inPath, nil }
func (webhook) limit() int64                                { return maxGroup }
func (webhook) unknownKey() refusal.Reason                  { return refusal.NotFound }
func (webhook) refused(why string) reply                    { return reply{Status: "error", Message: why} }

func (webhook) parse(r *http.Request, body []byte) (inbound.Message, *refusal.Error) {
	m, err := inbound.Webhook(body)
	return posted(r, m, err)
}

func (webhook) accepted(m inbound.Message) (int, reply) {
	return http.StatusOK, reply{Status: "success", ID: m.ID, Message: m.Lost + m.Hint()}
}

type pagerDuty struct{ routingKey string }

func (*pagerDuty) limit() int64               { return maxEvent }
func (*pagerDuty) unknownKey() refusal.Reason { return refusal.Malformed }

func (p *pagerDuty) key(_ *http.Request, body []byte) (_ string, err error) {
	if p.routingKey == "" && body != nil {
		p.routingKey, err = inbound.RoutingKey(body)
	}
	return p.routingKey, err
}

func (*pagerDuty) parse(r *http.Request, body []byte) (inbound.Message, *refusal.Error) {
	m, err := inbound.PagerDuty(body, rand.Text())
	return posted(r, m, err)
}

func (*pagerDuty) accepted(m inbound.Message) (int, reply) {
	return http.StatusAccepted, reply{Status: "success", Message: "Event processed", DedupKey: m.ID}
}

func (*pagerDuty) refused(why string) reply {
	return reply{Status: "invalid event", Message: why, Errors: []string{why}}
}

// opsgenie is a request to /v2/alerts, /v2/alerts/ALIAS/ACTION or /v2/alerts/requests/ID.
type opsgenie struct {
	first, second string
	isPoll        bool
}

// heartbeat is a request for one of Opsgenie's heartbeats. It gets errNoHeartbeats, whatever its key.
type heartbeat struct{ opsgenie }

var errNoHeartbeats = refusal.New(refusal.NotFound,
	"dmonitor doesn't have Opsgenie's heartbeats, so nobody is notified when this job stops; "+
		"make a heartbeat check, and call the address that this prints: dmonitor add HOST JOB --expect SCHEDULE")

// beforeAlias matches the path of Opsgenie's alerts.
var beforeAlias = regexp.MustCompile(`^.*?/v2/+alerts/?`)

// opsgenieRequest reads the path. Opsgenie's own client doesn't escape the alias, so all before the last slash belongs to it.
func opsgenieRequest(r *http.Request) opsgenie {
	rest := strings.TrimRight(beforeAlias.ReplaceAllString(r.URL.Path, ""), "/")
	o := opsgenie{first: rest}
	if i := strings.LastIndex(rest, "/"); i > 0 {
		o.first, o.second = rest[:i], rest[i+1:]
	}
	o.isPoll = r.Method == http.MethodGet && strings.Trim(o.first, "/") == "requests"
	return o
}

// requestStatus says what has become of a request. Only an accepted request gets an id, and the id contains the alias, so any node knows.
type requestStatus struct {
	Success   bool   `json:"success"`
	IsSuccess bool   `json:"isSuccess"`
	Status    string `json:"status"`
	AlertID   string `json:"alertId"`
	Alias     string `json:"alias"`
}

func (opsgenie) limit() int64               { return maxEvent }
func (opsgenie) unknownKey() refusal.Reason { return refusal.Unidentified }
func (opsgenie) refused(why string) reply   { return reply{Message: why, Took: new(float64)} }

func (opsgenie) key(r *http.Request, _ []byte) (string, error) {
	_, key, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	return strings.TrimSpace(key), nil
}

func (o opsgenie) parse(r *http.Request, body []byte) (m inbound.Message, _ *refusal.Error) {
	var err error
	switch by := r.URL.Query().Get("identifierType"); {
	case o.isPoll:
		alias, err := base64.RawURLEncoding.DecodeString(o.second)
		if err != nil || len(alias) == 0 {
			return m, refusal.New(refusal.NotFound, "no request has this id")
		}
		return inbound.Message{ID: string(alias)}, nil
	case o.first == "":
		m, err = inbound.Opsgenie(body, rand.Text())
	case by != "" && by != "alias" && by != "id":
		err = errors.New("identifierType: want alias or id")
	default:
		m, err = inbound.OpsgenieAction(o.first, o.second, body)
	}
	return posted(r, m, err)
}

func (o opsgenie) accepted(m inbound.Message) (int, reply) {
	answer := reply{Took: new(float64), RequestID: base64.RawURLEncoding.EncodeToString([]byte(m.ID))}
	if o.isPoll {
		answer.Data = &requestStatus{Success: true, IsSuccess: true, Status: "Processed", AlertID: m.ID, Alias: m.ID}
		return http.StatusOK, answer
	}
	answer.Result = "Request will be processed"
	return http.StatusAccepted, answer
}
