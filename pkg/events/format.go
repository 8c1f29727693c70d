package events

import "slices"

// Format is the format of this release: what it stores, and which features it has. Each node and prober says its own. One that
// doesn't say is of format 3 or older.
const Format = 11

// LastFormat is the format of the last release, the only older one whose nodes run beside today's.
const LastFormat = 10

// Gate names a feature that the last release would get wrong, and that waits until all nodes have its format.
type Gate string

// formatLine has the release that a format came with, and the features that wait for it.
type formatLine struct {
	release string
	gates   []Gate
}

// formats has a line for each format, and is the one table of gates. A gate expires when LastFormat reaches its line.
var formats = [Format + 1]formatLine{
	1:  {release: "0.1"},
	2:  {release: "0.2"},
	3:  {release: "0.3"},
	5:  {release: "0.4"}, // No release had format 4.
	6:  {release: "1.0"},
	7:  {release: "1.1"},
	8:  {release: "1.2"},
	9:  {release: "1.3"},
	10: {release: "1.4"},
	11: {release: "1.5"},
}

// LastRelease returns the release that has LastFormat, such as "1.4".
func LastRelease() string { return formats[LastFormat].release }

// IsOpen reports whether a feature may be used if the oldest node has this format. A gate that the table lacks never opens.
func (g Gate) IsOpen(oldest int) bool { return g.isOpenIn(formats[:], oldest) }

func (g Gate) isOpenIn(table []formatLine, oldest int) bool {
	format := slices.IndexFunc(table, func(line formatLine) bool { return slices.Contains(line.gates, g) })
	return format >= 0 && oldest >= format
}
