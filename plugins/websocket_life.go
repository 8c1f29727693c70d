package plugins

import (
	"context"
	"errors"
	"io"
	"time"
)

// awaitLife judges a WebSocket of which no message is expected. A proxy or a framework may open it without the service, so it is OK only after a
// pong, a message, or a normal answer to our closing frame. A message doesn't count if the connection is dropped before a pong and before either
// closing frame: browsers report that as an error, with code 1006.
//
// The closing frame follows the ping only after a pause, in which a pong would usually come. If both were sent at once, a server that ends every
// WebSocket by itself would seem to answer.
func (w *webSocket) awaitLife(ctx context.Context, conn *talk, s *socketTalk, upgradeTook time.Duration) outcome {
	opened := w.call.responseTime()
	_ = s.write(opPing, nil) // If the connection is broken, reading says so.
	waiting, giveUp := context.WithCancel(ctx)
	defer giveUp()
	alive := false
	pause := keepOpen(waiting, conn, goodbyeTime+upgradeTook, func() {
		if alive && s.leaving { // It has had a second pause to answer our closing frame.
			giveUp()
		}
		s.sayGoodbye()
	})
	err := s.signOfLife()
	alive = err == nil
	if alive {
		err = s.awaitPong()
	}
	pause.stop()

	end, closed := errors.AsType[socketClosedError](err)
	agreed := closed && s.leaving && end.normal()
	dropped := isClosed(err) && !s.leaving
	switch {
	case err == nil, agreed, errors.Is(err, errTooMuch): // Only a message is that long.
	case alive && dropped:
		return w.call.lost(ctx, conn, "WebSocket", "after a message, without a pong or a closing frame", err)
	case alive && !end.blames():
	case closed:
		return w.endedBy(end)
	default:
		return w.call.lost(ctx, conn, "WebSocket", "after the upgrade, before a pong or a message came", err)
	}
	w.call.beginGoodbye(ctx, conn)
	w.call.took = opened // The pause isn't the server's time.
	if err != nil {
		s.sayGoodbye()
	} else if end := s.close(); end.blames() {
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

// blames reports whether the frame says that the server is broken, or that it refuses this client.
func (e socketClosedError) blames() bool { return e.aboutServer() || e.aboutClient() }

// awaitPong reads on after a sign of life, until a pong has come or we have sent our closing frame.
func (s *socketTalk) awaitPong() error {
	for !s.ponged && !s.leaving {
		s.nextMessage()
		if err := s.signOfLife(); err != nil {
			return err
		}
	}
	return nil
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
