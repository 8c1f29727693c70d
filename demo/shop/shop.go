// Package shop has the checks that surround the demo's story, so that the page has something to show: a small shop with web servers, an API,
// databases, a job that reports, a status page and a person who may edit. One demo host that stays up answers for all of them.
package shop

import "fmt"

// Names in the files.
const (
	Person     = "demo" // may do everything on the page
	StatusPage = "shop"
	Job        = "db1.shop.example/backup"
)

// Place says where the host is that answers.
type Place struct {
	Address   string
	HTTP, SSH string // ports
	JobID     string // the job reports to /ping/JobID
	JobNode   string // the only node that receives its beats; empty: all do
}

// Files returns the texts of a configuration folder, by their paths. The names of the hosts are in no DNS, so every check has the address.
func Files(p Place) map[string]string {
	const often = "interval: 10s\ntimeout: 10s\n"
	site := "url: http://" + p.Address + ":" + p.HTTP
	ssh := fmt.Sprintf("args: [-H, %s, -p, %q]\n", p.Address, p.SSH) + often
	files := map[string]string{
		"groups.d/web/hosts":       "web1.shop.example\nweb2.shop.example\nweb3.shop.example\nweb10.shop.example\n",
		"groups.d/web/http":        fmt.Sprintf("args: [-H, %s, -p, %q]\ntarget: 99.9%%\n", p.Address, p.HTTP) + often,
		"groups.d/web/ssh":         ssh,
		"groups.d/databases/hosts": "db1.shop.example\ndb2.shop.example\n",
		"groups.d/databases/ssh":   ssh,
		"groups.d/api/hosts":       "api.shop.example\n",
		"groups.d/api/ssh":         ssh,

		"hosts.d/api.shop.example/health": site + "/health\nassert:\n  - $.status == \"UP\"\n  - $.queue < 100\ntarget: 99.95%\n" + often,
		"hosts.d/api.shop.example/orders": site + "/health\nassert: $.orders_per_minute > 0\n" + often,
		"hosts.d/db2.shop.example/disk":   site + "/health\nwarn: $.disk_percent < 90\nnote: A warning wakes nobody.\n" + often,
		"hosts.d/" + Job:                  "expect: every 15s\ngrace: 5m\nid: " + p.JobID + "\n",

		"people.d/" + Person: "role: editor\n",
		"status.d/" + StatusPage + "/page": "title: Example Shop\nafter: 0s\ncomponents:\n  Web shop: \"@web/http\"\n  Checkout: demo-host/http\n" +
			"  API: [api.shop.example/health, api.shop.example/orders]\n",
	}
	if p.JobNode != "" {
		files["hosts.d/"+Job] += "nodes: [" + p.JobNode + "]\nagree: 1\n"
	}
	return files
}
