package runner

import (
	"bytes"
	"net/netip"
	"reflect"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/retry"
)

// fill gives each field a value, so that the test notices a field that isn't sent.
func fill(t *testing.T, v reflect.Value) {
	t.Helper()
	switch v.Kind() {
	case reflect.String:
		v.SetString("text")
	case reflect.Int64, reflect.Int:
		v.SetInt(7000)
	case reflect.Uint8, reflect.Uint16, reflect.Uint64:
		v.SetUint(7)
	case reflect.Float64:
		v.SetFloat(1.5)
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(t, v.Elem())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		for i := range v.Len() {
			fill(t, v.Index(i))
		}
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() {
			return
		}
		if v.Type() == reflect.TypeFor[netip.Addr]() {
			v.Set(reflect.ValueOf(netip.MustParseAddr("192.0.2.7")))
			return
		}
		for _, field := range v.Fields() {
			fill(t, field)
		}
	default:
		t.Fatalf("no value for %v", v.Type())
	}
}

// Every field of a run and of an answer reaches the other side.
func TestEveryFieldIsSent(t *testing.T) {
	t.Parallel()
	var r events.Run
	fill(t, reflect.ValueOf(&r).Elem())
	r.Retries = nil // The other side makes one try at a time.
	if got, ok := parseRun(appendRun(nil, &r)); !ok || !reflect.DeepEqual(got, r) {
		t.Errorf("%+v, want %+v", got, r)
	}
	var a plugin.Answer
	fill(t, reflect.ValueOf(&a).Elem())
	a.Status, a.Usage.Worker.Busy = events.Warning, 0.75
	a.Retry = retry.Never
	a.AwaitsBeat = false // The prober itself judges heartbeat checks.
	got, ok := parseAnswer(appendAnswer(nil, &a))
	if got.Usage = parseUsage(appendUsage(nil, a.Usage)); !ok || !reflect.DeepEqual(got, a) {
		t.Errorf("%+v, want %+v", got, a)
	}
}

// If a plugin has taken over the other process, the prober accepts only answers that can be shown and published.
func FuzzAnswer(f *testing.F) {
	one := 1.0
	f.Add(appendAnswer(nil, &plugin.Answer{
		Status: events.OK, Output: "fine", Detail: "more", Perf: []events.Perf{{Label: "time", Value: 0.5, Unit: "s", Min: &one}},
		Probe: &events.Probe{Port: 443, Failed: events.PhaseTLS}, Path: "/p/check_x", Elapsed: time.Second,
	}))
	f.Add([]byte("\x02ok\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"))
	f.Fuzz(func(t *testing.T, body []byte) {
		if u := parseUsage(body); u.CPU < 0 || u.Waited < 0 || parseUsage(appendUsage(nil, u)) != u {
			t.Errorf("usage %+v", u)
		}
		a, ok := parseAnswer(body)
		if !ok {
			return
		}
		if clean := events.CleanText(a.Output, 3*events.MaxOutput); clean != a.Output {
			t.Errorf("output %q", a.Output)
		}
		if len(a.Perf) > events.MaxPerf {
			t.Errorf("%d values", len(a.Perf))
		}
		if again, ok := parseAnswer(appendAnswer(nil, &a)); !ok || !bytes.Equal(appendAnswer(nil, &again), appendAnswer(nil, &a)) {
			t.Errorf("%+v becomes %+v", a, again)
		}
	})
}

// FuzzRun does the same for messages from a prober.
func FuzzRun(f *testing.F) {
	f.Add(appendRun(nil, &events.Run{Host: "www.example.com", Test: "ssh", Plugin: "ssh", Args: []string{"-p", "22"}, Timeout: 9}))
	f.Fuzz(func(t *testing.T, body []byte) {
		r, ok := parseRun(body)
		if !ok {
			return
		}
		if again, ok := parseRun(appendRun(nil, &r)); !ok || !reflect.DeepEqual(r, again) {
			t.Errorf("%+v becomes %+v", r, again)
		}
	})
}
