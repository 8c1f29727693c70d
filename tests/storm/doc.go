// Package storm tests the worst hour: all checks of three real nodes fail at once. They are http checks with an interval of 60 s, and
// three people get mails about them.
//
// TestStorm lets all checks fail and recover, first with the small size and then with the large one. It demands:
//
//   - Each recipient gets every DOWN, and then every UP.
//   - Nothing is sent without a majority, and nobody gets another mail, such as one about dmonitor itself.
//   - No node ends.
//   - An outage of the large storm takes at most twice the processor time of one of the small storm.
//
// It prints what an outage costs, and how long another team waits for the mail about an outage that begins in the middle of the storm.
//
// TestMajorityIsLost and TestRestarts kill nodes in the middle of a storm of 5,000 checks. People must still hear of the outages. Both tests
// fail if there was no backlog.
//
// In TestDark, the hosts of 2,000 checks (ping, ssh and http) refuse nothing: their packets vanish, so each run waits for its timeout. In its
// second part, 2,000 pages stall after 256 kB instead. The nodes have the default settings and 512 MB each; see limitMemory. It needs root for
// its network namespace, and demands:
//
//   - If packets vanish, each check has its outage within an interval and three timeouts. Pages take as long as the CPU needs to read them.
//   - Each recipient gets every DOWN, then every UP, and no other mail.
//   - No node ends, and no worker of the included plugins fails.
//   - Healthy checks neither lose a run nor fail.
//
// The other tests have no time limit: they wait as long as events are committed or mails arrive. If a test fails, the nodes' logs are
// in .cache/storm.
//
//	make test-storm
//	make test-storm SIZES=200,400 TESTFLAGS="-run TestRestarts"
//	make test-storm BACKLOG=20000
//	make test-storm COMMIT=8dd1abea   # or PROGRAM=path/to/dmonitor
//	make test-dark CHECKS=80 TIMEOUT=48s TESTFLAGS="-run TestDark/packets"
//
// The tests have the build tag "storm". They need Linux, and an idle machine, because they compare processor times.
package storm
