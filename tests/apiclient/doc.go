// Package apiclient is a client of /api/v1 that oapi-codegen has generated from the description, for the test on three nodes. That test
// checks each request and reply against the description that the nodes serve. After a change of the description: go generate ./tests/apiclient
package apiclient

//go:generate sh -c "go run ./describe | go run github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen@v2.9.0 -generate types,client -package apiclient -o client.gen.go /dev/stdin"
