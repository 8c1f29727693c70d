package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// rank is a person of the test. Each may do all that those before her may.
type rank int

const (
	viewer rank = iota
	otherOperator
	hostOperator
	fullOperator
	fullEditor
	fullAdmin
	nobodyWithAFile
)

var ranks = []struct{ name, file string }{
	viewer:        {"vi", "role: viewer"},
	otherOperator: {"web", "role: operator\nhosts: [web.test]"},
	hostOperator:  {"db", "role: operator\nhosts: [db.test]"},
	fullOperator:  {"ops", "role: operator"},
	fullEditor:    {"ed", "role: editor"},
	fullAdmin:     {"root", "role: admin"},
}

// kindOfChange is one change on every way in that has it. $ME is the person, $OUTAGE that of db.test/flag, and $SILENCE a new one of db.test.
// $SHOWN stands for the outages on the overview.
type kindOfChange struct {
	from    rank   // the first who may
	request string // the order, or the prefix of the subject, that the command sends
	command string
	api     string // method, path and body
	page    string // path and form
	mayFail bool   // its object may be missing, so the command can fail for another reason than rights
}

var kindsOfChange = []kindOfChange{
	{from: hostOperator, page: "/do/acknowledge shown=$SHOWN"}, // First, while nothing is acknowledged or silenced.
	{hostOperator, "remind", "ack db.test/flag --for 1h", `POST /ack {"pattern":"db.test","for":"1h"}`, "/do/remind check=db.test/flag&for=1h", false},
	{hostOperator, "acknowledge", "ack db.test/flag", `POST /ack {"pattern":"db.test/flag"}`, "/do/acknowledge check=db.test/flag", false},
	{hostOperator, "unacknowledge", "unack db.test/flag", `POST /unack {"pattern":"db.test"}`, "/do/unacknowledge check=db.test/flag", true},
	{hostOperator, "acknowledge", "ack db.test", `POST /ack {"pattern":"db.test"}`, "/do/acknowledge host=db.test", false},
	{fullOperator, "acknowledge", "ack *", `POST /ack {"pattern":"*"}`, "", false},
	{fullOperator, "unacknowledge", "unack *", `POST /unack {"pattern":"*"}`, "", true},
	{hostOperator, "comment", "comment db.test/flag x", `POST /outages/$OUTAGE/comments {"text":"x"}`, "/do/comment check=db.test/flag&outage=$OUTAGE&because=x", false},
	{hostOperator, "try", "try db.test/flag", "POST /try/db.test/flag", "/do/try check=db.test/flag", true},
	{hostOperator, "silence", "silence db.test --for 1h", `POST /silences {"pattern":"db.test","for":"1h"}`, "/do/silence pattern=db.test&for=1h", false},
	{fullOperator, "silence", "silence * --for 1h", `POST /silences {"pattern":"*","for":"1h"}`, "/do/silence pattern=*&for=1h", false},
	{from: fullOperator, page: "/do/silence pattern=db.test&pattern=web.test&for=1h"},
	{otherOperator, "silence", "silence --label a=b --for 1h", `POST /silences {"labels":{"a":"b"},"for":"1h"}`, "/do/silence labels=a%3Db&for=1h", false},
	{
		fullOperator, "silence", "silence db.test --for 1h --because public:work", `POST /silences {"pattern":"db.test","for":"1h","because":"public:work"}`,
		"/do/silence pattern=db.test&for=1h&because=public:work", false,
	},
	{
		hostOperator, "plan", "silence db.test --for 1h --from 2h", `POST /silences {"pattern":"db.test","for":"1h","from":"2h"}`,
		"/do/silence pattern=db.test&for=1h&from=2h", false,
	},
	{hostOperator, "lift", "unsilence $SILENCE", "DELETE /silences/$SILENCE", "/do/lift silence=$SILENCE", false},
	{hostOperator, events.SubjectAlertDesk, "alert db.test Slow", `POST /alerts {"host":"db.test","title":"Slow"}`, "/do/alert host=db.test&title=Slow", false},
	{hostOperator, events.SubjectAlertDesk, "resolve db.test", `POST /resolve {"pattern":"db.test"}`, "/do/resolve check=db.test", true},
	{fullOperator, events.SubjectIncident, "incident open shop Slow", `POST /incidents {"page":"shop","title":"Slow"}`, "/do/incident page=shop&title=Slow", false},
	{fullOperator, events.SubjectIncident, "incident update a identified x", `POST /incidents/a/updates {"text":"x"}`, "/do/incident incident=a&text=x", true},
	{fullOperator, events.SubjectIncident, "incident correct a b x", `PUT /incidents/a/updates/b {"text":"x"}`, "/do/incident incident=a&corrects=b&text=x", true},
	{viewer, events.SubjectAudience, "incident open shop Slow --dry-run", "", "", false},
	{
		fullOperator, events.SubjectOnCall, "oncall take ops --for 1h", `POST /oncall/swaps {"rota":"ops","for":"1h"}`,
		"/do/swap rota=ops&zone=UTC&start=$TOMORROWT10:00&end=$TOMORROWT11:00", false,
	},
	{fullOperator, events.SubjectOnCall, "oncall away --from $TOMORROW --yes", `POST /oncall/absences {"from":"$TOMORROW"}`, "/do/away first=$TOMORROW", false},
	{fullOperator, events.SubjectOnCall, "oncall undo a", "DELETE /oncall/swaps/a", "/do/undo id=a", true},
	{from: fullOperator, api: "DELETE /oncall/absences/a"},
	{fullOperator, events.SubjectTrial, "notify --test all@example.com", "", "/do/notify recipient=all@example.com", true},
	{viewer, events.SubjectTrial, "notify --test person/$ME", "", "/do/steps step=$ME@example.com", true},
	{viewer, events.SubjectDrill, "ack --drill person/$ME", "", "/do/drill acknowledge=1", true},
	{fullOperator, events.SubjectAccept, "groups accept", "", "", true},
	{fullOperator, events.SubjectForget, "nodes forget gone", "", "", true},
	{fullOperator, events.SubjectMembers, "nodes repair fra", "", "", true},
	{viewer, events.SubjectMembers, "nodes", "", "", false},

	// The commands for these need the cluster key or the node's folder.
	{from: viewer, page: "/do/feed seen=0"},
	{from: fullOperator, page: "/do/welcome"},
	{from: nobodyWithAFile, page: "/do/add host=db.test"},
	{from: fullEditor, api: "PUT /checks/db.test/ssh?dry_run=true {}", page: "/edit"},
	{from: fullEditor, api: "DELETE /checks/db.test/ssh", page: "/edit/db.test/ssh"},
	{from: fullEditor, api: "POST /checks/db.test/ssh/pause"},
	{from: fullEditor, api: "POST /checks/db.test/ssh/resume"},
	{from: fullEditor, page: "/change"},
	{from: fullAdmin, page: "/customer-page"},
	{from: fullAdmin, api: "PUT /config/git"},
	{from: fullAdmin, api: "POST /subscribers/shop {}"},
	{from: fullAdmin, api: "POST /subscribers/shop/remove {}"},
	{from: fullAdmin, page: "/do/recipient"},
	{from: fullAdmin, page: "/do/recipient/remove"},
	{from: fullAdmin, page: "/do/url"},
	{from: fullAdmin, page: "/files/edit"},
	{from: nobodyWithAFile, page: "/do/device"}, // The test sends tokens, and only a session can log in another device.
	{from: nobodyWithAFile, page: "/logout-others"},
	{from: fullAdmin, page: "/do/link person=vi"},
}

