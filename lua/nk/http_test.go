package nk_test

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/web"
	"github.com/thronggrid/throng/lua/luatest"
)

// echo echoes the request. Special paths redirect, hang or return an oversized body.
func echo(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/away":
		http.Redirect(w, r, r.URL.Query().Get("to"), http.StatusFound)
	case "/long":
		io.Copy(w, io.LimitReader(zeros{}, web.BodyBytesMax+1))
	case "/slow":
		<-r.Context().Done()
	default:
		body, _ := io.ReadAll(r.Body)
		w.Header().Set("X-Seen", r.Header.Get("X-Token"))
		w.WriteHeader(http.StatusTeapot)
		fmt.Fprintf(w, "%s %s %s", r.Method, r.URL, body)
	}
}

type zeros struct{}

func (zeros) Read(b []byte) (int, error) { return len(b), nil }

// serve starts an HTTP and an HTTPS server, and returns Lua code that defines their URLs.
func serve(t *testing.T) string {
	plain, safe := httptest.NewServer(http.HandlerFunc(echo)), httptest.NewUnstartedServer(http.HandlerFunc(echo))
	safe.Config.ErrorLog = log.New(io.Discard, "", 0) // silence the expected certificate errors
	safe.StartTLS()
	t.Cleanup(plain.Close)
	t.Cleanup(safe.Close)
	return fmt.Sprintf("local url, tls, named = %q, %q, %q\n", plain.URL, safe.URL,
		strings.Replace(plain.URL, "127.0.0.1", "localhost", 1)) + refuse
}

func may(o web.Options) func(*script.Options) { return func(all *script.Options) { all.Web = o } }

func TestHTTPRequest(t *testing.T) {
	luatest.Run(t, serve(t)+`
		local code, headers, body = nk.http_request(url .. "/a?b=c", "post", {["X-Token"] = "me"}, "hello")
		assert(code == 418 and headers["X-Seen"] == "me" and body == "POST /a?b=c hello", body)
		code, headers, body = nk.http_request(named, "GET")
		assert(code == 418 and body == "GET / ", body)
		code, headers, body = nk.http_request(url, "head", nil, nil, -1)
		assert(code == 418 and body == "")
		code, headers, body = nk.http_request(url .. "/away?to=" .. named, "get", {})
		assert(code == 418 and body == "GET / ")

		refuse("certificate", nk.http_request, tls, "get", {})
		assert(nk.http_request(tls, "get", {}, "", 5000, true) == 418)

		refuse("more than 16777216 bytes", nk.http_request, url .. "/long", "get", {})
		refuse("deadline exceeded", nk.http_request, url .. "/slow", "get", {}, "", 50)
		refuse("expects URL string", nk.http_request, "", "get", {})
		refuse("expects method to be one of", nk.http_request, url, "connect", {})
		refuse("HTTP header values must be strings", nk.http_request, url, "get", {n = 1})
		refuse("HTTP request error", nk.http_request, url, "get", {["a\nb"] = "c"})
		refuse("HTTP request error", nk.http_request, "file:///", "get", {})
		refuse("HTTP request error", nk.http_request, "::", "get", {})
	`, may(web.Options{Hosts: []string{"LOCALHOST", "127.0.0.1"}, Private: true}))
}

// TestHTTPHosts checks that scripts can reach only allowed hosts.
func TestHTTPHosts(t *testing.T) {
	script := serve(t)
	luatest.Run(t, script+`refuse("script_http_hosts does not list it", nk.http_request, url, "get", {})`)
	luatest.Run(t, script+`
		refuse("script_http_hosts does not list it", nk.http_request, url, "get", {})
		refuse("script_http_hosts does not list it", nk.http_request, named .. "/away?to=" .. url, "get", {})
	`, may(web.Options{Hosts: []string{"localhost"}, Private: true}))
	luatest.Run(t, script+`refuse("is not a public address", nk.http_request, named, "get", {})`,
		may(web.Options{Hosts: []string{"localhost"}}))
	luatest.Run(t, script+`assert(nk.http_request(url, "get", {}) == 418, "its address is listed")`,
		may(web.Options{Hosts: []string{"127.0.0.1"}}))
}
