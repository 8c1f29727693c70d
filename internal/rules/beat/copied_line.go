package beat

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// line has the fields of a cron line, in upper case and with * for ?.
type line struct {
	second, minute, hour, day, month, weekday, year string

	week    unit // how it counts the weekdays
	hasMore bool // than five fields, so that its weekdays are written as names
}

// meaning is a line in one dialect, as our schedules.
type meaning struct {
	dialect   dialect
	schedules []string      // more than one if no single schedule has all of its days
	late      time.Duration // how much later than in the schedules a run may come
	doubts    []string      // why the schedules aren't simply the same as the line
}

func (m meaning) isExact() bool { return len(m.doubts) == 0 }

func (m meaning) why() string { return strings.Join(m.doubts, ", and ") }

func (m *meaning) doubt(why string) {
	if !slices.Contains(m.doubts, why) {
		m.doubts = append(m.doubts, why)
	}
}

// advice says what to write.
func (m meaning) advice() string {
	text := "write " + m.schedules[0]
	if len(m.schedules) > 1 {
		text = "let the job report to one check for each of " + strings.Join(m.schedules, " and ")
	}
	if m.late > 0 {
		text += " with a grace of more than " + strings.TrimSuffix(strings.Replace(m.late.String(), "m0s", "m", 1), "h0m")
		if m.late%time.Hour == 0 {
			text += "h"
		}
	}
	return text
}

// read translates the fields of a line.
func (d dialect) read(words []string, zone string) (meaning, error) {
	words = strings.Fields(strings.ToUpper(strings.Join(words, " ")))
	hasMore := len(words) > cronFields
	if !d.hasSeconds {
		words = slices.Insert(words, 0, "0")
	}
	words = append(words, "*")
	m := meaning{dialect: d}
	m.replaceQuestionMarks(words)
	l := line{words[0], words[1], words[2], words[3], words[4], words[5], words[6], d.week, hasMore}
	l = m.earliest(l)
	parts := l.parts(!d.hasSeconds)
	if len(parts) > 1 {
		m.doubt("no single schedule has these days")
	}
	for _, part := range parts {
		text, err := part.schedule(!d.hasSeconds)
		if err != nil {
			return m, err
		}
		text = strings.TrimSpace(text + " " + cmp.Or(zone, d.zone))
		if _, err := parseOwn(text, ""); err != nil {
			return m, err
		}
		m.schedules = append(m.schedules, text)
	}
	return m, nil
}

// replaceQuestionMarks writes * for ? in the fields, which begin with the second. Only as the day or the weekday do all schedulers agree on that.
func (m *meaning) replaceQuestionMarks(words []string) {
	for i, name := range []string{"second", "minute", "hour", "day", "month", "weekday", "year"} {
		if words[i] != "?" {
			continue
		}
		words[i] = "*"
		if name != "day" && name != "weekday" {
			m.doubt(fmt.Sprintf("? as the %[1]s may mean one %[1]s, which you have to name, or all; if you mean every %[1]s, use *", name))
		}
	}
}

// countsDays reports whether the line has L or #, which only a calendar can say.
func (l line) countsDays() bool { return strings.ContainsAny(l.day+l.weekday, "L#") }

func (l line) limitsBothDays() bool { return l.day != "*" && l.weekday != "*" }

// parts splits a line into lines that are one schedule each. eitherDay says that it is enough if the day or the weekday matches.
func (l line) parts(eitherDay bool) (all []line) {
	const most = 8
	first, second := l, l
	switch {
	case eitherDay && l.limitsBothDays() && l.needsCalendar() && l.day[0] != '*' && l.weekday[0] != '*':
		first.weekday = "*"
		second.day = "*"
	case strings.Count(l.day+l.weekday, ",") > most:
		return []line{l}
	case strings.Contains(l.day, "L") && strings.Contains(l.day, ","):
		first.day, second.day = cutCounted(l.day)
	case strings.ContainsAny(l.weekday, "L#") && strings.Contains(l.weekday, ","):
		first.weekday, second.weekday = cutCounted(l.weekday)
	default:
		return []line{l}
	}
	return append(first.parts(eitherDay), second.parts(eitherDay)...)
}

// cutCounted takes the first item with L or # out of a list.
func cutCounted(field string) (counted, others string) {
	items := strings.Split(field, ",")
	i := slices.IndexFunc(items, func(item string) bool { return strings.ContainsAny(item, "L#") })
	counted = items[i]
	return counted, strings.Join(slices.Delete(items, i, i+1), ",")
}

func (l line) needsCalendar() bool {
	return strings.Trim(l.second, "0") != "" || l.year != "*" || l.countsDays()
}

