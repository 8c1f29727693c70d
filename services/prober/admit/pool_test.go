package admit

import "testing"

func TestTheScarcestResourceLimitsTheRuns(t *testing.T) {
	for name, c := range map[string]struct {
		memory, files uint64
		runs          int
		short         Short
	}{
		"nothing is known": {0, 0, mostRuns, Worker},
		"little memory":    {64 << 20, 1 << 20, 1024, RunMemory},
		"few files":        {64 << 20, 1024, 256, Files},
	} {
		if runs, short := RunsFor(c.memory, c.files); runs != c.runs || short != c.short {
			t.Errorf("%s: %d runs, for lack of %v", name, runs, short)
		}
	}
}

func TestProgramsHaveTheSlotsAndTheReserveIfMemoryAllows(t *testing.T) {
	for fitting, want := range map[int]int{0: 80, 10: 10, 100: 80} {
		if got := New(Limits{Slots: 64, Reserve: 16, Programs: fitting}).MostPrograms(); got != want {
			t.Errorf("%d fit into the memory, and %d may run", fitting, got)
		}
	}
}
