// Package worker runs included plugins in a resident process, the worker: it starts it, sends it check runs, notices when it
// crashes or freezes, and replaces it.
//
// Starting a Go program takes some 100 times the processor time of a check, which is why the worker stays. Each check in it is as fresh as in a
// new process: see package plugins.
//
// Guarantees:
//
//   - Run waits neither for a worker that starts nor for one that is frozen. It returns ErrNone or a FaultError, and neither says
//     anything about the host.
//   - One worker at a time gets new runs. One that was replaced finishes its runs and ends.
//   - A worker runs the program that the caller names, and no older version of its file.
//   - After Close, no worker is left.
package worker
