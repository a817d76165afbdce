// Package fault defines the error codes, which match gRPC's, and the error type that clients
// receive. The codes and docs/reference/errors.md are generated from cmd/internal/gen/errors.
//
// An error means either that the request had no effect or, if Error.Unknown is set, that it may
// have had one. Retrying with the same request id resolves an unknown outcome.
package fault

import (
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/thronggrid/throng/grid/pack"
)

// Code is a canonical error code; the numbers are gRPC's and go over the wire.
type Code uint8

func (c Code) String() string {
	if int(c) < len(names) {
		return names[c]
	}
	return fmt.Sprintf("CODE_%d", uint8(c))
}

// HTTP returns the HTTP status for the code, or 500 for an unknown code.
func (c Code) HTTP() int {
	if int(c) < len(statuses) {
		return statuses[c]
	}
	return statuses[Internal]
}

// Again describes whether and how to retry after an error.
type Again uint8

// The retry policies.
const (
	Never Again = iota // a retry would get the same error
	Later              // nothing changed; retry after Error.Retry or, if it is 0, fix the cause
	Same               // outcome unknown; retry, with the same request id for a write
)

// Again returns the code's default retry policy, or Never for an unknown code.
func (c Code) Again() Again {
	if int(c) < len(agains) {
		return agains[c]
	}
	return Never
}

// Error is an error that a client may see.
type Error struct {
	Code    Code
	Message string        // a sentence that a game developer can act on
	Retry   time.Duration // delay before a retry; 0 means that retrying will not help
	Unknown bool          // the request may have taken effect
	Thrown  bool          // raised by a script, so Code may not have its usual meaning

	// Trace identifies the failed request, so that an operator can find it in the log. The client
	// fills it in; the server does not send it. It is empty if no reply was received.
	Trace string

	// Reason is a stable name for the cause, such as "party.full". Most errors have none.
	Reason string
	// OwnCode is a script's error code that is not one of gRPC's. Only Nakama's API reports it.
	OwnCode int32
	// Setting names the configuration key whose limit the request exceeded, or is NoSetting for a
	// fixed limit. The node logs such errors. It is not sent.
	Setting string
}

// New returns an error with a code and a formatted message.
func New(c Code, format string, args ...any) *Error {
	return &Error{Code: c, Message: fmt.Sprintf(format, args...)}
}

// NoSetting is the Setting of an error about a limit that cannot be configured.
const NoSetting = "none"

// OverLimit returns INVALID_ARGUMENT for a request that exceeds a fixed size limit.
func OverLimit(format string, args ...any) *Error {
	e := New(InvalidArgument, format, args...)
	e.Setting = NoSetting
	return e
}

// InvalidOrOver is for a message that has several causes. It is like OverLimit if over is set, and
// otherwise returns a plain INVALID_ARGUMENT.
func InvalidOrOver(over bool, format string, args ...any) *Error {
	if over {
		return OverLimit(format, args...)
	}
	return New(InvalidArgument, format, args...)
}

// IsTransient reports whether a call that is safe to repeat may succeed later.
func (e *Error) IsTransient() bool { return e.Retry > 0 || e.Unknown || e.Code == Unavailable }

// Number returns OwnCode if it is set, and otherwise Code.
func (e *Error) Number() int32 {
	if e.OwnCode != 0 {
		return e.OwnCode
	}
	return int32(e.Code)
}

// Error returns the code, the message and the trace, if any.
func (e *Error) Error() string {
	text := e.Code.String() + ": " + e.Message
	if e.Trace != "" {
		text += " (trace " + e.Trace + ")"
	}
	return text
}

// Of returns the *Error in err's chain. An undecodable message (*pack.Error) is
// INVALID_ARGUMENT; anything else is INTERNAL.
func Of(err error) *Error {
	if e, is := err.(*Error); is { // fast path, to keep a flood of rejections cheap
		return e
	}
	if e, is := errors.AsType[*Error](err); is {
		return e
	}
	if p, is := errors.AsType[*pack.Error](err); is {
		return New(InvalidArgument,
			"the message cannot be decoded: %v; see docs/protocol.md for its fields", p)
	}
	return New(Internal, "%v", err)
}

// CodeOf returns the code of err, or OK if err is nil.
func CodeOf(err error) Code {
	if err == nil {
		return OK
	}
	return Of(err).Code
}

// Append appends the error in its wire form. Encoding: [code, message, retry in ms, unknown],
// followed by Thrown if it or Reason is set, and by Reason if that is set.
func (e *Error) Append(b []byte) []byte {
	n := 4
	if e.Reason != "" {
		n = 6
	} else if e.Thrown {
		n = 5
	}
	b = pack.AppendArray(b, n)
	b = pack.AppendUint(b, uint64(e.Code))
	b = pack.AppendString(b, e.Message)
	b = pack.AppendUint(b, uint64(max(0, e.Retry.Milliseconds())))
	if b = pack.AppendBool(b, e.Unknown); n > 4 {
		b = pack.AppendBool(b, e.Thrown)
	}
	if n > 5 {
		b = pack.AppendString(b, e.Reason)
	}
	return b
}

// Decode decodes an Error from the wire form that Error.Append writes.
func Decode(c *pack.Cursor) (*Error, error) {
	more := c.Fields(4)
	code := c.Uint()
	e := &Error{
		Code:    Code(min(code, math.MaxUint8)),
		Message: string(c.String()),
		Retry:   time.Duration(min(c.Uint(), math.MaxUint32)) * time.Millisecond,
		Unknown: c.Bool(),
	}
	if more > 0 {
		e.Thrown = c.Bool()
		more--
	}
	if more > 0 && c.Kind() == pack.KindString {
		e.Reason = string(c.String())
		more--
	}
	if err := c.End(more); err != nil {
		return nil, fmt.Errorf("decode an error: %w", err)
	}
	return e, nil
}

// Read decodes an Error from its wire form and returns it. If the input is malformed, Read returns
// the decoding failure instead.
func Read(c *pack.Cursor) error {
	e, err := Decode(c)
	if err != nil {
		return err
	}
	return e
}
