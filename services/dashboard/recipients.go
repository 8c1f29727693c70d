package dashboard

import (
	"cmp"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/notifydesk"
	"github.com/dmonitor/dmonitor/internal/rules/destination"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// folderWait is longer than all that a form for this node's folder may wait for.
const folderWait = time.Minute

// recipientForms says which forms about recipients a reader gets.
type recipientForms struct {
	Admin     bool
	Writable  bool            // this node may add recipients to its folder
	Files     bool            // she may use Files
	Removable map[string]bool // by address: this node has the file
	CanLink   bool            // she may store url in cluster.yaml
	Stored    string          // that url
	Suggested string          // if none is stored
	Failure   string          // why the last form was refused
}

func (d *Dashboard) notifyDesk() notifydesk.Desk {
	return notifydesk.Desk{Bus: d.bus, Node: d.o.Node, Config: d.o.Config, Ring: d.ring(), Now: d.now}
}

// hasFolder reports whether the page is part of a node. Nobody may be reading the folder of a separate dashboard.
func (d *Dashboard) hasFolder() bool { return len(d.o.Tests) > 0 }

func (d *Dashboard) recipientForms(r *http.Request) recipientForms {
	desk := d.notifyDesk()
	f := recipientForms{Admin: notifydesk.May(d.person(r)) == nil, Writable: d.hasFolder() && desk.CanAdd()}
	if !f.Admin || !f.Writable {
		return f
	}
	f.Files = d.mayUseFiles(d.person(r)) == nil
	var known events.Catalog
	ready := d.watch.withBoard(r.Context(), func(b *board.Board) { known = b.Known() })
	f.Removable = map[string]bool{}
	for _, recipient := range known.Recipients {
		if desk.CanRemove(recipient.Address) {
			f.Removable[recipient.Address] = true
		}
	}
	if known.Cluster != nil {
		f.Stored = known.Cluster.URL
	}
	variableWins := d.o.Page != nil && !slices.Contains([]string{"", f.Stored}, d.o.Page())
	f.CanLink = ready && !variableWins && desk.CanLink(known)
	f.Suggested = addressForOthers(r)
	return f
}

// addressForOthers returns the address at which a reader has opened the page; empty if it works only on her machine.
func addressForOthers(r *http.Request) string {
	u := url.URL{Scheme: "http", Host: strings.ToLower(r.Host)}
	if access.IsSecure(r) {
		u.Scheme = "https"
	}
	if isOnlyLocal(&u) {
		return ""
	}
	return u.String()
}

// isOnlyLocal reports whether an address leads each machine to itself.
func isOnlyLocal(u *url.URL) bool {
	ip, _ := netip.ParseAddr(u.Hostname()) // zero for a name
	return ip.IsLoopback() || ip.IsUnspecified() || strings.HasSuffix("."+u.Hostname(), ".localhost")
}

// changesFolder returns the handler of an admin's form for this node's folder. After a refusal it shows the forms again, but not what was
// typed, which may be secret.
func (d *Dashboard) changesFolder(change func(*http.Request, access.Person) (done string, err error)) personal {
	return func(w http.ResponseWriter, r *http.Request, who access.Person) {
		if d.refused(w, r, notifydesk.May(who)) {
			return
		}
		if !d.hasFolder() || !d.notifyDesk().CanAdd() {
			d.showRefusal(w, r, refusal.New(refusal.Conflict, "the web page may not write to the configuration folder of "+d.o.Node))
			return
		}
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(folderWait)) // If that fails, the server's deadline applies.
		done, err := change(r, who)
		if err != nil {
			d.showRefusal(w, r, err)
			return
		}
		d.goBack(w, r, who.Name, done)
	}
}

func (d *Dashboard) showRefusal(w http.ResponseWriter, r *http.Request, err error) {
	forms := d.recipientForms(r)
	forms.Failure = "Nothing was changed: " + err.Error() + "."
	d.show(w, refusal.Status(err), d.frame(r, "recipients", forms))
}

// addRecipient creates a recipient, and has every node send it a test.
func (d *Dashboard) addRecipient(r *http.Request, who access.Person) (string, error) {
	to, err := notifydesk.Recognize(r.Context(), r.PostFormValue("address"))
	if err != nil {
		return "", err
	}
	if !to.Complete() {
		other := "run a command such as “dmonitor notify --add telegram” on a node, which asks for the settings"
		if d.mayUseFiles(who) == nil {
			other = "begin with its example under Files"
		}
		return "", refusal.Newf(refusal.Invalid, "this field takes a mail address, or a URL for %s. For another channel, %s",
			strings.Join(destination.URLChannels, ", "), other)
	}
	own, _ := who.File()
	if zone := cmp.Or(r.PostFormValue("zone"), own.Zone); !to.IsMail() && zone != "" {
		if _, unknown := events.Location(zone); unknown == nil { // A browser may know a newer name.
			to.Zone = zone
		}
	}
	added, err := d.notifyDesk().Add(detached(r), who, to)
	if err != nil {
		return "", err
	}
	if added.Existed {
		return "Unchanged: this address is the recipient " + added.Recipient + " already. No new test was sent.", nil
	}
	done := "Added " + added.Recipient + ". "
	if nodes, err := d.senders(r.Context()); err == nil && added.InForce {
		return done + d.beginTrial(r, &d.trials, events.Trial{By: who.Name, Recipients: []string{added.Recipient}}, nodes), nil
	}
	return done + "No test was sent, because the nodes don't know it yet. Send one in a moment.", nil
}

func (d *Dashboard) removeRecipient(r *http.Request, who access.Person) (string, error) {
	name := r.PostFormValue("recipient")
	return "Removed " + name + ".", d.notifyDesk().Remove(detached(r), who, name)
}

func (d *Dashboard) storeLink(r *http.Request, who access.Person) (string, error) {
	return "Stored the address as url in cluster.yaml. You can change it under Notifications.", d.notifyDesk().Link(detached(r), who, r.PostFormValue("page"))
}