func TestEveryKindOfChangeHasARow(t *testing.T) {
	t.Parallel()
	var covered []string
	for _, k := range kindsOfChange {
		covered = append(covered, k.request, k.api, k.page)
	}
	for _, kind := range slices.Concat(requestsOfCommands(), changesOfTheAPI(t), formsOfThePage(t)) {
		pattern := regexp.MustCompile(`\\\{\w+\\\}`).ReplaceAllString(regexp.QuoteMeta(kind), `[^/ ]+`)
		if !slices.ContainsFunc(covered, regexp.MustCompile("^"+pattern+"($|[ ?])").MatchString) {
			t.Errorf("kindsOfChange has no row for %s", kind)
		}
	}
}

// requestsOfCommands returns the kinds of orders, and the other subjects on which an operator may do more than read.
func requestsOfCommands() (all []string) {
	for _, kind := range events.OrderKinds {
		all = append(all, string(kind))
	}
	questions := []string{events.SubjectHours, events.SubjectHealth, events.SubjectStates, events.SubjectBeatsAsk, events.SubjectInboundAsk}
	subjects, _ := events.Rights(events.CredentialOperator, "ann")
	for _, s := range subjects {
		onlyReads := strings.HasPrefix(s, events.OperatorAPI) || slices.Contains(questions, s)
		if !onlyReads && s != events.SubjectDo+"ann" {
			all = append(all, strings.TrimSuffix(strings.TrimSuffix(s, "ann"), "*"))
		}
	}
	return all
}

// changesOfTheAPI reads the API's description, which its own tests compare with its routes.
func changesOfTheAPI(t *testing.T) (all []string) {
	t.Helper()
	files, err := filepath.Glob("../../services/api/v1/openapi/*.yaml")
	succeeds(t, err)
	for _, file := range files {
		data, err := os.ReadFile(file)
		succeeds(t, err)
		var part struct{ Paths map[string]map[string]any }
		succeeds(t, yaml.Unmarshal(data, &part))
		for path, methods := range part.Paths {
			for _, method := range []string{"post", "put", "patch", "delete"} {
				if methods[method] != nil {
					all = append(all, strings.ToUpper(method)+" "+path)
				}
			}
		}
	}
	if len(all) == 0 {
		t.Fatal("found no route of the API")
	}
	return all
}

// formsOfThePage reads the table of routes. It leaves out the forms that need no person.
func formsOfThePage(t *testing.T) (all []string) {
	t.Helper()
	code, err := os.ReadFile("../../services/dashboard/routes.go")
	succeeds(t, err)
	asPath := strings.NewReplacer(
		`"`, "", " + ", "", "editPath", "/edit", "filePath", "/files/edit", "changePath", "/change", "customerPagePath", "/customer-page",
	)
	for _, row := range regexp.MustCompile(`\{post, ([^,]+), (\w+),`).FindAllStringSubmatch(string(code), -1) {
		if row[2] != "anybody" && row[2] != "strangers" {
			all = append(all, asPath.Replace(row[1]))
		}
	}
	if len(all) == 0 {
		t.Fatal("found no form")
	}
	return all
}
