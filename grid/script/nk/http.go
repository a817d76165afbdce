package nk

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/script/web"
)

// httpTimeout is the default request timeout in milliseconds. The call's time limit also applies.
const httpTimeout = 5000

var httpMethods = []string{"GET", "POST", "PUT", "PATCH", "DELETE", "HEAD"}

// nk.http_request(url: string, method: RequestMethod, headers?: Strings, body?: string,
// timeoutMs?: number, insecure?: boolean): HttpResponse - Sends an HTTP request and waits for the
// response.
// Differs in Lua: reaches only the hosts in [`script_http_hosts`](configuration.md); a host name
// may resolve to a private address only with `script_http_private`; a response has up to 16 MiB;
// to catch a timeout with `pcall`, pass a timeout shorter than `script_timeout`
// Differs in JavaScript: reaches only the hosts in [`script_http_hosts`](configuration.md); a host
// name may resolve to a private address only with `script_http_private`; a response has up to 16
// MiB; to catch a timeout, make it shorter than `script_timeout`
func httpRequest(c Call) {
	const failure = "HTTP request error"
	address, method := c.input(1, "URL string"), strings.ToUpper(c.CheckString(2))
	c.expect(slices.Contains(httpMethods, method), 2,
		"expects method to be one of: 'get', 'post', 'put', 'patch', 'delete', 'head'")
	body, millis, insecure := c.OptString(4, ""), c.OptInt64(5, 0), c.OptBool(6, false)
	millis = min(cmp.Or(max(millis, 0), httpTimeout), time.Hour.Milliseconds())
	if around := c.Surroundings(); around != nil {
		around.NoteOutsideCall()
	}
	ctx, cancel := context.WithTimeout(c.CallContext(), time.Duration(millis)*time.Millisecond)
	defer cancel()
	r, err := http.NewRequest(method, address, strings.NewReader(body))
	c.check(failure, err)
	for name, v := range c.optionalTable(3).entries {
		if v.Kind != KindString {
			c.checkArgument(3, "", errors.New("HTTP header values must be strings"))
		}
		r.Header.Add(name.Native.String(), v.Text())
	}
	var response *web.Response
	c.Wait(func() { response, err = c.Web.Do(ctx, r, insecure) })
	c.TimedOut = c.TimedOut || errors.Is(err, context.DeadlineExceeded)
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		err = withURL.Err // omit the URL, which may hold a secret, as players can see errors
	}
	c.check(failure, err)
	c.spendBytes(len(response.Body))
	headers := make(map[string]any, len(response.Header))
	for name, values := range response.Header {
		if !c.JavaScript {
			headers[name] = values[0]
			continue
		}
		var all []any
		for _, v := range values {
			all = append(all, v)
		}
		headers[name] = all
	}
	c.returnFields(Field{"code", response.Code}, Field{"headers", NewDictionary(headers)},
		Field{"body", string(response.Body)})
}
