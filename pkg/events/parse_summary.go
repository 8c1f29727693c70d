package events

// parseJSON reads summaries as Encode writes them. It returns false for any other form, which is left to encoding/json.
//
// No other message has a reader of its own. A month's report on 2,000 checks reads 60,000 summaries, and encoding/json would need 0.3 s more
// for them: longer than all of "dmonitor status" takes.
func (s *Summaries) parseJSON(data []byte) bool {
	in := scanner{rest: data, ok: true}
	s.V = in.integer(`{"v":`)
	s.Period = Period(in.text(`,"period":`))
	s.Part = in.integer(`,"part":`)
	s.From = in.time(`,"from":`)
	s.Checks = listOf(&in, `,"checks":`, in.summary)
	in.skip(`}`)
	return in.ok && len(in.rest) == 0
}

// listOf returns a list whose items are read by item. An empty one isn't nil.
func listOf[T any](s *scanner, key string, item func() T) []T {
	all := []T{}
	s.skip(key)
	s.skip(`[`)
	if s.has(`]`) {
		return all
	}
	for more := s.ok; more; more = s.ok && s.has(`,`) {
		all = append(all, item())
	}
	s.skip(`]`)
	return all
}

// optional returns what read returns if a key comes next, or else the zero value.
func optional[T any](s *scanner, key string, read func(key string) T) (value T) {
	if s.has(key) {
		return read(``)
	}
	return value
}

func (s *scanner) summary() (one Summary) {
	one.Period = Period(s.text(`{"period":`))
	one.Host = s.text(`,"host":`)
	one.Test = s.text(`,"test":`)
	one.From = s.time(`,"from":`)
	one.Up = s.millis(`,"up_ms":`)
	one.Down = s.millis(`,"down_ms":`)
	one.Silenced = optional(s, `,"silenced_ms":`, s.millis)
	one.Blind = optional(s, `,"blind_ms":`, s.millis)
	one.Unseen = optional(s, `,"unseen_ms":`, s.millis)
	one.Nodes = listOf(s, `,"nodes":`, s.nodeSummary)
	one.By = s.text(`,"by":`)
	one.First = optional(s, `,"first":`, s.time)
	if s.has(`,"downtimes":`) {
		one.Downtimes = listOf(s, ``, s.downtime)
	}
	if s.has(`,"values":`) {
		one.Values = listOf(s, ``, s.valueSummary)
	}
	one.Phases = optional(s, `,"phases":`, s.phaseSummary)
	s.skip(`}`)
	return one
}

func (s *scanner) nodeSummary() (n NodeSummary) {
	n.Node = s.text(`{"node":`)
	n.Up = s.integer(`,"up":`)
	n.Down = s.integer(`,"down":`)
	n.None = s.integer(`,"none":`)
	n.Min = optional(s, `,"min_ms":`, s.millis)
	n.P50 = optional(s, `,"p50_ms":`, s.millis)
	n.P95 = optional(s, `,"p95_ms":`, s.millis)
	n.Max = optional(s, `,"max_ms":`, s.millis)
	n.Slots = optional(s, `,"slots":`, s.integers)
	n.Counts = optional(s, `,"counts":`, s.integers)
	s.skip(`}`)
	return n
}

func (s *scanner) integers(key string) []int {
	return listOf(s, key, func() int { return s.integer(``) })
}

func (s *scanner) downtime() (d Downtime) {
	d.From = s.time(`{"from":`)
	d.Until = s.time(`,"until":`)
	d.Down = optional(s, `,"down_ms":`, s.millis)
	d.Silenced = optional(s, `,"silenced_ms":`, s.millis)
	s.skip(`}`)
	return d
}

func (s *scanner) valueSummary() (v ValueSummary) {
	v.Label = s.text(`{"label":`)
	v.Unit = optional(s, `,"unit":`, s.text)
	v.Warn = optional(s, `,"warn":`, s.text)
	v.Crit = optional(s, `,"crit":`, s.text)
	v.Count = s.integer(`,"count":`)
	v.Min = s.number(`,"min":`)
	v.Mean = s.number(`,"mean":`)
	v.Max = s.number(`,"max":`)
	s.skip(`}`)
	return v
}

func (s *scanner) phaseSummary(key string) (p PhaseSummary) {
	s.skip(key)
	p.Count = s.integer(`{"count":`)
	p.Name = optional(s, `,"name_ms":`, s.millis)
	p.Connect = optional(s, `,"connect_ms":`, s.millis)
	p.TLS = optional(s, `,"tls_ms":`, s.millis)
	p.Answer = optional(s, `,"answer_ms":`, s.millis)
	s.skip(`}`)
	return p
}
