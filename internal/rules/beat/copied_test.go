package beat

import (
	"strings"
	"testing"
)

// understood are lines with one meaning, and the schedule that other nodes get if this one is in Berlin.
var understood = map[string]string{
	"cron 15 4 ? * MON UTC":                              "cron 15 4 * * MON UTC",
	"cron 15 4 ? * 2":                                    "cron 15 4 * * 2 Europe/Berlin",
	"cron CRON_TZ=Asia/Tokyo 30 9 * * *":                 "cron 30 9 * * * Asia/Tokyo",
	`TZ="Asia/Tokyo" @Daily`:                             "cron 0 0 * * * Asia/Tokyo",
	`cron "*/5 * * * *" UTC`:                             "cron */5 * * * * UTC",
	"0 3 1 * 1":                                          "cron 0 3 1 * 1 Europe/Berlin",
	`schedule: "0 3 * * *" timeZone: "Etc/UTC"`:          "cron 0 3 * * * Etc/UTC",
	`@Scheduled(cron = "0 0 9 ? * MON", zone = "Japan")`: "cron 0 9 * * Mon Japan",
	"cron @every 1h30m":                                  "every 1h30m0s",
	"cron 0 9 * * 1–5 UTC":                               "cron 0 9 * * 1-5 UTC",
	"rate(2 days)":                                       "every 48h0m0s",
	"cron 0 0 12 * * ?":                                  "cron 0 12 * * * Europe/Berlin",
	"cron 0 0 12 ? * FRI-MON UTC":                        "cron 0 12 * * Mon,Fri,Sat,Sun UTC",
	"cron 0 0 22-1 * * ? UTC":                            "cron 0 22,23,0,1 * * * UTC",
	"cron 0/30 0/20 * 1/1 * ? * UTC":                     "calendar *-*-* *:00,20,40:00,30 UTC",
	"cron 0 15 10 ? * 6L 2026-2030 UTC":                  "calendar Fri 2026..2030-*~01..07 10:15 UTC",
	"cron(0 18 ? * 2-3 *)":                               "cron 0 18 * * Mon,Tue UTC",
	"cron cron(0 8 ? * 2#1 *) Asia/Tokyo":                "calendar Mon *-*-01..07 08:00 Asia/Tokyo",
	"cron(0 30 23 ? * TUE#3 *)":                          "calendar Tue *-*-15..21 23:30 UTC",
	"cron(0 15 10 ? * MON-TUE)":                          "cron 15 10 * * Mon,Tue UTC",
	"cron(0 3 * * MON) Japan":                            "cron 0 3 * * MON Japan",
	`@Scheduled(cron = "0 0 9 ? * MON")`:                 "cron 0 9 * * Mon Europe/Berlin",
	"cron 0 12 ? * MON * UTC":                            "cron 0 12 * * Mon UTC",
	"cron('0 3 * * 1')":                                  "cron 0 3 * * 1 Europe/Berlin",
	"cron 0 23 L * * UTC":                                "calendar *-*~01 23:00 UTC",
	"cron 30 1,13 L-2 feb ? UTC":                         "calendar *-02~03 01,13:30 UTC",
	"cron 0 18 * * 5L UTC":                               "calendar Fri *-*~01..07 18:00 UTC",
	"cron 0 18 ? * friL UTC":                             "calendar Fri *-*~01..07 18:00 UTC",
	"cron 0 6 * * 7#5 UTC":                               "calendar Sun *-*-29..31 06:00 UTC",
}

func TestCopiedCronIsUnderstood(t *testing.T) {
	for text, want := range understood {
		s, err := ParseSchedule(text, "Europe/Berlin")
		if err != nil || s.String() != want {
			t.Errorf("%s: %v, %v; want %s", text, s, err, want)
		}
	}
}

