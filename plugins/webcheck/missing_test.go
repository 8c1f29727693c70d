package webcheck

import (
	"strings"
	"testing"
)

// expectJudged takes conditions and what is said about them; nothing if they hold.
func expectJudged(t *testing.T, body string, conditions map[string]string) {
	t.Helper()
	for condition, want := range conditions {
		if got, _, _ := strings.Cut(judged(t, condition, body), ", want "); got != want {
			t.Errorf("%s:\ngot  %s\nwant %s", condition, got, want)
		}
	}
}

func TestEveryEntry(t *testing.T) {
	t.Parallel()
	expectJudged(t, `{"checks":[{"name":"db","status":"UP","at":1893498600},{"name":"mq","error":"gone"}],"none":[],"odd":[{"a":1},null],
		"parts":{"db":{"up":true},"mq":{}},"racks":[{"disks":[{"ok":true}]},{"disks":[]},{}]}`, map[string]string{
		`$.checks[*].status == "UP"`:                `$.checks[1].status is missing`,
		`$.checks[*].status != "DOWN"`:              `$.checks[1].status is missing`,
		`$.checks[*].status exists`:                 `$.checks[1].status is missing`,
		`$.checks[0:2].status == "UP"`:              `$.checks[1].status is missing`,
		`$.checks[?@.name].status == "UP"`:          `$.checks[1].status is missing`,
		`$.checks[0,2].status == "UP"`:              `$.checks[2] is missing`,
		`$..checks[*].status == "UP"`:               `$.checks[1].status is missing`,
		`$.checks[*]..status == "UP"`:               `$.checks[1] has no match`,
		`age $.checks[*].at < 1h`:                   `age $.checks[1].at is missing`,
		`length $.checks[*].status == 2`:            `length $.checks[1].status is missing`,
		`$.odd[*].a == 1`:                           `$.odd[1].a is missing`,
		`$.parts.*.up == true`:                      `$.parts.mq.up is missing`,
		`$.parts['db','dns'].up == true`:            `$.parts.dns is missing`,
		`$.racks[*].disks[*].ok == true`:            `$.racks[*].disks[*].ok is not known, because $.racks[1].disks is empty`,
		`$.racks[*].disks[?@].ok == true`:           `$.racks[2].disks is missing`,
		`$.gone[*].error absent`:                    `$.gone[*].error is not known, because the list is missing`,
		`$.gone[?@.status == 'DOWN'] absent`:        `$.gone[?@.status == 'DOWN'] is not known, because the list is missing`,
		`$.odd[1][*] absent`:                        `$.odd[1][*] is not known, because $.odd[1] is null instead of a list`,
		`count $.racks[*].disks[?!@.ok] == 0`:       `count $.racks[*].disks[?!@.ok] is not known, because $.racks[2].disks is missing`,
		`count $.racks[*].disks[*] < 2`:             `count $.racks[*].disks[*] is not known, because $.racks[2].disks is missing`,
		`$..gone[*].error absent`:                   `$..gone[*].error is not known, because $ has no match`,
		`count $..none[*] == 0`:                     ``,
		`$.checks[*].error absent`:                  `$.checks[1].error is "gone"`,
		`count $.racks[*].disks[*] > 0`:             ``,
		`count $.checks[*].status == 1`:             ``,
		`$.checks[?@.status].status == "UP"`:        ``,
		`$.racks[:2].disks[?@].ok == true`:          ``,
		`$.racks[?@.disks].disks[?@.ok].ok == true`: ``,
		`$..status == "UP"`:                         ``,
		`$..*.status == "UP"`:                       ``,
		`$..fault absent`:                           ``,
		`$.checks[*].fault.code absent`:             ``,
		`$.none[*].error absent`:                    ``,
		`$.gone[0] absent`:                          ``,
	})
}

func TestEmptyBodyIsMissing(t *testing.T) {
	t.Parallel()
	expectJudged(t, "\n", map[string]string{
		`body not contains "error"`: "body is empty", `body not matches 'error'`: "body is empty", `body != "DOWN"`: "body is empty", `body == ""`: "",
	})
	c, _ := New([]Entry{{"url", "/"}, {"assert", `body not contains "error"`}, {"assert", "length body >= 0"}})
	if !c.Steps[0].Conditions[0].Judge(t.Context(), answer(""), &Values{}).Holds {
		t.Error("a condition about the length doesn't allow an empty body")
	}
}

func TestTabInText(t *testing.T) {
	t.Parallel()
	expectJudged(t, "a\tb", map[string]string{"body\t==\t\"a\tb\"": "", "body == 'a\tb'": ""})
}

