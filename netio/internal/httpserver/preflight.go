package httpserver

import (
	"bytes"
	"net/http"
)

// A browser asks for permission with a CORS preflight before most API requests. If that fails, the
// page sees only a network error. Preflights therefore succeed even when a limit is reached, and
// the request that follows gets the refusal.
const (
	// CORSMethods and CORSHeaders list what web pages may send, as in Nakama.
	CORSMethods = "GET,HEAD,POST,PUT,DELETE"
	CORSHeaders = "Authorization,Content-Type,User-Agent"

	// PreflightResponse answers a preflight on a connection that is being rejected.
	PreflightResponse = "HTTP/1.1 200 OK\r\nAccess-Control-Allow-Origin: *\r\n" +
		"Access-Control-Allow-Methods: " + CORSMethods + "\r\n" +
		"Access-Control-Allow-Headers: " + CORSHeaders + "\r\n" +
		"Connection: close\r\nContent-Length: 0\r\n\r\n"

	preflightHeader = "Access-Control-Request-Method"
)

// IsPreflight reports whether a request is a CORS preflight.
func IsPreflight(r *http.Request) bool {
	return r.Method == http.MethodOptions && r.Header.Get(preflightHeader) != "" && !IsGRPC(r)
}

// SniffPreflight reports whether the unparsed request at the start of b is a CORS preflight, or
// needs more input to tell.
func SniffPreflight(b []byte) (is, incomplete bool) {
	if !bytes.HasPrefix(b, []byte("OPTIONS ")) {
		return false, false
	}
	size := headSize(b[:min(len(b), HeaderBytesMax)], 0)
	return hasHeader(b[:size], preflightHeader), size == 0 && len(b) < HeaderBytesMax
}
