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
	f := fields{to: "-"}
	list := func(u unit, text string) string {
		if text == "*" {
			return text
		}
		var all []string
		for _, n := range f.list(u, text, false) {
			if u != weekdays {
				all = append(all, fmt.Sprintf("%02d", n))
			} else {
				name := strings.Fields(u.names)[n%7]
				if n < 7 {
					all = append(all, strings.ToUpper(name[:1])+name[1:3])
				}
			}
		}
		return strings.Join(all, ",")
	}
	day, week := strings.ToUpper(strings.Replace(words[2], "?", "*", 1)), strings.ToUpper(strings.Replace(words[4], "?", "*", 1))
	weekday, nth, counted := strings.Cut(week, "#")
	n, _ := strconv.Atoi(nth) // 0 for anything else
	before, err := strconv.ParseUint("0"+strings.TrimPrefix(strings.TrimPrefix(day, "L"), "-"), 10, 5)
	switch {
	case day != "*" && week != "*": // It is enough if one of the two matches, which no calendar can say.
		return "", false
	case day[0] == 'L' && err == nil:
		day = fmt.Sprintf("~%02d", before+1)
	case counted && n >= 1 && n <= 5 && !strings.Contains(weekday, ","):
		day, week = fmt.Sprintf("-%02d..%02d", 7*n-6, min(7*n, 31)), weekday
	case !strings.Contains(week, ",") && strings.Trim(week, "L") != week:
		day, week = "~01..07", strings.Trim(week, "L#")
	default:
		day = "-" + list(days, day)
	}
	text = strings.TrimPrefix(fmt.Sprintf("%s *-%s%s %s:%s", list(weekdays, week), list(months, words[3]), day, list(hours, words[1]), list(minutes, words[0])), "* ")
	if f.err != nil {
		return "", false
	}
	_, err = parseCalendar(strings.Fields(text))
	return text, err == nil
}
