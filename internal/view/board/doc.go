// Package board computes the data that the page shows: the latest results, the outages, and the notifications. Its caller passes in
// messages; it uses no bus and no clock. Messages may arrive late, more than once and in any order, because the same ones come from
// subscriptions and from the logs.
//
// Only one goroutine may use a Board at a time. With 2,000 checks on three nodes, it takes about 2 MB beside the catalog.
package board
