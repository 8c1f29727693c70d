package sim

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"regexp"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
)

var (
	seed  = flag.Uint64("seed", 0, "play this story alone, and print it")
	every = flag.Bool("every", false, "go on after a story has failed")
	until = flag.String("until", "", "go on after a story has failed, until a failure matches this pattern")
)

func TestMain(m *testing.M) {
	// Stories make much garbage and keep little. With a heap of constant size, it is seldom collected, and no memory goes back and forth.
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(128 << 20)
	os.Exit(m.Run())
}

// failedOnce has every seed whose story has ever broken a rule. Add each new one, with the fault that it found, and add
// the limits that its story needs to the ceilings in limits.go.
var failedOnce = []uint64{
	31,     // An arbiter that had been frozen took results from half a minute for votes of one moment.
	566,    // People were notified of an outage without a majority, and never of its end.
	1546,   // An arbiter took an OK from before a pause for newer than the votes in the log, and closed the outage.
	18,     // An old reading of the log made a new UP pass for one that was sent without a majority.
	10,     // Somebody got the end of a suppressed outage, because the next one began within a minute.
	11,     // An operator got only the end of a trouble.
	1046,   // Somebody whose DOWN was stuck in the queue got a bare UP by turn.
	151,    // A substitute got DOWN, and a second later STILL DOWN.
	322,    // A hand-over after a silence put off everybody's reminder.
	254,    // Two mailers corrected each other while a silence had ended for one of them.
	71,     // An arbiter that reached no leader decided an open outage again, and people got a second DOWN.
	713,    // A mailer's end overtook its own beginning, which another mailer had sent too.
	308,    // A new recipient got an old outage after the current one.
	531,    // A turn for an end and a task for its beginning each became a WAS DOWN.
	1251,   // A copy that lagged made an earlier UP by turn pass for that of the current outage.
	897,    // The DOWN was offered to the queue and never stored, and a bare UP followed.
	902,    // A third mailer reported a beginning as needless, and WAS DOWN was sent again.
	1806,   // A DOWN that was never committed stayed the last message, because a clock was behind.
	806,    // A DOWN by turn arrived without a reply, and was never ended.
	271,    // A mailer that had missed a commit sent the end of the next trouble to those who knew of the first.
	288,    // After a restart of all nodes, an end whose beginning was never sent said UP.
	2831,   // No copy of the log answered, and the same outage was sent by turn under two ids.
	1352,   // A late reminder of flapping met the end of the flapping, and stopped all reminders.
	191,    // The record of a WAS DOWN was lost with its sender, and held up the next UP.
	1014,   // A short outage was in the log and over, and was sent again by turn under another id.
	3754,   // A trouble that was handled late passed for the next one, which was sent by turn.
	2331,   // FLAPPING was merged with an end, and became WAS DOWN.
	4663,   // Two mailers chose DOWN and STILL DOWN as the first notification.
	4221,   // An arbiter dropped an outage that was sent by turn, and no UP followed.
	4332,   // A mailer that had been cut off sent an old WAS DOWN after the current DOWN.
	315,    // One mailer sent WAS DOWN from the queue and by turn at the same time.
	101415, // The queue came back just before a turn, and two mailers sent the same.
	101429, // A stale DOWN opened an incident again, and the next outage hid that.
	101072, // One mailer suppressed an outage and another sent it, and the first reminder was dropped.
	101335, // A second failed attempt brought the escalation forward.
	101891, // FLAPPING was sent, its remark was lost, and its end was dropped.
	201458, // A claim seemed over, because an earlier one of the same round was never stored.
	200790, // A copy of the log lagged, and a notification was given up.
	300986, // Two notices about one check waited for a server, and left in two messages.
	301246, // FLAPPING was dropped, because its outage had ended.
	301823, // FLAPPING was offered to the queue and never stored, and nobody got DOWN either.
	302171, // Of two corrections only one could be written, and it passed for both.
	302291, // A stale DOWN was sent once more after its correction.
	302651, // The end of an outage was sent by turn, and passed for the end of an earlier one.
	304612, // The end of a trouble didn't say what had begun, because no copy of the log answered.
	305267, // Attempts together with other notices lengthened the pause to ten minutes.
	305805, // A beginning that was in hand passed for sent.
	201731, // A mailer that was cut off sent an old DOWN again, and no other one corrected it.
	201745, // A task stopped waiting for a turn whose server was slow, but replied.
	301485, // An end said it all while its beginning was still being queued, and so did the beginning.
	301551, // A mailer whose copy lagged sent DOWN after FLAPPING.
	300781, // The delivery of a warning was lost with its sender, and its incident was never ended.
	303785, // A turn tried again without a word, and a task stopped waiting for it.
	305745, // A mailer ignored a claim, because it hadn't heard the event announced.
	411251, // The judge took a sender for informed, because another question had got an answer.
	412712, // A turn that couldn't hear the logs sent what was under way from the queue.
	411949, // The judge didn't know a substitute whose end had overtaken its beginning.
	411826, // The judge wanted an escalation in a message that an earlier outage had begun.

	// A copy of the log lagged, and two outages passed for one, or one for two.
	302985, 508946, 600146, 601560, 745404, 773579, 779946,
	// The DOWN of a later outage passed for that of an earlier one.
	306951, 506791, 700611, 705639, 710951,
	// A DOWN by turn passed for that of a new outage, although its correction had followed.
	806259,
	// A mailer took a notice for sent by turn, and its sender didn't.
	700538, 706444, 813118,
	// A search missed a notice that moved, or was overtaken by a later search.
	400415, 604605, 850275,
	// A beginning and its end each said that it was over.
	502791, 604095, 607838, 721505, 740715, 744684, 748176, 749666, 750385, 752266, 801685, 823545,
	// A mailer relied on a task or an answer that was too old.
	500615, 503057, 737627, 763735, 745106,
	// A claim was taken for ended, or an ended one for held.
	719495, 770591, 776105,
	// Somebody got two kinds of first notification.
	722157, 739615, 763555, 747922, 750005,
	// A stale message stayed the last one, because the times of two nodes were close.
	700955, 701596, 708715, 714272, 766249, 785556, 787399, 808175, 828195, 872751,
	// A correction was sent although the last message was true.
	710691, 715966, 716971, 742331, 783568,
	// An incident stayed open.
	700126, 726863, 772166, 797615, 755295,
	// Reminders stopped after a notice or a remark was lost.
	711625, 851019, 871199,
	// WAS DOWN by turn stayed the last message, although the end was never committed.
	870079,
	// FLAPPING stayed the last message, because its remark was never stored.
	784526,
	// Nobody was notified without a majority.
	606359, 700859, 704399,
	// A mailer stopped without writing its journal, although its disk worked again.
	815571,
	// A DOWN overtook the notices of the outage before it.
	772666,
	// An escalation came too early, or apart from the others of its host.
	503921, 504482, 604772, 606840, 707507,
	// A turn that sent nothing made its recipient get the end.
	822295, 827865,
	// Logins worked and mails didn't, and no node reported that.
	411152,
	// A restarted arbiter took the event from before its restart for its new round's.
	828786,
	// An outage that was never committed upset the order of those that were.
	905905,
	// A DOWN that was sent once more passed for earlier than its UP.
	880451, 1000120,
	// A new notice waited for the long pause of an old one, although the recipient had got a message since.
	901508,
	// FLAPPING was merged into the end of its outage, because its remark was lost.
	1015546,
	// A delivery waited for its next attempt to be stored, and was lost with its sender.
	1016333,
	// A mailer kept a task that nobody could extend while the leaders were away.
	1019305,
	// A message was split after its text was rejected, and a DOWN overtook the outage before it.
	1055486,
	// A new claim passed for an old one of the same round, which was never stored.
	1057715,
	// Somebody who had got DOWN by turn got neither FLAPPING nor reminders.
	1071423,
	// An end passed for that of an incident which had been opened after it was decided.
	1071768,
	// A DOWN had arrived after an uncommitted UP, and the outage was sent once more under another id.
	1100371,
	// A copy that lagged had a silence that was removed long ago, and nobody heard of a short outage.
	1110842,
	// A journal was written a minute after its disk worked again, and all nodes died before.
	2005910,
	// A late reminder of an earlier outage passed for the end of the flapping.
	2010045,
	// A reminder overtook a DOWN that a search had found in the queue, because the answer to queueing it was lost.
	2014025,
	// Two mailers had the turns of a beginning and of its end at the same time.
	2017725,
	// FLAPPING was queued before the end of the outage before it.
	2102691,
	// The uncommitted end of a later outage passed for the end of an earlier one.
	2104731,
	// Somebody who was added while a check flapped got STEADY.
	2106647,
	// A late reminder said WAS DOWN while another mailer's turn did.
	2110555,
	// The judge wanted a notification for somebody whose file no node could read before the majority was lost.
	2110219, 3105239,
	// A stale UP by a mailer that was cut off arrived just after the correction, and got none of its own.
	2211392,
	// A reminder was the first message, and neither the log nor a journal had it, so no end followed.
	2212411,
	// A slow run of a parent's check passed for a fresh result before somebody was woken.
	2218464,
	// A warning's delivery was lost with its sender, who had taken it out of the queue, and its incident was never ended.
	2302094,
	// WAS DOWN overtook an earlier outage about which two mailers had decided differently.
	2308246,
	// A trouble that began just after the end of another passed for that one.
	2319775,
	// An UP passed for later than a DOWN by turn of which its sender knew nothing.
	3006444,
	// Somebody whose FLAPPING had been overtaken got the end of that flapping, and of the next.
	3015843,
	// A turn said WAS DOWN while another mailer had claimed the beginning, and said the same.
	3109634,
	// An old UP arrived while a slow server had the next DOWN, and was never corrected.
	3402404,
	// Somebody was woken by a result from before their hours.
	3406736,
	// A DOWN whose sender was frozen for a few seconds followed its end, and was never corrected.
	3410346,
	// An outage that had ended was sent again by turn, because the next one had begun.
	3415511,
	// A stale message got no correction, because a copy of the log lacked its end.
	3502791,
	// A correction waited 20 s for an event that others had handled, and its mailer died.
	3516164,
	// FLAPPING followed an end that wasn't committed yet, and didn't say that the check was up.
	3802668,
	// A short trouble passed for the next one, whose arbiter's clock was behind.
	3815885,
	// A mailer relied on a task that had lain in a long pause.
	3816257, 3816910,
	// All copies of the log lacked an outage when the mailers started, and they never read it.
	3900145,
	// A warning was queued again after its end.
	3909924,
	// A beginning said WAS DOWN because its mailer had a turn for the end, and so did the task of that end.
	4112395,
	// A message followed a later one by a few seconds, and its sender hadn't heard of that.
	4116035, 4144865,
	// FLAPPING was merged into an UP, and the next outages were withheld.
	4135946,
	// A clock that was ahead caused a needless correction.
	4152631,
	// A beginning was handed out before any mailer had heard of the end before it.
	4155531,
	// A mailer completed its task although it had heard another one claim the same notice.
	4164457,
	// An end overtook a late first notification, of which its mailer knew nothing after its start.
	4171319,
	// A frozen mailer dated an old end late, and it passed for the end of an uncommitted trouble.
	4180171,
	// The judge knew the limit of a missed first attempt only for one of several that were made at once.
	4189763,
	// The beginning of a WAS DOWN was recorded before its end, which a turn sent in between.
	4191905,
	// An outage was sent again under another id, because the copies of the log hadn't caught up after an election.
	4222857,
	// An earlier trouble seemed to be the later one, and its end made a lasting trouble news again.
	4235631,
	// A turn's DOWN had arrived without a reply, and its sender forgot that because the outage seemed to last.
	4263235,
	// A notice that had been handed out twice passed for one whose first attempt was missed, and the escalation came early.
	4316531,
	// The judge took a retry for a notification that a silence had held back.
	4302254,
	// The end of a trouble overtook a turn which said that it had grown.
	4345555,
	// A late result opened an outage for the second time, two outages later.
	4365711,
	// A row was dropped and added again during a search, whose answer passed for current or was ignored.
	4439154, 4454197,
	// Somebody who had got DOWN after the check had begun to flap got neither FLAPPING nor reminders.
	4411970,
	// A mailer that was cut off sent a reminder or a warning after its end, and the incident stayed open.
	4392319, 4422621,
	// One of several probes was lost, and a turn sent what was under way from the queue.
	4436095,
	// The judge didn't apply the limits of a stale message whose sender dies, and of a first failure that a frozen mailer misses.
	4413098, 4448688,
	// FLAPPING was handed out before its remark was stored, and was merged into the end of its outage.
	4511411,
	// A sender was frozen again just after its stale message, and then waited with the correction until it died.
	4521231,
	// A stale message was sent once more while a slow server had its correction.
	4524430,
	// A reminder was the first notification, and its mailer hadn't heard that the plain one was queued.
	4528407,
	// Reminders stopped for good after an end that was never committed.
	5014147,
	// The judge excused a turn whose server was silent only if that turn was the first to be completed.
	3505505,
	// A DOWN was slow, and its sender couldn't tell that the UP had waited for it. Its needless correction came after newer news.
	7011136,
	// A mailer that had missed a beginning waited only 2 s for the leaders, and its WAS DOWN overtook the DOWN.
	9001850,
	// Without a leader a copy that lagged passed for the whole log, and an old DOWN by turn for that of a new outage.
	9110326,
	// The sender of a slow end learned of another incident meanwhile, and took that for ended.
	21000775,
	// A reminder followed an UP by a node that was cut off, whose clock was ahead.
	21011866,
	// An open outage was decided again, and became news when the end of the first was sent by turn.
	21012511,
	// An escalation repeated a first notification that the copies of the log lacked.
	21015635,
	// A reminder followed an UP whose commit was still being tried.
	21021951,
	// A notice waited for the long pause of an older one.
	21029346,
	// A turn's probe got no answer, and it sent what another mailer had announced from the queue.
	21041935,
	// A mailer thawed and made a record of a task that another one was sending. A third one claimed it at once.
	21055217,
	// A mailer kept a task from before the leaders were away, although they had answered another search of it since.
	21056715, 22003275,
	// A copy of the log lagged, and what two arbiters had decided together was sent twice by turn.
	22001079, 22002165,
	// The judge wanted a correction although all disks had failed, and all nodes had died.
	2202985, 2216279,
	// The judge took two outages for one: it had lost the committed end between them for an earlier one that was only announced.
	1118526,
	// The judge wanted a substitute for somebody who was no longer on call, and took the correction of an uncommitted end for stale.
	918758, 1011909,
	// The judge wanted no double although a mailer was cut off from the logs, which the promise names.
	1038075, 1041356,
	// The judge didn't know a limit or an excuse that the promises have, or one of the faults above was the cause.
	300207, 507031, 600965, 601702, 602439, 602703, 602986, 605199, 609309, 706291, 721403, 721678, 728459, 731731, 736531, 739035,
	739855, 741251, 742179, 742481, 745572, 757949, 759714, 762826, 767757, 771030, 772775, 801937, 808035, 815453, 822026, 828899,
	832219, 834120, 839695, 839810, 841033, 842345, 850606, 851328, 859026, 883893, 7004356, 7017040,
	// A login worked between mails that failed at different steps, and the problem counted as new.
	25018360,
	// A turn waited until the log had the end of its outage under another id, and still said DOWN.
	25019011,
	// A recipient who was added seconds before a check began to flap got STEADY without FLAPPING.
	27011604,
	// A turn whose probe got no answer sent what another mailer was sending from the queue, and that one had heard its claim.
	28015085,
	// News of an earlier copy made a mailer forget its own later one, whose reply was lost. So that got no correction.
	29000905,
	// FLAPPING that had waited said that its check was removed, and another mailer said so again.
	29013562,
	// A slow DOWN lost its task while the leaders were away, and arrived after the WAS DOWN of another mailer. A correction followed.
	1952,
	// The judge took a step that was sent by turn for the fallback of a call that was missed later.
	60000385,
	// The judge wanted a next step after a second missed call, although she had got that step after the first.
	68940912,
	// A slow clock dated a short outage before somebody's hours.
	70000121,
	// A mailer whose clock was years ahead saw no silence, so it and the others corrected each other's remarks without end.
	70000122,
	// The clocks were set forward while an end waited for a majority, so it seemed too old for a message.
	78117655,
	// A clock was set right from 1970 during an attempt, so its notice was given up after 56 years.
	78117755,
	// A mailer whose clock was years ahead took a new outage for one whose deliveries had expired, and sent UP to all later steps.
	78118012, 78118077, 78118137,
	// A message by turn was dated by a clock that was ahead. The mailers ignored its record, so no end followed.
	74673342,
	// A notice aged by six hours each time that it passed between two clocks, and was given up after a minute.
	77066829,
	// To a clock that was years ahead, an outage that had just begun seemed too old for WAS DOWN.
	74675175,
	// A mailer whose clock was years ahead forgot an outage that had just ended, and sent its DOWN by turn.
	74676285, 74676925,
	// The judge lacked the limits of a reminder and of a bare end by a wrong clock.
	70300091, 74676671, 74673422, 74674925, 74675797,
	// The judge wanted a turn for a notice in a storm, although the bus had its majority and only lost replies.
	80000048, 80001214, 80001393, 80003532,
	// The judge took a turn for informed, because a later question about the same notice had got an answer.
	80000076,
	// Hosts failed about 5 s apart, so each first pause gathered only one, and ended the storm.
	80000121, 80000124,
	// In a series that began before a hand-over, whoever had handed over was nobody's next.
	70000294,
	// An old UP was repeated after the last correction of the current DOWN, and a mailer that had restarted missed one of those in its count.
	76201332,
	// A storm ended, and began anew within a minute.
	80398488,
	// A notice had failed since 1970, so its next retry came after the story.
	73430389,
	// All clocks leapt ahead during a fault, and a problem that was over by then seemed years old.
	73430679, 73430717,
	// A task that had been held for a minute ignored another mailer's turn for the end, so a DOWN followed its WAS DOWN.
	80455239,
	// A colleague's plain DOWN came before the remark that the check flaps, so whoever had got FLAPPING never heard that it stayed down.
	1329362875,
	// A mailer whose clock was behind sent a DOWN by turn after the UP, and took the UP for the later one. The incident stayed open.
	103479404,
	// A slow message's task expired while the majority was lost, and the majority was back before its last check.
	117174015,
}

