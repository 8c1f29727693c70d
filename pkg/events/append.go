package events

import (
	"bytes"
	"encoding/json"
	"math"
	"net/netip"
	"strconv"
	"time"
	"unicode/utf8"
)

// Jobs and results are sent for each check run, so they write their JSON without reflection. The bytes are exactly those of
// encoding/json. Every other message is rare and uses encoding/json itself.

// usualSize is the capacity with which a message begins: more than jobs and results usually need.
const usualSize = 640

// jsonAppender is a message that writes its own JSON. It has been tidied and validated.
type jsonAppender interface {
	appendJSON(b []byte) []byte
}

func (j *Job) appendJSON(b []byte) []byte {
	b = appendInt(b, `{"v":`, j.V)
	b = appendString(b, `,"id":`, j.ID)
	b = appendString(b, `,"node":`, j.Node)
	b = appendCheck(b, j.Check)
	b = appendString(b, `,"plugin":`, j.Plugin)
	for i, arg := range j.Args {
		b = appendString(b, listMark(i, `,"args":[`), arg)
	}
	if len(j.Args) > 0 {
		b = append(b, ']')
	}
	b = appendMillis(b, `,"timeout_ms":`, j.Timeout)
	if j.Retries != nil {
		b = appendInt(b, `,"retries":`, *j.Retries)
	}
	b = appendMillis(b, `,"interval_ms":`, j.Interval)
	b = appendTime(b, `,"due":`, j.Due)
	return append(appendNonEmpty(b, `,"owner":`, j.Owner), '}')
}

func (r *Result) appendJSON(b []byte) []byte {
	b = appendInt(b, `{"v":`, r.V)
	b = appendString(b, `,"id":`, r.ID)
	b = appendNonEmpty(b, `,"confirms":`, r.Confirms)
	b = appendString(b, `,"node":`, r.Node)
	b = appendString(b, `,"site":`, r.Site)
	b = appendCheck(b, r.Check)
	b = appendString(b, `,"status":`, string(r.Status))
	b = appendString(b, `,"output":`, r.Output)
	b = appendNonEmpty(b, `,"detail":`, r.Detail)
	for i := range r.Perf {
		b = r.Perf[i].appendJSON(append(b, listMark(i, `,"perf":[`)...))
	}
	if len(r.Perf) > 0 {
		b = append(b, ']')
	}
	if !r.Due.IsZero() {
		b = appendTime(b, `,"due":`, r.Due)
	}
	b = appendTime(b, `,"started":`, r.Started)
	b = appendMillis(b, `,"elapsed_ms":`, r.Elapsed)
	if r.Response != 0 {
		b = appendMillis(b, `,"response_ms":`, r.Response)
	}
	if r.Probe != nil {
		b = r.Probe.appendJSON(append(b, `,"probe":`...))
	}
	b = appendNonEmpty(b, `,"reply":`, r.Reply)
	if r.FailedTries != 0 {
		b = appendInt(b, `,"failed_tries":`, r.FailedTries)
	}
	return append(appendNonEmpty(b, `,"failed_output":`, r.FailedOutput), '}')
}

// appendJSON writes each field after a comma, and then makes the first comma a brace. A probe that has been tidied isn't empty.
func (p *Probe) appendJSON(b []byte) []byte {
	start := len(b)
	for i, took := range p.times() {
		if *took != 0 {
			b = appendMillis(append(b, ','), timeKeys[i], *took)
		}
	}
	if p.Address.IsValid() {
		b = appendAddress(b, `,"address":`, p.Address)
	}
	if p.Port != 0 {
		b = appendInt(b, `,"port":`, int(p.Port))
	}
	b = appendNonEmpty(b, `,"transport":`, string(p.Transport))
	b = appendFailure(b, p.Failed, p.Fault)
	if !p.Expired.IsZero() {
		b = appendTime(b, `,"expired":`, p.Expired)
	}
	if p.Place != 0 {
		b = appendInt(b, `,"place":`, int(p.Place))
	}
	if p.Root {
		b = append(b, `,"root":true`...)
	}
	if p.Status != 0 {
		b = appendInt(b, `,"status":`, int(p.Status))
	}
	if p.Lost {
		b = append(b, `,"lost":true`...)
	}
	if p.Elsewhere {
		b = append(b, `,"elsewhere":true`...)
	}
	b = appendNonEmpty(b, `,"host":`, p.Host)
	for i, a := range p.Others {
		b = appendAddress(append(b, listMark(i, `,"others":[`)...), `{"address":`, a.Address)
		b = append(appendFailure(b, a.Failed, a.Fault), '}')
	}
	if len(p.Others) > 0 {
		b = append(b, ']')
	}
	for i, a := range p.Named {
		b = appendAddress(b, listMark(i, `,"named":[`), a)
	}
	if len(p.Named) > 0 {
		b = append(b, ']')
	}
	b = append(b, '}')
	b[start] = '{'
	return b
}

