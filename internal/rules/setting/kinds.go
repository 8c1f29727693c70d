package setting

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Kind reads and writes one field.
type Kind struct {
	Read  func(Value, *events.Definition)
	Words func(*events.Definition) []string // the value as a file has it; none: a file has no such line
	Plain func(*events.Definition) string   // the value in the audit, which stores fingerprints of it: so its form never changes
	List  bool                              // a file has the words in brackets
}

// Value is what follows a key in a file. Its methods report the mistakes in it.
type Value interface {
	One() (text string, ok bool)
	IsNot(what, remedy string)     // reports that the one value is wrong
	Report(message, remedy string) // reports a mistake in the value as a whole
	Duration(example string, low, high time.Duration, old events.Millis) events.Millis
	Names(most int, without string, valid func(string) error) []string
	Text() string
}

// Off is the value that switches something off.
const Off = "off"

// Duration formats a duration as people write it in a file: "1m" instead of "1m0s".
func Duration(d time.Duration) string {
	s := d.String()
	if strings.HasSuffix(s, "m0s") {
		s = strings.TrimSuffix(s, "0s")
	}
	if strings.HasSuffix(s, "h0m") {
		s = strings.TrimSuffix(s, "0m")
	}
	return s
}

// single is a kind with one value. A file writes the unit after it, and has no line for zero.
func single[T comparable](field func(*def) *T, format func(T) string, unit string, read func(v Value, old T) T) Kind {
	return Kind{
		Read:  func(v Value, d *def) { *field(d) = read(v, *field(d)) },
		Plain: func(d *def) string { return format(*field(d)) },
		Words: func(d *def) []string {
			if *field(d) == *new(T) {
				return nil
			}
			return []string{format(*field(d)) + unit}
		},
	}
}

func duration(field func(*def) *events.Millis, example string, low, high time.Duration) Kind {
	format := func(m events.Millis) string { return Duration(m.Duration()) }
	return single(field, format, "", func(v Value, old events.Millis) events.Millis { return v.Duration(example, low, high, old) })
}

// durationOrOff has zero for Off.
func durationOrOff(field func(*def) *events.Millis, example string, low, high time.Duration) Kind {
	on := duration(field, example, low, high)
	return Kind{
		Read: func(v Value, d *def) {
			if s, ok := v.One(); ok && strings.EqualFold(s, Off) {
				*field(d) = 0
				return
			}
			on.Read(v, d)
		},
		Plain: on.Plain,
		Words: func(d *def) []string {
			if *field(d) == 0 {
				return []string{Off}
			}
			return on.Words(d)
		},
	}
}

func count(field func(*def) *int, things string, most int) Kind {
	return single(field, strconv.Itoa, "", func(v Value, old int) int {
		s, ok := v.One()
		if n, err := strconv.Atoi(s); err == nil && n >= 1 && n <= most {
			return n
		} else if ok {
			v.IsNot("a number of "+things, "write 1 to "+strconv.Itoa(most))
		}
		return old
	})
}

// Auto is the value of DMONITOR_AGREE that means two sites, or one if only one known site may run a check.
const Auto = "auto"

// MostForAuto returns the number that a check with the default Auto is published with.
func MostForAuto(d *events.Definition) int {
	if d.Sites == 1 || len(d.Nodes) == 1 {
		return 1
	}
	return events.DefaultAgree
}

// agree is a count. The audit has Auto instead of its number, because a new site edits no file.
func agree() Kind {
	k := count(func(d *def) *int { return &d.Agree }, "sites", events.MaxAgree)
	number := k.Plain
	k.Plain = func(d *def) string {
		if d.AutoAgree {
			return Auto
		}
		return number(d)
	}
	return k
}

// retries is a count whose 0 differs from a missing line, which leaves the number to the prober.
func retries() Kind {
	format := func(n *int) string {
		if n == nil {
			return ""
		}
		return strconv.Itoa(*n)
	}
	return single(func(d *def) **int { return &d.Retries }, format, "", func(v Value, old *int) *int {
		s, ok := v.One()
		if n, err := strconv.Atoi(s); err == nil && n >= 0 && n <= events.MaxRetries {
			return &n
		} else if ok {
			v.IsNot("a number from 0 to "+strconv.Itoa(events.MaxRetries), `write for example 2, or 0 to try only once; to wait for minutes, write "for: 2m"`)
		}
		return old
	})
}

// availability is a percentage, such as 99.9%.
func availability(field func(*def) *float64) Kind {
	format := func(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }
	return single(field, format, "%", func(v Value, old float64) float64 {
		s, ok := v.One()
		percent, err := strconv.ParseFloat(strings.TrimSpace(strings.TrimSuffix(s, "%")), 64)
		if err == nil && percent > 1 && percent <= 100 { // 0.999 is meant as a fraction
			return percent
		} else if ok {
			v.IsNot("an availability", "write for example 99.9%")
		}
		return old
	})
}

func text(field func(*def) *string) Kind {
	return single(field, func(s string) string { return s }, "", func(v Value, _ string) string { return v.Text() })
}

// names is a list of at most so many names. Without describes what holds if the line is left out.
func names(field func(*def) *[]string, most int, without string, valid func(string) error) Kind {
	return Kind{
		Read:  func(v Value, d *def) { *field(d) = v.Names(most, without, valid) },
		Plain: func(d *def) string { return Unordered(*field(d)) },
		Words: func(d *def) []string { return *field(d) },
		List:  true,
	}
}

// Unordered returns the text of a list whose order doesn't count.
func Unordered(all []string) string {
	if len(all) < 2 {
		return strings.Join(all, "")
	}
	return strings.Join(slices.Sorted(slices.Values(all)), " ")
}
