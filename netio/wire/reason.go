package wire

import (
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/manual"
	"github.com/thronggrid/throng/grid/pack"
)

// Reason is the code with which a server closes a connection. For 1000 to 1999, the client
// reconnects after Goodbye.After. For 2000 to 2999, it must not reconnect, because it would be
// rejected again.
type Reason uint16

// Entry describes one disconnect reason.
type Entry struct {
	Reason Reason
	Name   string
	Code   fault.Code // the error code that clients report
	Text   string     // what happened and what to do, for a game developer
}

// Reasons returns all reasons in numeric order. cmd/internal/gen/errors generates both this table
// and docs/reference/errors.md, which has more detail.
func Reasons() []Entry { return slices.Clone(reasons[:]) }

// ReasonOf returns the close reason for a handshake that failed with code c.
func ReasonOf(c fault.Code) Reason {
	if int(c) < len(refusals) {
		return refusals[c]
	}
	return Overloaded
}

// Reconnect reports whether the client may reconnect. It uses only r's numeric range, so it also
// works for unknown reasons.
func (r Reason) Reconnect() bool { return r < 2000 }

// Code returns the error code that clients report for r. For an unknown reason, the code depends on
// r's numeric range.
func (r Reason) Code() fault.Code {
	switch e, ok := r.entry(); {
	case ok:
		return e.Code
	case r.Reconnect():
		return fault.Unavailable
	}
	return fault.FailedPrecondition
}

// String returns the reason's name.
func (r Reason) String() string {
	if e, ok := r.entry(); ok {
		return e.Name
	}
	return fmt.Sprintf("reason %d", uint16(r))
}

// Text returns the reason's description.
func (r Reason) Text() string {
	if e, ok := r.entry(); ok {
		return manual.Pin(e.Text)
	}
	return r.String()
}

func (r Reason) entry() (Entry, bool) {
	for _, e := range &reasons {
		if e.Reason == r {
			return e, true
		}
	}
	return Entry{}, false
}

// Goodbye announces that the server is closing the connection. Only replies in flight follow it.
type Goodbye struct {
	Reason Reason
	Text   string
	After  time.Duration // reconnect delay, in whole milliseconds
}

// Append appends the encoded goodbye.
func (g *Goodbye) Append(b []byte) []byte {
	b = pack.AppendArray(b, 3)
	b = pack.AppendUint(b, uint64(g.Reason))
	b = pack.AppendString(b, g.Text)
	return pack.AppendUint(b, uint64(max(0, g.After.Milliseconds())))
}

// Decode decodes a goodbye.
func (g *Goodbye) Decode(c *pack.Cursor) error {
	n, err := fields(c, 3, "goodbye")
	if err != nil {
		return err
	}
	g.Reason = Reason(small(c, 16))
	g.Text = string(c.String())
	g.After = time.Duration(small(c, 32)) * time.Millisecond
	return rest(c, n-3, "goodbye")
}
