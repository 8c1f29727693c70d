// Package customer works out what a status page says: the state of its components, its incidents and its maintenance. It is pure.
//
// Guarantees:
//
//   - A Page has no name of a host, test or node, and no output of a plugin.
//   - People can declare a worse state than the measured one, never a better one.
//   - Incidents that open by themselves follow from the outages. All nodes give them the same id, which doesn't change as time passes.
//   - Maintenance that has begun is stored (Facts.Begun). So a later edit of a file doesn't change the past.
//
// What may go wrong: components are matched with today's patterns, so changing them changes their past incidents, too.
package customer
