// Package single is "dmonitor run --init": a node that sets itself up on one machine, usually in a container.
//
// Guarantees:
//
//   - No file in the configuration folder is replaced. A start that was interrupted is completed by the next one.
//   - No key is created for one of several nodes, or beside data that was written with a key.
//   - The data folder has the node's name, and whether it has known another site. So a new container, and the commands in it, have the
//     same name and the same default for agree.
//   - A node that has known another site never decides alone again, unless a variable says so.
//
// What the caller must accept: checks from the web page and from applied folders keep the agree with which they were stored. The scheduler
// reports them.
package single
