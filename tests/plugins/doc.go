// Package plugins runs the included plugins against real servers from Debian: nginx, Unbound, chrony and others, each with
// its own configuration and port. The tests call the binary dmonitor-plugins as a node does. The servers for gRPC and WebSocket
// are those of the usual Go libraries, and run in the test's process.
//
// The tests have the build tag "plugins", so that they run only on request: make test-plugins. Servers are downloaded and
// unpacked under .cache, not installed, so the machine's own servers aren't affected. Each server runs in a mount namespace
// in which the unpacked files cover /usr, /etc and /var, as if it were installed, and in a process namespace that ends with
// the test, however it ends. It runs as nobody, unless it needs root. What it writes to /usr, /etc and /var stays in the
// namespace. That needs root: without it the tests fail.
//
// A test for a server looks like this:
//
//	d := server(t, "nginx-light")                  // unpacked; a folder, d.dir, of its own
//	port := d.port()                               // free on 127.0.0.1 and ::1
//	d.write("nginx.conf", fmt.Sprintf(conf, port)) // into d.dir
//	d.start("nginx", "-c", d.path("nginx.conf"))   // in the foreground; fails the test with the server's words if it ends
//	d.listens(port)                                // wait for it
//	checks(t, "check_http", []row{{"a page is ok", []string{"127.0.0.1", "-p", port}, 0, "200 OK"}})
//
// If a server expects its own users, d.user("mysql") creates such names for the user it runs as. Certificates come from
// newCA. Everything is removed when the test ends.
package plugins
