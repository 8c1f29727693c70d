// Package confdir reads the configuration folder (/etc/dmonitor, on any fs.FS) and returns one checked snapshot of it:
//
//	nodes.txt                    one node a line: host[:port], '#' comments; port 2929 if left out
//	hosts.d/www.example.com/ssh  a check; empty, or YAML: what it runs, and the keys in the table of internal/rules/setting
//	hosts.d/HOST/_host           settings of the whole host; YAML: address, parents, note, runbook
//	hosts.d/HOST/_maintenance    planned times without notifications, one a line
//	groups.d/web/hosts           the hosts of a group, one a line; or hosts.json; or a program that prints either
//	groups.d/web/https           a check that all hosts of the group have; _host and _maintenance as in a host's directory
//	alert.d/foo@example.com      a recipient; empty, or YAML: hosts, tests, operator
//	alert.d/slack/ops            a recipient of another channel than mail; the same, and url and settings, which are secret
//	oncall.d/ops                 who is on call when, one turn a line; the recipient rota/ops stands for them
//	inbound.d/prometheus         a tool that sends alerts; empty, or YAML: recipients, key, expire
//	secrets.d/shop               a password or a token for checks, and nothing else
//	revoked.d/prober.tokyo-1     revoked credentials; empty, or YAML: before, because
//
// Guarantees:
//
//   - Everything wrong is reported at once, each Problem with its file, its line where there is one, and what to do.
//   - A file with a problem counts for nothing, and no other file suffers from it. Keep puts what such a file said
//     before back in force; a file that was removed is gone. A bad _host holds up the checks beside it as well, since it may
//     have their address: better none than an outage of what was never meant.
//   - Every Definition, HostFile, Recipient and Revocation of a snapshot keeps the rules of package events, and is filled in completely.
//   - No Problem quotes url or settings, and a file that has them is refused if everybody may read it.
//   - The order of a snapshot is fixed: the same files give the same snapshot, byte for byte.
//   - What hosts have from their groups is in the same lists as what they have from their own directories. While the list of a group
//     can't be read, the last one stays in force.
//   - Nothing is read but regular files of at most MaxFile bytes, or MaxHostList for lists of hosts, so a FIFO, a device or a huge file can't hold up the
//     reader. YAML is read strictly: unknown and repeated keys, aliases, anchors and tags are refused.
//
// What editors and package tools leave lying about is passed over: names that start with '.', names that end in '~' or
// ".swp", "#name#", and names with ".dpkg-" in them. Other names that start with '_' in a host's directory are reserved for
// later versions and reported. Everything else in those directories has to be right.
//
// A default timeout that is longer than a check's own interval is lowered to that interval without a word, because the
// author of the file wrote nothing wrong; a timeout written in the file has to fit.
package confdir
