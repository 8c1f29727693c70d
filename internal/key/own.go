package key

import "slices"

// OwnFile is in the data folder of a node that has run alone without a cluster key. It has the key that the node made for itself.
const OwnFile = "own.key"

// WithOwn returns a ring that has a node's own key after the cluster keys of r. Without a cluster key, r is nil, and the own key is in use.
func (r *Ring) WithOwn(own *Ring) *Ring {
	with := &Ring{}
	if r != nil {
		with.keys = slices.Clone(r.keys)
	}
	for _, k := range own.keys {
		if !with.Accepts(k.id) {
			with.keys = append(with.keys, k)
			with.own++
		}
	}
	return with
}

// IsOwn reports whether the key in use is a node's own, which no other node has.
func (r *Ring) IsOwn() bool { return r != nil && r.own == len(r.keys) }

// HasOwn reports whether the ring accepts a key that no other node has.
func (r *Ring) HasOwn() bool { return r != nil && r.own > 0 }

// Changing reports whether people are changing the cluster key: its file has several lines.
func (r *Ring) Changing() bool { return r != nil && len(r.keys)-r.own > 1 }
