// Package function defines the operation that calls a game's custom RPC functions by name. Players,
// backends and scripts can call them over any protocol. grid.Services.Functions implements them; a
// node without scripts has only the built-in functions.
package function

import (
	"context"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// The limits of this feature.
const (
	NameBytesMax    = 128      // the name of an RPC function
	PayloadBytesMax = 16 << 20 // the payload of an RPC call, if the limit on requests allows it
	ReplyBytesMax   = 12 << 20 // the result of an RPC call
)

// KindCall is the kind of Call.
const KindCall grid.Kind = 0x0F01

// Call calls an RPC function. The function may have had effects even if no reply arrives.
var Call = grid.Operation[*Request, Reply]{
	Kind: KindCall, Name: "function.call", Changes: true, Once: true,
	Scope: "functions.call", Decode: decodeReply}

// Request is a call to an RPC function, encoded as [name, payload, query].
//
//codec:generate request read=read required=1
type Request struct {
	// the function's name, case-insensitive
	Name    string `nakama:"id" audit:"target" sdk:"required"`
	Payload string // passed to the function unchanged
	Query   string // the URL query string, for calls over HTTP
}

// Reply is an RPC function's result, encoded as [payload].
//
//codec:generate append=appendReply decode=decodeReply
type Reply struct{ Payload string }

func (r *Request) validate() error {
	switch {
	case r.Name == "" || len(r.Name) > NameBytesMax || !utf8.ValidString(r.Name):
		return fault.New(fault.InvalidArgument,
			"the name of a function has 1 to %d bytes of UTF-8", NameBytesMax)
	case len(r.Payload)+len(r.Query) > PayloadBytesMax:
		return fault.OverLimit("a payload of %d bytes: use up to %d",
			len(r.Payload)+len(r.Query), PayloadBytesMax)
	}
	return nil
}

// ErrNone is returned for an unknown function name.
var ErrNone = fault.Define(fault.NotFound, "rpc.not_found", "RPC function not found")

// Feature registers the RPC operation with a node.
var Feature = grid.Feature{
	Kinds: 0x0F00,
	Since: 2,
	Ops: func(s grid.Services) []grid.Op {
		builtIn := newBuiltIns(&s)
		serve := func(ctx context.Context, c *grid.Caller, r *Request) (Reply, error) {
			payload, err := "", error(ErrNone)
			if s.Functions != nil && !(isGuest(c) && IsBuiltIn(r.Name)) {
				payload, err = s.Functions.Call(ctx, c, r.Name, r.Payload, r.Query)
			}
			if err == error(ErrNone) && IsBuiltIn(r.Name) {
				payload, err = builtIn.call(ctx, c, r)
			}
			if err == nil && len(payload) > ReplyBytesMax {
				e := fault.OverLimit("the function returned %d bytes: it may return %d",
					len(payload), ReplyBytesMax)
				e.Code, payload, err = fault.Internal, "", e
			}
			return Reply{payload}, err
		}
		return []grid.Op{Call.ServedBy(read, serve, appendReply)}
	},
}
