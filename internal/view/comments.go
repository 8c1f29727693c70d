package view

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Comment is what a person has written about an outage.
type Comment struct {
	Time time.Time `json:"time"`
	By   string    `json:"by"`
	Text string    `json:"text"`
}

// CommentOf returns the comment in a remark.
func CommentOf(r *events.Remark) Comment { return Comment{Time: r.Time, By: r.By, Text: r.Reason} }

// CommentOrder returns the order to store a comment, as one line. The caller adds the check and the outage.
func CommentOrder(text string) (events.Order, error) {
	line := strings.Join(strings.Fields(text), " ")
	line = strings.TrimSpace(events.CleanText(line, 2*events.MaxBecause))
	if line == "" {
		return events.Order{}, errors.New("the comment is empty")
	}
	if len(line) > events.MaxBecause {
		return events.Order{}, fmt.Errorf("the comment is too long: write at most %d bytes", events.MaxBecause)
	}
	return events.Order{Kind: events.OrderComment, Because: line}, nil
}

// Comments returns the comments on an outage of a check, the oldest first.
func Comments(ctx context.Context, b *bus.Bus, c events.Check, outage string) ([]Comment, error) {
	var all []Comment
	err := b.RemarksOf(ctx, c, time.Time{}, func(r events.Remark) error {
		if r.Outage == outage && r.Kind == events.Commented {
			all = append(all, CommentOf(&r))
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read the comments: %w", err)
	}
	return all, nil
}