// failedWithBackoff has those of failedOnce that need World.backsOff. Each round draws random numbers, so without the rounds of a blocked node
// they would be other stories. TestStories never sets it, so add no new seeds.
var failedWithBackoff = []uint64{
	11, 31, 71, 151, 191, 566, 1046, 1546, 2331, 2831, 201731, 300986, 301246, 302651, 411826, 506791, 507031, 508946, 600146, 700126,
	700611, 710951, 715966, 716971, 731731, 736531, 741251, 745106, 749666, 752266, 770591, 772166, 784526, 822026, 850606, 859026,
	872751, 880451, 1015546, 1055486, 2212411, 2308246, 3415511, 4135946, 4152631, 4180171, 4316531, 4511411, 21011866, 21012511,
	25019011,
}

// show plays a story and prints it.
func show(t *testing.T, w *World) {
	t.Helper()
	failures := w.Traced().Run()
	fmt.Printf("%s:\n%slimits: %v\n", t.Name(), w.Trace(), w.excuses)
	for _, f := range failures {
		t.Error(f)
	}
}

// The stories that once broke a rule break none.
func TestStoriesThatFailedOnce(t *testing.T) {
	asItFailed := func(s uint64) *World {
		w := New(s)
		w.backsOff = slices.Contains(failedWithBackoff, s)
		return w
	}
	if *seed != 0 {
		if w := asItFailed(*seed); w.backsOff { // Otherwise TestStories shows the same story.
			show(t, w)
		}
		return
	}
	if !*oldOnes {
		return // "make sim" plays them.
	}
	var mu sync.Mutex
	excuses := tally{}
	playEach(failedOnce, func(s uint64) {
		w := asItFailed(s)
		for _, f := range w.Run() {
			t.Errorf("seed %d: %s (make sim SEED=%d shows the story)", s, f, s)
		}
		mu.Lock()
		defer mu.Unlock()
		excuses.add(s, w)
	})
	fmt.Fprintf(os.Stderr, "limits in %d stories that failed once:\n%v", len(failedOnce), excuses)
	excuses.check(t, "the stories that failed once", func(l limit) int { return l.failedOnce })
}

