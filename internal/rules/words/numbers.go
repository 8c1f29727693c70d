package words

import (
	"strconv"
	"strings"
	"time"
)

// The keys for times and numbers.
const (
	months      Key = "months"
	weekdays    Key = "weekdays"
	date        Key = "date"
	dateYear    Key = "date_year"
	dateWeekday Key = "date_weekday"
	dateTime    Key = "date_time"
	between     Key = "between"
	underMinute Key = "under_a_minute"
	minutes     Key = "minutes"
	hours       Key = "hours"
	days        Key = "days"
	decimalMark Key = "decimal_mark"

	reportMonths Key = "report_months"
)

const (
	clock = "15:04"
	zone  = " UTC" // of all times
)

// name returns one of the names in a list. A page's own list counts only if it has all of them.
func (w Words) name(list Key, i int) string {
	names, included := strings.Split(w.Say(list), ","), strings.Split(Words{Language: w.Language}.Say(list), ",")
	if len(names) != len(included) {
		names = included
	}
	return strings.TrimSpace(names[i])
}

func (w Words) day(layout Key, t time.Time) string {
	t = t.UTC()
	return w.Say(layout, "day", strconv.Itoa(t.Day()), "month", w.Month(t), "year", strconv.Itoa(t.Year()), "weekday", w.name(weekdays, int(t.Weekday()+6)%7))
}

func (w Words) at(layout Key, t time.Time) string {
	return w.Say(dateTime, "date", w.day(layout, t), "time", t.UTC().Format(clock))
}

// Month returns "Jan".
func (w Words) Month(t time.Time) string { return w.name(months, int(t.UTC().Month())-1) }

// InMonth returns a text with {month} and {year}, such as "Availability in January 2006".
func (w Words) InMonth(k Key, t time.Time) string {
	t = t.UTC()
	return w.Say(k, "month", w.name(reportMonths, int(t.Month())-1), "year", strconv.Itoa(t.Year()))
}

// Date returns "2 Jan".
func (w Words) Date(t time.Time) string { return w.day(date, t) }

// Time returns "2 Jan, 15:04 UTC".
func (w Words) Time(t time.Time) string { return w.at(date, t) + zone }

// Moment returns "2 Jan 2006, 15:04 UTC".
func (w Words) Moment(t time.Time) string { return w.at(dateYear, t) + zone }

// Between returns "Mon 2 Jan, 15:04 to 16:00 UTC". The end has a date if it is on another day.
func (w Words) Between(from, until time.Time) string {
	end := w.at(dateWeekday, until)
	if from.Truncate(24 * time.Hour).Equal(until.Truncate(24 * time.Hour)) {
		end = until.UTC().Format(clock)
	}
	return w.Say(between, "from", w.at(dateWeekday, from), "until", end) + zone
}

// Duration returns "1 h 5 min".
func (w Words) Duration(d time.Duration) string {
	switch n := int(d.Round(time.Minute).Minutes()); {
	case d < time.Minute:
		return w.Say(underMinute)
	case n < 60:
		return w.Say(minutes, "minutes", strconv.Itoa(n))
	case n < 48*60:
		return w.Say(hours, "hours", strconv.Itoa(n/60), "minutes", strconv.Itoa(n%60))
	default:
		return w.Say(days, "days", strconv.Itoa(n/(24*60)))
	}
}

// Percent returns "99.95 %", with a thin space.
func (w Words) Percent(p float64) string {
	number := "100"
	if p != 100 {
		number = strings.Replace(strconv.FormatFloat(p, 'f', 2, 64), ".", w.Say(decimalMark), 1)
	}
	return number + "\u2009%"
}
