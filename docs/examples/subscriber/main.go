// Subscriber prints every outage event, in order. It keeps its position in a file, and goes on there after a restart.
//
//	go mod init subscriber && go mod tidy && go build
//	export DMONITOR_BUS_URL=nats://tokyo:4222,nats://fra:4222,nats://nyc:4222 DMONITOR_BUS_CREDS=tickets.creds
//	./subscriber tickets tickets.position
//
//nolint:depguard,forbidigo // An example logs and waits in the simplest way.
package main

import (
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
)

// handle is the place for your own code. If it fails, the program ends, and gets the same event at its next start.
func handle(data []byte) error {
	var e struct{ ID, Event, Host, Test string }
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	_, err := fmt.Println(e.Event, e.Host+"/"+e.Test, e.ID)
	return err
}

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: subscriber NAME-OF-THE-CREDENTIALS POSITION-FILE")
	}
	log.Fatal(follow(os.Args[1], os.Args[2]))
}

func follow(name, file string) error {
	last, err := load(file)
	if err != nil {
		return fmt.Errorf("read the position in %s: %w", file, err)
	}
	options := []nats.Option{nats.CustomInboxPrefix("_INBOX_reader_" + name), nats.MaxReconnects(-1)}
	if creds := os.Getenv("DMONITOR_BUS_CREDS"); creds != "" {
		anyNode := &tls.Config{ServerName: "dmonitor"} // Each node's certificate has this name, whatever address leads to the node.
		options = append(options, nats.UserCredentials(creds), nats.Secure(anyNode), nats.RootCAs(creds))
	}
	nc, err := nats.Connect(os.Getenv("DMONITOR_BUS_URL"), options...)
	if err != nil {
		return err
	}
	outages := history{nc, "_dmonitor.read." + name + ".DIRECT.GET.OUTAGES"}
	for !nc.IsClosed() {
		data, at, err := outages.after(last)
		switch {
		case errors.Is(err, errNoEvent):
			time.Sleep(time.Second)
		case err != nil:
			if errors.Is(nc.LastError(), nats.ErrPermissionViolation) {
				log.Printf("is %q the name in the credentials? \"dmonitor creds show FILE\" prints it", name)
			}
			log.Print(err, "; trying the next node")
			_ = nc.ForceReconnect() // fails only if the connection is closed
			time.Sleep(time.Second)
		default:
			if err := handle(data); err != nil {
				return err
			}
			if err := save(file, at); err != nil {
				return err
			}
			last = at
		}
	}
	return nc.LastError()
}

// history reads the stored events.
type history struct {
	nc      *nats.Conn
	subject string
}

var errNoEvent = errors.New("no such event")

// after returns the event that follows a position, and that event's own position.
func (h history) after(last position) ([]byte, position, error) {
	const all = "dmonitor.propose.>"
	event, next, nextErr := h.get(map[string]any{"seq": last.seq + 1, "next_by_subj": all})
	if last.seq > 0 { // Only now, because somebody may restore a backup at any moment.
		_, found, err := h.get(map[string]any{"seq": last.seq})
		if err != nil && !errors.Is(err, errNoEvent) {
			return nil, position{}, err
		}
		if !found.stored.Equal(last.stored) { // The event has expired, or a backup was restored and sequences are used again.
			return h.get(map[string]any{"start_time": last.stored.Add(time.Nanosecond), "next_by_subj": all})
		}
	}
	return event, next, nextErr
}

func (h history) get(request map[string]any) ([]byte, position, error) {
	body, err := json.Marshal(request)
	if err != nil {
		return nil, position{}, err
	}
	msg, err := h.nc.Request(h.subject, body, 5*time.Second)
	if err != nil {
		return nil, position{}, err
	}
	switch msg.Header.Get("Status") {
	case "":
		at, err := parse(msg.Header.Get("Nats-Sequence"), msg.Header.Get("Nats-Time-Stamp"))
		return msg.Data, at, err
	case "404":
		return nil, position{}, errNoEvent
	default:
		return nil, position{}, errors.New(msg.Header.Get("Description"))
	}
}

// A position is the place of an event in the history. The zero value is before the first event.
type position struct {
	seq    uint64
	stored time.Time
}

func parse(seq, stored string) (p position, err error) {
	if p.seq, err = strconv.ParseUint(seq, 10, 64); err != nil {
		return p, err
	}
	p.stored, err = time.Parse(time.RFC3339Nano, stored)
	return p, err
}

func load(file string) (position, error) {
	text, err := os.ReadFile(file)
	if errors.Is(err, os.ErrNotExist) {
		return position{}, nil
	} else if err != nil {
		return position{}, err
	}
	seq, stored, _ := strings.Cut(strings.TrimSpace(string(text)), "@")
	return parse(seq, stored)
}

// save replaces the file in one step, so that a killed program leaves no half position.
func save(file string, p position) error {
	if err := os.WriteFile(file+".new", fmt.Appendf(nil, "%d@%s", p.seq, p.stored.Format(time.RFC3339Nano)), 0o600); err != nil {
		return err
	}
	return os.Rename(file+".new", file)
}
