package beat

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// People copy cron lines from crontabs, Kubernetes, Quartz, Spring, AWS and Jenkins. Such a line is translated into one of our own schedules,
// which is all that other nodes get. It is accepted only if it has one meaning, and our schedule has exactly that. Otherwise the error has
// the schedule to write for each meaning.

var (
	startsAsCron = regexp.MustCompile(`^(?i)(?:\d\S*\s\S+\s|[*@~"'“‘]|H\b|cron|rate\(|schedule\b|TZ=)`)
	quoteMarks   = regexp.MustCompile("[\"'`“”„‘’]")
	cronLabel    = regexp.MustCompile(`^(?i)(?:(?:cron\b|schedule\b|@scheduled\b)[ :=(]*)+`)
	cronCall     = regexp.MustCompile(`(?i)cron ?\( ?$`)
	quotedCall   = regexp.MustCompile(`\(\s*` + quoteMarks.String())
	zoneBefore   = regexp.MustCompile(`^(?i)(?:CRON_)?TZ ?= ?([\w/+-]+);? `)
	zoneAfter    = regexp.MustCompile(`(?i),? (?:CRON_TZ|TZ|(?:time)?zone) ?[=:] ?([\w/+-]+)$`)
	awsRate      = regexp.MustCompile(`^(?i)rate\((\d{1,6}) (minute|hour|day)s?\)$`)
	cronField    = regexp.MustCompile(`^(?i)(?:[\d*?~LH]|` + cronNames + `)(?:[\d*?~LWH,/#()-]|` + cronNames + `)*$`)
)

// cronNames matches the names of weekdays and months, short or long.
var cronNames = `jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec|sun|mon|tue|wed|thu|fri|sat|` + strings.ReplaceAll(months.names+" "+weekdays.names, " ", "|")

// copied is a cron line without what surrounded its times.
type copied struct {
	fields  []string
	zone    string   // empty if it names none
	command []string // and the user. It may have secrets, so no error quotes it.
	called  bool     // it was in cron(...)
	quoted  bool     // inside of the parentheses, as in Jenkins and never at AWS
}

// translateCron returns our schedule for a cron line of another scheduler.
func translateCron(text string) (string, error) {
	c, err := unwrapCron(text)
	if err != nil {
		return "", err
	}
	if m := awsRate.FindStringSubmatch(strings.Join(c.fields, " ")); m != nil {
		return everyAtRate(m[1], strings.ToLower(m[2])), nil
	}
	switch word := strings.ToLower(c.fields[0]); {
	case word == "@every" && len(c.fields) > 1:
		return c.only("every " + c.fields[1])
	case word == "@reboot":
		return "", errors.New("@reboot has no time at which a run could be missed; let the job report regularly, and write how often")
	case word == "@minutely" || word == "@every_minute":
		c.fields = strings.Fields("* * * * *")
	case cronShort[word] != "":
		c.fields = strings.Fields(cronShort[word])
	case word[0] == '@':
		return "", fmt.Errorf("%q is not @hourly, @daily, @weekly, @monthly, @yearly or @every 5m", events.Excerpt(word))
	}
	all, err := c.meanings()
	switch {
	case err != nil:
		return "", err
	case len(all) > 1 || all[0].dialect.isGuess:
		return "", c.ambiguous(all)
	case !all[0].isExact():
		return "", errors.New(all[0].why() + ": " + all[0].advice())
	}
	return c.only(all[0].schedules[0])
}

