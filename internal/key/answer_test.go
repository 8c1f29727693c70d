package key

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
)

var ann = Answer{Recipient: "Ann@example.com", Outage: "5e91d4e7618e9e83", Expires: time.Date(2026, 3, 8, 12, 0, 5, 0, time.UTC)}

// A token proves who was notified of what, until it expires, on every node that accepts the key.
func TestAnswerToken(t *testing.T) {
	t.Parallel()
	text := ringOf(t, 1, 2).AnswerToken(ann)
	if again := ringOf(t, 1).AnswerToken(ann); text != again || text == "" || len(text) > MaxAnswer {
		t.Fatalf("got %q and %q", text, again)
	}
	everybody := []string{"bob@example.com", "ann@example.com", "ntfy/ops"}
	want := ann
	want.Recipient = "ann@example.com"
	if a, err := ringOf(t, 2, 1).CheckAnswer(text, everybody, ann.Expires.Add(-time.Second)); err != nil || a != want {
		t.Errorf("got %+v, %v", a, err)
	}
	if a, err := ringOf(t, 1).CheckAnswer(text, everybody, ann.Expires); !errors.Is(err, ErrExpired) || a != want {
		t.Errorf("expired: got %+v, %v", a, err)
	}
	for _, odd := range []string{"", "a b", "5E91d4e7618e9e83", strings.Repeat("a", 40)} {
		if text := ringOf(t, 1).AnswerToken(Answer{Recipient: "x", Outage: odd, Expires: ann.Expires}); text != "" {
			t.Errorf("outage %q: got %q", odd, text)
		}
	}
	if text := (*Ring)(nil).AnswerToken(ann); text != "" {
		t.Errorf("without a key: got %q", text)
	}
}

// Whatever was changed, the token is refused: another outage, a later end, another recipient, another key.
func TestCheckAnswerRefuses(t *testing.T) {
	t.Parallel()
	text, now := ringOf(t, 1).AnswerToken(ann), ann.Expires.Add(-time.Hour)
	later := ann
	later.Expires = later.Expires.Add(time.Hour)
	part, other := strings.Split(text, "."), strings.Split(ringOf(t, 1).AnswerToken(later), ".")
	for name, text := range map[string]string{
		"nothing": "", "another outage": "6" + text[1:], "a later end": part[0] + "." + other[1] + "." + part[2],
		"cut": text[:len(text)-1], "more": text + "a", "a space": text + " ", "capitals": strings.ToUpper(text),
		"a page's token": token(t, ringOf(t, 1), "ann", now),
	} {
		if a, err := ringOf(t, 1).CheckAnswer(text, []string{ann.Recipient}, now); !errors.Is(err, ErrNotAnswer) || a != (Answer{}) {
			t.Errorf("%s: got %+v, %v", name, a, err)
		}
	}
	for name, r := range map[string]*Ring{"another key": ringOf(t, 2), "no key": nil} {
		if _, err := r.CheckAnswer(text, []string{ann.Recipient}, now); !errors.Is(err, ErrNotAnswer) {
			t.Errorf("%s: got %v", name, err)
		}
	}
	if _, err := ringOf(t, 1).CheckAnswer(text, []string{"bob@example.com"}, now); !errors.Is(err, ErrNotAnswer) {
		t.Errorf("somebody who is no recipient any more: got %v", err)
	}
}

// No part of a token remains in a text, also if a service has cut it.
func TestHideAnswers(t *testing.T) {
	t.Parallel()
	text := ringOf(t, 1).AnswerToken(ann)
	for _, end := range []int{len(text), len(text) - 1, len(text) - 20} {
		got := HideAnswers(fmt.Sprintf(`bad URL "https://monitor.example.com/ack/%s" in the text`, text[:end]))
		if got != `bad URL "https://monitor.example.com/ack/[hidden]" in the text` {
			t.Errorf("got %s", got)
		}
	}
}

// FuzzCheckAnswer: whatever a stranger sends, the only tokens that are accepted are those that were made.
func FuzzCheckAnswer(f *testing.F) {
	r, now := ringOf(f, 1), ann.Expires.Add(-time.Hour)
	text := r.AnswerToken(ann)
	for _, s := range []string{text, text[:40], "", "a.b.c", text + "\n", "5e91d4e7618e9e83.zzzzzzzz.aaaaaaaaaaaaaaaaaaaaaaaaaa"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		if a, err := r.CheckAnswer(s, []string{"bob@example.com", ann.Recipient}, now); (err == nil) != (s == text) || err == nil && a != ann {
			t.Errorf("%q: got %+v, %v", s, a, err)
		}
	})
}

// The token of a bundle fits a button, and is never taken for that of an outage: older nodes compute only that proof.
func TestBundleToken(t *testing.T) {
	t.Parallel()
	all := ann
	all.Bundle = true
	r := ringOf(t, 1)
	text := r.AnswerToken(all)
	if a, err := r.CheckAnswer(text, []string{ann.Recipient}, ann.Expires.Add(-time.Hour)); err != nil || a != all || len(text) > MaxAnswer {
		t.Errorf("%q: got %+v, %v", text, a, err)
	}
	if text == r.AnswerToken(ann) || HideAnswers(text) != "[hidden]" {
		t.Errorf("got %q, and %q for an outage", text, r.AnswerToken(ann))
	}
	const released = "5e91d4e7618e9e83.tbkxc5.ttoqndcuz2gg2fykhxl5g5c76a"
	if got := r.AnswerToken(ann); got != released {
		t.Errorf("the token of an outage has changed, so links that people have don't work any more: %s", got)
	}
}
