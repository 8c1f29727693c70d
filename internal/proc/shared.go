package proc

import "context"

// A Runner works until ctx ends.
type Runner interface {
	Run(ctx context.Context) error
}

type sharedPart struct {
	name   string
	runner Runner
}

// Shared returns the one T that the parts of a process have in common. The first call builds it, and the process runs it as a part. Only
// a Builder may call Shared.
func Shared[T Runner](p *Process, name string, build func() T) T {
	for _, s := range p.shared {
		if t, ok := s.runner.(T); ok {
			return t
		}
	}
	t := build()
	p.shared = append(p.shared, sharedPart{name, t})
	return t
}
