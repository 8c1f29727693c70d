package v1

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostCheck is the size of the largest check as GET returns it. In JSON, some characters take six bytes.
const mostCheck = 6*editor.MaxText + 2<<10

func (s *Server) checkRoutes() []route {
	const path = "/checks/{host}/{test}"
	change := func(method, path string, do func(context.Context, editor.Request, *call) (editor.Outcome, error)) route {
		return route{method: method, path: path, role: access.Editor, query: []string{"dry_run"}, maxBody: mostCheck, handle: refusing(changeCheck(do))}
	}
	pause := func(paused bool) func(context.Context, editor.Request, *call) (editor.Outcome, error) {
		return func(ctx context.Context, r editor.Request, _ *call) (editor.Outcome, error) {
			return s.o.Editor.Pause(ctx, r, paused)
		}
	}
	return []route{
		{method: http.MethodGet, path: path, role: access.Editor, handle: refusing(s.getCheck)},
		change(http.MethodPut, path, func(ctx context.Context, r editor.Request, c *call) (editor.Outcome, error) {
			sent, err := c.checkFile()
			if err != nil {
				return editor.Outcome{}, err
			}
			r.Paused, r.Group = sent.paused, sent.group
			return s.o.Editor.Put(ctx, r, sent.text)
		}),
		change(http.MethodDelete, path, func(ctx context.Context, r editor.Request, _ *call) (editor.Outcome, error) {
			return s.o.Editor.Delete(ctx, r)
		}),
		change(http.MethodPost, path+"/pause", pause(true)),
		change(http.MethodPost, path+"/resume", pause(false)),
		{method: http.MethodPost, path: "/try/{host}/{test}", role: access.Operator, maxBody: mostCheck, wait: editor.TryWait, handle: refusing(s.tryCheck)},
	}
}

// storedCheck is a check that was made by the API or the page.
type storedCheck struct {
	events.Check
	File      string    `json:"file"`
	Paused    bool      `json:"paused"`
	Group     string    `json:"group"`
	Revision  string    `json:"revision,omitempty"`
	ChangedBy string    `json:"changed_by,omitempty"`
	Changed   time.Time `json:"changed,omitzero"`
	Action    string    `json:"action,omitempty"`
	DryRun    bool      `json:"dry_run,omitzero"`
}

func storedCheckOf(c store.Check) storedCheck {
	return storedCheck{Check: c.Definition.Check, File: c.Text, Paused: c.Pause != nil, Group: c.Group, Revision: c.Revision, ChangedBy: c.By, Changed: c.Changed}
}

func (s *Server) getCheck(ctx context.Context, c *call) (reply, error) {
	asked, err := c.editRequest()
	if err != nil {
		return reply{}, err
	}
	stored, err := s.o.Editor.Get(ctx, c.who, asked.Check)
	if err == nil {
		err = editor.Request{Check: asked.Check, Match: asked.Match}.Matches(stored)
	}
	if err != nil {
		return reply{}, err
	}
	r, err := replyJSON(http.StatusOK, storedCheckOf(stored))
	switch {
	case asked.Matches(stored) != nil:
		r = reply{code: http.StatusNotModified}
	case c.accepts("application/yaml") > c.accepts("application/json"):
		r = reply{code: http.StatusOK, body: []byte(stored.Text)}.with("Content-Type", "application/yaml")
	}
	return r.with("ETag", `"`+stored.Revision+`"`).with("Vary", "Accept"), err
}

// changeCheck returns the handler for one kind of change.
func changeCheck(do func(context.Context, editor.Request, *call) (editor.Outcome, error)) func(context.Context, *call) (reply, error) {
	return func(ctx context.Context, c *call) (reply, error) {
		r, err := c.editRequest()
		if err != nil {
			return reply{}, err
		}
		done, err := do(ctx, r, c)
		if err != nil {
			return reply{}, err
		}
		if done.Deleted {
			return reply{code: http.StatusNoContent}, nil
		}
		body, code := storedCheckOf(done.Check), http.StatusOK
		body.Action, body.DryRun = done.Action, r.DryRun
		if done.Action == "" {
			body.Action = "unchanged"
		}
		if r.DryRun {
			body.Revision, body.ChangedBy, body.Changed = "", "", time.Time{}
			return replyJSON(code, body)
		}
		if done.Action == "added" {
			code = http.StatusCreated
		}
		answer, err := replyJSON(code, body)
		return answer.with("ETag", `"`+done.Revision+`"`), err
	}
}

