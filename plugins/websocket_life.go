package plugins

import (
	"context"
	"errors"
	"io"
	"time"
)

// awaitLife judges a WebSocket of which no message is expected. A proxy or a framework may open it without the service, so it is OK only after a
// pong, a message, or a normal answer to our closing frame.
//
// The closing frame follows the ping only after a pause, in which a pong would usually come. If both were sent at once, a server that ends every
// WebSocket by itself would seem to answer.
func (w *webSocket) awaitLife(ctx context.Context, conn *talk, s *socketTalk, upgradeTook time.Duration) outcome {
	opened := time.Since(w.call.start)
	_ = s.write(opPing, nil) // If the connection is broken, reading says so.
	pause := keepOpen(ctx, conn, goodbyeTime+upgradeTook, s.sayGoodbye)
	err := s.signOfLife()
	pause.stop()

	end, closed := errors.AsType[socketClosedError](err)
	agreed := closed && s.leaving && end.normal()
	switch {
	case err == nil, agreed, errors.Is(err, errTooMuch): // Only a message is that long.
	case closed:
		return w.endedBy(end)
	default:
		return w.call.lost(ctx, conn, "WebSocket", "after the upgrade, before a pong or a message came", err)
	}
	w.call.beginGoodbye(ctx, conn)
	w.call.took = opened // The pause isn't the server's time.
	if end := s.close(); end.aboutServer() || end.aboutClient() {
		return w.endedBy(end)
	}
	return good(socketOpen)
}

// endedBy returns the outcome for a server that has ended the WebSocket for a reason of its own.
func (w *webSocket) endedBy(end socketClosedError) outcome {
	if end.aboutClient() {
		return w.turnedAway("websocket", end.Error())
	}
	w.call.course.note(io.EOF)
	return fail("websocket was open, but the server ended it at once: %v", end)
}

// signOfLife reads until a pong or a whole message has come.
func (s *socketTalk) signOfLife() error {
	for !s.ponged && !s.begun {
		if err := s.nextFrame(); err != nil {
			return err
		}
	}
	if !s.begun {
		return nil
	}
	_, err := io.Copy(io.Discard, s)
	return err
}
