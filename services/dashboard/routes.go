package dashboard

import (
	"net/http"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/incident"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
)

// route is one address of the dashboard.
type route struct {
	method  string // empty: any
	pattern string
	who     audience
	handler handler
}

// audience says who may use a route. A handler for operators or editors must still check their hosts.
type audience int

const (
	readers   audience = iota // people who may see everything: with a key, those who have logged in and are no customers
	strangers                 // everybody; these requests have a limit of their own, so they can't lock out the readers
	anybody                   // everybody; the handler checks a secret, or shows nothing of the cluster
	people                    // who have logged in, with any role, and are no customers
	operators
	editors
	admins
)

// table returns all routes.
func (d *Dashboard) table() []route {
	const get, post = http.MethodGet, http.MethodPost
	desk := incidentDesk{d, incident.NewDesk(d.bus, d.now).WithLog(d.log)}
	return []route{
		{get, "/{$}", readers, page(d, "overview", d.overview)},
		{get, "/host/{host}", readers, page(d, "host", d.hostPage)},
		{get, "/check/{host}/{test}", readers, page(d, "check", d.check)},
		{get, "/why/{host}/{test}", readers, page(d, "why", d.why)},
		{get, "/outage/{outage}", readers, page(d, "outage", d.outage)},
		{get, "/outages", readers, page(d, "outages", d.outages)},
		{get, "/alert", readers, page(d, "raise", d.raiseForm)},
		{get, "/silences", readers, page(d, "silences", d.silences)},
		{get, "/oncall", readers, page(d, "oncall", d.onCall)},
		{get, turnPath, readers, page(d, "turn", d.turn)},
		{get, mePath, readers, page(d, "me", d.me)},
		{get, "/notices", readers, page(d, "notices", d.notices)},
		{get, trialsPath, readers, page(d, "trial", d.trial)},
		{get, "/reports", readers, page(d, "reports", d.reports)},
		{get, "/reports/download", readers, plain(d.downloadReport)},
		{get, "/reports/oncall", readers, plain(d.downloadOnCall)},
		{get, "/expiring", readers, page(d, "expiring", d.expiring)},
		{get, "/nodes", readers, page(d, "nodes", d.nodes)},
		{get, "/audit", readers, page(d, "audit", d.audit)},
		{get, incidentsPath, readers, page(d, "incidents", desk.list)},
		{get, addPath, readers, plain(d.addPage)},
		{get, editPath, readers, plain(d.editPage)},
		{get, editPath + "/{host}/{test}", readers, plain(d.editPage)},
		{get, changePath, readers, plain(d.changePage)},
		{get, filesPath, readers, d.showsFiles(d.filesPage)},
		{get, filePath, readers, d.showsFiles(d.filePage)},
		{get, customerPagePath, readers, plain(d.groupPageForm)},
		{get, livePath, readers, plain(d.live)},
		{get, manualPath, readers, plain(toManual)},
		{get, manualPath + "/{file...}", readers, plain(d.manual)},
		{get, "/status", strangers, page(d, "status", d.status)},

		{post, "/do/{order}", operators, personal(d.doOneOrMany)},
		{post, "/do/comment", operators, personal(d.comment)},
		{post, "/do/alert", operators, personal(d.raise)},
		{post, "/do/resolve", operators, personal(d.closeAlert)},
		{post, "/do/notify", operators, personal(d.sendTrial)},
		{post, "/do/swap", operators, d.changesDuty(swapIn)},
		{post, "/do/away", operators, d.changesDuty(absenceIn)},
		{post, "/do/undo", operators, d.changesDuty(undoIn)},
		{post, "/do/steps", people, personal(d.testSteps)},
		{post, "/do/drill", people, personal(d.ownDrill)},
		{post, "/do/feed", people, personal(d.setFeed)},
		{post, "/do/device", people, personal(d.linkDevice)},
		{post, "/do/link", admins, personal(d.linkColleague)},
		{post, "/do/incident", operators, personal(desk.write)},
		{post, "/do/add", operators, d.writesFiles(d.addChecks)},
		{post, editPath, editors, personal(d.edit)},
		{post, editPath + "/{host}/{test}", editors, personal(d.edit)},
		{post, changePath, editors, personal(d.change)},
		{post, "/do/welcome", operators, personal(d.hideFirstSteps)},
		{post, "/do/recipient", admins, d.changesFolder(d.addRecipient)},
		{post, "/do/recipient/remove", admins, d.changesFolder(d.removeRecipient)},
		{post, "/do/url", admins, d.changesFolder(d.storeLink)},
		{post, filePath, admins, d.forFiles(d.saveFile)},
		{post, customerPagePath, admins, personal(d.makeGroupPage)},

		{get, "/login", strangers, plain(d.loginForm)},
		{post, "/login", strangers, plain(d.login)},
		{post, "/logout", anybody, plain(d.logout)},
		{post, "/logout-others", people, personal(d.logOutOthers)}, // It sets the cookie, so it can't be below /do: see signOnPath.
		{get, signOnPath, anybody, plain(d.signOn)},
		{get, answerPath + "{token}", anybody, plain(d.answer)},
		{post, answerPath + "{token}", anybody, plain(d.answer)},
		{get, feedPath + "{person}/{secret}", anybody, plain(d.feed)},
		{post, phone.KeyPath + "{token}", anybody, plain(d.pressed)},
		{get, remindPath + "{token}", anybody, plain(d.answer)},
		{post, remindPath + "{token}", anybody, plain(d.answer)},
		{get, closePath + "{token}", anybody, plain(d.answer)},
		{post, closePath + "{token}", anybody, plain(d.closeAnswered)},
		{get, "/assets/", anybody, plain(asset)},

		{get, "/api/overview", readers, api[apiOverview](d.overviewJSON)},
		{get, "/api/host/{host}", readers, api[apiHost](d.host)},
		{get, "/api/check/{host}/{test}", readers, released(d.check)},
		{get, "/api/why/{host}/{test}", readers, released(d.why)},
		{get, "/api/outage/{outage}", readers, api[apiOutage](d.outage)},
		{get, "/api/notices", readers, api[apiNotices](d.notices)},
		{get, "/api/notices/test", readers, api[apiTrial](d.trial)},
		{get, "/api/nodes", readers, api[apiNodes](d.nodes)},
		{get, "/api/incidents", readers, released(desk.list)},
		{get, "/api/add", readers, released(d.addForm)},
		{get, "/api/status", strangers, api[apiPublic](d.status)},

		{get, "/status/{page}", anybody, plain(d.noStatusPage)},
		{"", "/api/", anybody, plain(noAPI)},
		{"", "/api", anybody, plain(noAPI)},
		{"", "/", anybody, plain(d.noPage)},
		{"", "/assets", anybody, plain(d.noPage)}, // Otherwise ServeMux redirects to the absolute path /assets/, which isn't ours behind another web server.
	}
}

