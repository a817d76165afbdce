package grid

import (
	"reflect"

	"github.com/thronggrid/throng/grid/pack"
)

// Types are what an Operation declares of its request and its reply.
type Types struct {
	Request reflect.Type // a pointer, which is a Request
	Reply   reflect.Type
	Decode  func(*pack.Cursor) (any, error) // of the reply
}

// Typed returns the Op with its Types. One that has some keeps them: it may be served with other
// types than callers have.
func (o Operation[Q, R]) Typed() Op {
	if o.Types == nil {
		decode := o.Decode
		o.Types = &Types{reflect.TypeFor[Q](), reflect.TypeFor[R](),
			func(in *pack.Cursor) (any, error) { return decode(in) }}
	}
	return o.Op
}

// PreparedBy is Op.PreparedBy, and keeps the types.
func (o Operation[Q, R]) PreparedBy(prepare Prepare) Op { return o.Typed().PreparedBy(prepare) }

// CommittedBy is Op.CommittedBy, and keeps the types.
func (o Operation[Q, R]) CommittedBy(prepare Prepare, commit Commit) Op {
	return o.Typed().CommittedBy(prepare, commit)
}