// unwrapCron takes a line apart.
func unwrapCron(text string) (c copied, err error) {
	text = strings.ReplaceAll(text, "–", "-") // as blogs and word processors write a range
	c.quoted = quotedCall.MatchString(text)
	text = strings.Join(strings.Fields(quoteMarks.ReplaceAllString(text, "")), " ")
	label := cronLabel.FindString(text)
	text = text[len(label):]
	c.called = cronCall.MatchString(label)
	if end := strings.LastIndex(text, ")"); strings.Contains(label, "(") && end >= 0 {
		text = strings.TrimSpace(text[:end] + text[end+1:])
	}
	var zones []string
	for _, assignment := range []*regexp.Regexp{zoneBefore, zoneAfter} {
		if m := assignment.FindStringSubmatch(text); m != nil {
			zones = append(zones, m[1])
			text = assignment.ReplaceAllString(text, "")
		}
	}
	words := strings.Fields(text)
	if len(words) == 0 {
		return c, errors.New("cron has no times")
	}
	n := countFields(words)
	c.fields = words[:n]
	zone, command := cutZone(words[n:])
	c.command = command
	if zone != "" {
		zones = append(zones, zone)
	}
	if zones = slices.Compact(zones); len(zones) > 1 {
		return c, fmt.Errorf("the line has the time zones %s and %s; keep one", events.Excerpt(zones[0]), events.Excerpt(zones[1]))
	}
	c.zone = cmp.Or(zones...)
	return c, nil
}

// countFields returns how many words are the times.
func countFields(words []string) int {
	switch first := strings.ToLower(words[0]); {
	case first == "@every" || strings.HasPrefix(first, "rate("):
		return min(2, len(words))
	case first[0] == '@':
		return 1
	}
	n := min(cronFields, len(words))
	for n < len(words) && cronField.MatchString(words[n]) {
		n++
	}
	return n
}

// cutZone takes the time zone from the beginning or the end of what follows the times. After an option, it belongs to the command.
func cutZone(words []string) (zone string, command []string) {
	last := len(words) - 1
	switch {
	case last >= 0 && isZone(words[0]):
		return words[0], words[1:]
	case last > 0 && isZone(words[last]) && words[last-1][0] != '-':
		return words[last], words[:last]
	}
	return "", words
}

func isZone(word string) bool {
	if !isLetter(word[0]) {
		return false
	}
	_, err := events.Location(word)
	return err == nil || strings.EqualFold(word, "UTC")
}

func everyAtRate(count, unit string) string {
	n, _ := strconv.Atoi(count) // awsRate has checked it.
	return fmt.Sprintf("every %dm", n*map[string]int{"minute": 1, "hour": 60, "day": 24 * 60}[unit])
}

// only returns the schedule if nothing follows the times. What follows may be a misspelt time zone, so it is never dropped in silence.
func (c copied) only(schedule string) (string, error) {
	if len(c.command) == 0 {
		return schedule, nil
	}
	if mayBeZone := len(c.command) == 1 && isLetter(c.command[0][0]) && c.zone == ""; mayBeZone {
		if _, err := events.Location(c.command[0]); err != nil {
			return "", fmt.Errorf("%w. If it is a user or a command, leave it out: %s", err, schedule)
		}
	}
	return "", fmt.Errorf("only a time zone may follow the times, so leave out the user and the command: %s", schedule)
}

// meanings returns what the line means to the schedulers that accept it. If none does, the error is that of the most likely one.
func (c copied) meanings() (all []meaning, err error) {
	for _, d := range c.dialects() {
		m, refused := d.read(c.fields, c.zone)
		isKnown := slices.ContainsFunc(all, func(other meaning) bool { return slices.Equal(other.schedules, m.schedules) })
		if refused == nil && !isKnown {
			all = append(all, m)
		}
		err = cmp.Or(err, refused)
	}
	switch {
	case len(all) > 0:
		return all, nil
	case err == nil:
		return nil, errors.New(c.wantsFive())
	case len(c.fields) > cronFields:
		return nil, fmt.Errorf("%s; with seconds or a year, there is the mistake %w", c.wantsFive(), err)
	}
	return nil, err
}

func (c copied) wantsFive() string {
	return fmt.Sprintf("cron has %s, want 5: minute, hour, day, month and weekday", events.Count(len(c.fields), "field"))
}

