package letter

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// HeaderUnsubscribe has the link with which a mail program unsubscribes (RFC 8058).
const HeaderUnsubscribe = "List-Unsubscribe"

// Subscriber is what a letter to a subscriber of a status page depends on. Her address is in no text, because a stranger may have made it up.
type Subscriber struct {
	From, To    string
	Title       string // of the page
	Words       words.Words
	Page        *events.StatusPage // for its logo and colours; may be nil
	Unsubscribe string             // her own link
	Now         time.Time
}

// Update writes the letter with an update. Whichever node writes it, it has the same Message-ID.
func (s Subscriber) Update(b events.Bulletin) Letter {
	return s.ending(words.SignupMailWhy).writeBulletin(s.blank(b.Key), b, s.Page)
}

// Confirmation writes the letter with the link for confirming, which was asked for at a time.
func (s Subscriber) Confirmation(link string, asked time.Time) Letter {
	u := s.ending(words.SignupMailIgnore)
	u.Button = fact{Name: s.say(words.SignupConfirm), Value: link}
	return u.write(s.blank(asked.UTC().Format(time.RFC3339)), "["+s.Title+"] "+u.Button.Name, s.say(words.SignupMailText))
}

func (s Subscriber) say(k words.Key) string { return s.Words.Say(k, "title", s.Title) }

func (s Subscriber) ending(why words.Key) update {
	return update{Why: s.say(why), Leave: fact{Name: s.say(words.SignupLeave), Value: s.Unsubscribe}}
}

func (s Subscriber) blank(key string) Letter {
	l := blank(events.BulletinNoticeID(key, s.Unsubscribe), s.To, Options{From: s.From, Now: s.Now})
	l.Extra = append(l.Extra,
		Header{HeaderUnsubscribe, "<" + line(s.Unsubscribe) + ">"},
		Header{"List-Unsubscribe-Post", "List-Unsubscribe=One-Click"},
	)
	return l
}
