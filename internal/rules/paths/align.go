package paths

import (
	"net/netip"
	"slices"
)

// alignedRows is the number of rows in which a column waits for others. It keeps all rows below MaxRows.
const alignedRows = 100

// MaxRows is the largest number of steps in a column.
const MaxRows = 200

// identity returns the address by which a router is recognised in other paths; the zero address if the step has none.
func (s Step) identity() netip.Addr {
	if s.ownNetwork {
		return netip.Addr{}
	}
	return s.Address
}

// align adds gaps, so that all columns have the same length, and a router is in the same row of each.
func align(columns []Column) {
	rest := make([][]Step, len(columns))
	for i := range columns {
		rest[i], columns[i].Steps = columns[i].Steps, nil
	}
	for row := 0; slices.ContainsFunc(rest, func(steps []Step) bool { return len(steps) > 0 }); row++ {
		goes := ready(rest)
		for i := range columns {
			c := &columns[i]
			step := Step{Kind: Gap, Beyond: slices.ContainsFunc(c.Steps, func(s Step) bool { return s.Kind == Break })}
			if len(rest[i]) > 0 && (goes[i] || row >= alignedRows) {
				step, rest[i] = rest[i][0], rest[i][1:]
			}
			c.Steps = append(c.Steps, step)
		}
	}
}

// ready reports for each column whether its next step goes into this row. A router waits while another column still comes to it. If all
// would wait, the first one goes.
func ready(rest [][]Step) []bool {
	goes := make([]bool, len(rest))
	for i, steps := range rest {
		if len(steps) > 0 {
			router := steps[0].identity()
			goes[i] = !router.IsValid() || !slices.ContainsFunc(rest, func(other []Step) bool {
				return slices.IndexFunc(other, func(s Step) bool { return s.identity() == router }) > 0
			})
		}
	}
	if !slices.Contains(goes, true) {
		goes[slices.IndexFunc(rest, func(steps []Step) bool { return len(steps) > 0 })] = true
	}
	return goes
}

// markShared gives a letter to each router that several aligned columns have, from the top down.
func markShared(columns []Column) {
	nodes := map[netip.Addr][]string{}
	for _, c := range columns {
		for _, s := range c.Steps {
			if router := s.identity(); router.IsValid() && !slices.Contains(nodes[router], c.Node) {
				nodes[router] = append(nodes[router], c.Node)
			}
		}
	}
	letters := map[netip.Addr]string{}
	for row := 0; len(columns) > 0 && row < len(columns[0].Steps); row++ {
		for _, c := range columns {
			s := &c.Steps[row]
			if all := nodes[s.identity()]; len(all) > 1 {
				if letters[s.Address] == "" {
					letters[s.Address] = letter(len(letters))
				}
				s.Letter, s.With = letters[s.Address], slices.DeleteFunc(slices.Clone(all), func(n string) bool { return n == c.Node })
			}
		}
	}
}

// letter counts from A to Z, and goes on with AA.
func letter(n int) string {
	const all = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	if n < len(all) {
		return all[n : n+1]
	}
	return letter(n/len(all)-1) + letter(n%len(all))
}
