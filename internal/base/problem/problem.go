// Package problem names the problems of dmonitor itself that several packages report or look for.
package problem

// KindJoin is the kind of a problem that keeps a node from being one of the nodes in its nodes.txt.
const KindJoin = "join"
