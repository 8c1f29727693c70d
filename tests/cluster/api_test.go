//go:build cluster

package cluster

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
	api "github.com/dmonitor/dmonitor/tests/apiclient"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// apiStory is a stage with the check db1/tcp, which exists only by the API.
type apiStory struct {
	*rig.Stage
	ann, bob *api.ClientWithResponses
	file     api.CheckFile
}

// A client that was generated from the description uses every operation on three nodes. One of them is killed while two people edit one
// check. Without a majority, changes are refused and lists still work.
func TestAPI(t *testing.T) {
	t.Parallel()
	s := &apiStory{Stage: rig.SetStage(t, 3, interval, "DMONITOR_GRACE=1h")}
	_, port, _ := strings.Cut(s.Host.HTTPAddr(), ":")
	s.file = api.CheckFile{"interval": interval.String(), "args": []string{"-H", "127.0.0.1", "-p", port}}
	for _, n := range s.Nodes {
		n.WriteKey(apiKey())
		for name, text := range map[string]string{
			"people.d/ann": "role: admin\nnotify: [ann@example.com]\n", "people.d/bob": "role: editor\nhosts: [db1]\n", "editors.yaml": "networks: [127.0.0.0/8]\n",
			"oncall.d/ops": "weekly from 2020-01-06 09:00 UTC ops@example.com\n", "status.d/shop/page": "title: Shop\ncomponents:\n  Web: 127.0.0.1/tcp\n" + pageAccount,
		} {
			rig.Write(t, filepath.Join(n.Etc(), name), text)
		}
		n.Start()
	}
	var used sync.Map
	ann, doc := apiOf(t, s.Nodes, "ann", &used)
	bob, _ := apiOf(t, s.Nodes, "bob", &used)
	s.ann, s.bob = ann, bob
	s.addCheck(t)
	s.editTogether(t)
	s.outage(t)
	s.incident(t)
	s.subscribers(t)
	s.swap(t)
	s.alert(t)
	s.removeCheck(t)
	s.applyFolder(t)
	for path, item := range doc.Paths.Map() {
		for method, o := range item.Operations() {
			if _, ok := used.Load(o.OperationID); !ok {
				t.Errorf("the story lacks %s %s", method, path)
			}
		}
	}
	s.withoutMajority(t)
}

// apiKey is a key also where other tests run without one, because tokens need it.
var apiKey = sync.OnceValue(func() string { return cmp.Or(rig.Key(), key.New()) })

// await waits until the list has the check in a state.
func (s *apiStory) await(t *testing.T, state api.CheckState) {
	t.Helper()
	rig.Until(t, "db1/tcp is "+string(state), func() bool {
		return replied(s.bob.ListChecksWithResponse(t.Context(), &api.ListChecksParams{Pattern: new("db1"), State: &state}))(t, 200).JSON200.Total == 1
	})
}

func (s *apiStory) addCheck(t *testing.T) {
	t.Helper()
	ctx := t.Context()
	replied(s.ann.GetDescriptionWithResponse(ctx))(t, 200)
	replied(s.ann.PutCheckWithResponse(ctx, "db1", "tcp", &api.PutCheckParams{DryRun: new(true)}, s.file))(t, 200)
	replied(s.ann.GetCheckWithResponse(ctx, "db1", "tcp"))(t, 404)
	replied(s.ann.PutCheckWithResponse(ctx, "db1", "tcp", nil, api.CheckFile{"intervall": "1m"}))(t, 422)
	replied(s.bob.PutCheckWithResponse(ctx, "db2", "tcp", nil, s.file))(t, 403)
	rig.Until(t, "the file's check is known", func() bool {
		return replied(s.ann.ListChecksWithResponse(ctx, nil))(t, 200).JSON200.Total == 1
	})
	replied(s.ann.PutCheckWithResponse(ctx, "127.0.0.1", "tcp", nil, s.file))(t, 409)
	replied(s.ann.PutCheckWithResponse(ctx, "db1", "tcp", nil, s.file))(t, 200, 201)
	s.await(t, api.Ok)
	first := replied(s.ann.ListChecksWithResponse(ctx, &api.ListChecksParams{Limit: new(1)}))(t, 200).JSON200
	second := replied(s.ann.ListChecksWithResponse(ctx, &api.ListChecksParams{Limit: new(1), After: first.Next}))(t, 200).JSON200
	if first.Items[0].Host != "127.0.0.1" || second.Items[0].Host != "db1" || second.Next != nil {
		t.Errorf("the pages are %+v and %+v", first, second)
	}
	if tried := replied(s.bob.TryCheckWithBodyWithResponse(ctx, "db1", "tcp", "", nil))(t, 200).JSON200; len(tried.Results) == 0 {
		t.Errorf("tried: %+v", tried)
	}
}

