package beat

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// unit is one part of a date or a time.
type unit struct {
	name      string
	low, high int
	names     string // of its values from low on; three letters are enough
}

var (
	years    = unit{name: "year", low: firstYear, high: lastYear}
	months   = unit{"month", 1, 12, "january february march april may june july august september october november december"}
	days     = unit{name: "day", low: 1, high: 31}
	weekdays = unit{"weekday", 0, 7, "sunday monday tuesday wednesday thursday friday saturday"} // 7 is Sunday, too
	hours    = unit{name: "hour", high: 23}
	minutes  = unit{name: "minute", high: 59}
	seconds  = unit{name: "second", high: 59}
)

func (u unit) value(text string) (int, error) {
	for i, name := range strings.Fields(u.names) {
		if strings.EqualFold(text, name) || strings.EqualFold(text, name[:3]) {
			return u.low + i, nil
		}
	}
	n, err := strconv.ParseUint(text, 10, 16)
	if u == years && len(text) == 2 {
		n += 2000
	}
	if err != nil || int(n) < u.low || int(n) > u.high {
		return 0, fmt.Errorf("%s %q: want %d to %d", u.name, events.Excerpt(text), u.low, u.high)
	}
	return int(n), nil
}

// step reads what follows a slash. People write */90 for "every 90 minutes", but cron runs that once an hour, so the error names both.
func (u unit) step(text string) (int, error) {
	steps := unit{name: "step of the " + u.name, low: 1, high: u.high - u.low + 1}
	step, err := steps.value(text)
	n, _ := strconv.ParseUint(text, 10, 16) // 0 unless it is a number
	letter, isPeriod := map[unit]string{seconds: "s", minutes: "m", hours: "h", days: "d"}[u]
	if !isPeriod || int(n) <= steps.high {
		return step, err
	}
	return 0, fmt.Errorf("%w; cron runs */%d like a plain %d; if your job does run every %d %ss, write: every %d%s", err, n, u.low, n, u.name, n, letter)
}

// fields reads lists of values, and remembers the first mistake.
type fields struct {
	to  string // between the ends of a range
	err error
}

