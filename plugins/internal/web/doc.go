// Package web reads answers of web servers as tolerantly as browsers do: headers, bodies, compression, cookies and the URLs of redirects.
// net/http refuses many answers that browsers accept, and a site that people can use is not down.
//
// Headers, cookies and the layers of compression are limited here. The caller limits how much of a body it reads, and opens the connection.
// A Budget limits what all bodies of a process hold together.
package web
