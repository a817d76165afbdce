package authoritative

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// The types of messages between hosts. A message starts with one byte for its type. The rest is a
// sequence of DataEvents for tellData and tellReturned, and [match id, fields…] for the others.
//
// A reply starts with a status byte. On success the byte is 0 and the result follows. On failure it
// is 1 and the error follows.
const (
	tellData      byte = iota + 1
	askLoad            // carries a handler's name, and returns Host.loadFor
	askCreate          // starts a match; carries a CreateRequest
	askJoin            // a join attempt; carries an Applicant, returns a JoinReply
	askSignal          // carries a signal's data and returns the handler's answer
	askHandOver        // carries the previous host's epoch and returns the saved match
	askWithdraw        // reports that an accepted session failed to join
	askState           // returns the tick, followed by the match's state as JSON
	askParts           // returns SharedParts as JSON
	askCreateIn        // like askCreate, followed by the key of the match's lobby
	askSeats           // reserves seats; carries the users' IDs
	askAdmit           // like askSeats, if the handler accepts a user; carries an admission
	askStop            // ends the match for an operator
	askJoined          // waits until the handler has seen a session join, and returns its error
	askSettle          // runs Ended again for an operator
	askDiscard         // deletes an unsettled match
	tellReturned       // inputs whose match does not run on the sender
	askRecall          // carries a slot, and whether it has moved; returns its inputs first
	askDeliver         // carries a slot and its inputs, and succeeds only on its leader
	askWatch           // like askJoin for a spectator, followed by the code
	askSave            // stores the matches of a stopping node
	askCreateOnce      // like askCreate, followed by the request id for kindStart
)

// newMessage returns the header of a message about a match. fields is the number of fields after
// the id.
func newMessage(what byte, id grid.ID, fields int) []byte {
	return pack.AppendBytes(pack.AppendArray([]byte{what}, 1+fields), id[:])
}

// errElsewhere means that the request had no effect, because this node is not running the match.
var errElsewhere = &fault.Error{Code: fault.Unavailable, Retry: retryDelay,
	Message: "the match is temporarily unavailable; retry later"}

// Ask sends a request to the host of a match and returns the answer. It retries while the match is
// unavailable, for example during a leader change. It implements grid.Matches.
func (h *Host) Ask(ctx context.Context, id grid.ID, message []byte) ([]byte, error) {
	for {
		answer, err := h.ask(ctx, h.Cluster.Leader(grid.SlotOf(match.Key(id))), message)
		if errors.Is(err, context.DeadlineExceeded) && isOperators(message[0]) {
			return nil, errNoAnswer
		}
		if err == nil || ctx.Err() != nil {
			return answer, err
		}
		// Do not retry a signal that may have been delivered. All other messages are idempotent.
		e := fault.Of(err)
		mayRunTwice := e.Unknown && message[0] == askSignal
		if e.Code != fault.Unavailable || mayRunTwice {
			return nil, err
		}
		if !isCreation(message[0]) {
			_, err := call.Do(ctx, h.slots(), grid.Caller{Server: true}, Get, &GetRequest{id})
			if fault.CodeOf(err) == fault.NotFound && !h.mayAwaitOperator(ctx, id, message[0]) {
				return nil, err
			}
		}
		if !h.pause(ctx, retryDelay) {
			return nil, err
		}
	}
}

// isOperators reports whether a type of request comes from an operator.
func isOperators(what byte) bool { return what == askStop || isServedAfterEnd(what) }

// isServedAfterEnd reports whether a match serves a type of request until it is settled. That
// excludes askStop, because Stop has succeeded once the match has closed.
func isServedAfterEnd(what byte) bool {
	return what == askState || what == askSettle || what == askDiscard
}

// mayAwaitOperator reports whether a match that has closed may still serve a request.
func (h *Host) mayAwaitOperator(ctx context.Context, id grid.ID, what byte) bool {
	if !isServedAfterEnd(what) {
		return false
	}
	all, err := h.records(ctx, grid.SlotOf(match.Key(id)))
	return err != nil || slices.ContainsFunc(all, func(r record) bool { return r.ID == id })
}

// ask sends a request to a node's host and waits for the answer, without retrying.
func (h *Host) ask(ctx context.Context, node uint32, message []byte) ([]byte, error) {
	type outcome struct {
		answer []byte
		err    error
	}
	came := make(chan outcome, 1)
	switch node {
	case 0:
		return nil, errElsewhere
	case h.Cluster.Self().Node():
		h.Take(node, message, func(answer []byte) { came <- outcome{answer, nil} })
	default:
		h.Cluster.Call(node, bytes.Clone(message),
			func(answer []byte, err error) { came <- outcome{bytes.Clone(answer), err} })
	}
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case o := <-came:
		if o.err != nil {
			return nil, o.err
		}
		return readAnswer(o.answer)
	}
}

func appendAnswer(answer []byte, err error) []byte {
	if err != nil {
		return fault.Of(err).Append([]byte{1})
	}
	return append([]byte{0}, answer...)
}

func readAnswer(b []byte) ([]byte, error) {
	switch {
	case len(b) == 0: // the other node has not started its Host yet
		return nil, errElsewhere
	case b[0] == 0:
		return b[1:], nil
	}
	in := pack.NewCursor(b[1:])
	return nil, fault.Read(&in)
}
