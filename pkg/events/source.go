package events

import (
	"cmp"
	"time"
)

// RevokedName is the name under which the cluster publishes what no folder has: the revocations of dropped sources, and the known nodes.
// No node may have it.
const RevokedName = "dmonitor-revoked"

// SourceKind is where a contribution comes from. Newer versions may add kinds: they count like all others.
type SourceKind string

// The kinds.
const (
	SourceNode    SourceKind = "node"    // the configuration folder of a node
	SourceOld     SourceKind = "old"     // what a node had before it was replaced, or before it lost its folder
	SourceApplied SourceKind = "applied" // a folder that somebody has applied
	SourcePage    SourceKind = "page"    // StoreName
	SourceRevoked SourceKind = "revoked" // RevokedName
)

// Source says where a contribution comes from. It is empty in those that format 3 has stored.
type Source struct {
	Kind    SourceKind `json:"kind,omitempty"`    // empty: see Contribution.About
	Name    string     `json:"name,omitempty"`    // what people call it, such as tokyo.old; empty: Contribution.Node
	Folder  string     `json:"folder,omitempty"`  // of a node: tells its folder from that of an earlier node with its name
	Version int        `json:"version,omitempty"` // of an applied folder: the version of its files
	By      string     `json:"by,omitempty"`      // who has applied it; of an old source: the node that had it
	Since   time.Time  `json:"since,omitzero"`    // when it became an old source
}

func (s *Source) validate() error {
	return cmp.Or(
		validateWord("kind of source", string(cmp.Or(s.Kind, SourceNode)), MaxNodeLen, false),
		validateID("source", cmp.Or(s.Name, "-")), validateID("folder", cmp.Or(s.Folder, "-")),
		validateText("by", s.By, maxShortText), validateTime("since", s.Since),
	)
}

// Name returns what people call the source of a contribution.
func (c *Contribution) Name() string { return cmp.Or(c.Source.Name, c.Node) }

// About returns the source of a contribution, with its kind and name.
func (c *Contribution) About() Source {
	s := c.Source
	s.Name = c.Name()
	switch {
	case s.Kind != "":
	case c.Node == StoreName:
		s.Kind = SourcePage
	case c.Node == RevokedName:
		s.Kind = SourceRevoked
	default:
		s.Kind = SourceNode
	}
	return s
}

// OfNode reports whether a contribution is the folder of a node, which need not be up.
func (c *Contribution) OfNode() bool { return c.About().Kind == SourceNode }

// nameSources gives each contribution the name that people know, and returns the old and applied sources.
func nameSources(sorted []Contribution) (others []Source) {
	for i := range sorted {
		s := sorted[i].About()
		sorted[i].Node = s.Name
		if s.Kind == SourceOld || s.Kind == SourceApplied {
			others = append(others, s)
		}
	}
	return others
}
