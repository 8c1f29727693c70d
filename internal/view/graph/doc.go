// Package graph draws the past of one check: its response times on each node, their phases, and the values of its performance data with
// their thresholds. It is pure: results, summaries and outages go in, and the coordinates and labels of SVG come out.
//
// A line has a gap where nothing was measured. Each graph also has a description in words, for people who don't see it.
package graph
