package authoritative

import (
	"bytes"
	"context"
	"errors"
	"math"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// The types of messages between hosts. A message starts with one byte for its type. The rest is a
// sequence of DataEvents for tellData, and [match id, fields…] for all other types.
//
// A reply starts with a status byte. On success the byte is 0 and the result follows. On failure it
// is 1 and the error follows.
const (
	tellData    byte = iota + 1
	askLoad          // carries a handler's name, and returns Host.loadFor
	askCreate        // starts a match; carries a CreateRequest
	askJoin          // a join attempt; carries an Applicant, returns a JoinReply
	askSignal        // carries a signal's data and returns the handler's answer
	askHandOver      // carries the previous host's epoch and returns the saved match
	// askWithdraw reports that an accepted session failed to join. Hosts on older releases just
	// return an error.
	askWithdraw
	askState    // returns the tick, followed by the match's state as JSON
	askParts    // returns SharedParts as JSON
	askCreateIn // like askCreate, followed by the key of the match's lobby
	askSeats    // reserves seats; carries the users' IDs
	askAdmit    // like askSeats, if the handler accepts one of the users; carries an admission
	askStop     // ends the match for an operator
	askJoined   // waits until the handler has seen a session join, and returns its error
	askSettle   // runs Ended again for an operator
	askDiscard  // deletes an unsettled match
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
		if e := fault.Of(err); e.Code != fault.Unavailable || e.Unknown && message[0] == askSignal {
			return nil, err
		}
		if message[0] != askCreate && message[0] != askCreateIn {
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

func isOperators(what byte) bool {
	return what == askStop || what == askState || what == askSettle || what == askDiscard
}

// mayAwaitOperator reports whether a match that has closed may still serve a request.
func (h *Host) mayAwaitOperator(ctx context.Context, id grid.ID, what byte) bool {
	if what != askState && what != askSettle && what != askDiscard {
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
		h.Take(message, func(answer []byte) { came <- outcome{answer, nil} })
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

// These loads rank the places that should not get a match, from the least bad one.
const (
	loadAvoided = math.MaxInt64 - 2 + iota // the slot is about to move
	loadSilent                             // the node does not respond
	loadUnable                             // the node does not have the handler
)

// moduleKey is the context key under which Place finds the name of the match's handler.
type moduleKey struct{}

// Place picks an id for a new match, and thereby its node. It implements grid.Matches. It chooses
// the less loaded of two random nodes. That balances almost as well as comparing all nodes, and
// concurrent callers do not all pick the same node.
func (h *Host) Place(ctx context.Context) (best grid.ID) {
	const choices, draws, drawsMax = 2, 8, 64 // drawsMax applies until a place is acceptable
	module, _ := ctx.Value(moduleKey{}).(string)
	asked, found, least := make(map[uint32]bool), 0, int64(loadUnable)
	for i := 0; found < choices && (i < draws || found == 0 && i < drawsMax); i++ {
		var id grid.ID
		h.slots().Random(id[:])
		id = match.NewID(match.Authoritative, markStartup(ctx, id))
		node := h.Cluster.Leader(grid.SlotOf(match.Key(id)))
		if asked[node] {
			continue
		}
		load := h.loadOf(ctx, node, id, module)
		if asked[node] = load != loadAvoided; load < loadAvoided { // another slot may do
			found++
		}
		if load < least || i == 0 {
			best, least = id, load
		}
	}
	return best
}

// loadOf asks a node for its loadFor.
func (h *Host) loadOf(ctx context.Context, node uint32, id grid.ID, module string) int64 {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	answer, _ := h.ask(ctx, node, pack.AppendString(newMessage(askLoad, id, 1), module))
	in := pack.NewCursor(answer)
	if load := in.Int(); in.Err() == nil {
		return load
	}
	return loadSilent
}

// loadFor returns this node's load, or the reason why it should not get the match.
func (h *Host) loadFor(id grid.ID, module string) int64 {
	switch {
	case module != "" && h.Has != nil && !h.Has(module):
		return loadUnable
	case h.pins[grid.SlotOf(match.Key(id))].avoided.Load() > h.Clock.Micros():
		return loadAvoided
	}
	return h.load.Load()
}
