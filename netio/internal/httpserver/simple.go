package httpserver

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"
)

// parseSimple is a faster http.ReadRequest for the ordinary HTTP/1.1 headers that SDKs send. It
// returns nil for anything unusual or invalid, which net/http must then parse. Otherwise the result
// equals net/http's, except that Body is always http.NoBody.
func parseSimple(head string) *http.Request {
	line, rest := cutLine(head)
	method, target, _ := strings.Cut(line, " ")
	target, version, _ := strings.Cut(target, " ")
	if version != "HTTP/1.1" || !isName(method) || !strings.HasPrefix(target, "/") {
		return nil
	}
	// Copy the target, so that a handler that keeps part of the URL does not keep all headers.
	target = strings.Clone(target)
	u, err := url.ParseRequestURI(target)
	if err != nil {
		return nil
	}
	values := make([]string, strings.Count(rest, "\n"))
	r := &http.Request{Method: method, URL: u, RequestURI: target, Proto: version, ProtoMajor: 1,
		ProtoMinor: 1, Header: http.Header{}, Body: http.NoBody}
	for ; rest != "\r\n"; values = values[1:] {
		line, rest = cutLine(rest)
		name, value, found := strings.Cut(line, ":")
		if !found || !isName(name) || !isPrintable(value) {
			return nil
		}
		values[0] = strings.Trim(value, " ")
		if !addSimple(r, http.CanonicalHeaderKey(name), values[:1:1]) {
			return nil
		}
	}
	return r
}

// addSimple adds a header with one value to r. It returns false if the header is repeated, or needs
// special treatment by net/http.
func addSimple(r *http.Request, name string, value []string) bool {
	switch name {
	case "Transfer-Encoding", "Trailer", "Pragma":
		return false
	case "Host":
		first := r.Host == ""
		r.Host = value[0]
		return first && r.Host != ""
	case "Connection":
		if !strings.EqualFold(value[0], "keep-alive") {
			return false
		}
	case "Content-Length":
		n, err := strconv.ParseUint(value[0], 10, 63)
		if err != nil {
			return false
		}
		r.ContentLength = int64(n)
	}
	before := len(r.Header)
	r.Header[name] = value
	return len(r.Header) > before
}

// cutLine splits s after its first line. The line is empty unless it ends in CRLF.
func cutLine(s string) (line, rest string) {
	if i := strings.IndexByte(s, '\n'); i > 0 && s[i-1] == '\r' {
		return s[:i-1], s[i+1:]
	}
	return "", ""
}

// isName reports whether s consists of one or more ASCII letters, digits and hyphens.
func isName(s string) bool {
	for _, c := range []byte(s) {
		if (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && (c < '0' || c > '9') && c != '-' {
			return false
		}
	}
	return s != ""
}

// isPrintable reports whether s consists of printable ASCII characters and spaces.
func isPrintable(s string) bool {
	for _, c := range []byte(s) {
		if c < ' ' || c > '~' {
			return false
		}
	}
	return true
}
