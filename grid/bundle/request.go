package bundle

import (
	"bytes"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Request lists writes to execute atomically. Encoding: [[[message kind, [request field, …]], …]].
// Build each write with the Of function.
type Request struct{ Writes []Part }

// Part is one write of a bundle.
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

// Reply holds the encoded reply to each write, in order: [[reply, …]]. Decode each reply with
// ReplyTo.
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
