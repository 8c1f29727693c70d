package beat

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

var (
	// pickedValue is Jenkins' H, H(0-29) or H/15, or the 0~29 of cronie and OpenBSD.
	pickedValue    = regexp.MustCompile(`^(?:H(?:\((\d\d?)-(\d\d?)\))?|(\d\d?)?~(\d\d?)?)(?:/(\d\d?))?$`)
	nearestWorkday = regexp.MustCompile(`^(L|(?:L-)?[1-9]\d?)W$`)
	hasFirstSunday = regexp.MustCompile(`(?:^|[,-])0|(?:^|,)SUN-`)
)

// earliest replaces what our schedules can't say by the earliest time that it may mean, and notes how much later a run may come.
func (m *meaning) earliest(l line) line {
	l.second = m.field(seconds, l.second, time.Second)
	l.minute = m.field(minutes, l.minute, time.Minute)
	l.hour = m.field(hours, l.hour, time.Hour)
	l.day = m.field(days, l.day, day)
	l.month = m.field(months, l.month, 31*day)
	l.weekday = m.field(l.week, l.weekday, day)
	if found := nearestWorkday.FindStringSubmatch(l.day); found != nil {
		return m.beforeWorkday(l, found[1])
	}
	return l
}

// field rewrites the items of a field. length is the time between two of its values.
func (m *meaning) field(u unit, field string, length time.Duration) string {
	items := strings.Split(field, ",")
	latest := 0
	for i, item := range items {
		if found := pickedValue.FindStringSubmatch(item); found != nil {
			var later int
			items[i], later = lowestPick(u, cmp.Or(found[1], found[3]), cmp.Or(found[2], found[4]), found[5])
			latest = max(latest, later)
			m.doubt("with H or ~, the scheduler picks a time that dmonitor can't know")
		} else if values, ok := aroundTheEnd(u, item); ok {
			items[i] = values
			if m.dialect.week == weekdays { // Most crons never run such a line.
				m.doubt(fmt.Sprintf("the range of the %s ends before it begins", u.name))
			}
		}
	}
	m.late += time.Duration(latest) * length
	return strings.Join(items, ",")
}

// lowestPick returns the item if the scheduler picks the lowest value, and how much higher the value may be.
func lowestPick(u unit, fromText, toText, stepText string) (item string, later int) {
	high := u.high
	switch {
	case u == days && stepText == "":
		high = 28 // It picks a day that every month has.
	case u == weekdays:
		high = 6
	}
	from, _ := strconv.Atoi(cmp.Or(fromText, strconv.Itoa(u.low))) // pickedValue has checked all three.
	to, _ := strconv.Atoi(cmp.Or(toText, strconv.Itoa(high)))
	step, _ := strconv.Atoi(stepText)
	if stepText == "" {
		return strconv.Itoa(from), max(0, to-from)
	}
	// If the step doesn't divide the range, a high pick has one run less, so the last one is left out.
	last := from + max(0, (to-from+1)/max(1, step)-1)*step
	return fmt.Sprintf("%d-%d/%d", from, last, step), max(0, step-1)
}

// aroundTheEnd lists the values of a range that ends before it begins, such as 22-2 or FRI-MON.
func aroundTheEnd(u unit, item string) (values string, ok bool) {
	span, stepText, _ := strings.Cut(item, "/")
	first, last, _ := strings.Cut(span, "-")
	from, errFrom := u.value(first)
	to, errTo := u.value(last)
	step, errStep := strconv.ParseUint(cmp.Or(stepText, "1"), 10, 8)
	endsOnSunday := u == weekdays && to == 0
	if cmp.Or(errFrom, errTo, errStep) != nil || step == 0 || from <= to || endsOnSunday {
		return "", false
	}
	size := u.high - u.low + 1
	if u == weekdays {
		size = 7
	}
	var all []string
	for n := from; n <= to+size; n += int(step) {
		all = append(all, strconv.Itoa(u.low+(n-u.low)%size))
	}
	return strings.Join(all, ","), true
}

// beforeWorkday replaces 15W, the day from Monday to Friday that is nearest to the 15th, and LW. The run never leaves its month.
func (m *meaning) beforeWorkday(l line, near string) line {
	m.doubt("dmonitor can't follow W, which moves a run away from the weekend")
	m.late += 2*day + time.Hour // The clocks may go back on that weekend.
	digits, fromEnd := strings.CutPrefix(near, "L-")
	n, _ := strconv.Atoi(digits)
	switch {
	case near == "L":
		l.day = "L-2"
	case fromEnd:
		l.day = "L-" + strconv.Itoa(n+1)
	case n < 28:
		l.day = strconv.Itoa(max(1, n-1))
	case n <= days.high: // If it is a Sunday and the last day, the run is on Friday.
		l.day = strconv.Itoa(n - 2)
		l.month = monthsWithDay(l.month, n)
		m.late += day
	}
	return l
}

// monthsWithDay returns those months of a field that always have a day.
func monthsWithDay(field string, n int) string {
	f := fields{to: "-"}
	all := slices.DeleteFunc(f.list(months, field, false), func(month int) bool {
		return time.Date(firstYear, time.Month(month+1), 0, 0, 0, 0, 0, time.UTC).Day() < n
	})
	if f.err != nil || len(all) == 0 || len(all) == months.high {
		return field
	}
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(all), "[]"), " ", ",")
}
