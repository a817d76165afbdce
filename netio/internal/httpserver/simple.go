package httpserver

import (
	"encoding/binary"
	"net/http"
	"net/url"
	"strconv"
	"strings"
)

// keptHeadersMax is the size of the largest header map that is reused.
const keptHeadersMax = 28

// simpleParser holds the memory of one parsed request, and reuses it for the next.
type simpleParser struct {
	request http.Request
	url     url.URL
	header  http.Header
}

// reset invalidates the last request. Its strings and header values stay valid.
func (p *simpleParser) reset() {
	if len(p.header) > keptHeadersMax {
		p.header = nil
	}
	clear(p.header)
	p.request, p.url = http.Request{}, url.URL{}
}

// parse is a faster http.ReadRequest for the ordinary HTTP/1.1 headers that SDKs send. It
// returns nil for anything unusual or invalid, which net/http must then parse. Otherwise the result
// equals net/http's, except that Body is always http.NoBody. Call reset between requests.
func (p *simpleParser) parse(head string) *http.Request {
	line, rest := cutLine(head)
	method, target, _ := strings.Cut(line, " ")
	target, version, _ := strings.Cut(target, " ")
	if version != "HTTP/1.1" || !isName(method) || !strings.HasPrefix(target, "/") {
		return nil
	}
	// Copy the target, so that a handler that keeps part of the URL does not keep all headers.
	target = strings.Clone(target)
	u, err := p.parseTarget(target)
	if err != nil {
		return nil
	}
	values := make([]string, strings.Count(rest, "\n"))
	if p.header == nil {
		p.header = http.Header{}
	}
	r := &p.request
	*r = http.Request{Method: method, URL: u, RequestURI: target, Proto: version, ProtoMajor: 1,
		ProtoMinor: 1, Header: p.header, Body: http.NoBody}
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

// parseTarget is a faster url.ParseRequestURI for a target that starts with a slash.
func (p *simpleParser) parseTarget(target string) (*url.URL, error) {
	path, query, hasQuery := strings.Cut(target, "?")
	if !consistsOf(path, &pathBytes) || !isPrintable(query) || hasQuery && query == "" {
		return url.ParseRequestURI(target)
	}
	p.url = url.URL{Path: path, RawQuery: query}
	return &p.url, nil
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

// The bytes of ordinary method and header names, and of paths that need no escaping.
var nameBytes, pathBytes = alphanumericAnd("-"), alphanumericAnd("-_./")

func alphanumericAnd(others string) (set [256]bool) {
	for _, c := range "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789" + others {
		set[c] = true
	}
	return set
}

func consistsOf(s string, set *[256]bool) bool {
	for _, c := range []byte(s) {
		if !set[c] {
			return false
		}
	}
	return true
}

func isName(s string) bool { return s != "" && consistsOf(s, &nameBytes) }

// isPrintable reports whether s consists of printable ASCII characters and spaces.
func isPrintable(s string) bool {
	const ones = 0x0101010101010101
	for ; len(s) >= 8; s = s[8:] { // tokens are long, so test eight bytes at a time
		w := binary.LittleEndian.Uint64([]byte(s[:8]))
		if ((w-' '*ones)|(w+ones))&(0x80*ones) != 0 {
			return false
		}
	}
	for _, c := range []byte(s) {
		if c < ' ' || c > '~' {
			return false
		}
	}
	return true
}