// advised are lines that may mean several things, or that no schedule says exactly, and how their errors end.
var advised = map[string]string{
	"cron 0 0 3 * * *":                         "as in Spring, write cron 0 3 * * *; if the last is the year, write cron 0 0 3 * *",
	"cron 0 0 9 * * MON-WED":                   "as in Spring, write cron 0 9 * * Mon,Tue,Wed",
	"cron 0 0 9 13 * 5":                        "as in Spring, write calendar Fri *-*-13 09:00",
	"cron 0 0 9 * * 0":                         "as in Spring, write cron 0 9 * * Sun",
	"cron 0 0 9 ? * 2 UTC":                     "Quartz, write cron 0 9 * * Mon UTC; if 1 is Monday, as in Spring, write cron 0 9 * * Tue UTC",
	"cron 0 9 ? * 2 *":                         "AWS, write cron 0 9 * * Mon UTC; if it is from a crontab, write cron 0 9 * * Tue",
	"cron 0 9 ? * 2 * Japan":                   "weekdays differently; if it is from AWS, write cron 0 9 * * Mon Japan; if it is from a crontab, write cron 0 9 * * Tue Japan",
	"cron 0 12 * * ? *":                        "their host; if it is from AWS, write cron 0 12 * * * UTC; if it is from a crontab, write cron 0 12 * * *",
	"cron(0 3 * * 1)":                          "their host; if it is from AWS, write cron 0 3 * * 1 UTC; if it is from a crontab, write cron 0 3 * * 1",
	"cron('0 0 3 ? * MON')":                    "AWS, write cron 0 3 * * Mon UTC; if 1 is Sunday, as in Quartz, write cron 0 3 * * Mon",
	"cron(0 0 3 * * *)":                        "Spring, write cron 0 3 * * * UTC; if the last is the year, write cron 0 0 3 * * UTC",
	"cron ? 3 * * *":                           "if you mean every minute, use *: write cron * 3 * * *",
	"cron 0 ? * * ?":                           "if you mean every hour, use *: write cron 0 * * * *",
	"cron 0 3 1 ? *":                           "if you mean every month, use *: write cron 0 3 1 * *",
	"cron 0 9 ? * 6#3":                         "calendar Sat *-*-15..21 09:00; if 1 is Sunday, as in Quartz, write calendar Fri *-*-15..21 09:00",
	"cron 0 3 * * * root /bin/job -p hunter2":  "the command: cron 0 3 * * *",
	"cron 0 3 * * * job --zone Asia/Tokyo":     "the command: cron 0 3 * * *",
	"cron 0 3 * * * TZ=Asia/Tokyo job":         "the command: cron 0 3 * * *",
	"cron CRON_TZ=Asia/Tokyo @weekly /bin/job": "the command: cron 0 0 * * 0 Asia/Tokyo",
	"cron 0 3 * * * Europe/Berln":              "a command, leave it out: cron 0 3 * * *",
	"cron TZ=Asia/Tokyo 0 3 * * * UTC":         "Asia/Tokyo and UTC; keep one",
	"cron H 3 * * *":                           "write cron 0 3 * * * with a grace of more than 59m",
	"cron H/15 * * * *":                        "write cron 0-45/15 * * * * with a grace of more than 14m",
	"cron H/25 * * * *":                        "write cron 0-25/25 * * * * with a grace of more than 24m",
	"cron 10~20 H(2-4) * * 1-5":                "write cron 10 2 * * 1-5 with a grace of more than 2h10m",
	"cron 0 0 9 15W * ?":                       "write cron 0 9 14 * * with a grace of more than 49h",
	"cron 0 9 31W * *":                         "write cron 0 9 29 1,3,5,7,8,10,12 * with a grace of more than 73h",
	"cron 0 6 LW * *":                          "write calendar *-*~03 06:00 with a grace of more than 49h",
	"cron 0 22-1 * * *":                        "write cron 0 22,23,0,1 * * *",
	"cron 0 6 L * 1":                           "each of calendar *-*~01 06:00 and cron 0 6 * * 1",
	"cron 0 6 1,15,L * *":                      "each of calendar *-*~01 06:00 and cron 0 6 1,15 * *",
	"cron 0 6 * * 1#2,3#2":                     "each of calendar Mon *-*-08..14 06:00 and calendar Wed *-*-08..14 06:00",
	"cron 0 0 9 * * MONDAY":                    "as in Spring, write cron 0 9 * * Mon",
	"cron 0 0 9 * * 2 *":                       "a year, write cron 0 9 * * Tue; if 1 is Sunday, as in Quartz, write cron 0 9 * * Mon",
	"cron 0 0 9 L-3W * ?":                      "write calendar *-*~05 09:00 with a grace of more than 49h",
	"cron 0 6 * * L":                           "want 0 to 7",
	"cron 0 24 L * *":                          `hour "24": want 0 to 23`,
}

func TestRefusedCronSaysWhatToWrite(t *testing.T) {
	for text, want := range advised {
		_, err := ParseSchedule(text, "")
		if err == nil || !strings.HasSuffix(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v; want %s", text, err, want)
		}
	}
}
