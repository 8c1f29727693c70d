package dashboard

import (
	"cmp"
	"embed"
	"fmt"
	"html/template"
	"reflect"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

//go:embed html/*.html assets/*
var files embed.FS

// templates parses the templates of a page with this clock.
func templates(now func() time.Time) *template.Template {
	return template.Must(template.New("").Funcs(functions).Funcs(timeFunctions(now)).ParseFS(files, "html/*.html"))
}

// timeFunctions returns the functions for the templates that need a clock.
func timeFunctions(now func() time.Time) template.FuncMap {
	return template.FuncMap{
		"age":   func(t time.Time) string { return inOneUnit(now().Sub(t)) },
		"until": func(t time.Time) string { return timeUntil(t, now()) },
		"clock": func(t time.Time) string { return clock(t, now()) },
		"second": func(t time.Time) string {
			return strings.Replace(clock(t, now()), t.Local().Format("15:04"), t.Local().Format("15:04:05"), 1)
		},
	}
}

// functions has the other functions for the templates.
var functions = template.FuncMap{
	"asset": func(parts ...any) string {
		name := fmt.Sprint(parts...)
		if strings.HasPrefix(name, "icon-") {
			name = map[string]string{"icon-down": "down.svg", "icon-trouble": "trouble.svg"}[name]
			if name == "" {
				name = "fine.svg"
			}
		}
		return assets()[name].address
	},
	"iso":      func(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.0Z") },
	"weekly":   weekly,
	"span":     inOneUnit,
	"took":     took,
	"long":     events.Span,
	"shown":    oncall.ShownPattern,
	"plural":   func(n any, noun string) string { return strings.TrimSuffix(fmt.Sprint(n, " ", noun, "s"), one(n)) },
	"people":   oncall.Names,
	"join":     func(s []string, sep string) string { return strings.Join(s, sep) },
	"add":      func(a, b int) int { return a + b },
	"mod":      func(a, b int) int { return a % b },
	"first":    first,
	"notified": func(s board.Span) [][]string { sent, failed := s.Notified(); return [][]string{sent, failed} },
	"onlySaw":  onlySaw,
	"noOutage": board.NoOutage,
	"proof":    newProof,
	"repeats":  fold.Repeats,
	"whyDown":  fold.Output,
	"reply":    delivery.Reply,
	"sentence": sentence,
	"reason":   fold.Reason,

	"problemAnchor": problem.Runbook[string],
	"troubleAnchor": problem.Runbook[events.TroubleKind],

	"otherAddress": why.OtherAddress,
	"cronReport":   func(address string) string { return beat.CrontabReport([]string{address}) },

	"gateSign": func(s why.State) string {
		return map[why.State]string{why.Passed: "fine", why.Stopped: "fail", why.Unclear: "unknown"}[s] // not reached: none
	},
	"resultSign": func(r why.Result) string {
		return map[why.Result]string{why.Reached: "fine", why.NotReached: "fail"}[r] // waiting: pending
	},
	"happened": board.Happened,
	"partly":   board.Partly,
	"lacking":  lacking,
	"counted":  counted,
	"voter":    func(votes []events.NodeVote) string { return events.Voter(events.HaveSites(votes)) },
	"names":    alike.List,
	"act":      newAct,
	"sign":     signOf,
	"ballot":   newBallot,
	"card":     func(c board.Card, page frame) hostCard { return hostCard{c, page} },
	"past":     func(outages []board.Span, page frame) pastList { return pastList{outages, page} },
	"step":     stepSign,
	"capital":  capital,
	"keys":     ballotKey,
	"silence":  func(pattern, back string) any { return silence{pattern, back} },
	"remind":   func(pattern string, ofHost bool, back string) remindForm { return remindForm{pattern, ofHost, back} },
	"closing":  func(alert, back string) closeForm { return closeForm{Pattern: alert, Back: back} },
	"percent":  percent,
	"slot":     slotText,
	"rest":     func(s board.Slot) string { return fmt.Sprintf("%.3f", 1-height(s)) },
	"filled":   func(s board.Slot) string { return fmt.Sprintf("%.3f", height(s)) },
}

// act is the data of the form with the orders for an outage, and the address to return to.
type act struct {
	board.Span
	Back                       string
	MayAcknowledge, MaySilence bool
}

// newAct returns the orders for an outage on a page.
func newAct(span any, f frame) act {
	s := asSpan(span)
	return act{s, f.Here, f.May("acknowledge", s.Host), f.May("silence", s.Host)}
}

// pastList is the data of a list of a check's outages.
type pastList struct {
	Outages []board.Span
	Page    frame
}

// silence is the data of the form that silences checks.
type silence struct{ Pattern, Back string }

func asSpan(s any) board.Span {
	if p, ok := s.(*board.Span); ok {
		return *p
	}
	return s.(board.Span) //nolint:forcetypeassert // templates have no other
}

// sources describes the logs that a page may lack (reads).
var sources = map[string]string{
	"days": "the last 90 days", "hours": "the last 7 days", "results": "the response times of the last hour", "rounds": "votes", "remarks": "what was acknowledged or suppressed",
	"deliveries": "what was sent", "notices": "what was sent", "waiting": "what is queued", "members": "the nodes that store the history",
	"diagnosis": "the latest findings on where it breaks",
}

// lacking describes the data that a page lacks.
func lacking(all []string) string {
	var out []string
	for _, s := range all {
		out = append(out, cmp.Or(sources[s], s))
	}
	return strings.Join(out, ", ")
}

// counted summarizes votes: "2 down (fra, nyc), 0 up, 1 pending; 2 needed".
func counted(votes []events.NodeVote, agree int) string {
	down, up, pending := events.Sites(votes, events.Down), events.Sites(votes, events.Up), 0
	for _, v := range votes {
		if v.Vote == events.None {
			pending++
		}
	}
	names := func(sites []string) string {
		if len(sites) == 0 {
			return ""
		}
		return " (" + strings.Join(sites, ", ") + ")"
	}
	return fmt.Sprintf("Votes: %d down%s, %d up%s, %d pending; %d needed", len(down), names(down), len(up), names(up), pending, agree)
}

// sentence turns a phrase into a sentence: it adds a full stop, and a capital letter unless the phrase begins with a name.
func sentence(s string) string {
	first, _, _ := strings.Cut(s, " ")
	if s != "" && !strings.ContainsAny(first, "./:_") && first != "dmonitor" {
		s = strings.ToUpper(s[:1]) + s[1:]
	}
	if s != "" && !strings.ContainsAny(s[len(s)-1:], ".!?") {
		s += "."
	}
	return s
}

// capital returns a word with a capital letter.
func capital(word string) string {
	if word == "" {
		return ""
	}
	return strings.ToUpper(word[:1]) + word[1:]
}

// proof is the data of the table of a round's votes.
type proof struct {
	Votes   []events.NodeVote
	Missing string // shown for nodes without an answer
	Reason  string // the output that stands above the table, and isn't repeated in it
}

// Below returns the table for a page that shows another output above it.
func (p proof) Below(reason string) proof {
	p.Reason = reason
	return p
}

func newProof(votes []events.NodeVote, decided bool) proof {
	return proof{votes, why.MissingResult(decided), fold.Output(votes)}
}

func one(n any) string {
	if fmt.Sprint(n) == "1" {
		return "s"
	}
	return ""
}

// first returns the first n elements of a list of any type.
func first(n int, list any) any {
	all := reflect.ValueOf(list)
	return all.Slice(0, min(n, all.Len())).Interface()
}

// inOneUnit formats a duration roughly, and as short as possible: "3 h".
func inOneUnit(d time.Duration) string {
	switch d = max(d, 0); {
	case d < time.Second:
		return fmt.Sprintf("%d ms", d.Milliseconds())
	case d < 2*time.Minute:
		return fmt.Sprintf("%d s", int(d.Seconds()))
	case d < 2*time.Hour:
		return fmt.Sprintf("%d min", int(d.Minutes()))
	case d < 48*time.Hour:
		return fmt.Sprintf("%d h", int(d.Hours()))
	default:
		return fmt.Sprintf("%d days", int(d.Hours()/24))
	}
}

func took(m events.Millis) string { return board.Took(m.Duration()) }

// timeUntil says how long it is until a time, in whole minutes.
func timeUntil(t, now time.Time) string {
	return events.Span(max(t.Sub(now).Round(time.Minute), time.Minute))
}

// clock formats a time in this host's zone. The page's script converts it to the reader's.
func clock(t, now time.Time) string {
	t = t.Local()
	if now.Sub(t) < 20*time.Hour && t.Sub(now) < 20*time.Hour {
		return t.Format("15:04")
	}
	return t.Format("2 Jan 15:04")
}

// onlySaw names the sites that reported DOWN in a dismissed round, or returns its reason if there are none.
func onlySaw(r events.Round) string {
	sites := events.Sites(r.Votes, events.Down)
	output := ""
	for _, v := range r.Votes {
		if v.Vote == events.Down {
			output = ": " + fold.Reason(v.Output)
			break
		}
	}
	if len(sites) == 0 {
		return r.Reason
	}
	return "only " + strings.Join(sites, " and ") + " reported DOWN" + output
}

// weekly describes a window that repeats, as its file does.
func weekly(w events.Window) string {
	return fmt.Sprintf("%s at %s (%s) for %s", strings.Join(w.Days, ", "), w.At, cmp.Or(w.Zone, "UTC"), inOneUnit(w.For.Duration()))
}

func percent(s board.Strip) string {
	switch {
	case s.Available == nil:
		return "–"
	case *s.Available == 100:
		return "100 %"
	default:
		return fmt.Sprintf("%.2f %%", *s.Available)
	}
}

func slotText(s board.Slot) string {
	text := s.From.UTC().Format("2006-01-02 15:04 MST") // The page's script converts it.
	if s.Until.Sub(s.From) > time.Hour {
		text = s.From.UTC().Format("2 Jan")
	}
	if down := (s.Down + s.Silenced).Duration(); down > 0 {
		return text + ": down for " + inOneUnit(down)
	}
	return text + ": up"
}

// height returns how much of a slot's bar is filled. It has a minimum, so that one minute of a day is still visible.
func height(s board.Slot) float64 { return max(0.25, s.Share()) }