func appendAddress(b []byte, key string, a netip.Addr) []byte {
	return append(a.AppendTo(append(append(b, key...), '"')), '"')
}

func appendFailure(b []byte, p Phase, f Fault) []byte {
	return appendNonEmpty(appendNonEmpty(b, `,"failed":`, string(p)), `,"fault":`, string(f))
}

func (p *Perf) appendJSON(b []byte) []byte {
	b = appendString(b, `{"label":`, p.Label)
	b = appendNumber(b, `,"value":`, p.Value)
	b = appendNonEmpty(b, `,"unit":`, p.Unit)
	b = appendNonEmpty(b, `,"warn":`, p.Warn)
	b = appendNonEmpty(b, `,"crit":`, p.Crit)
	if p.Min != nil {
		b = appendNumber(b, `,"min":`, *p.Min)
	}
	if p.Max != nil {
		b = appendNumber(b, `,"max":`, *p.Max)
	}
	return append(b, '}')
}

// listMark returns what comes before an entry of a list.
func listMark(i int, begin string) string {
	if i == 0 {
		return begin
	}
	return ","
}

func appendCheck(b []byte, c Check) []byte {
	return appendString(appendString(b, `,"host":`, c.Host), `,"test":`, c.Test)
}

func appendInt(b []byte, key string, n int) []byte {
	return strconv.AppendInt(append(b, key...), int64(n), 10)
}

func appendTime(b []byte, key string, t time.Time) []byte {
	b = append(append(b, key...), '"')
	return append(t.AppendFormat(b, time.RFC3339Nano), '"')
}

func appendMillis(b []byte, key string, d Millis) []byte {
	return appendNumber(b, key, float64(time.Duration(d).Round(time.Microsecond).Microseconds())/1000)
}

func appendNumber(b []byte, key string, f float64) []byte {
	b = append(b, key...)
	if abs := math.Abs(f); abs != 0 && (abs < 1e-6 || abs >= 1e21) { // encoding/json writes an exponent
		text, _ := json.Marshal(f) // it is finite
		return append(b, text...)
	}
	return strconv.AppendFloat(b, f, 'f', -1, 64)
}

func appendNonEmpty(b []byte, key, s string) []byte {
	if s == "" {
		return b
	}
	return appendString(b, key, s)
}

func appendString(b []byte, key, s string) []byte {
	b = append(b, key...)
	if !isPlain(s) {
		return appendEscaped(b, s)
	}
	b = append(b, '"')
	b = append(b, s...)
	return append(b, '"')
}

// isPlain reports whether s is the same in JSON, apart from the quotes.
func isPlain[T string | []byte](s T) bool {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c >= utf8.RuneSelf || c == '"' || c == '\\' {
			return false
		}
	}
	return true
}

// appendEscaped writes the quotes and line ends of plugins itself, and leaves everything else to encoding/json.
func appendEscaped(b []byte, s string) []byte {
	start := len(b)
	b = append(b, '"')
	for i := range len(s) {
		switch c := s[i]; {
		case c == '"' || c == '\\':
			b = append(b, '\\', c)
		case c == '\n':
			b = append(b, '\\', 'n')
		case c < ' ' || c >= utf8.RuneSelf:
			return appendByEncoder(b[:start], s)
		default:
			b = append(b, c)
		}
	}
	return append(b, '"')
}

func appendByEncoder(b []byte, s string) []byte {
	buf := bytes.NewBuffer(b)
	enc := json.NewEncoder(buf)
	enc.SetEscapeHTML(false)
	_ = enc.Encode(s) // a string can't fail
	return bytes.TrimSuffix(buf.Bytes(), []byte("\n"))
}
