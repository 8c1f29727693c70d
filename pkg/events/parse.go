package events

import (
	"bytes"
	"math"
	"strconv"
	"time"
)

// scanner reads JSON in the form in which Encode writes it: all keys in their order, no blanks, and no escapes. After the first surprise it
// isn't ok any more, and returns nothing useful.
type scanner struct {
	rest []byte
	ok   bool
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

// quoted returns the bytes of a string.
func (s *scanner) quoted(key string) []byte {
	s.skip(key)
	s.skip(`"`)
	for i, c := range s.rest {
		if c == '"' {
			text := s.rest[:i]
			s.rest = s.rest[i+1:]
			return text
		}
		if c < ' ' || c == '\\' {
			break
		}
	}
	s.ok = false
	return nil
}

func (s *scanner) text(key string) string { return string(s.quoted(key)) }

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
