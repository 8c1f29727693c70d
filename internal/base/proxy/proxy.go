// Package proxy knows the variables that name a proxy. dmonitor's own requests go by them, and so do the programs that make such requests for
// it. A check measures its host, so it uses a proxy only if its file says so.
package proxy

import (
	"cmp"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"

	"golang.org/x/net/http/httpproxy"
)

// loopback is where package http never uses a proxy, while curl and wget do. Only newer programs know networks.
const loopback = "localhost,127.0.0.1,127.0.0.0/8,::1"

// settings reads the variables as package http does. If both spellings are set, httpproxy.FromEnvironment prefers the other one.
func settings() *httpproxy.Config {
	get := func(name string) string { return cmp.Or(os.Getenv(name), os.Getenv(strings.ToLower(name))) }
	return &httpproxy.Config{HTTPSProxy: get("HTTPS_PROXY"), HTTPProxy: get("HTTP_PROXY"), NoProxy: get("NO_PROXY")}
}

// Variables returns those of this process for a program, as NAME=value. Each is there in both spellings, because curl ignores HTTP_PROXY,
// and wget all in capitals. A value may have a password.
func Variables() []string { return VariablesFor("") }

// VariablesFor is Variables for a program that will request a URL. If a webhook would go there directly, NO_PROXY names its host: programs
// don't understand all entries, such as a network, or a name with a port.
func VariablesFor(address string) (env []string) {
	c := settings()
	if strings.TrimSpace(c.NoProxy) == "*" { // wget doesn't know the star.
		return nil
	}
	if c.HTTPSProxy+c.HTTPProxy != "" {
		c.NoProxy = exceptions(c.NoProxy, address)
	}
	for _, v := range [][2]string{{"HTTPS_PROXY", c.HTTPSProxy}, {"HTTP_PROXY", c.HTTPProxy}, {"NO_PROXY", c.NoProxy}} {
		if name, value := v[0], v[1]; value != "" {
			env = append(env, name+"="+value, strings.ToLower(name)+"="+value)
		}
	}
	return env
}

// exceptions returns NO_PROXY as programs need it.
func exceptions(noProxy, address string) string {
	entries := strings.FieldsFunc(strings.ReplaceAll(noProxy, "*.", ".")+","+loopback, func(r rune) bool { return r == ',' || r == ' ' })
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" {
		return strings.Join(entries, ",")
	}
	always := httpproxy.Config{HTTPSProxy: "proxy", HTTPProxy: "proxy", NoProxy: noProxy}
	if through, _ := always.ProxyFunc()(u); through == nil { // That proxy's address is valid.
		entries = append(entries, u.Hostname())
	} else { // For curl, .example.com also means example.com itself.
		entries = slices.DeleteFunc(entries, func(entry string) bool { return strings.EqualFold(entry, "."+u.Hostname()) })
	}
	return strings.Join(entries, ",")
}

// Mistakes returns an error for each of these variables that names no proxy. Package http ignores such a value, or connects to a part of it.
// No error has the value, because of its password.
func Mistakes(vars map[string]string) (errs []error) {
	for _, name := range []string{"HTTPS_PROXY", "HTTP_PROXY"} {
		if vars[name] == "" {
			name = strings.ToLower(name)
		}
		if vars[name] != "" && !isAddress(vars[name]) {
			errs = append(errs, fmt.Errorf("%s: want an address such as http://proxy.example.com:3128; in a password, write %%23 for #, %%25 for %%, "+
				"%%2F for / and %%3F for ?", name))
		}
	}
	return errs
}

func isAddress(value string) bool {
	if !strings.Contains(value, "://") {
		value = "http://" + value
	}
	u, err := url.Parse(value)
	if err != nil || u.Hostname()+u.Port() == "" {
		return false
	}
	cutInLogin := strings.Contains(u.Path+u.RawQuery+u.Fragment, "@")
	mistypedScheme := u.Hostname() == "http" || u.Hostname() == "https" // as in http:/proxy
	return !cutInLogin && !mistypedScheme
}

// Hide removes the proxies' logins from what a program has said. curl and wget repeat an address that they can't read.
func Hide(text string) string {
	c := settings()
	for _, address := range []string{c.HTTPSProxy, c.HTTPProxy} {
		if _, rest, hasScheme := strings.Cut(address, "://"); hasScheme {
			address = rest
		}
		if end := strings.LastIndexByte(address, '@'); end > 0 { // Such an address is no valid URL.
			text = strings.ReplaceAll(text, address[:end+1], "***@")
		}
	}
	return text
}

// WouldServe returns a function that reports whether dmonitor's own requests to a host would go through a proxy, by the present variables.
func WouldServe() func(host string) bool {
	proxyFor := settings().ProxyFunc()
	return func(host string) bool {
		for _, scheme := range []string{"https", "http"} {
			if through, _ := proxyFor(&url.URL{Scheme: scheme, Host: host}); through != nil { // An invalid address is no proxy.
				return true
			}
		}
		return false
	}
}