// schedule returns the line as cron if five fields can say it, and else as a calendar.
func (l line) schedule(eitherDay bool) (string, error) {
	f := fields{to: "-"}
	if needsBoth := l.limitsBothDays() && !eitherDay; !l.needsCalendar() && !needsBoth {
		weekday := l.weekday
		if l.week != weekdays || l.hasMore {
			weekday = f.weekdayNames(l.week, weekday)
		}
		return strings.Join([]string{"cron", l.minute, l.hour, l.day, l.month, weekday}, " "), f.err
	}
	day, weekday := f.calendarDays(l)
	text := fmt.Sprintf("%s-%s%s %s:%s", f.numbers(years, l.year), f.numbers(months, l.month), day, f.numbers(hours, l.hour), f.numbers(minutes, l.minute))
	if second := f.numbers(seconds, l.second); second != "00" {
		text += ":" + second
	}
	if weekday != "*" {
		text = weekday + " " + text
	}
	return "calendar " + text, f.err
}

// calendarDays translates the day and the weekday, which both have to match. The day begins with what separates it from the month: "-", or
// "~" if it counts from the end of the month, where ~01 is the last day.
func (f *fields) calendarDays(l line) (day, weekday string) {
	if before, ok := daysBeforeLast(l.day); ok {
		return fmt.Sprintf("~%02d", before+1), f.weekdayNames(l.week, l.weekday)
	}
	if l.day != "*" && l.countsDays() && f.err == nil {
		f.err = fmt.Errorf("day %q and weekday %q: want L or L-2 as the day, or * with a weekday such as FRIL or MON#2", events.Excerpt(l.day), events.Excerpt(l.weekday))
	}
	if which, n, ok := nthWeekday(l.weekday); ok { // The second Monday is the Monday among the days 8 to 14.
		first := 7*(n-1) + 1
		last := min(7*n, days.high)
		return fmt.Sprintf("-%02d..%02d", first, last), f.weekdayNames(l.week, which)
	}
	if l.weekday == "L" && l.week == fromSunday { // alone, it is the last day of the week
		return "-*", "Sat"
	}
	if which, ok := lastWeekday(l.weekday); ok { // The last Friday is the Friday among the last seven days.
		return "~01..07", f.weekdayNames(l.week, which)
	}
	return "-" + f.numbers(days, l.day), f.weekdayNames(l.week, l.weekday)
}

// daysBeforeLast reads L, the last day of the month, as 0, and L-2 as 2.
func daysBeforeLast(cronDay string) (n uint64, ok bool) {
	if cronDay == "L" {
		return 0, true
	}
	digits, fromEnd := strings.CutPrefix(cronDay, "L-")
	n, err := strconv.ParseUint(digits, 10, 64)
	return n, fromEnd && err == nil && n <= uint64(days.high)
}

// nthWeekday reads 1#2, the second Monday of the month, as "1" and 2.
func nthWeekday(cronWeekday string) (which string, n int, ok bool) {
	which, nth, counted := strings.Cut(cronWeekday, "#")
	if !counted || strings.Contains(which, ",") {
		return "", 0, false
	}
	n, err := strconv.Atoi(nth)
	return which, n, err == nil && n >= 1 && n <= 5
}

// lastWeekday reads 5L, L5 and 5#L, the last Friday of the month, as "5".
func lastWeekday(cronWeekday string) (which string, ok bool) {
	hasL := strings.HasPrefix(cronWeekday, "L") || strings.HasSuffix(cronWeekday, "L")
	if !hasL || strings.Contains(cronWeekday, ",") {
		return "", false
	}
	return strings.Trim(cronWeekday, "L#"), true
}

// numbers translates an ordinary field for a calendar: 1-3,5 becomes 01..03,05.
func (f *fields) numbers(u unit, field string) string {
	all := f.list(u, field, false)
	if len(all) == u.high-u.low+1 {
		return "*"
	}
	var items []string
	for len(all) > 0 {
		n := 1
		for n < len(all) && all[n] == all[0]+n {
			n++
		}
		item := fmt.Sprintf("%02d", all[0])
		if n > 1 {
			item += fmt.Sprintf("..%02d", all[n-1])
		}
		items = append(items, item)
		all = all[n:]
	}
	return strings.Join(items, ",")
}

// weekdayNames translates ordinary weekdays into their names, which mean the same everywhere: Mon,Tue,Wed.
func (f *fields) weekdayNames(week unit, field string) string {
	if week == fromMonday && hasFirstSunday.MatchString(field) { // Spring also takes 0 for Sunday, and begins a range with it.
		week = weekdays
	}
	names := strings.Fields(week.names)
	var all []string
	for _, n := range f.list(week, field, false) {
		if n -= week.low; n < len(names) { // If a crontab has Sunday as 7, the list has it as 0, too.
			all = append(all, strings.ToUpper(names[n][:1])+names[n][1:3])
		}
	}
	if len(all) == len(names) {
		return "*"
	}
	slices.SortFunc(all, func(a, b string) int {
		return strings.Index(fromMonday.names, strings.ToLower(a)) - strings.Index(fromMonday.names, strings.ToLower(b))
	})
	return strings.Join(all, ",")
}