func (c copied) ambiguous(all []meaning) error {
	text := "schedulers count the weekdays differently"
	zonesDiffer := c.zone == "" && slices.ContainsFunc(all, func(m meaning) bool { return m.dialect.zone != all[0].dialect.zone })
	switch {
	case all[0].dialect.isGuess:
		text = fmt.Sprintf("cron has %d fields instead of the 5 of a crontab, and schedulers read that differently", len(c.fields))
	case zonesDiffer:
		text = "the line names no time zone, and AWS uses UTC while other schedulers use the zone of their host"
	}
	for _, m := range all {
		text += "; " + m.dialect.when + ", " + m.advice()
		if !m.isExact() {
			text += " (" + m.why() + ")"
		}
	}
	return errors.New(text)
}

// dialect is how some schedulers read a line.
type dialect struct {
	when       string // it applies, for an error
	hasSeconds bool   // in front. A year may follow in any dialect.
	week       unit
	zone       string // of a line that names none
	isGuess    bool   // the line may as well be a crontab's, with a mistake
}

var (
	fromSunday = unit{"weekday", 1, 7, weekdays.names}
	fromMonday = unit{"weekday", 1, 7, "monday tuesday wednesday thursday friday saturday sunday"}
)

const ifFromAWS = "if it is from AWS"

// isFromAWS reports whether the line is written as only AWS writes it: in cron(...), without quotes, and with seconds or a year.
func (c copied) isFromAWS() bool { return c.called && !c.quoted && len(c.fields) > cronFields }

// isFromJenkins reports whether the line is written as cron('0 3 * * 1').
func (c copied) isFromJenkins() bool { return c.called && c.quoted && len(c.fields) == cronFields }

// dialects returns those that the line may be in. At AWS, a line is in UTC whichever fields it has.
func (c copied) dialects() []dialect {
	all := c.dialectsOfFields()
	mayBeFromAWS := c.called && !c.isFromJenkins()
	switch {
	case c.isFromAWS():
		for i := range all {
			all[i].zone = "UTC"
		}
	case mayBeFromAWS && c.zone == "" && len(all) > 0:
		aws := all[0]
		aws.when = ifFromAWS
		aws.zone = "UTC"
		return slices.Insert(all, 0, aws)
	}
	return all
}

// dialectsOfFields returns those that have such fields. Quartz and AWS need a ? as the day or the weekday, so its place shows which field is
// which.
func (c copied) dialectsOfFields() []dialect {
	crontab := dialect{when: "if it is from a crontab", week: weekdays}
	spring := dialect{when: "if 1 is Monday, as in Spring", hasSeconds: true, week: fromMonday}
	quartz := dialect{when: "if 1 is Sunday, as in Quartz", hasSeconds: true, week: fromSunday}
	aws := dialect{when: ifFromAWS, week: fromSunday, zone: "UTC"}
	n := len(c.fields)
	anyDay := slices.Index(c.fields, "?")
	asAtAWS := anyDay == 2 || anyDay == 4
	asInQuartz := anyDay == 3 || anyDay == 5
	switch {
	case n == cronFields && anyDay >= 0 && strings.ContainsAny(c.fields[4], "Ll#"): // It may be from Quartz, without the seconds.
		quartz.hasSeconds = false
		return []dialect{crontab, quartz}
	case n == cronFields:
		return []dialect{crontab}
	case n == 6 && asAtAWS && c.isFromAWS():
		return []dialect{aws}
	case n == 6 && asAtAWS:
		return []dialect{aws, crontab}
	case n == 6 && asInQuartz:
		return []dialect{quartz, spring}
	case n == 7 && asInQuartz:
		return []dialect{quartz}
	case n == 6:
		return []dialect{
			{when: "if the first is the second, as in Spring", hasSeconds: true, week: fromMonday, isGuess: true},
			{when: "if the last is the year", week: weekdays, isGuess: true},
		}
	case n == 7:
		return []dialect{
			{when: "with seconds and a year", hasSeconds: true, week: weekdays, isGuess: true},
			{when: quartz.when, hasSeconds: true, week: fromSunday, isGuess: true},
		}
	}
	return nil
}
