package main

import (
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
)

// controlsOnlyForLoopback protects the controls and the page, which have no login, from web pages and other machines. The
// API has logins, so a client may reach it under any name.
func controlsOnlyForLoopback(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		reason := ""
		if req.URL.Path == "/" || strings.HasPrefix(req.URL.Path, "/control") {
			reason = whyForeign(req)
		}
		if reason == "" {
			next.ServeHTTP(w, req)
			return
		}

		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprintf(w, `{"error_code":403,"message":"%s; start linksim with -control-login to allow that."}`+"\n", reason)
	})
}

// whyForeign returns why a request may not use the controls without a login, or "".
func whyForeign(req *http.Request) string {
	origin := req.Header.Get("Origin")
	switch {
	case !namesLoopback("//" + req.Host): // a browser sends the name of a page that has come to mean 127.0.0.1
		return "The controls were called under a name other than localhost or a loopback address"
	case origin != "" && !namesLoopback(origin):
		return "The controls were called by a foreign web page"
	case strings.HasPrefix(req.URL.Path, "/control/snapshot") && !isFromThisMachine(req): // any client can set Host
		return "The snapshot has the passwords of links, and was requested from another machine"
	}
	return ""
}

// namesLoopback reports whether the host of a URL can only mean this machine. That includes 0.0.0.0 and ::, which linksim
// prints if it listens on all addresses.
func namesLoopback(address string) bool {
	u, err := url.Parse(address)
	if err != nil {
		return false
	}

	name := strings.ToLower(strings.TrimSuffix(u.Hostname(), "."))
	if ip, err := netip.ParseAddr(name); err == nil {
		return ip.IsLoopback() || ip.IsUnspecified()
	}
	return name == "localhost" || strings.HasSuffix(name, ".localhost")
}

func isFromThisMachine(req *http.Request) bool {
	client, err := netip.ParseAddrPort(req.RemoteAddr)
	return err == nil && client.Addr().IsLoopback()
}
