package events

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"
	"time"
	"unicode/utf8"
)

// Version is the major version of the messages. Adding a field doesn't change it.
const Version = 1

// newestVersion returns the highest version of a message that Decode reads. Releases up to 1.3 wrote 2 to 6 into the messages about some
// notifications, with the same meaning as 1. So their next version is 7.
func newestVersion(m Message) int {
	switch m.(type) {
	case *Notice, *Waiting, *Delivery, *Told:
		return 6
	}
	return Version
}

// MaxMessage is the largest message that Encode writes and Decode reads, in bytes. The bus has the same limit.
const MaxMessage = 4 << 20

// Errors that a reader may need to tell apart.
var (
	ErrVersion = errors.New("message has a newer version than this program supports")
	ErrSubject = errors.New("message was published on the wrong subject")
	ErrSize    = errors.New("message is too large")
	ErrEvent   = errors.New("unknown event") // of an outage or a trouble; probably from a newer node, so a reader skips it
)

// sizeError is an ErrSize with the size.
type sizeError int

func (e sizeError) Error() string {
	return fmt.Sprintf("%d bytes, at most %d are allowed", int(e), MaxMessage)
}
func (e sizeError) Is(err error) bool { return err == ErrSize }

// Message is anything sent on the bus or stored there.
type Message interface {
	// Subject returns the subject on which the message is published.
	Subject() string
	// Validate returns an error if a field breaks a rule of this package.
	Validate() error

	version() *int
	tidy()
	belongsOn(subject string) bool
}

// Encode returns a message as JSON. It first changes m to what a reader will get: it sets the version, converts times to UTC and
// nil lists to empty ones, sorts votes by node, and cleans and cuts free text (CleanText). So strange output of a plugin or a mail
// server never stops a decision from being published. Encode returns an error for a message that no reader would accept. Nobody
// else may use m meanwhile. Encode doesn't change the elements of its slices.
func Encode(m Message) ([]byte, error) {
	*m.version() = Version
	m.tidy()
	if err := m.Validate(); err != nil {
		return nil, fmt.Errorf("encode %T: %w", m, err)
	}
	data, err := marshal(m)
	if err != nil {
		return nil, fmt.Errorf("encode %T: %w", m, err)
	}
	if len(data) > MaxMessage {
		return nil, fmt.Errorf("encode %T: %w", m, sizeError(len(data)))
	}
	return data, nil
}

func marshal(m Message) ([]byte, error) {
	var buf bytes.Buffer
	enc := json.NewEncoder(&buf)
	enc.SetEscapeHTML(false) // People read the messages too, and \u003c needs six bytes instead of one.
	if err := enc.Encode(m); err != nil {
		return nil, err
	}
	return bytes.TrimSuffix(buf.Bytes(), []byte("\n")), nil
}

// Decode reads a message that was published on subject. The caller names the type: Decode[events.Result](msg.Subject, msg.Data).
// The error may wrap ErrVersion, ErrSubject or ErrEvent. No error is worth a retry. If the JSON has a key twice, Decode uses and
// checks the last value.
func Decode[T any, P interface {
	*T
	Message
}](subject string, data []byte,
) (T, error) {
	var m, zero T
	if len(data) > MaxMessage {
		return zero, fmt.Errorf("decode %T: %d bytes, at most %d are allowed", m, len(data), MaxMessage)
	}
	if !utf8.Valid(data) {
		return zero, fmt.Errorf("decode %T: not UTF-8", m)
	}
	p := P(&m)
	if err := json.Unmarshal(data, &m); err != nil {
		if v := versionOf(data); v > newestVersion(p) { // A newer version may have changed the type of a field.
			return zero, fmt.Errorf("decode %T: version %d: %w", m, v, ErrVersion)
		}
		return zero, fmt.Errorf("decode %T: %w", m, err)
	}
	if err := validateVersion(*p.version(), newestVersion(p)); err != nil {
		return zero, fmt.Errorf("decode %T: %w", m, err)
	}
	if err := p.Validate(); err != nil {
		return zero, fmt.Errorf("decode %T: %w", m, err)
	}
	if o, ok := Message(p).(*Outage); ok && o.Where != nil && o.Where.Text == "" {
		o.Where = nil // It couldn't be read.
	}
	if !p.belongsOn(subject) {
		return zero, fmt.Errorf("decode %T: on subject %q instead of %q: %w", m, Excerpt(subject), p.Subject(), ErrSubject)
	}
	return m, nil
}

// versionOf reads only the version of a message. It returns 0 if there is none.
func versionOf(data []byte) int {
	var m struct {
		V int `json:"v"`
	}
	_ = json.Unmarshal(data, &m) // It skips fields of the wrong type.
	return m.V
}

func validateVersion(v, newest int) error {
	switch {
	case v > newest:
		return fmt.Errorf("version %d: %w", v, ErrVersion)
	case v < 1:
		return fmt.Errorf("version %d: want 1 to %d", v, newest)
	default:
		return nil
	}
}

// Millis is a duration that JSON has as a number of milliseconds, precise to the microsecond. The names of such fields end in
// "_ms".
type Millis time.Duration

// Duration returns d as the standard library's type.
func (d Millis) Duration() time.Duration { return time.Duration(d) }

// String returns d as time.Duration writes it.
func (d Millis) String() string { return time.Duration(d).String() }

// maxMillis is the longest duration that UnmarshalJSON accepts: a hundred years.
const maxMillis = Millis(100 * 365 * 24 * time.Hour)

// validateElapsed returns an error for a negative or absurdly long duration.
func validateElapsed(d Millis) error {
	if d < 0 || d > maxMillis {
		return fmt.Errorf("elapsed %v: want 0 to a hundred years", d)
	}
	return nil
}

// round returns d as a reader gets it: in whole microseconds.
func (d Millis) round() Millis { return Millis(time.Duration(d).Round(time.Microsecond)) }

// MarshalJSON writes milliseconds.
func (d Millis) MarshalJSON() ([]byte, error) {
	us := time.Duration(d).Round(time.Microsecond).Microseconds()
	return strconv.AppendFloat(nil, float64(us)/1000, 'f', -1, 64), nil // never so large or small that JSON has an exponent
}

// UnmarshalJSON reads milliseconds. It returns an error for more than a hundred years.
func (d *Millis) UnmarshalJSON(b []byte) error {
	ms, err := strconv.ParseFloat(string(b), 64) // A large configuration has hundreds of thousands of them.
	if err != nil {
		ms = 0
		if err := json.Unmarshal(b, &ms); err != nil {
			return err
		}
	}
	if math.Abs(ms) > float64(time.Duration(maxMillis).Milliseconds()) {
		return fmt.Errorf("%v ms: more than a hundred years", ms)
	}
	*d = Millis(time.Duration(math.Round(ms*1000)) * time.Microsecond)
	return nil
}
