package authoritative

import (
	"bytes"
	"cmp"
	"errors"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// answer is the callback that completes a request to a host. It is called exactly once.
type answer func(reply []byte, err error)

// Take handles a message from a node's host. It neither blocks nor retains the message. If the
// sender expects an answer, respond is called once and may retain the answer. For a one-way
// message, respond must be nil.
func (h *Host) Take(from uint32, message []byte, respond func([]byte)) {
	if respond == nil {
		h.takeOneWay(from, message)
		return
	}
	done := func(reply []byte, err error) { respond(appendAnswer(reply, err)) }
	if err := h.takeRequest(from, message, done); err != nil {
		done(nil, err)
	}
}

func (h *Host) takeOneWay(from uint32, message []byte) {
	if len(message) == 0 {
		return
	}
	if what := message[0]; what == tellData || what == tellReturned {
		h.takeEvents(from, what, message[1:])
	}
}

// takeRequest decodes a request from a host and dispatches it. Unless takeRequest returns an error,
// done will be called with the answer.
func (h *Host) takeRequest(from uint32, message []byte, done answer) error {
	if len(message) == 0 || h.calls.Load() == nil {
		return errElsewhere
	}
	in := pack.NewCursor(message[1:])
	n := in.Array()
	id, err := grid.ReadID(&in)
	if err != nil {
		return err
	}
	var r request
	switch message[0] {
	case askLoad:
		module := string(in.String())
		done(pack.AppendInt(nil, h.loadFor(id, module)), nil)
		return nil
	case askSave:
		h.takeSaveRequest(done)
		return nil
	case askRecall, askDeliver:
		return h.takeDetourRequest(from, message[0], &in, done)
	case askCreate, askCreateIn, askCreateOnce:
		q, err := readCreation(message[0], &in, n-1)
		if err != nil {
			return err
		}
		if started, err := h.create(id, q, done); started || err != nil {
			return err
		}
		// This is a retry and the match is already running, so just report success.
		r.do = func(*loop) ([]byte, error) { return nil, nil }
	default:
		r, err = readRequest(message[0], &in, n-1, h.Clock.Micros())
		if err != nil {
			return err
		}
	}
	r.done = done
	l := h.loop(id)
	if l == nil {
		return errElsewhere
	}
	if l.isInterruptedBy(message[0]) {
		l.addInterrupting(r)
		return nil
	}
	return l.inbox.addRequest(r)
}

// takeDetourRequest is like takeRequest, for the requests of detour.go.
func (h *Host) takeDetourRequest(from uint32, what byte, in *pack.Cursor, done answer) error {
	slot := in.Uint()
	if slot >= grid.Slots {
		return fault.New(fault.InvalidArgument, "there is no slot %d", slot)
	}
	if what == askRecall {
		h.recall(grid.Slot(slot), from, in.Bool())
		done(nil, in.Err())
		return nil
	}
	events := bytes.Clone(in.Bytes())
	if !h.inBackground(func() { done(nil, h.takeDelivery(grid.Slot(slot), from, events)) }) {
		return errElsewhere
	}
	return nil
}

// readRequest reads the n fields of a request for a running match, which has arrived now.
func readRequest(what byte, in *pack.Cursor, n int, now int64) (r request, err error) {
	switch what {
	case askJoin:
		var who Applicant
		who, err = readApplicant(in)
		who.paced = n > applicantFields && in.Bool()
		who.movable = n > applicantFields+1 && in.Bool()
		r.joiner = who.Session
		r.do = func(l *loop) ([]byte, error) {
			l.reseater.noteAttempt(&who)
			return l.joins.attempt(&who)
		}
	case askWatch:
		var who Applicant
		who, err = readApplicant(in)
		who.paced = in.Bool()
		code := string(in.String())
		r.do = func(l *loop) ([]byte, error) { return l.joins.watch(&who, code) }
		r.reads = true
	case askWithdraw:
		var session grid.SessionID
		session, err = grid.ReadSession(in)
		r.do = func(l *loop) ([]byte, error) {
			l.joins.stopWaitingFor(session)
			return nil, nil
		}
	case askJoined:
		var session grid.SessionID
		session, err = grid.ReadSession(in)
		r.do = func(l *loop) ([]byte, error) { return nil, l.joins.failure(session) }
		r.joiner = session
		r.awaits = true
	case askSeats:
		var users []grid.ID
		users, err = readIDs(in, n)
		r.do = func(l *loop) ([]byte, error) { return nil, l.offer.assign(users) }
		r.seats = users
	case askAdmit:
		var a admission
		a, err = readAdmission(in, n)
		r.do = func(l *loop) ([]byte, error) { return nil, l.offer.admit(&a) }
		r.joiner = a.Session
		r.seats = a.users
	case askSignal:
		var data string
		var id pastSignal
		data, id, err = readSignalRequest(in, n)
		r.do = func(l *loop) ([]byte, error) { return l.signal(data, id, now) }
	case askState:
		r.do = (*loop).inspect
		r.reads = true
		r.afterEnd = askState
	case askParts:
		r.do = func(l *loop) ([]byte, error) { return l.sharing.inspect() }
		r.reads = true
	case askSettle, askDiscard:
		r.do = func(*loop) ([]byte, error) { return nil, errRunning }
		r.reads = true
		r.afterEnd = what
	case askStop:
		r.do = (*loop).stopForOperator
	case askHandOver:
		epoch := in.Uint()
		r.do = func(l *loop) ([]byte, error) { return l.handOver(epoch) }
		r.handsOver = true
	default:
		return r, fault.New(fault.Unimplemented, "unknown match host request %d", what)
	}
	return r, cmp.Or(err, in.Err())
}

func readIDs(in *pack.Cursor, n int) (all []grid.ID, _ error) {
	for range n {
		id, err := grid.ReadID(in)
		if err != nil {
			return nil, err
		}
		all = append(all, id)
	}
	return all, nil
}

// create starts a match, unless it is already running.
func (h *Host) create(id grid.ID, q newMatch, done answer) (started bool, _ error) {
	if leads, _ := h.Cluster.Leads(grid.SlotOf(match.Key(id))); !leads {
		return false, errElsewhere
	}
	h.mu.RLock()
	full := h.running >= MatchesPerNodeMax
	h.mu.RUnlock()
	if full {
		return false, fault.New(fault.ResourceExhausted,
			"the node has reached the limit of %d matches; add nodes", MatchesPerNodeMax)
	}
	if err := h.checkUnsettled(); err != nil {
		return false, err
	}
	r := record{ID: id, Open: true, Module: q.Module,
		host: h.Cluster.Self(), lobby: q.lobby}
	return h.start(r, func(l *loop) error {
		err := l.create(q)
		if earlier, exists := errors.AsType[createdEarlier](err); exists {
			done(earlier.id[:], nil)
			return errNotOwner
		}
		done(nil, err)
		if err != nil {
			l.rescan = true    // to take over a record that another attempt has stored meanwhile
			return errNotOwner // stops the loop without ending a match that it has not stored
		}
		return nil
	}), nil
}