// These say how many stories are played for each one more whose rota has people with steps, for each one more in which they miss calls,
// for each one more with wrong clocks, for each one more with a storm, and for each one more whose storm loses its majority.
const crewEvery, sleepersEvery, clocksEvery, stormEvery, strandedEvery = 4, 6, 4, 10, 20

// heldUpEvery is the same for stories in which mailers don't wait for the leader of the configuration.
const heldUpEvery = 4

var plainStories = search{every: 1, percent: 50}

// No story breaks a rule.
func TestStories(t *testing.T) {
	if *seed != 0 {
		show(t, New(*seed))
		return
	}
	var (
		mu             sync.Mutex
		sum            = Stats{}
		excuses, fixed = tally{}, tally{} // of all stories, and of those that the gate plays
		wanted         = regexp.MustCompile(*until)
		isFound        atomic.Bool
	)
	play := func(s uint64) {
		w := New(s)
		failures := w.Run()
		mu.Lock()
		for what, n := range w.Stats {
			sum[what] += n
		}
		if excuses.add(s, w); s >= 1 && s <= gateSeeds {
			fixed.add(s, w)
		}
		for _, f := range failures {
			t.Errorf("seed %d: %s (make sim SEED=%d shows the story)", s, f, s)
			if wanted.MatchString(fmt.Sprintf("seed %d: %s", s, f)) {
				isFound.Store(true)
			}
		}
		mu.Unlock()
	}
	played := plainStories.runUntil(t, plainStories.count(), fromFirst, func(s uint64) {
		play(s)
		for _, other := range playedWith(s) {
			play(other)
		}
	}, func() bool { return isFound.Load() && !*every })
	fmt.Fprintf(os.Stderr, "%d stories: %v\nlimits:\n%v", played, sum, excuses)
	fixed.check(t, "the stories of the gate", func(l limit) int { return l.gate })
	for _, what := range mustHappen {
		if sum[what] == 0 && plainStories.isWide(played) {
			t.Errorf("this never happened: %s", what)
		}
	}
}

