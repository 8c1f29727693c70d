//go:build browser

package browser

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// artefacts is the folder for the pictures.
const artefacts = "artefacts"

// tab is one page in a real browser.
type tab struct {
	t   *testing.T
	ctx context.Context

	mu     sync.Mutex
	errors []string // what the browser has reported
}

// newTab opens a new browser with a window of this size, and with further flags.
func newTab(t *testing.T, width, height int, flags ...chromedp.ExecAllocatorOption) *tab {
	t.Helper()
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.Flag("no-sandbox", true), // root can't have it
		chromedp.WindowSize(width, height), chromedp.WSURLReadTimeout(rig.Patience))
	options = append(options, flags...)
	ctx, cancel := chromedp.NewExecAllocator(t.Context(), options...)
	t.Cleanup(cancel)
	b := &tab{t: t}
	b.ctx, cancel = chromedp.NewContext(ctx)
	t.Cleanup(cancel)
	if err := chromedp.Listen(b.ctx, b.recordError); err != nil { // The browser runs as long as this context.
		t.Fatalf("open a browser: %v", err)
	}
	b.resize(width, height)
	return b
}

func (b *tab) resize(width, height int) {
	b.t.Helper()
	b.do("size the window", chromedp.EmulateViewport(int64(width), int64(height)))
}

// recordError records errors in scripts, and what the page's own policy refuses.
func (b *tab) recordError(ev any) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch ev := ev.(type) {
	case *runtime.EventExceptionThrown:
		what := ev.ExceptionDetails.Text
		if e := ev.ExceptionDetails.Exception; e != nil {
			what += " " + e.Description
		}
		b.errors = append(b.errors, what)
	case *log.EventEntryAdded:
		if ev.Entry.Level == log.EntryLevelError && ev.Entry.Source != log.EntrySourceNetwork { // a server that restarts is no error of the page
			b.errors = append(b.errors, ev.Entry.Text)
		}
	}
}

// do runs actions, and gives up after rig.Patience.
func (b *tab) do(what string, actions ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, rig.Patience)
	defer cancel()
	if err := chromedp.Do(ctx, actions...); err != nil {
		b.t.Fatalf("%s: %v", what, err)
	}
}

// ask is do for an action that has an answer.
func ask[T any](b *tab, what string, action chromedp.Action[T]) T {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, rig.Patience)
	defer cancel()
	v, err := chromedp.Run(ctx, action)
	if err != nil {
		b.t.Fatalf("%s: %v", what, err)
	}
	return v
}

// open loads a page. It asks the page whether it is there, because chromedp.WaitVisible sometimes never returns after a navigation.
func (b *tab) open(url string) {
	b.t.Helper()
	b.until("the page before is marked", `window.left = true`)
	b.do("open "+url, chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, page.Navigate, page.NavigateParams{URL: url})
		return err
	}))
	b.until(url+" is loaded", `window.left === undefined`)
	if !eval[bool](b, `document.querySelector("main") !== null`) {
		b.t.Fatalf("%s is no page of dmonitor: %s", url, b.text("body"))
	}
}

// scheme makes the browser prefer "dark" or "light" pages.
func (b *tab) scheme(name string) {
	b.t.Helper()
	b.do("want it "+name, chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: name}},
		})
		return err
	}))
}

// withoutScripts makes the browser run no scripts.
func (b *tab) withoutScripts() {
	b.t.Helper()
	b.do("switch scripts off", chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
		return err
	}))
}

// eval returns the value of a script's expression.
func eval[T any](b *tab, script string) T {
	b.t.Helper()
	return ask(b, script, chromedp.Evaluate[T](script))
}

// text returns the text of a part of the page, as one line.
func (b *tab) text(selector string) string {
	b.t.Helper()
	s := eval[string](b, fmt.Sprintf("document.querySelector(%q)?.innerText ?? ''", selector))
	return strings.Join(strings.Fields(s), " ")
}

// until waits until the page shows something by itself, without a reload by the test. While the page reloads itself, no
// script can run. A page counts only when it is loaded: before that, it may lack its end and its styles.
func (b *tab) until(what, script string) time.Time {
	b.t.Helper()
	script = `document.readyState === "complete" && (` + script + `)`
	ctx, cancel := context.WithTimeout(b.ctx, rig.Patience)
	defer cancel()
	for {
		yes, err := chromedp.Run(ctx, chromedp.Evaluate[bool](script))
		switch {
		case yes && err == nil:
			return time.Now()
		case ctx.Err() != nil:
			b.picture("timeout")
			b.t.Fatalf("not seen within %v: %s (%v); the page says: %s", rig.Patience, what, err, b.text("main"))
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// picture stores a picture of the whole page in artefacts.
func (b *tab) picture(name string) {
	b.t.Helper()
	b.save(filepath.Join(artefacts, strings.ReplaceAll(b.t.Name(), "/", "-")+"-"+name+".png"))
}

func (b *tab) save(path string) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, rig.Patience)
	defer cancel()
	var shot page.CaptureScreenshotResult
	take := chromedp.Func(func(ctx context.Context, t *chromedp.Target) (err error) {
		quick := filepath.Dir(path) == artefacts // the documentation wants small files
		shot, err = cdp.Call(ctx, t, page.CaptureScreenshot, page.CaptureScreenshotParams{CaptureBeyondViewport: new(true), OptimizeForSpeed: &quick})
		return err
	})
	err := chromedp.Do(ctx, take)
	for err != nil && ctx.Err() == nil { // Right after a click on a link there is no page yet.
		time.Sleep(20 * time.Millisecond)
		err = chromedp.Do(ctx, take)
	}
	if err != nil {
		b.t.Fatalf("take a picture: %v", err)
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		b.t.Fatal(err)
	}
	if err := os.WriteFile(path, shot.Data, 0o644); err != nil {
		b.t.Fatal(err)
	}
}

// wantNoErrors fails the test if the browser has reported an error.
func (b *tab) wantNoErrors() {
	b.t.Helper()
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, e := range b.errors {
		b.t.Error("the browser complains: " + e)
	}
}
