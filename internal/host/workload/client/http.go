package main

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/host/workload"
)

type httpTransport struct {
	client  *http.Client
	scheme  string
	headers http.Header
	servers []string // as host:port
}

func newHTTPTransport(cfg workload.Config) httpTransport {
	// If a connection that was used before breaks, package http sends a request again that it takes for idempotent.
	// A put could then take effect twice.
	mayResendPut := strings.HasPrefix(cfg.Put, http.MethodGet)
	t := httpTransport{scheme: "http", headers: http.Header{}, servers: cfg.Servers}
	if cfg.TLS {
		t.scheme = "https"
	}
	for name, value := range cfg.Headers {
		t.headers.Set(name, value)
		mayResendPut = mayResendPut || strings.HasSuffix(strings.ToLower(name), "idempotency-key")
	}
	connections := &http.Transport{
		DialContext:       dial,
		DialTLSContext:    t.dialTLS,
		DisableKeepAlives: mayResendPut,
	}
	t.client = &http.Client{Transport: connections, CheckRedirect: keepRedirect}
	return t
}

// virtualHostOf returns the user's Host header for a host:port, or "". After a redirect to a name that is not a server's,
// the request carries that name (RFC 9110, section 15.4). An IP address most likely belongs to a server.
func (t httpTransport) virtualHostOf(address string) string {
	_, notIP := netip.ParseAddrPort(address)
	if notIP != nil && !slices.Contains(t.servers, address) {
		return ""
	}
	return t.headers.Get("Host")
}

func (t httpTransport) dialTLS(ctx context.Context, network, address string) (net.Conn, error) {
	virtual := url.URL{Host: t.virtualHostOf(address)}
	return dialTLS(virtual.Hostname())(ctx, network, address)
}

var defaultPorts = map[string]string{"http": "80", "https": "443"}

func addressOf(u *url.URL) string {
	return net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), defaultPorts[u.Scheme]))
}

// keepRedirect stops package http from following redirects, since it would turn some writes into GET requests.
func keepRedirect(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

// redirects leaves out 303 See Other, which may come after a write has taken effect.
var redirects = []int{http.StatusMovedPermanently, http.StatusFound, http.StatusTemporaryRedirect, http.StatusPermanentRedirect}

func (t httpTransport) send(ctx context.Context, server, request string) (response, error) {
	parts := workload.HTTPRequest.FindStringSubmatch(request) // the scenario has checked it
	method := parts[1]
	target := t.scheme + "://" + server + parts[2]
	body := parts[3]
	mayHaveWritten := false
	for range maxRedirects + 1 {
		resp, err := t.do(ctx, method, target, body)
		var last noEffectError
		if mayHaveWritten && errors.As(err, &last) { // only the last request has no effect
			return response{}, last.cause
		}
		if err != nil {
			return response{}, err
		}
		data, err := io.ReadAll(io.LimitReader(resp.Body, longestBody))
		resp.Body.Close()
		next, noLocation := resp.Location()
		if noLocation != nil || !slices.Contains(redirects, resp.StatusCode) {
			return response{
				status:   strconv.Itoa(resp.StatusCode),
				body:     string(data),
				ok:       resp.StatusCode/100 == 2,
				accepted: resp.StatusCode == http.StatusAccepted,
				absent:   resp.StatusCode == http.StatusNotFound,
			}, err
		}
		if next.Host == resp.Request.Host && next.Scheme == resp.Request.URL.Scheme {
			next.Host = resp.Request.URL.Host // the server means itself, and its virtual host may have no address
		}
		// Servers also use 302 in place of 303, to show a page after a write. A follower keeps the path.
		mayHaveWritten = mayHaveWritten || resp.StatusCode == http.StatusFound && next.Path != resp.Request.URL.Path
		target = next.String()
	}
	return response{}, errors.New("too many redirects")
}

func (t httpTransport) do(ctx context.Context, method, target, body string) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, target, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	if strings.HasPrefix(body, "{") || strings.HasPrefix(body, "[") {
		req.Header.Set("Content-Type", "application/json")
	}
	maps.Copy(req.Header, t.headers)
	req.Host = t.virtualHostOf(addressOf(req.URL)) // package http ignores this header in req.Header
	return t.client.Do(req)
}
