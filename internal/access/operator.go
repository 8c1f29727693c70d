package access

import "github.com/dmonitor/dmonitor/pkg/events"

// OfCredentials returns the person who is connected to the bus with an operator's credentials. The bus has checked them. As with an
// operator's token, a file in people.d only limits her.
//
// The desks for alerts, swaps and drills use it. It is stricter than rights.OfCredentials: a file without a role always makes her a viewer.
func OfCredentials(cat events.Catalog, name string) Person {
	_, files, _ := claim{Name: name, Classic: true}.files(cat.Logins) // Such a claim needs no file.
	return Person{Name: name, Role: files[0].Role, Hosts: files[0].Hosts, files: files, catalog: &cat}
}