// editRequest reads what all requests about a check have in common. A condition that can't be read is refused: ignoring it would lose an edit.
func (c *call) editRequest() (r editor.Request, err error) {
	r.Who = c.who
	if r.Check, err = c.check(); err != nil {
		return r, err
	}
	if r.DryRun, err = c.flag("dry_run"); err != nil {
		return r, err
	}
	if r.Match, err = c.revisions("If-Match"); err == nil {
		r.Unless, err = c.revisions("If-None-Match")
	}
	return r, err
}

// sentCheck is a check in a request. What is nil stays as it is.
type sentCheck struct {
	text   string
	paused *bool
	group  *string
}

// checkFile reads the body: the check's file itself, or what GET returns, with the field file. No check has such a key.
func (c *call) checkFile() (sentCheck, error) {
	var keys map[string]json.RawMessage
	_ = json.Unmarshal(c.body, &keys)
	if keys["file"] == nil { // YAML has none.
		return sentCheck{text: string(c.body)}, nil
	}
	whole, err := decode[storedCheck](c.body)
	sent := sentCheck{text: whole.File}
	if keys["paused"] != nil {
		sent.paused = &whole.Paused
	}
	if keys["group"] != nil {
		sent.group = &whole.Group
	}
	return sent, err
}

// triedCheck is what the nodes report about one run.
type triedCheck struct {
	events.Check
	Results []triedResult `json:"results"`
	Silent  []string      `json:"silent"`
}

type triedResult struct {
	Node    string        `json:"node"`
	Status  events.Status `json:"status"`
	Output  string        `json:"output"`
	Detail  string        `json:"detail,omitempty"`
	Elapsed events.Millis `json:"elapsed_ms"`

	Response events.Millis `json:"response_ms,omitempty"`

	FailedTries  int    `json:"failed_tries,omitempty"`
	FailedOutput string `json:"failed_output,omitempty"`
}

func (s *Server) tryCheck(ctx context.Context, c *call) (reply, error) {
	check, err := c.check()
	if err != nil {
		return reply{}, err
	}
	sent, err := c.checkFile()
	if err != nil {
		return reply{}, err
	}
	var t editor.Tried
	if len(c.body) == 0 {
		t, err = s.o.Editor.Try(ctx, c.who, check)
	} else {
		t, err = s.o.Editor.TryText(ctx, c.who, check, sent.text)
	}
	if err != nil {
		return reply{}, err
	}
	out := triedCheck{Check: t.Check, Results: []triedResult{}, Silent: t.Silent}
	for _, r := range t.Results {
		out.Results = append(out.Results, triedResult{r.Node, r.Status, r.Output, r.Detail, r.Elapsed, r.Response, r.FailedTries, r.FailedOutput})
	}
	return replyJSON(http.StatusOK, out)
}

// fileConflict is the reply about a check that a file defines.
type fileConflict struct {
	Error string `json:"error"`
	Node  string `json:"node,omitempty"`
	File  string `json:"file,omitempty"`
}

// refusing adds to a refusal of the editor what that knows beyond the text: the file that defines the check, or the mistakes.
func refusing(handle func(context.Context, *call) (reply, error)) func(context.Context, *call) (reply, error) {
	return func(ctx context.Context, c *call) (reply, error) {
		answer, err := handle(ctx, c)
		if file := editor.FileIn(err); file != nil {
			return replyJSON(refusal.Status(err), fileConflict{err.Error(), file.Node, file.Path})
		}
		if mistakes := editor.MistakesIn(err); len(mistakes) > 0 {
			f := asFailure(err)
			f.Problems = mistakes
			f.Line = mistakes[0].Line
			return reply{}, f
		}
		return answer, err
	}
}
