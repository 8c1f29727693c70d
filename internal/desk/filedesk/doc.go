// Package filedesk lets an admin create, change and delete the files in one node's configuration folder. The node publishes them like any
// other edit.
//
// Guarantees:
//
//   - It reads and writes only regular files that dmonitor apply would send, and follows no link. So it never has the cluster key,
//     editors.yaml or a program, and runs none. It never returns the content of a file in secrets.d.
//   - A change is judged among all sources. It may leave the folder's mistakes, but add none. What package guard calls damage needs a
//     confirmation, and so do a new conflict with another source, deleting a file that another source has, and a new address of the web page.
//   - Nobody takes the role admin from herself, or gives a status page the name by which she has come. So the last admin stays in.
//   - It may create a revocation, but changes and deletes none.
//   - Of two people who change the same revision through one Desk, the second is refused.
//   - The audit has its entry before a file changes, so a change needs a majority. An entry has the details of an edit on the disk.
//
// What may go wrong: an edit on the disk is overwritten if it comes in the moment between the last look and the write.
//
// The folder "examples" has the examples for new files. The manual shows the same texts, and a test writes them there.
package filedesk
