package nk

import (
	"cmp"
	"errors"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/backend"
)

// Call is one call from a script to a function of the "nakama" module.
type Call struct {
	*Module
	Frame
}

// try calls an operation with backend permissions.
func try[Q grid.Request, R any](c Call, op grid.Operation[Q, R], q Q) (R, error) {
	return backend.Do(c.CallContext(), c.api.Client, op, q)
}

// must calls an operation with backend permissions. If the operation fails, it raises a script
// error with the given message prefix.
func must[Q grid.Request, R any](c Call, failure string, op grid.Operation[Q, R], q Q) R {
	return mustAs(c, grid.Caller{Server: true}, failure, op, q)
}

// mustAs calls an operation with the given caller's permissions, and raises any error in the
// script.
func mustAs[Q grid.Request, R any](
	c Call, by grid.Caller, failure string, op grid.Operation[Q, R], q Q,
) R {
	r, err := backend.DoAs(c.CallContext(), c.api.Client, by, op, q)
	c.check(failure, err)
	return r
}

// find calls an operation with backend permissions. It returns false for a NotFound error, and
// raises any other error in the script.
func find[Q grid.Request, R any](c Call, failure string, op grid.Operation[Q, R], q Q) (R, bool) {
	r, err := try(c, op, q)
	if fault.CodeOf(err) != fault.NotFound {
		c.check(failure, err)
	}
	return r, err == nil
}

// check raises err as a script error, unless err is nil. The failure argument is an optional prefix
// for the message.
func (c Call) check(failure string, err error) {
	if err == nil {
		return
	}
	if failure != "" {
		failure += ": "
	}
	c.api.Note(err)
	e := fault.Of(err)
	if e.Retry > 0 && !e.Unknown {
		c.Refused = e
	}
	message := e.Message
	switch cause := causeOf(e, failure); {
	case strings.Contains(message, cause):
	case c.JavaScript && e.Code == fault.NotFound:
		message = cause + ": " + message
	default: // last, because modules extract the part after the prefix
		message += ": " + cause
	}
	c.RaiseError("%s%s", failure, message)
}

// causeOf returns Nakama's words for an error, or "". The start of the error message tells which
// kind of object is missing.
func causeOf(e *fault.Error, failure string) string {
	if e.Code != fault.NotFound {
		return backend.Cause(e)
	}
	for _, object := range []string{"leaderboard", "tournament", "match"} {
		if strings.Contains(failure, object) {
			return object + " not found"
		}
	}
	return cmp.Or(backend.Cause(e), "not found")
}

// checkArgument raises err, unless it is nil, as an error caused by the script's argument n.
// JavaScript gets a TypeError.
func (c Call) checkArgument(n int, failure string, err error) {
	if err != nil && c.JavaScript {
		c.ArgError(n, fault.Of(err).Message)
	}
	c.check(failure, err)
}

// expect raises an error about argument n unless ok is true.
func (c Call) expect(ok bool, n int, message string) {
	if !ok {
		c.ArgError(n, message)
	}
}

// require raises an error about argument n unless ok is true. Unlike expect, it throws a GoError in
// JavaScript instead of a TypeError, as Nakama does for some checks.
func (c Call) require(ok bool, n int, message string) {
	if !ok && c.JavaScript {
		c.RaiseError("%s", message)
	}
	c.expect(ok, n, message)
}

func (c Call) warn(message string, attributes ...any) {
	c.Log.Warn(message, append(attributes, "where", c.Position())...)
}

// spendBytes charges the work of processing n bytes to the script's instruction budget.
func (c Call) spendBytes(n int) { c.Spend(n / 16) }

// returnFields returns several results: as separate values in Lua, and as one object in JavaScript.
func (c Call) returnFields(results ...Field) {
	if c.JavaScript {
		// copy, so that results does not escape to the heap
		c.Return(append(Record(nil), results...))
		return
	}
	for _, f := range results {
		c.Return(f.Value)
	}
}

// returnText returns a string to the script, or raises an error if it exceeds StringBytesMax. Use
// it when the script's input determines the length.
func (c Call) returnText(text string) {
	c.checkLength(len(text))
	c.ReturnString(text)
}

// returnBytes returns binary data to the script, or raises an error if the data exceeds
// StringBytesMax.
func (c Call) returnBytes(data []byte) {
	c.checkLength(len(data))
	c.Return(data)
}

func (c Call) checkLength(n int) {
	if n > StringBytesMax {
		c.RaiseError("a string of %d bytes: at most %d", n, StringBytesMax)
	}
}

// checkFirst is like check, but blames the first argument for a backend.ArgumentError.
func (c Call) checkFirst(failure string, err error) {
	if errors.As(err, new(backend.ArgumentError)) {
		c.checkArgument(1, failure, err)
	}
	c.check(failure, err)
}
