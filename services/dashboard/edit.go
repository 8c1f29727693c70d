package dashboard

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	editPath  = "/edit"
	storeWait = 10 * time.Second
	// boardWait is how long a change may take to reach the page that the editor is led to.
	boardWait = 2 * time.Second
)

// editPage shows the form for a new check, or for the one in the address.
func (d *Dashboard) editPage(w http.ResponseWriter, r *http.Request) {
	who := d.person(r)
	c, err := checkInAddress(r)
	if err != nil {
		d.fail(w, r, http.StatusNotFound, "There is no such check.")
		return
	}
	if !who.Is(access.Editor) {
		d.fail(w, r, http.StatusForbidden, "Only people with the role editor can change checks here. An admin gives that role with the line "+
			"“role: editor” in people.d/NAME; see docs/guides/edit-checks.md.")
		return
	}
	e := &editData{Form: newForm(r.URL.Query())}
	if c != (events.Check{}) {
		ctx, stop := context.WithTimeout(r.Context(), storeWait)
		defer stop()
		stored, err := d.o.Editor.Get(ctx, who, c)
		if file := editor.FileIn(err); file != nil {
			d.showFileOfCheck(w, r, who, file)
			return
		}
		if err != nil {
			d.failEdit(w, r, err)
			return
		}
		e = &editData{Form: editor.FormOf(stored.Definition.Check, stored.Text), Revision: stored.Revision, Stored: &stored, Existing: true}
		e.Group = stored.Group
	}
	d.showEditor(w, r, http.StatusOK, e)
}

// showFileOfCheck leads to the editor for a check's file. If the reader can't edit it on this node, she sees its settings.
func (d *Dashboard) showFileOfCheck(w http.ResponseWriter, r *http.Request, who access.Person, file *editor.File) {
	shared := d.sharedBy(r, file.Path, file.Check.Host)
	if file.Node == d.o.Node && d.o.Files != nil && d.o.Files.Has(who, file.Path) {
		to := fileAddress(file.Path)
		if shared != nil {
			to += "&host=" + url.QueryEscape(file.Check.Host)
		}
		redirect(w, r, to)
		return
	}
	d.show(w, http.StatusOK, d.frame(r, "file", fileData{file, shared}))
}

// checkInAddress returns the check that a request is about; the zero check for a new one.
func checkInAddress(r *http.Request) (events.Check, error) {
	if r.PathValue("host") == "" {
		return events.Check{}, nil
	}
	return events.ParseCheck(r.PathValue("host") + "/" + r.PathValue("test"))
}

// edit answers each button of the form. All but those that store something lead to the form again, with all that was typed.
func (d *Dashboard) edit(w http.ResponseWriter, r *http.Request, who access.Person) {
	do := r.PostFormValue("do")
	c, err := checkInAddress(r)
	if err != nil {
		d.fail(w, r, http.StatusNotFound, "There is no such check.")
		return
	}
	e := &editData{Form: readForm(r.PostForm, c), Revision: r.PostForm.Get("revision"), Existing: c != events.Check{}}
	ctx, stop := context.WithTimeout(detached(r), storeWait)
	defer stop()
	if fixesName := do == "save" || do == "text"; fixesName && !e.Existing && !e.Many() {
		e.Form = d.o.Editor.Named(ctx, who, e.Form)
	}
	if e.Existing {
		if slices.Contains([]string{"pause", "resume", "delete"}, do) {
			d.switchCheck(ctx, w, r, editor.Request{Who: who, Check: c}, do)
			return
		}
		if stored, err := d.o.Editor.Get(ctx, who, c); err == nil {
			e.Stored = &stored
		}
	}
	switch row, remove := strings.CutPrefix(do, "remove-"); {
	case remove:
		i, _ := strconv.Atoi(row)
		e.removeRule(i)
	case do == "condition":
		e.Rules, e.Focus = append(e.Rules, editor.Rule{Operator: "=="}), fmt.Sprintf("rule-%d", len(e.Rules))
	case do == "add" && !e.Existing, do != "" && e.Many():
		err = d.submitList(w, r, who, e)
	case do == "text":
		e.Form, e.Focus = editor.Form{Kind: editor.KindText, Host: e.Check().Host, Test: e.Check().Test, Text: e.File(), Group: e.Group}, "text"
	case do == "try", do == "check", do == "save":
		if err = d.submit(ctx, w, r, who, e); err == nil && do == "save" {
			d.saved(w, r, who, e)
			return
		}
	}
	code := http.StatusOK
	if err != nil {
		code = e.refused(err)
	}
	d.showEditor(w, r, code, e)
}

// submit tries the form's check, saves it, or only tests whether it could be saved.
func (d *Dashboard) submit(ctx context.Context, w http.ResponseWriter, r *http.Request, who access.Person, e *editData) error {
	if err := e.complete(); err != nil {
		return err
	}
	do := r.PostForm.Get("do")
	request := editor.Request{Who: who, Check: e.Check(), Match: cmp.Or(e.Revision, editor.None), DryRun: do != "save"}
	if r.PostForm.Has("group") { // The form of somebody who may not set it has no such field.
		request.Group = &e.Group
	}
	if do == "try" {
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(editor.TryWait + storeWait)) // If that fails, the server's deadline applies.
		trying, stop := context.WithTimeout(r.Context(), editor.TryWait)
		defer stop()
		tried, err := d.o.Editor.TryText(trying, who, request.Check, e.File())
		if err == nil {
			e.Tried, e.Focus = &tried, "verdict"
		}
		return err
	}
	form := e.Form
	if do == "save" && !e.Existing {
		form = d.o.Editor.Previewed(ctx, who, form)
	}
	done, err := d.o.Editor.Put(ctx, request, form.File())
	e.Valid, e.Focus = err == nil, "verdict"
	if e.Valid && !request.DryRun {
		e.Stored = &done.Check
		e.moved = done.Groups
	}
	return err
}

