package admin

import (
	"io"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/manual"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/admin/route"
)

// callOperation handles /admin/call, which runs an operation with a backend's rights if the caller
// has its scopes. The request and response bodies are the msgpack arrays in docs/protocol.md.
func callOperation(c *route.Call) (any, error) {
	q, err := readRequest(c.Request.Body)
	if err != nil {
		return nil, err
	}
	if c.NotReady != nil {
		return nil, c.NotReady
	}
	name := c.Request.URL.Query().Get("operation")
	i := slices.IndexFunc(c.Ops, func(o grid.Op) bool { return o.Name == name })
	if i < 0 {
		return nil, fault.New(fault.Unimplemented,
			"this node has no operation %.64q: %s lists them", name, manual.Page("protocol.md"))
	}
	if err := c.AllowRequest(&c.Ops[i], q); err != nil {
		return nil, err
	} else if _, signed := route.ActorField(&c.Ops[i]); signed {
		return nil, fault.New(fault.PermissionDenied,
			"%s records who calls it, so use its own route or command", name)
	}
	reply, err := c.Calls.Call(c, grid.Caller{Server: true}, c.Ops[i].Kind, q)
	if err == nil {
		c.Writer.Header().Set("Content-Type", "application/vnd.msgpack")
		_, _ = c.Writer.Write(reply) // fails only if the client has disconnected
	}
	return nil, err
}

// request is a grid.Request whose fields are already encoded.
type request struct {
	count  int
	fields []byte
}

func (q *request) Fields() int            { return q.count }
func (q *request) Append(b []byte) []byte { return append(b, q.fields...) }

// readRequest reads an operation's request from an HTTP body, which must be exactly one msgpack
// array.
func readRequest(body io.Reader) (*request, error) {
	b, err := route.ReadBody(body)
	if err != nil {
		return nil, err
	}
	in := pack.NewCursor(b)
	q := &request{count: in.Array()}
	q.fields = in.Rest()
	for range q.count {
		in.Skip()
	}
	return q, in.Done()
}