// playedWith returns the seeds of the special stories that are played together with a plain one.
func playedWith(s uint64) (all []uint64) {
	if hasHeldUp(s) || hasCrew(s) || hasSleepers(s) || hasWrongClocks(s) || hasStorm(s) {
		return nil
	}
	if s%heldUpEvery == 0 {
		all = append(all, heldUpSeeds+s/heldUpEvery%crews)
	}
	if s%crewEvery == 0 {
		all = append(all, crewSeeds+s/crewEvery%crews)
	}
	if s%sleepersEvery == 0 {
		all = append(all, sleeperSeeds+s/sleepersEvery%crews)
	}
	if s%clocksEvery == 0 {
		all = append(all, clockSeeds+s/clocksEvery%crews)
	}
	if s%stormEvery == 0 {
		all = append(all, stormSeeds+s/stormEvery%crews)
	}
	if s%strandedEvery == 0 {
		all = append(all, strandedSeeds+s/strandedEvery%crews)
		all = append(all, backlogSeeds+s/strandedEvery%crews)
	}
	return all
}

// mustHappen is what 300 stories have at least once.
var mustHappen = []string{
	"opened", "closed", "removed", "dismissed", "standbys", "replayed rounds", "refused proposals", "uncommitted", "troubles",
	"crashes", "freezes", "stops", "cuts", "disks", "traps", "unknown outcomes", "redeliveries", "lost replies",
	"edits", "silences", "acknowledgements", "failed attempts", "records", "refused claims", "withdrawn", "checks before waking",
	"messages by turn", "excused doubles", "reported problems",
	"swaps", "absences", "later steps", "steps after a failure", "people who stand in",
	"missed calls that reach another person", "repeated rounds", "last rounds", "steps of a clock", "pauses in a storm",
	"storms without a majority", "events that were held up",
	stateDown, stateStillDown, stateWasDown, stateFlapping, stateSteady, stateAcknowledged, "UP", "REMOVED", "TROUBLE", "OVER", "WARNING",
}

// One seed always gives the same story, whether or not it is written down.
func TestSameSeedSameStory(t *testing.T) {
	for s := range uint64(12) {
		a, b, unread := New(s).Traced(), New(s).Traced(), New(s)
		a.Run()
		b.Run()
		unread.Run()
		if a.Trace() != b.Trace() || len(a.Trace()) < 1000 || !maps.Equal(a.Stats, unread.Stats) || !maps.Equal(a.excuses, unread.excuses) {
			t.Errorf("two stories of seed %d differ, or there is none", s)
		}
	}
}
