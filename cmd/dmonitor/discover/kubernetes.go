// Package discover asks Kubernetes for the hosts of its Ingresses and HTTPRoutes.
//
// It returns the whole list or an error, because half a list would end the monitoring of the other hosts. The account's token goes only to
// the API: never through a proxy, and never after a redirect.
package discover

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// Every pod finds the API and the files of its service account here. It needs no variables for that, which a group's program wouldn't get.
const (
	PodServer  = "https://kubernetes.default.svc"
	PodAccount = "/var/run/secrets/kubernetes.io/serviceaccount"
)

const (
	timeout  = 25 * time.Second // A group's program has 30 s, and should say itself what hangs.
	pageSize = "500"
	maxPage  = 64 << 20 // bytes
)

// kind is a kind of object that names hosts.
type kind struct {
	name, version, resource string
	optional                bool // A cluster may lack it.
}

var kinds = []kind{
	{name: "Ingress", version: "networking.k8s.io/v1", resource: "ingresses"},
	{name: "HTTPRoute", version: "gateway.networking.k8s.io/v1", resource: "httproutes", optional: true},
}

// Kubernetes says which cluster to ask, and for which objects.
type Kubernetes struct {
	Server    string   // the URL of the API
	Account   string   // the folder with token and ca.crt
	Selector  string   // of labels; empty: all objects
	Namespace string   // empty: all namespaces
	Last      []string // the hosts that are checked already
}

// page is a reply of the API: a part of a list, or the reason for an error.
type page struct {
	Kind     string `json:"kind"`
	Message  string `json:"message"`
	Metadata struct {
		Continue string `json:"continue"`
	} `json:"metadata"`
	Items []object `json:"items"`
}

var (
	errNoKind  = errors.New("404 Not Found")
	errExpired = errors.New("410 Gone: the list has expired between two pages")
)

// Hosts returns the hosts that should work now, sorted.
func (k Kubernetes) Hosts(ctx context.Context, now time.Time) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	client, err := k.client()
	if err != nil {
		return nil, err
	}
	defer client.CloseIdleConnections()
	var all []object
	for _, of := range kinds {
		objects, err := k.list(ctx, client, of)
		if errors.Is(err, errExpired) {
			objects, err = k.list(ctx, client, of)
		}
		if of.optional && errors.Is(err, errNoKind) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("list %s: %w", of.resource, err)
		}
		all = append(all, objects...)
	}
	return hostsOf(all, k.Last, now), nil
}

// client returns a client that trusts only the cluster's own authority.
func (k Kubernetes) client() (*http.Client, error) {
	file := filepath.Join(k.Account, "ca.crt")
	authority, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("this works only in a pod that has a service account: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(authority) {
		return nil, fmt.Errorf("%s has no certificate", file)
	}
	return &http.Client{
		Transport:     &http.Transport{Proxy: nil, TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}, nil
}

// list returns the objects on all pages.
func (k Kubernetes) list(ctx context.Context, client *http.Client, of kind) ([]object, error) {
	address := k.Server + "/apis/" + of.version
	if k.Namespace != "" {
		address += "/namespaces/" + url.PathEscape(k.Namespace)
	}
	query := url.Values{"limit": {pageSize}}
	if k.Selector != "" {
		query.Set("labelSelector", k.Selector)
	}
	var all []object
	for {
		p, err := k.get(ctx, client, address+"/"+of.resource+"?"+query.Encode())
		if err != nil {
			return nil, err
		}
		if p.Items == nil && p.Kind != of.name+"List" {
			return nil, errors.New("the reply is no list")
		}
		all = append(all, p.Items...)
		if p.Metadata.Continue == "" {
			return all, nil
		}
		query.Set("continue", p.Metadata.Continue)
	}
}

// get returns one page. It reads the token each time, because Kubernetes replaces that file about hourly.
func (k Kubernetes) get(ctx context.Context, client *http.Client, address string) (page, error) {
	token, err := os.ReadFile(filepath.Join(k.Account, "token"))
	if err != nil {
		return page{}, fmt.Errorf("read the account's token: %w", err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return page{}, err
	}
	request.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(token)))
	request.Header.Set("Accept", "application/json")
	reply, err := client.Do(request)
	if failed, ok := errors.AsType[*url.Error](err); ok { // The whole URL would leave no room for the reason in the output of status.
		return page{}, fmt.Errorf("ask %s: %w", request.URL.Host, failed.Err)
	}
	if err != nil {
		return page{}, err
	}
	defer reply.Body.Close()
	var p page
	err = json.NewDecoder(io.LimitReader(reply.Body, maxPage)).Decode(&p)
	switch {
	case reply.StatusCode == http.StatusNotFound:
		return page{}, errNoKind
	case reply.StatusCode == http.StatusGone:
		return page{}, errExpired
	case reply.StatusCode != http.StatusOK:
		return page{}, errors.New(strings.TrimSuffix(reply.Status+": "+p.Message, ": "))
	case err != nil:
		return page{}, fmt.Errorf("read the reply: %w", err)
	}
	return p, nil
}
