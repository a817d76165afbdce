package bundle

import (
	"bytes"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Request lists writes to execute atomically. Each is a storage, profile, wallet or purchase write,
// without a request id. Build each write with the Of function.
//
//protocol:wire Writes:bundle.Part[] |
type Request struct{ Writes []Part }

// Part is one write of a bundle.
//
//protocol:wire kind:number request:any[]
type Part struct {
	kind    grid.Kind
	request grid.Request
}

// Of wraps an operation and its request as one write of a bundle.
func Of[Q grid.Request, R any](op grid.Operation[Q, R], q Q) Part { return Part{op.Kind, q} }

// Kind returns the kind of the write.
func (p Part) Kind() grid.Kind { return p.kind }

// Fields is the number of fields that Append appends.
func (r *Request) Fields() int { return 1 }

// Append appends the fields of the request.
func (r *Request) Append(b []byte) []byte {
	b = pack.AppendArray(b, len(r.Writes))
	for _, w := range r.Writes {
		b = pack.AppendUint(pack.AppendArray(b, 2), uint64(w.kind))
		b = w.request.Append(pack.AppendArray(b, w.request.Fields()))
	}
	return b
}

// Reply holds the encoded reply to each write, in order. Decode each reply with ReplyTo.
//
//protocol:wire Replies:any[] |
type Reply struct{ Replies [][]byte }

func decodeReply(in *pack.Cursor) (r Reply, err error) {
	more := in.Fields(1)
	for range in.Array() {
		r.Replies = append(r.Replies, bytes.Clone(in.Raw()))
	}
	return r, in.End(more)
}

// ReplyTo decodes one element of Reply.Replies as a reply to op.
func ReplyTo[Q grid.Request, R any](op grid.Operation[Q, R], reply []byte) (R, error) {
	in := pack.NewCursor(reply)
	return op.Decode(&in)
}

// Request returns the request of the write.
func (p Part) Request() grid.Request { return p.request }