// editTogether lets two people add words to the note of one check, and kills a node meanwhile. Each word must be there once.
func (s *apiStory) editTogether(t *testing.T) {
	t.Helper()
	const each = 12
	var conflicts, added atomic.Int32
	var writers, bothHaveRead sync.WaitGroup
	bothHaveRead.Add(2)
	for name, client := range map[string]*api.ClientWithResponses{"ann": s.ann, "bob": s.bob} {
		writers.Go(func() {
			meet := sync.OnceFunc(func() { bothHaveRead.Done(); bothHaveRead.Wait() }) // So at least the first edits collide.
			defer meet()
			for i := range each {
				if err := s.addWord(t.Context(), client, fmt.Sprintf("%s%d.", name, i), meet, &conflicts); err != nil {
					t.Error(err)
					return
				}
				added.Add(1)
			}
		})
	}
	rig.Until(t, "some edits are stored", func() bool { return added.Load() >= 2 || t.Failed() })
	s.Nodes[0].Kill()
	writers.Wait()
	file := replied(s.ann.GetCheckWithResponse(t.Context(), "db1", "tcp"))(t, 200).JSON200.File
	for i := range each {
		if strings.Count(file, fmt.Sprintf("ann%d.", i)) != 1 || strings.Count(file, fmt.Sprintf("bob%d.", i)) != 1 {
			t.Errorf("edit %d was lost or repeated: %s", i, file)
		}
	}
	if conflicts.Load() == 0 {
		t.Error("the writers never collided")
	}
}

// addWord reads the check, and writes it with one more word if nobody else has written it since.
func (s *apiStory) addWord(ctx context.Context, client *api.ClientWithResponses, word string, afterRead func(), conflicts *atomic.Int32) error {
	for {
		got, err := client.GetCheckWithResponse(ctx, "db1", "tcp")
		var file api.CheckFile
		if err != nil || got.JSON200 == nil || json.Unmarshal([]byte(got.JSON200.File), &file) != nil {
			return fmt.Errorf("read the check: %+v, %w", got, err)
		}
		note, _ := file["note"].(string)
		if afterRead(); strings.Contains(note, word) { // The reply was lost with the node.
			return nil
		}
		file["note"] = note + word
		put, err := client.PutCheckWithResponse(ctx, "db1", "tcp", &api.PutCheckParams{IfMatch: new(got.HTTPResponse.Header.Get("ETag"))}, file)
		switch {
		case err != nil || put.StatusCode() == http.StatusOK:
			return err
		case put.StatusCode() != http.StatusPreconditionFailed:
			return fmt.Errorf("write the check: %s", put.Body)
		}
		conflicts.Add(1)
	}
}

func (s *apiStory) mailsAbout(text string) (n int) {
	for _, m := range s.Inbox.Mails() {
		if strings.Contains(m.Subject, text) {
			n++
		}
	}
	return n
}