// mux returns the handler for all routes.
func (d *Dashboard) mux() http.Handler {
	mux := http.NewServeMux()
	for _, rt := range d.routes {
		mux.Handle(rt.method+" "+rt.pattern, d.admit(rt.who, rt.handler))
	}
	return tidy(mux)
}

// admit calls a handler only for its audience.
func (d *Dashboard) admit(who audience, h handler) http.HandlerFunc {
	open := func(w http.ResponseWriter, r *http.Request) { h.serve(w, r, access.Person{}) }
	switch who {
	case strangers, anybody:
		return open
	case people:
		return d.allowed(access.Viewer, h.serve)
	case operators:
		return d.allowed(access.Operator, h.serve)
	case editors:
		return d.allowed(access.Editor, h.serve)
	case admins:
		return d.allowed(access.Admin, h.serve)
	default:
		return d.forReaders(open)
	}
}

// handler answers a request. Only those for people, operators, editors and admins get the person who sent it.
type handler interface {
	serve(http.ResponseWriter, *http.Request, access.Person)
}

// Handlers without that person, and with it.
type (
	plain    func(http.ResponseWriter, *http.Request)
	personal func(http.ResponseWriter, *http.Request, access.Person)
)

func (h plain) serve(w http.ResponseWriter, r *http.Request, _ access.Person)      { h(w, r) }
func (h personal) serve(w http.ResponseWriter, r *http.Request, who access.Person) { h(w, r, who) }