// list reads values, ranges and steps with commas between them. A step without the end of a range goes on to the highest value; with
// down, to the lowest.
func (f *fields) list(u unit, text string, down bool) (all []int) {
	for item := range strings.SplitSeq(text, ",") {
		from, to, step, err := f.item(u, item, down)
		if err != nil && f.err == nil {
			f.err = err
		}
		for n := from; err == nil && n <= to; n += step {
			all = append(all, n)
		}
	}
	if u == weekdays && slices.Contains(all, 7) {
		all = append(all, 0)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func (f *fields) item(u unit, item string, down bool) (from, to, step int, err error) {
	span, stepText, stepped := strings.Cut(item, "/")
	step = 1
	if stepped {
		if step, err = u.step(stepText); err != nil {
			return 0, 0, 0, err
		}
	}
	if span == "*" {
		return u.low, u.high, step, nil
	}
	first, last, ranged := strings.Cut(span, f.to)
	if from, err = u.value(first); err != nil {
		return 0, 0, 0, err
	}
	switch {
	case !ranged && !stepped:
		return from, from, step, nil
	case !ranged && down:
		return (from-1)%step + 1, from, step, nil
	case !ranged:
		return from, u.high, step, nil
	}
	if to, err = u.value(last); u == weekdays && to == 0 && from > 0 {
		to = 7
	}
	if err == nil && to < from {
		err = fmt.Errorf("%s %q: the range ends before it begins", u.name, events.Excerpt(span))
	}
	return from, to, step, err
}

func parseDaily(words []string) (*calendar, error) {
	if len(words) != 1 || !strings.Contains(words[0], ":") || strings.Trim(words[0], "0123456789:") != "" {
		return nil, fmt.Errorf("%q is not a time of day such as 03:00", events.Excerpt(strings.Join(words, " ")))
	}
	return parseCalendar(words)
}

const cronFields = 5

var cronShort = map[string]string{
	"@hourly": "0 * * * *", "@daily": "0 0 * * *", "@midnight": "0 0 * * *", "@weekly": "0 0 * * 0", "@monthly": "0 0 1 * *",
	"@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *",
}

// parseCron reads the times of a line in a crontab.
func parseCron(words []string) (*calendar, error) {
	if long, ok := cronShort[words[0]]; ok && len(words) == 1 {
		words = strings.Fields(long)
	}
	if len(words) != cronFields {
		return nil, fmt.Errorf("cron has %s, want 5: minute, hour, day, month and weekday", events.Count(len(words), "field"))
	}
	f := fields{to: "-"}
	return &calendar{
		seconds: []int{0}, minutes: f.list(minutes, words[0], false), hours: f.list(hours, words[1], false),
		days: f.list(days, words[2], false), months: f.list(months, words[3], false), weekdays: f.list(weekdays, words[4], false),
		eitherDay: words[2][0] != '*' && words[4][0] != '*', // cron looks only at the first character
	}, f.err
}

var calendarShort = map[string]string{
	"minutely": "*:*", "hourly": "*:00", "daily": "00:00", "weekly": "Mon", "monthly": "*-01", "yearly": "01-01", "annually": "01-01",
	"quarterly": "01,04,07,10-01", "semiannually": "01,07-01",
}

// parseCalendar reads systemd's OnCalendar: weekdays, a date and a time, of which each may be missing.
func parseCalendar(words []string) (*calendar, error) {
	if long, ok := calendarShort[strings.ToLower(words[0])]; ok && len(words) == 1 {
		words = []string{long}
	}
	week, date, clock := "*", "*-*", "00:00"
	if isLetter(words[0][0]) {
		week, words = strings.ReplaceAll(strings.TrimSuffix(words[0], ","), "-", ".."), words[1:]
	}
	if len(words) > 0 && !strings.Contains(words[0], ":") {
		date, words = words[0], words[1:]
	}
	if len(words) > 0 {
		clock, words = words[0], words[1:]
	}
	ymd, hms := strings.Split(strings.Replace(date, "~", "-", 1), "-"), append(strings.Split(clock, ":"), "00")
	if len(ymd) == 2 {
		ymd = slices.Insert(ymd, 0, "*")
	}
	fromEnd := strings.Contains(date, "~")
	if len(words) > 0 || len(ymd) != 3 || len(hms) < 3 || len(hms) > 4 || fromEnd && !strings.HasSuffix(date, "~"+ymd[2]) {
		return nil, errors.New("want weekdays, a date and a time in this order, such as Mon..Fri *-*-* 03:00")
	}
	f := fields{to: ".."}
	c := &calendar{
		weekdays: f.list(weekdays, week, false), months: f.list(months, ymd[1], false), days: f.list(days, ymd[2], fromEnd), fromEnd: fromEnd,
		hours: f.list(hours, hms[0], false), minutes: f.list(minutes, hms[1], false), seconds: f.list(seconds, hms[2], false),
	}
	if ymd[0] != "*" {
		c.years = f.list(years, ymd[0], false)
	}
	return c, f.err
}

// Crontab returns the five fields with which cron runs a job on this schedule, if they are obvious.
func (s *Schedule) Crontab() (fields string, ok bool) {
	words := strings.Fields(s.text)
	switch n := int(s.period / time.Minute); {
	case words[0] == "cron":
		return strings.Join(words[1:len(words)-1], " "), true
	case words[0] == "daily":
		return fmt.Sprintf("%d %d * * *", s.cal.minutes[0], s.cal.hours[0]), true
	case s.cal != nil || s.period%time.Minute != 0:
		return "", false
	case n == 1:
		return "* * * * *", true
	case n == 60:
		return "0 * * * *", true
	case n == 24*60:
		return "0 0 * * *", true
	case 60%n == 0:
		return fmt.Sprintf("*/%d * * * *", n), true
	case n%60 == 0 && 24%(n/60) == 0:
		return fmt.Sprintf("0 */%d * * *", n/60), true
	}
	return "", false
}