// outage lets the host go down during a silence. People are notified when the silence is removed, although another one is planned.
func (s *apiStory) outage(t *testing.T) {
	t.Helper()
	ctx := t.Context()
	replied(s.bob.AddSilenceWithResponse(ctx, api.SilenceRequest{Pattern: new("*"), For: "1h"}))(t, 403)
	replied(s.bob.AddSilenceWithResponse(ctx, api.SilenceRequest{Pattern: new("db1"), For: "1h", From: new("2h")}))(t, 201)
	replied(s.bob.AddSilenceWithResponse(ctx, api.SilenceRequest{Pattern: new("db1"), For: "1h", Because: new("deploy")}))(t, 201)
	s.Host.Down()
	s.await(t, api.Down)
	rig.Until(t, "the check without a silence is reported", func() bool { return s.mailsAbout("DOWN tcp on 127.0.0.1") > 0 })
	status := replied(s.bob.GetStatusWithResponse(ctx))(t, 200).JSON200
	if len(status.Down) != 2 || len(status.Silences) == 0 || len(status.PlannedSilences) == 0 || s.mailsAbout("db1") > 0 {
		t.Errorf("%d mails about db1; status: %+v", s.mailsAbout("db1"), status)
	}
	active := api.ListSilencesParams{State: new(api.ListSilencesParamsState("active"))}
	for _, one := range replied(s.bob.ListSilencesWithResponse(ctx, &active))(t, 200).JSON200.Items {
		replied(s.bob.RemoveSilenceWithResponse(ctx, one.Id))(t, 204)
	}
	rig.Until(t, "db1 is reported", func() bool { return s.mailsAbout("DOWN tcp on db1") > 0 })
	outages := func(state api.ListOutagesParamsState) []api.Outage {
		return replied(s.bob.ListOutagesWithResponse(ctx, &api.ListOutagesParams{Pattern: new("db1"), State: &state}))(t, 200).JSON200.Items
	}
	replied(s.bob.AcknowledgeWithResponse(ctx, api.AckRequest{Pattern: "db1", Because: new("on it")}))(t, 200)
	rig.Until(t, "bob has acknowledged it", func() bool { by := outages("open")[0].Acknowledged; return by != nil && by.By == "bob" })
	replied(s.ann.UnacknowledgeWithResponse(ctx, api.AckRequest{Pattern: "db1"}))(t, 200)
	s.Up(t)
	rig.Until(t, "the outage has ended", func() bool { return len(outages("ended")) == 1 })
	id := outages("ended")[0].Id
	replied(s.bob.AddCommentWithResponse(ctx, id, api.CommentRequest{Text: "the disk was full"}))(t, 201)
	if got := replied(s.bob.GetOutageWithResponse(ctx, id))(t, 200).JSON200; got.Id != id || got.Where == nil || got.Where.Kind != "port" {
		t.Errorf("the outage %s: %+v", id, got)
	}
	if rotas := replied(s.bob.ListRotasWithResponse(ctx, nil))(t, 200).JSON200.Items; len(rotas) != 1 || rotas[0].Turns[0].People[0] != "ops@example.com" {
		t.Errorf("on call: %+v", rotas)
	}
}

func (s *apiStory) incident(t *testing.T) {
	t.Helper()
	ctx := t.Context()
	id := replied(s.ann.OpenIncidentWithResponse(ctx, api.OpenIncidentJSONRequestBody{Page: "shop", Title: "Slow"}))(t, 201).JSON201.Id
	updates := replied(s.ann.UpdateIncidentWithResponse(ctx, id, api.UpdateIncidentJSONRequestBody{Text: new("A dsik.")}))(t, 200, 201).Body
	var incident struct{ Updates []struct{ ID, Text string } }
	if err := json.Unmarshal(updates, &incident); err != nil {
		t.Fatal(err)
	}
	for _, u := range incident.Updates {
		if u.Text == "A dsik." {
			replied(s.ann.CorrectUpdateWithResponse(ctx, id, u.ID, api.CorrectUpdateJSONRequestBody{Text: "A disk."}))(t, 200)
		}
	}
	rig.Until(t, "the incident is listed, and corrected", func() bool {
		return bytes.Contains(replied(s.bob.ListIncidentsWithResponse(ctx, nil))(t, 200).Body, []byte(id)) &&
			bytes.Contains(replied(s.bob.GetIncidentWithResponse(ctx, id))(t, 200, 404).Body, []byte("A disk."))
	})
}

// pageAccount lets a page have subscribers. The story sends them nothing.
const pageAccount = "url: https://status.example.com\nsubscribe: mail\nsmtp_url: smtp://127.0.0.1:1\nmail_from: status@example.com\n"

func (s *apiStory) subscribers(t *testing.T) {
	t.Helper()
	const amy = "amy@customer.example"
	ctx := t.Context()
	replied(s.ann.AddSubscribersWithResponse(ctx, "shop", api.AddSubscribersJSONRequestBody{Emails: []string{amy}}))(t, 200)
	if body := replied(s.ann.ListSubscribersWithResponse(ctx, "shop", nil))(t, 200).Body; !bytes.Contains(body, []byte(amy)) {
		t.Errorf("the subscribers: %s", body)
	}
	rig.Until(t, "the subscriber is counted", func() bool {
		return bytes.Contains(replied(s.bob.CountSubscribersWithResponse(ctx, nil))(t, 200).Body, []byte(`"subscribed":1`))
	})
	replied(s.ann.RemoveSubscriberWithResponse(ctx, "shop", api.RemoveSubscriberJSONRequestBody{Email: amy}))(t, 204)
}

