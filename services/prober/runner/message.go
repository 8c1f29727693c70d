package runner

import (
	"encoding/binary"
	"encoding/json"
	"math"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins/frames"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/plugin/worker"
)

// setup is what the other process needs to know: everything that depends on the prober's settings.
type setup struct {
	Options plugin.Options
	Path    string // PATH, which plugins inherit

	Authorities []string // child.Authorities, which they inherit, too
	Proxies     []string // proxy.Variables, for the plugins that get them

	Probes bool // the prober accepts answers that end with a probe
}

// state is what a prober reads without a request of its own.
type state struct {
	Plugins []string
	Worker  worker.State
}

// maxPath is the kernel's PATH_MAX.
const maxPath = 4096

func appendString(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

func appendRun(b []byte, r *events.Run) []byte {
	for _, s := range [...]string{r.Host, r.Test, r.Plugin} {
		b = appendString(b, s)
	}
	b = binary.AppendVarint(b, int64(r.Timeout))
	b = binary.AppendUvarint(b, uint64(len(r.Args)))
	for _, s := range r.Args {
		b = appendString(b, s)
	}
	if r.Address != "" { // Between the installation of a release and the restart, the two sides differ.
		b = appendString(b, r.Address)
	}
	return b
}

func parseRun(body []byte) (r events.Run, ok bool) {
	f := fields{rest: body}
	r.Host, r.Test, r.Plugin = f.text(), f.text(), f.text()
	r.Timeout = events.Millis(f.number())
	if n := f.count(events.MaxArgs); n > 0 {
		r.Args = make([]string, n)
		for i := range r.Args {
			r.Args[i] = f.text()
		}
	}
	if len(f.rest) > 0 {
		r.Address = f.text()
	}
	return r, f.done()
}

func appendSecrets(b []byte, secrets []plugin.Secret) []byte {
	b = binary.AppendUvarint(b, uint64(len(secrets)))
	for _, s := range secrets {
		b = appendString(appendString(b, s.Name), s.Value.Reveal())
	}
	return b
}

// parseSecrets returns the secrets at the start of a body, and what follows them: nothing, if they are invalid.
func parseSecrets(body []byte) (secrets []plugin.Secret, rest []byte) {
	f := fields{rest: body}
	for range f.count(events.MaxRunSecrets) {
		secrets = append(secrets, plugin.Secret{Name: f.text(), Value: events.NewSecretValue(f.text())})
	}
	if f.bad {
		return nil, nil
	}
	return secrets, f.rest
}

// appendAnswer appends all but the time of the start, which the prober knows.
func appendAnswer(b []byte, a *plugin.Answer) []byte {
	for _, s := range [...]string{string(a.Status), a.Output, a.Detail, a.Path} {
		b = appendString(b, s)
	}
	b = binary.AppendVarint(b, int64(a.Elapsed))
	b = appendFlag(b, a.Stopped)
	b = binary.AppendUvarint(b, uint64(len(a.Perf)))
	for i := range a.Perf {
		b = appendPerf(b, &a.Perf[i])
	}
	var probe []byte
	if a.Probe != nil {
		probe, _ = json.Marshal(a.Probe) // It is within its limits. Without it the answer is still valid.
		if len(probe) > 0 {
			probe = frames.AddExplanation(probe, a.Reply)
		}
		if a.Repeatable && len(probe) > 0 {
			probe = frames.MarkRepeatable(probe)
		}
	}
	return append(b, plugin.AddAdvice(probe, a.Retry)...)
}

func appendPerf(b []byte, p *events.Perf) []byte {
	for _, s := range [...]string{p.Label, p.Unit, p.Warn, p.Crit} {
		b = appendString(b, s)
	}
	b = binary.LittleEndian.AppendUint64(b, math.Float64bits(p.Value))
	for _, bound := range [...]*float64{p.Min, p.Max} {
		b = appendFlag(b, bound != nil)
		if bound != nil {
			b = binary.LittleEndian.AppendUint64(b, math.Float64bits(*bound))
		}
	}
	return b
}

func appendFlag(b []byte, set bool) []byte {
	if set {
		return append(b, 1)
	}
	return append(b, 0)
}

// parseAnswer returns an answer that is fit to be shown: with a known status, and clean text of limited length.
func parseAnswer(body []byte) (a plugin.Answer, ok bool) {
	f := fields{rest: body}
	a.Status = events.Status(f.text())
	a.Output, a.Detail = events.CleanText(f.text(), 3*events.MaxOutput), events.CleanText(f.text(), 6*events.MaxOutput)
	a.Path, a.Elapsed, a.Stopped = events.CleanText(f.text(), maxPath), time.Duration(f.number()), f.flag()
	if n := f.count(events.MaxPerf); n > 0 {
		a.Perf = make([]events.Perf, n)
		for i := range a.Perf {
			a.Perf[i] = f.perf()
		}
	}
	f.rest, a.Retry = plugin.CutAdvice(f.rest)
	if len(f.rest) > 0 && f.rest[0] == '{' {
		a.Probe = new(events.Probe)
		probe, repeatable := frames.CutRepeatable(f.next(uint64(len(f.rest))))
		a.Repeatable = repeatable
		a.Reply = events.CleanText(frames.ReadExplanation(probe), events.MaxOutput)
		f.bad = a.Probe.UnmarshalJSON(probe) != nil || f.bad
	}
	return a, f.done() && slices.Contains(events.Statuses, a.Status)
}

// busySteps is how finely plugin.Load.Busy is sent.
const busySteps = 1 << 20

func appendUsage(b []byte, u plugin.Usage) []byte {
	b = binary.AppendUvarint(binary.AppendVarint(binary.AppendVarint(b, int64(u.CPU)), int64(u.Waited)), u.Memory)
	return binary.AppendVarint(binary.AppendVarint(b, int64(u.Worker.Busy*busySteps)), int64(u.Worker.Each))
}

// parseUsage returns a usage whose numbers are small enough to be added up.
func parseUsage(body []byte) plugin.Usage {
	f := fields{rest: body}
	span := func() time.Duration { return min(max(time.Duration(f.number()), 0), 24*time.Hour) }
	u := plugin.Usage{CPU: span(), Waited: span(), Memory: min(f.size(), 1<<48)}
	u.Worker = plugin.Load{Busy: float64(min(max(f.number(), 0), busySteps)) / busySteps, Each: span()}
	return u
}

// fields reads the fields of a body. After a mistake it returns zeros, and done returns false.
type fields struct {
	rest []byte
	bad  bool
}

// next returns the next n bytes.
func (f *fields) next(n uint64) []byte {
	if f.bad || n > uint64(len(f.rest)) {
		f.bad = true
		return nil
	}
	out := f.rest[:n]
	f.rest = f.rest[n:]
	return out
}

func (f *fields) size() uint64 {
	n, used := binary.Uvarint(f.rest)
	if used <= 0 {
		f.bad = true
		return 0
	}
	f.rest = f.rest[used:]
	return n
}

func (f *fields) count(most uint64) uint64 {
	n := f.size()
	f.bad = f.bad || n > most
	if f.bad {
		return 0
	}
	return n
}

func (f *fields) number() int64 {
	n, used := binary.Varint(f.rest)
	if used <= 0 {
		f.bad = true
		return 0
	}
	f.rest = f.rest[used:]
	return n
}

func (f *fields) text() string { return string(f.next(f.size())) }

func (f *fields) flag() bool {
	b := f.next(1)
	return len(b) == 1 && b[0] != 0
}

func (f *fields) float() float64 {
	b := f.next(8)
	if b == nil {
		return 0
	}
	return math.Float64frombits(binary.LittleEndian.Uint64(b))
}

func (f *fields) perf() (p events.Perf) {
	p.Label, p.Unit, p.Warn, p.Crit = f.text(), f.text(), f.text(), f.text()
	p.Value = f.float()
	for _, bound := range [...]**float64{&p.Min, &p.Max} {
		if f.flag() {
			v := f.float()
			*bound = &v
		}
	}
	return p
}

// done reports whether all was read, without a mistake.
func (f *fields) done() bool { return !f.bad && len(f.rest) == 0 }
