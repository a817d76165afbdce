package nakama

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/fault"
)

// withHooks serves a request between its hooks. Who serves it gets a request as the hook before it
// has left it, and checks that as it would a client's.
func (s *Server) withHooks(q *request, handle func(*request) (any, error)) (any, error) {
	q.heard = true
	method := q.Method
	if method == http.MethodHead {
		method = http.MethodGet
	}
	route := s.hooked[[2]string{method, q.Pattern}]
	hook := s.options.Calls.HookNamed(route.name)
	if hook == nil {
		return handle(q)
	}
	asked, err := route.read(q)
	if err == nil && hook.Before != nil {
		ctx := q.callContext()
		caller := q.withPeer(q.caller())
		if asked, err = hook.Before(ctx, &caller, asked); err == nil {
			err = route.write(q, asked)
		}
	}
	if err != nil {
		return nil, err
	}
	answer, err := handle(q)
	if err != nil || hook.After == nil {
		return answer, err
	}
	if tokens, is := answer.(session); is {
		login, _ := s.logins.Session(tokens.Token) // it was just made
		q.player.Expires = login.Expires
	}
	reply, _ := encode(nil, answer) // who sends it says if that fails
	ctx := q.callContext()
	caller := q.withPeer(q.caller())
	hook.After(ctx, &caller, asked, reply)
	return answer, nil
}

// read returns a request as one object in JSON. Each name of the query has the list of its values.
func (r *hookedRoute) read(q *request) ([]byte, error) {
	all := make(map[string]any)
	if r.body != "" {
		members, err := q.members()
		if err != nil {
			return nil, err
		}
		if r.body == wholeBody {
			all = members
		} else {
			all[r.body] = members
		}
	}
	query := make(fields)
	for name := range strings.FieldsSeq(r.query) {
		values := new([]string)
		all[name], query[name] = values, values
	}
	if len(query) > 0 {
		if err := q.query(query); err != nil {
			return nil, err
		}
	}
	for pair := range strings.FieldsSeq(r.path) {
		wildcard, name, _ := strings.Cut(pair, "=")
		text := cmp.Or(q.PathValue(wildcard), deletePath) // whose path has no wildcard for it
		if !utf8.ValidString(text) {
			return nil, fault.New(fault.InvalidArgument, "the path has %v", errNotUTF8)
		}
		all[name] = text
	}
	return json.Marshal(all)
}

// members returns those of the object in the body, which can be read once more.
func (q *request) members() (map[string]any, error) {
	b, err := q.body()
	if err != nil {
		return nil, err
	}
	q.setBody(b)
	if err := readObject(b, nil); err != nil {
		return nil, errBody(err)
	}
	var raw map[string]json.RawMessage
	_ = json.Unmarshal(b, &raw) // it is an object, or nothing
	all := make(map[string]any, len(raw))
	for name, value := range raw {
		if _, twice := all[snakeCase(name)]; twice {
			return nil, errBody(fmt.Errorf("%.32s is there twice", name))
		}
		all[snakeCase(name)] = value
	}
	return all, nil
}

func (q *request) setBody(b []byte) {
	q.Body, q.ContentLength = io.NopCloser(bytes.NewReader(b)), int64(len(b))
	q.Header.Del("Content-Encoding")
}

// write makes a request of what a hook has returned, of which nothing else stays.
func (r *hookedRoute) write(q *request, asked []byte) error {
	var all map[string]json.RawMessage
	if err := json.Unmarshal(asked, &all); err != nil {
		return err
	}
	query := make(url.Values)
	for name := range strings.FieldsSeq(r.query) {
		query[name] = texts(all[name])
	}
	q.URL.RawQuery = query.Encode()
	for pair := range strings.FieldsSeq(r.path) {
		wildcard, name, _ := strings.Cut(pair, "=")
		q.SetPathValue(wildcard, strings.Join(texts(all[name]), ""))
	}
	if r.body != wholeBody {
		asked = all[r.body]
	}
	q.setBody(asked)
	return nil
}

// texts returns a value of JSON as those of a query.
func texts(value json.RawMessage) (all []string) {
	var one string
	switch {
	case value == nil || json.Unmarshal(value, &all) == nil:
		return all
	case json.Unmarshal(value, &one) == nil:
		return []string{one}
	}
	return []string{string(value)}
}
