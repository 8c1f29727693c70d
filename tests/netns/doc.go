// Package netns tests dmonitor on a network that really loses, delays and cuts: three `dmonitor run` processes, the host
// they check with a DNS server beside it, and a mail server. Each has its own network namespace, and one more namespace has
// a bridge that connects them. All faults happen in that bridge, so the processes notice as much as with a bad cable:
// nothing.
//
// The namespaces have no names. They belong to processes that end with this one, however it ends, and the kernel removes
// them and their links with the last process in them. So nothing stays on the machine, and two runs can't disturb each
// other.
//
// The bridge's nftables rules drop packets. A slow node has a rig.Cable.
//
// A lab has two routers between the nodes and the hosts, and shows that dmonitor says where a check breaks, and never says it wrong. Its
// faults are rules of the routers and the hosts, or are played by the servers. Many come in pairs: two causes that the nodes can't tell
// apart, so one sentence must be true for both.
//
// An office is a single node behind a router, with 50 checks of included and own plugins on the Internet. Its uplink fails, and the node
// must blame no host for that, yet hide no real outage. These tests begin with TestUplink, need curl, and have a target of their own. If
// one fails, the node's log is in .cache/uplink.
//
//	make test-uplink
//	make test-uplink COMMIT=d9764724   # or PROGRAM=path/to/dmonitor
//	make test-uplink TESTFLAGS="-run TestUplinkFailsBriefly/silent-resolver_outside"
//
// The tests have the build tag "netns", so that they run only on request: make test-netns. They need root, ip, nft and
// nsenter, and fail if one is missing.
package netns
