// Package single is "dmonitor run --init": a node that sets itself up on one machine, usually in a container.
//
// Guarantees:
//
//   - No file in the configuration folder is replaced. A start that was interrupted is completed by the next one.
//   - No key is created for one of several nodes, or beside data that was written with a key. A node's own key becomes the cluster key.
//   - The data folder has the node's name. So a new container, and the commands in it, have the same name, and the default auto for agree.
package single
