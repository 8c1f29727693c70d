// Package proxy knows the variables that name a proxy. dmonitor's own requests go by them, and so do the programs that make such requests for
// it. A check measures its host, so it uses a proxy only if its file says so.
package proxy

import (
	"fmt"
	"net/url"
	"strings"

	"golang.org/x/net/http/httpproxy"
)

// Variables returns those of this process, as NAME=value. Each is there in both spellings, because curl ignores HTTP_PROXY, and wget all in
// capitals. A value may have a password.
func Variables() (env []string) {
	c := httpproxy.FromEnvironment()
	for _, v := range [][2]string{{"HTTPS_PROXY", c.HTTPSProxy}, {"HTTP_PROXY", c.HTTPProxy}, {"NO_PROXY", c.NoProxy}} {
		if name, value := v[0], v[1]; value != "" {
			env = append(env, name+"="+value, strings.ToLower(name)+"="+value)
		}
	}
	return env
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
	c := httpproxy.FromEnvironment()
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
	proxyFor := httpproxy.FromEnvironment().ProxyFunc()
	return func(host string) bool {
		for _, scheme := range []string{"https", "http"} {
			if through, _ := proxyFor(&url.URL{Scheme: scheme, Host: host}); through != nil { // An invalid address is no proxy.
				return true
			}
		}
		return false
	}
}
