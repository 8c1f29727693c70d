//go:build unix && !linux

package child

// Limiter does nothing: these systems can't limit a process that is already running.
type Limiter struct{ limits Limits }

// NewLimiter returns a limiter.
func NewLimiter(Limits) *Limiter { return &Limiter{} }

// Limits returns none.
func (l *Limiter) Limits() Limits { return l.limits }

// Apply does nothing.
func (*Limiter) Apply(int) {}

// Crowded returns false.
func (*Limiter) Crowded() bool { return false }

// MachineMemory returns 0: only limits need it.
func MachineMemory() uint64 { return 0 }

// strayKiller does nothing: these systems don't show which program an orphan belongs to, so processes that have left its group
// continue.
type strayKiller struct{}

func family() *strayKiller { return nil }

func (*strayKiller) start(start func() error) (uint64, error) { return 0, start() }

func (*strayKiller) end(uint64) {}

func adopts() bool { return false }

func reapOrphans(int) {}