func TestNumbersInTexts(t *testing.T) {
	t.Parallel()
	expectJudged(t, `{"a":["5"," +05.0 ",5,"0.5e1"],"id":"9007199254740993","bad":["","NaN","Inf","1,5","0x10","5%",null,true]}`, map[string]string{
		`number $.a[*] == 5`:             ``,
		`number $.a[*] in [4, 5]`:        ``,
		`number $.id > 9007199254740992`: ``,
		`number $.a[0] < 5`:              `number $.a[0] is 5`,
		`number $.gone != 5`:             `number $.gone is missing`,
		`number header Age < 5`:          `number header Age is missing`,
		`number header Vary != 5`:        `number header Vary is not known, because "Accept, Cookie" is not a number`,
	})
	for _, i := range "01234567" {
		if got := judged(t, "number $["+string(i)+"] != 7", `["","NaN","Inf","1,5","0x10","5%",null,true]`); !strings.Contains(got, "is not a number") {
			t.Errorf("entry %c: %s", i, got)
		}
	}
	expectJudged(t, "42\n", map[string]string{"number body < 43": "", "number body < 42": "number body is 42"})
}

func TestTimesAsServersWriteThem(t *testing.T) {
	t.Parallel()
	for text := range strings.SplitSeq(`"2030-01-01t11:50:00z"|"2030-01-01 11:50:00.000000+00"|"2030-01-01 13:50:00+02"|"2030-01-01 17:20:00 +05:30"|`+
		`"2030-01-01 12:50:00 +0100"|"2030-01-01 11:50:00 UTC"|"2030-01-01 12:50:00 +0100 CET m=+0.01"|"2030-01-01T11:50Z"|"2030-01-01 11:50"|`+
		`"2030-01-01T12:50:00+01:00[Europe/Paris]"|"20300101T115000Z"|"2030-01-01T11:50:00,000Z"|"Tue, 1 Jan 2030 12:50:00 +0100"|`+
		`"Tue, 01 Jan 2030 11:50:00 UTC"|"Tue Jan  1 11:50:00 UTC 2030"|"1893498600"|1893498600000000|1893498600000000000`, "|") {
		expectJudged(t, text, map[string]string{"age $ == 10m": ""})
	}
	// CST has three meanings, and zero stands for never.
	for _, text := range []string{`"2030-01-01 11:50:00 CST"`, `"01/02/2030"`, `"2030"`, `0`, `"0001-01-01T00:00:00Z"`, `"1970-01-01T00:00:00Z"`} {
		if got := judged(t, "age $ > 1m", text); !strings.Contains(got, "is not a time") {
			t.Errorf("%s: %q", text, got)
		}
	}
}

func TestPlaceholdersAreFilledEverywhere(t *testing.T) {
	t.Parallel()
	const body = `{"orders":[{"id":"o'\"\\1"},{"id":4711},{"id":"12"}],"ids":[4711],"by":{"4711":1},"n":4711}`
	v := &Values{}
	v.set("odd", `o'"\1`)
	v.set("text", "4711")
	v.set("number", number(12))
	for condition, want := range map[string]bool{
		`count $.orders[?@.id == '{{odd}}'] == 1`: true, `count $.orders[?@.id == "{{odd}}"] == 1`: true, `count $.orders[?@.id == {{odd}}] == 1`: true,
		`count $.orders[?@.id == '{{text}}'] == 1`: true, `count $.orders[?{{number}} == @['id']] == 1`: true, `count $.orders[?@.id != {{text}}] == 2`: true,
		`count $.orders[?@.id >= {{text}}] == 1`: true, `$.by['{{text}}'] == 1`: true, `$.orders contains {"id":"{{odd}}"}`: true, `number $.n == {{text}}`: true,
		`number $.n != {{odd}}`: false, `$.by['{{text}}'] absent`: false, `$.ids not contains {{text}}`: false, `$.n != "{{text}}"`: false,
		`$.orders not contains {"id":"{{text}}"}`: false, `$.n == {{text}}`: false,
	} {
		c, err := ParseCondition(condition)
		if err != nil {
			t.Errorf("%s: %v", condition, err)
		} else if f := c.Judge(t.Context(), answer(body), v); f.Holds != want {
			t.Errorf("%s: %s", condition, f.Found(v))
		}
	}
	for entry, want := range map[Entry]string{
		{"assert", `$[?@.id == '{{typo}}'] absent`}:       "{{typo}} is not known here",
		{"assert", `$.a != {"id":"{{typo}}"}`}:            "{{typo}} is not known here",
		{"capture", `x from $['{{typo}}']`}:               "{{typo}} is not known here",
		{"assert", `$[?search(@.a, 'x{{node}}')] absent`}: "without placeholders",
		{"assert", `count $[?match(@.a, '(')] == 0`}:      "not a regular expression",
		{"assert", `$.“error” absent`}:                    "straight quotes",
		{"assert", `header Age < 5`}:                      "number header Age",
		{"assert", `number $.a == "5"`}:                   "is not a number",
	} {
		if _, m := New([]Entry{{"url", "/"}, entry}); len(m) != 1 || !strings.Contains(m[0].Err().Error(), want) {
			t.Errorf("%s: %v, want %s", entry.Value, m, want)
		}
	}
}

// A path may have maxMatches matches. With more, the condition neither holds nor fails.
func TestLimitOfMatches(t *testing.T) {
	t.Parallel()
	zeros := func(n int) string { return "[0" + strings.Repeat(",0", n-1) + "]" }
	expectJudged(t, zeros(maxMatches), map[string]string{"$[*] == 0": ""})
	expectJudged(t, zeros(maxMatches+1), map[string]string{"$[*] == 0": "$[*] has more than 10000 matches"})
}
