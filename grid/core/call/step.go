package call

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// This file helps a function to serve a grid.StepRequest once.

const (
	// KindRemember is a command that replies with its body, a Remembered.
	KindRemember grid.Kind = 0x0083
	// KindSucceeded takes a RequestQuery, and returns a BoolReply.
	KindSucceeded grid.Kind = 0x0093
)

// Remembered is the body and the reply of KindRemember.
//
//codec:generate command
type Remembered struct{ Value []byte }

// RequestQuery names a request id.
//
//codec:generate command
type RequestQuery struct {
	Client grid.ID
	Seq    uint64
}

type commandIDKey struct{}

// WithID returns the context for one call of Command or Repeat, which then uses the given request
// id. The zero id changes nothing.
func WithID(ctx context.Context, id grid.RequestID) context.Context {
	if id.Seq == 0 {
		return ctx
	}
	return context.WithValue(ctx, commandIDKey{}, id)
}

// Remember returns the value that the first call with a request id has passed. It makes a random
// choice the same in every attempt. The value may have a few hundred bytes.
func Remember(
	ctx context.Context, calls grid.Calls, id grid.RequestID, value []byte,
) ([]byte, error) {
	body := Remembered{}.Codec().Append(nil, Remembered{value})
	first, err := Reply[Remembered](
		calls.Command(WithID(ctx, id), grid.SlotOf(id.Client[:]), KindRemember, body))
	if fault.CodeOf(err) == fault.Unimplemented { // the slot's feature level is about to rise
		return value, nil
	}
	return first.Value, err
}

// Recall returns the value that Remember has stored for a request id, or nil.
func Recall(ctx context.Context, calls grid.Calls, id grid.RequestID) ([]byte, error) {
	isStored, err := Succeeded(ctx, calls, grid.SlotOf(id.Client[:]), id)
	if !isStored || err != nil {
		return nil, err
	}
	return Remember(ctx, calls, id, nil)
}

// Succeeded reports whether a slot has applied a step's command without an error.
func Succeeded(
	ctx context.Context, calls grid.Calls, slot grid.Slot, id grid.RequestID,
) (bool, error) {
	r, err := Query[BoolReply](ctx, calls, slot, KindSucceeded, RequestQuery{id.Client, id.Seq})
	return r.Yes, err
}
