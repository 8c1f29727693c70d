package beat

import (
	"fmt"
	"strconv"
	"strings"
)

// asCalendar returns the calendar for five fields of cron with what only some schedulers know: L and L-2 as the day, 5L and 1#2 as the
// weekday, and ? for any.
func asCalendar(words []string) (text string, ok bool) {
	if len(words) != cronFields {
		return "", false
	}
	cronDay := normalDay(words[2])
	cronWeekday := normalDay(words[4])
	if cronDay != "*" && cronWeekday != "*" {
		return "", false // For cron it is enough if one of the two matches, which no calendar can say.
	}
	f := fields{to: "-"}
	day, weekday := f.calendarDays(cronDay, cronWeekday)
	month := f.calendarNumbers(months, words[3])
	hour := f.calendarNumbers(hours, words[1])
	minute := f.calendarNumbers(minutes, words[0])
	if f.err != nil {
		return "", false
	}
	text = fmt.Sprintf("*-%s%s %s:%s", month, day, hour, minute)
	if weekday != "*" {
		text = weekday + " " + text
	}
	_, err := parseCalendar(strings.Fields(text))
	return text, err == nil
}

// normalDay returns cron's field for the day or the weekday in upper case, and with * for ?.
func normalDay(field string) string { return strings.ToUpper(strings.Replace(field, "?", "*", 1)) }

// calendarDays translates cron's day and weekday, of which at least one is *. The day begins with what separates it from the month: "-", or "~"
// if it counts from the end of the month, where ~01 is the last day.
func (f *fields) calendarDays(cronDay, cronWeekday string) (day, weekday string) {
	if before, ok := daysBeforeLast(cronDay); ok {
		return fmt.Sprintf("~%02d", before+1), "*"
	}
	if which, n, ok := nthWeekday(cronWeekday); ok { // The second Monday is the Monday among the days 8 to 14.
		first := 7*(n-1) + 1
		last := min(7*n, days.high)
		return fmt.Sprintf("-%02d..%02d", first, last), f.calendarWeekdays(which)
	}
	if which, ok := lastWeekday(cronWeekday); ok { // The last Friday is the Friday among the last seven days.
		return "~01..07", f.calendarWeekdays(which)
	}
	return "-" + f.calendarNumbers(days, cronDay), f.calendarWeekdays(cronWeekday)
}

// daysBeforeLast reads L, the last day of the month, as 0, and L-2 as 2.
func daysBeforeLast(cronDay string) (n uint64, ok bool) {
	rest, fromEnd := strings.CutPrefix(cronDay, "L")
	if !fromEnd {
		return 0, false
	}
	digits := strings.TrimPrefix(rest, "-")
	if digits == "" {
		return 0, true
	}
	n, err := strconv.ParseUint(digits, 10, 64)
	return n, err == nil && n <= uint64(days.high)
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

// calendarNumbers translates an ordinary field of cron: 1-3 becomes 01,02,03.
func (f *fields) calendarNumbers(u unit, field string) string {
	if field == "*" {
		return field
	}
	var all []string
	for _, n := range f.list(u, field, false) {
		all = append(all, fmt.Sprintf("%02d", n))
	}
	return strings.Join(all, ",")
}

// calendarWeekdays translates cron's ordinary weekdays: 1-3 becomes Mon,Tue,Wed.
func (f *fields) calendarWeekdays(field string) string {
	if field == "*" {
		return field
	}
	names := strings.Fields(weekdays.names)
	var all []string
	for _, n := range f.list(weekdays, field, false) {
		if n < len(names) { // If the list has Sunday as 7, it has it as 0, too.
			all = append(all, strings.ToUpper(names[n][:1])+names[n][1:3])
		}
	}
	return strings.Join(all, ",")
}
