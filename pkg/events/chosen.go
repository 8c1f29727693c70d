package events

import "slices"

// Chosen returns which of the nodes that are up run the check regularly, as indexes of up in ascending order. It uses buf for them.
//
// Without Sites these are all nodes that the check allows. With it, they are one node of each of so many sites. Every node makes the same
// choice, since it follows from the names alone. Nodes that have the plugin come first. If a node comes or goes, only the checks that it
// runs change hands, and each node gets about the same number of checks.
func (d *Definition) Chosen(up []Presence, buf []int) []int {
	buf = buf[:0]
	if d.Sites == 0 {
		for i := range up {
			if d.LooksFrom(up[i].Node) {
				buf = append(buf, i)
			}
		}
		return buf
	}
	var weights [MaxVotes]uint64 // 0: it doesn't run the check
	up = up[:min(len(up), len(weights))]
	seed := d.Check.Hash()
	for i := range up {
		if !d.LooksFrom(up[i].Node) {
			continue
		}
		weights[i] = mix(hashText(seed, up[i].Node))>>1 | 1
		if d.Lacks(up[i].Plugins) == "" {
			weights[i] |= 1 << 63
		}
	}
	for range d.Sites {
		best := 0
		for i := range up {
			if weights[i] > weights[best] {
				best = i
			}
		}
		if len(up) == 0 || weights[best] == 0 {
			break
		}
		buf = append(buf, best)
		for i := range up {
			if up[i].Site == up[best].Site {
				weights[i] = 0
			}
		}
	}
	slices.Sort(buf)
	return buf
}

// Hash spreads checks evenly over moments and nodes. Nodes of different versions must agree on it, so it must not change: 64-bit FNV-1a of
// HOST/TEST, then mix.
func (c Check) Hash() uint64 {
	return mix(hashText(hashText(hashText(hashStart, c.Host), "/"), c.Test))
}

// hashText is FNV-1a.
func hashText(h uint64, s string) uint64 {
	for i := range len(s) {
		h = (h ^ uint64(s[i])) * 1099511628211
	}
	return h
}

const hashStart = 14695981039346656037

// mix makes each bit of the result depend on each bit of h. FNV alone leaves the hashes of similar names close to each other.
func mix(h uint64) uint64 {
	h ^= h >> 33
	h *= 0xff51afd7ed558ccd
	h ^= h >> 33
	h *= 0xc4ceb9fe1a85ec53
	return h ^ h>>33
}
