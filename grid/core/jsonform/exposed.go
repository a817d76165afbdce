package jsonform

import (
	"errors"
	"fmt"
	"reflect"

	"github.com/thronggrid/throng/grid"
)

// Operation is an operation with the forms of its request and reply. Its Decode function returns
// the reply struct.
type Operation struct {
	grid.Operation[grid.Request, any]
	Request, Reply *Form
}

// OfOperation returns an operation's forms. The second argument is Of or Quoted.
func OfOperation(op grid.Op, of func(reflect.Type) (*Form, error)) (o *Operation, err error) {
	t := op.Types
	switch {
	case t == nil:
		err = errors.New("its types are unknown: serve it by a method of its grid.Operation")
	case t.Request.Kind() != reflect.Pointer || t.Request.Elem().Kind() != reflect.Struct ||
		t.Reply.Kind() != reflect.Struct:
		err = errors.New("its request must be a pointer to a struct, and its reply a struct")
	default:
		o = &Operation{Op: op, Decode: t.Decode}
		if o.Request, err = of(t.Request.Elem()); err == nil {
			o.Reply, err = of(t.Reply)
		}
	}
	if err == nil && op.OfStream && o.Request.Member("stream") == nil {
		err = errors.New("the key in its request is missing the tag `is:\"stream\"`")
	}
	if err != nil {
		return nil, fmt.Errorf("operation %s has no JSON: %w; see go doc ./grid/core/jsonform",
			op.Name, err)
	}
	return o, nil
}

// Exposed returns the operations that are exposed to an API. It panics if one cannot be, so call it
// when the program starts.
func Exposed(
	ops []grid.Op, to grid.Exposure, of func(reflect.Type) (*Form, error),
) (all []*Operation) {
	for _, op := range ops {
		if op.Expose&to == 0 {
			continue
		}
		o, err := OfOperation(op, of)
		if err != nil {
			panic(err)
		} else if op.OfSession || op.Relay != 0 {
			panic(op.Name + " needs a connection, so only the SDK can call it: change Expose")
		}
		all = append(all, o)
	}
	return all
}

// NewRequest converts the result of Parse to a request.
func (o *Operation) NewRequest(tree any) (grid.Request, *FieldError) {
	if tree == nil {
		tree = object{} // some fields may be required
	}
	q := reflect.New(o.Types.Request.Elem())
	return q.Interface().(grid.Request), o.Request.Set(q.Elem(), tree)
}