func (s *apiStory) swap(t *testing.T) {
	t.Helper()
	ctx := t.Context()
	turn := api.SwapRequest{Rota: "ops", For: new("1h")}
	replied(s.bob.AddSwapWithResponse(ctx, nil, turn))(t, 403)
	swap := replied(s.ann.AddSwapWithResponse(ctx, nil, turn))(t, 200, 201)
	id := cmp.Or(swap.JSON201, swap.JSON200).Swap.Id
	rig.Until(t, "ann is on call, and the swap is listed", func() bool {
		now := replied(s.bob.ListRotasWithResponse(ctx, nil))(t, 200).JSON200.Items[0].Turns[0]
		return now.Swap != nil && *now.Swap == id && replied(s.bob.ListSwapsWithResponse(ctx, nil))(t, 200).JSON200.Total == 1
	})
	replied(s.ann.UndoSwapWithResponse(ctx, id, nil))(t, 200)
	away := replied(s.ann.AddAbsenceWithResponse(ctx, nil, api.AbsenceRequest{From: new(time.Now().AddDate(0, 0, 7).Format(time.DateOnly))}))(t, 200, 201)
	rig.Until(t, "the absence is listed", func() bool { return replied(s.bob.ListAbsencesWithResponse(ctx, nil))(t, 200).JSON200.Total == 1 })
	replied(s.ann.UndoAbsenceWithResponse(ctx, *cmp.Or(away.JSON201, away.JSON200).Absence.Id, nil))(t, 200)
}

func (s *apiStory) alert(t *testing.T) {
	t.Helper()
	raised := replied(s.ann.RaiseAlertWithResponse(t.Context(), api.AlertRequest{Host: "shop", Title: "No orders", To: &[]string{"rota/ops"}}))(t, 200, 201)
	check := cmp.Or(raised.JSON201, raised.JSON200)
	rig.Until(t, "the alert is closed", func() bool {
		return replied(s.ann.ResolveAlertsWithResponse(t.Context(), api.ResolveRequest{Pattern: check.Host + "/" + check.Test}))(t, 200, 404).JSON200 != nil
	})
}

func (s *apiStory) removeCheck(t *testing.T) {
	t.Helper()
	ctx := t.Context()
	replied(s.bob.PauseCheckWithResponse(ctx, "db1", "tcp", nil))(t, 200)
	s.await(t, api.Paused)
	replied(s.bob.ResumeCheckWithResponse(ctx, "db1", "tcp", nil))(t, 200)
	s.await(t, api.Ok)
	replied(s.bob.DeleteCheckWithResponse(ctx, "db1", "tcp", nil))(t, 204)
	rig.Until(t, "the audit has what bob did", func() bool {
		text := string(replied(s.ann.ListAuditWithResponse(ctx, &api.ListAuditParams{By: new("bob")}))(t, 200).Body)
		return strings.Contains(text, `"silence"`) && strings.Contains(text, `"ack"`) && strings.Contains(text, `"paused"`)
	})
}

func (s *apiStory) applyFolder(t *testing.T) {
	t.Helper()
	put := func(who *api.ClientWithResponses, file string, code int) *api.ApplyFolderResponse {
		t.Helper()
		var body bytes.Buffer
		w := tar.NewWriter(&body)
		if err := cmp.Or(w.WriteHeader(&tar.Header{Name: file}), w.Close()); err != nil {
			t.Fatal(err)
		}
		return replied(who.ApplyFolderWithBodyWithResponse(t.Context(), "git", nil, "application/x-tar", &body))(t, code)
	}
	put(s.bob, "hosts.d/db1/none", 403)
	put(s.ann, "nodes.txt", 422)
	if got := put(s.ann, "hosts.d/db2/none", 200).JSON200; got.Checks != 1 {
		t.Errorf("%+v", got)
	}
	put(s.ann, "people.d/cid", 409)
}

func (s *apiStory) withoutMajority(t *testing.T) {
	t.Helper()
	token, _ := s.Nodes[2].Run("creds", "token", "ann")
	s.Nodes[1].Kill()
	lone := &anyNode{token: strings.TrimSpace(token)}
	var all sync.WaitGroup
	defer all.Wait()
	for request, want := range map[string]int{"POST /api/v1/silences": 503, "GET /api/v1/silences": 200, "GET /api/v1/checks": 200, "GET /api/v1/status": 200} {
		all.Go(func() {
			method, path, _ := strings.Cut(request, " ")
			r, text, err := lone.send(s.Nodes[2], httptest.NewRequestWithContext(t.Context(), method, path, nil), []byte(`{"pattern":"db1","for":"1h"}`)) //nolint:bodyclose // send has closed it.
			if err != nil || r.StatusCode != want {
				t.Errorf("%s without a majority: %v %s, want %d", request, err, text, want)
			}
		})
	}
}
