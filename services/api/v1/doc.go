// Package v1 serves /api/v1, the API for scripts. Each topic has one file with its routes, and one in the folder openapi that describes them.
//
// Guarantees:
//
//   - Every request needs a token. Cookies don't count, so no other site can make a browser use the API.
//   - A request is refused before its body is read if its token, its role or its rate is wrong.
//   - A change that got a 2xx reply is stored by a majority of the nodes.
//   - Every error is a JSON object with the field "error".
//
// What may go wrong: after a 503, or without a reply, a change may or may not have been stored.
package v1
