package events

import (
	"bytes"
	"math"
	"net/netip"
	"strconv"
	"time"
)

// jsonParser is a message that reads its own JSON, in the form in which Encode writes it: all keys in their order, no blanks, and
// hardly any escapes. It returns false for anything else, and then encoding/json reads the message from the start. So other programs may
// write their JSON as they like.
type jsonParser interface {
	parseJSON(data []byte) bool
}

func (j *Job) parseJSON(data []byte) bool {
	s := scanner{rest: data, ok: true}
	j.V = s.integer(`{"v":`)
	j.ID = s.text(`,"id":`)
	j.Node = s.text(`,"node":`)
	j.Check = s.check()
	j.Plugin = s.shared(`,"plugin":`, j.Test)
	if s.has(`,"args":[`) {
		for more := true; more; more = s.has(`,`) {
			j.Args = append(j.Args, s.text(``))
		}
		s.skip(`]`)
	}
	j.Timeout = s.millis(`,"timeout_ms":`)
	if s.has(`,"retries":`) {
		j.Retries = new(s.integer(``))
	}
	j.Interval = s.millis(`,"interval_ms":`)
	j.Due = s.time(`,"due":`)
	if s.has(`,"owner":`) {
		j.Owner = s.text(``)
	}
	j.Hurried = s.has(`,"hurried":true`)
	return s.end()
}

func (r *Result) parseJSON(data []byte) bool {
	s := scanner{rest: data, ok: true}
	r.V = s.integer(`{"v":`)
	r.ID = s.text(`,"id":`)
	if s.has(`,"confirms":`) {
		r.Confirms = s.text(``)
	}
	r.Node = s.text(`,"node":`)
	r.Site = s.shared(`,"site":`, r.Node)
	r.Check = s.check()
	r.Status = s.status()
	r.Output = s.shared(`,"output":`, "OK")
	if s.has(`,"detail":`) {
		r.Detail = s.text(``)
	}
	if s.has(`,"perf":[`) {
		for more := true; more; more = s.has(`,`) {
			r.Perf = append(r.Perf, s.perf())
		}
		s.skip(`]`)
	}
	if s.has(`,"due":`) {
		r.Due = s.time(``)
	}
	r.Started = s.time(`,"started":`)
	r.Elapsed = s.millis(`,"elapsed_ms":`)
	if s.has(`,"response_ms":`) {
		r.Response = s.millis(``)
	}
	if s.has(`,"probe":`) {
		r.Probe = new(s.probe())
	}
	if s.has(`,"reply":`) {
		r.Reply = s.text(``)
	}
	if s.has(`,"failed_tries":`) {
		r.FailedTries = s.integer(``)
	}
	if s.has(`,"failed_output":`) {
		r.FailedOutput = s.text(``)
	}
	r.AwaitsBeat = s.has(`,"awaits_beat":true`)
	return s.end()
}

// probe returns a probe within its limits.
func (s *scanner) probe() (p Probe) {
	mark := byte('{')
	next := func(key string) bool { // Any field may be the first.
		if len(s.rest) <= len(key) || s.rest[0] != mark || string(s.rest[1:1+len(key)]) != key {
			return false
		}
		s.rest, mark = s.rest[1+len(key):], ','
		return true
	}
	for i, took := range p.times() {
		if next(timeKeys[i]) {
			*took = s.millis(``)
		}
	}
	if next(`"address":`) {
		p.Address = s.address(``)
	}
	if next(`"port":`) {
		p.Port = uint16(s.unsigned(16))
	}
	if next(`"transport":`) {
		p.Transport = Transport(s.shared(``, string(TransportICMP)))
	}
	if next(`"failed":`) {
		p.Failed = Phase(s.text(``))
	}
	if next(`"fault":`) {
		p.Fault = Fault(s.text(``))
	}
	if next(`"expired":`) {
		p.Expired = s.time(``)
	}
	if next(`"place":`) {
		p.Place = uint8(s.unsigned(8))
	}
	p.Root = next(`"root":true`)
	if next(`"status":`) {
		p.Status = uint16(s.unsigned(16))
	}
	p.Lost = next(`"lost":true`)
	p.Elsewhere = next(`"elsewhere":true`)
	if next(`"host":`) {
		p.Host = s.text(``)
	}
	if next(`"others":[`) {
		for more := true; more; more = s.has(`,`) {
			p.Others = append(p.Others, s.attempt())
		}
		s.skip(`]`)
	}
	if next(`"named":[`) {
		for more := true; more; more = s.has(`,`) {
			p.Named = append(p.Named, s.address(``))
		}
		s.skip(`]`)
	}
	s.ok = s.ok && mark == ','
	s.skip(`}`)
	return p.limited()
}

// unsigned returns a number that fits into so many bits.
func (s *scanner) unsigned(bits int) uint64 {
	n, err := strconv.ParseUint(string(s.digits(``)), 10, bits)
	s.ok = s.ok && err == nil
	return n
}