// saved leads to the check's page, or for a heartbeat check back to the form, which has its address.
func (d *Dashboard) saved(w http.ResponseWriter, r *http.Request, who access.Person, e *editData) {
	c := e.Stored.Definition.Check
	to, text := "/check/"+c.String(), "Saved "+c.String()+". Every node soon runs it."
	switch {
	case e.Stored.Pause != nil:
		to, text = editPath+"/"+c.String(), "Saved "+c.String()+". It is still paused."
	case beat.Is(e.Stored.Definition.Run):
		to, text = editPath+"/"+c.String(), "Saved "+c.String()+". Let the job request the address below."
	case r.PostForm.Get("back") == "/": // The first steps go on there.
		to = "/"
	}
	if len(e.moved) > 0 {
		text += " Note that " + strings.Join(e.moved, "; ") + "."
	}
	d.awaitBoard(r.Context(), c, e.Stored.Pause == nil)
	r.PostForm.Set("back", to)
	d.goBack(w, r, who.Name, text)
}

// switchCheck pauses, resumes or deletes a check.
func (d *Dashboard) switchCheck(ctx context.Context, w http.ResponseWriter, r *http.Request, request editor.Request, do string) {
	var err error
	c := request.Check
	to, text := editPath+"/"+c.String(), "Resumed "+c.String()+"."
	switch do {
	case "delete":
		_, err = d.o.Editor.Delete(ctx, request)
		to, text = "/", "Deleted "+c.String()+". Its past outages stay in the history."
	case "pause":
		text = "Paused " + c.String() + "."
		fallthrough
	default:
		_, err = d.o.Editor.Pause(ctx, request, do == "pause")
	}
	if err != nil {
		d.failEdit(w, r, err)
		return
	}
	d.awaitBoard(r.Context(), c, do == "resume")
	r.PostForm.Set("back", to)
	d.goBack(w, r, request.Who.Name, text)
}

// awaitBoard waits a moment until the page knows that a check runs, or that it doesn't.
func (d *Dashboard) awaitBoard(ctx context.Context, c events.Check, runs bool) {
	ctx, cancel := context.WithTimeout(ctx, boardWait)
	defer cancel()
	for known := !runs; ; {
		d.watch.withBoard(ctx, func(b *board.Board) { _, known = b.Known().Checks[c] })
		if known == runs {
			return
		}
		if !sleep.For(ctx, boardWait/100) {
			return
		}
	}
}

// editFailure returns the status and the text for an error of the editor.
func editFailure(err error) (code int, text string) {
	if r, refused := refusal.As(err); refused {
		if r.Reason == refusal.Forbidden { // It is a sentence already, and may begin with a name in lower case.
			return r.Reason.Status(), r.Text
		}
		return r.Reason.Status(), sentence(r.Text)
	}
	return http.StatusServiceUnavailable, "The cluster didn't confirm it. Are more than half of the nodes up? Try again in a moment. (" + err.Error() + ")"
}

// audienceOf says who would be notified of a check with the recipients in the form. The form decides, not what is stored.
func audienceOf(c events.Catalog, check events.Check, typed string) string {
	def := events.Definition{Recipients: strings.FieldsFunc(typed, func(r rune) bool { return r == ',' || r == ' ' })}
	def.NoRecipients = len(def.Recipients) == 1 && strings.EqualFold(def.Recipients[0], "none")
	c.Checks = map[events.Check]events.Definition{check: def}
	return oncall.Audience(c, check)
}

// showEditor completes the form with what the cluster knows, and shows it.
func (d *Dashboard) showEditor(w http.ResponseWriter, r *http.Request, code int, e *editData) {
	var known events.Catalog
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		known = b.Known()
		for _, n := range b.Nodes(d.now()) {
			e.Nodes = append(e.Nodes, n.Node)
		}
	})
	e.MayGroup = editor.MayGroup(d.person(r)) == nil
	e.Groups = slices.Sorted(maps.Keys(known.Groups))
	e.Defaults = d.o.Editor.Defaults()
	e.NodeZone = d.o.Editor.Zone()
	e.Audience = audienceOf(known, e.Check(), e.Recipients)
	if _, derived := known.Secrets[events.BeatSecret]; e.Kind == editor.KindHeartbeat && e.ID == "" && !derived {
		e.ID = strings.ToLower(rand.Text())
	}
	if s := e.Stored; s != nil && beat.Is(s.Definition.Run) {
		e.Address = d.o.Editor.BeatAddress(s.Definition.Check, s.Text)
		if e.Address == "" && d.o.BeatAddress != nil {
			e.Address = d.o.BeatAddress(known, s.Definition.Check)
		}
		e.Address, e.Guessed = d.jobAddress(r, known, e.Address)
	}
	d.show(w, code, d.frame(r, "edit", e))
}