func (s *scanner) attempt() (a Attempt) {
	a.Address = s.address(`{"address":`)
	if s.has(`,"failed":`) {
		a.Failed = Phase(s.text(``))
	}
	if s.has(`,"fault":`) {
		a.Fault = Fault(s.text(``))
	}
	s.skip(`}`)
	return a
}

func (s *scanner) address(key string) netip.Addr {
	a, err := netip.ParseAddr(s.text(key))
	s.ok = s.ok && err == nil
	return a
}

// scanner reads JSON from its start. After the first surprise it isn't ok any more, and returns nothing useful.
type scanner struct {
	rest  []byte
	ok    bool
	plain []byte // the latest string that had escapes
}

func (s *scanner) end() bool {
	s.skip(`}`)
	return s.ok && len(s.rest) == 0
}

// has reports whether key comes next, and skips it.
func (s *scanner) has(key string) bool {
	if len(s.rest) < len(key) || string(s.rest[:len(key)]) != key {
		return false
	}
	s.rest = s.rest[len(key):]
	return true
}

func (s *scanner) skip(key string) { s.ok = s.ok && s.has(key) }

// quoted returns the bytes of a string. They are valid until the next call.
func (s *scanner) quoted(key string) []byte {
	s.skip(key)
	s.skip(`"`)
	if !s.ok {
		return nil
	}
	for i, c := range s.rest {
		if c == '"' {
			text := s.rest[:i]
			s.rest = s.rest[i+1:]
			return text
		}
		if c < ' ' || c == '\\' {
			return s.unescape(i)
		}
	}
	s.ok = false
	return nil
}

// unescape returns the bytes of a string whose first escape is at i. Plugins write quotes, and details have several lines. Any other
// escape is a surprise.
func (s *scanner) unescape(i int) []byte {
	s.plain = append(s.plain[:0], s.rest[:i]...)
	for ; i < len(s.rest) && s.rest[i] >= ' '; i++ {
		c := s.rest[i]
		if c == '"' {
			s.rest = s.rest[i+1:]
			return s.plain
		}
		if c == '\\' && i+1 < len(s.rest) {
			i++
			switch c = s.rest[i]; c {
			case '"', '\\':
			case 'n':
				c = '\n'
			default:
				s.ok = false
				return nil
			}
		}
		s.plain = append(s.plain, c)
	}
	s.ok = false
	return nil
}

func (s *scanner) text(key string) string { return string(s.quoted(key)) }

// shared is text that often is the same as another string, whose memory it uses then.
func (s *scanner) shared(key, other string) string {
	if text := s.quoted(key); string(text) != other {
		return string(text)
	}
	return other
}

func (s *scanner) check() Check {
	host := s.text(`,"host":`)
	return Check{Host: host, Test: s.text(`,"test":`)}
}

func (s *scanner) status() Status {
	text := s.quoted(`,"status":`)
	for _, known := range Statuses {
		if string(text) == string(known) {
			return known
		}
	}
	return Status(text)
}

func (s *scanner) perf() (p Perf) {
	p.Label = s.text(`{"label":`)
	p.Value = s.number(`,"value":`)
	for _, one := range []struct {
		key string
		to  *string
	}{{`,"unit":`, &p.Unit}, {`,"warn":`, &p.Warn}, {`,"crit":`, &p.Crit}} {
		if s.has(one.key) {
			*one.to = s.text(``)
		}
	}
	if s.has(`,"min":`) {
		p.Min = new(s.number(``))
	}
	if s.has(`,"max":`) {
		p.Max = new(s.number(``))
	}
	s.skip(`}`)
	return p
}

// digits returns a number such as 10 or -0.25. JSON allows no other zeros at the start; one with an exponent is a surprise.
func (s *scanner) digits(key string) []byte {
	s.skip(key)
	end, points := 0, 0
	for ; end < len(s.rest); end++ {
		if c := s.rest[end]; c == '.' {
			points++
		} else if (c < '0' || c > '9') && (c != '-' || end > 0) {
			break
		}
	}
	text := s.rest[:end]
	whole, fraction, _ := bytes.Cut(bytes.TrimPrefix(text, []byte("-")), []byte("."))
	if !s.ok || len(whole) == 0 || len(whole) > 1 && whole[0] == '0' || points > 1 || points == 1 && len(fraction) == 0 {
		s.ok = false
		return nil
	}
	s.rest = s.rest[end:]
	return text
}

func (s *scanner) integer(key string) int {
	n, err := strconv.Atoi(string(s.digits(key)))
	s.ok = s.ok && err == nil
	return n
}

func (s *scanner) number(key string) float64 {
	f, err := strconv.ParseFloat(string(s.digits(key)), 64)
	s.ok = s.ok && err == nil
	return f
}

func (s *scanner) millis(key string) Millis {
	ms := s.number(key)
	s.ok = s.ok && math.Abs(ms) <= float64(time.Duration(maxMillis).Milliseconds())
	return Millis(time.Duration(math.Round(ms*1000)) * time.Microsecond)
}

func (s *scanner) time(key string) (t time.Time) {
	text := s.quoted(key)
	s.ok = s.ok && t.UnmarshalText(text) == nil
	return t
}
