package slot

import (
	"errors"
	"io"
	"math"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/features"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// Slot is the state of one hash slot.
type Slot struct {
	stamp int64 // logical time in microseconds; increases with every command
	states
	outbox   outbox
	requests requests
	lasting  requests // see tableOf
	steps    requests
	versions versions
}

// New returns an empty slot.
func New() *Slot {
	return &Slot{outbox: outbox{applied: newNumberMap()},
		lasting: requests{holds: grid.Lasting}, steps: requests{holds: grid.OfStep}}
}

// Apply executes a command, given the timestamp of its log entry in microseconds. It appends the
// outcome to out: a status byte (0, a fault.Code or grid.StatusRedirect) and a msgpack array. A
// repeated request id gets its stored outcome. Retryable errors and redirects are not stored.
//
// The caller sets t.Fences, t.FeatureLevel and t.Effects. Apply sets the fields of t that refer to
// the slot.
func (s *Slot) Apply(t *grid.Turn, at int64, c *Command, out []byte) []byte {
	s.stamp = max(s.stamp+1, at)
	s.outbox.begin(s.stamp, t.FeatureLevel)
	t.Slot, t.Stamp, t.Outbox, t.Members, t.Channels = c.Slot, s.stamp, &s.outbox, s, s
	t.Users, t.Sessions, t.Parties = nil, s, s
	t.Tickets, t.Addresses, t.Local = s, s, s
	t.Hosted = s
	if t.FeatureLevel >= features.All[usersAt].Since {
		t.Users = s.at(usersAt).(grid.Users)
	}
	if c.Kind == KindDue && t.FeatureLevel >= expiryLevel {
		s.requests.expire(s.stamp, expiresDueMax)
		s.lasting.expire(s.stamp, expiresDueMax)
		s.steps.expire(s.stamp, expiresDueMax)
	}
	if c.Kind == kindRewind && t.FeatureLevel >= rewindLevel {
		s.rewind(t, at)
		return pack.AppendArray(append(out, byte(fault.OK)), 0)
	}
	if c.ID.Seq == 0 {
		out, _ = s.execute(t, c, out)
		return out
	}
	mark := c.mark()
	table := s.tableOf(&c.ID, t.FeatureLevel)
	o, prior, err := table.admit(&c.ID, mark, s.stamp, t.FeatureLevel)
	switch {
	case err != nil:
		return appendError(out, err)
	case prior != nil:
		return append(out, prior...)
	}
	from := len(out)
	out, final := s.execute(t, c, out)
	if final {
		table.record(o, c.ID.Seq, mark, out[from:])
	}
	return out
}

// execute runs a command, and adds the slot to Effects.Due if it has new messages to deliver or
// archive. The boolean result reports whether the outcome should be stored for retries.
func (s *Slot) execute(t *grid.Turn, c *Command, out []byte) (_ []byte, final bool) {
	from, last := len(out), s.outbox.last
	out, err := s.dispatch(t, c, append(out, byte(fault.OK)))
	if t.Effects != nil && (s.outbox.last != last || s.archives()) {
		t.Effects.Due = append(t.Effects.Due, t.Slot)
	}
	if err == nil {
		return out, true
	}
	if e, ok := errors.AsType[*grid.Redirect](err); ok {
		return e.Append(append(out[:from], grid.StatusRedirect), &c.ID), false
	}
	return appendError(out[:from], err), fault.Of(err).Retry == 0
}

func (s *Slot) dispatch(t *grid.Turn, c *Command, out []byte) ([]byte, error) {
	s.touch(c.Kind)
	if t.FeatureLevel >= grid.StatusLevel &&
		(c.Kind == session.KindOpen || c.Kind == KindDue && s.NeedsUpgrade()) {
		s.touch(session.KindOpen)
		s.writable(session.KindOpen).(*session.Sessions).MoveStatuses(t)
	}
	if c.Kind>>8 == 0 {
		if t.FeatureLevel < newest && t.FeatureLevel < since[c.Kind] {
			return out, unknownKind(c.Kind)
		}
		return internalCommands.Run(s, lacks, t, c.Kind, c.Body, out)
	}
	if t.FeatureLevel < newest {
		if err := s.refuse(t.FeatureLevel, c.Kind); err != nil {
			return out, err
		}
	}
	f := s.writable(c.Kind)
	switch {
	case f == nil:
		return out, unknownKind(c.Kind)
	case s.outbox.full() && !c.Kind.Internal():
		return out, errOutboxFull
	}
	return f.Apply(t, c.Kind, c.Body, out)
}

// Query appends the reply to a query, one msgpack array, to out. On failure it returns out
// unchanged and a *fault.Error, or a *paged.Miss (see WithoutDisk). It may run concurrently with
// other reads, but not with Apply.
func (s *Slot) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	if plain := kind &^ noDisk; plain != kind && WithoutDisk(plain) == kind {
		if miss := s.feature(plain).(pagedState).Missing(plain, body); miss != nil {
			return out, miss
		}
		kind = plain
	}
	f := s.feature(kind)
	switch {
	case s.awaitsStatus(kind, body):
		return out, errStatusMoving
	case kind == presence.KindStampedList:
		return s.stamped(presence.KindList, body, out)
	case kind == presence.KindStatuses:
		return s.stamped(kind, body, out)
	case f == nil:
		return internalQueries.Run(s, lacks, nil, kind, body, out)
	}
	if f, ok := f.(grid.NamedState); ok {
		return f.QueryNamed(s.at(usersAt).(grid.Users), kind, body, out)
	}
	return f.Query(kind, body, out)
}

var internalQueries = grid.Handlers[*Slot]{
	kindAhead:   grid.Query((*Slot).ahead),
	kindHasUser: grid.Query((*Slot).hasUser),

	kindStepIDs:        grid.Query((*Slot).stepIDs),
	kindUnendedSteps:   grid.Query((*Slot).unendedSteps),
	call.KindSucceeded: grid.Query((*Slot).succeeded),
}

// lacks is the prefix of the error for an unknown kind.
const lacks = "this server does not know requests of kind"

func unknownKind(kind grid.Kind) error { return grid.NoCommand(lacks, kind) }

func appendError(out []byte, err error) []byte {
	e := fault.Of(err)
	return e.Append(append(out, byte(e.Code)))
}

// Stamp returns the slot's logical time in µs.
func (s *Slot) Stamp() int64 { return s.stamp }

// Due returns the logical time of the next scheduled work. It returns math.MaxInt64 if there is
// none. It does the same while the outbox is full, because scheduled work is paused then.
func (s *Slot) Due() int64 {
	if s.outbox.full() {
		return math.MaxInt64
	}
	return s.due()
}

// Clone returns a frozen copy in O(1). The copy supports only Encode and Digest, which one other
// goroutine may call while s keeps changing.
func (s *Slot) Clone() *Slot {
	s.versions.advance(s.stamp)
	return &Slot{stamp: s.stamp, states: s.states.clone(), versions: s.versions,
		outbox: s.outbox.clone(), requests: s.requests.clone(), lasting: s.lasting.clone(),
		steps: s.steps.clone()}
}

// Digest returns a hash of the slot's encoded state. Equal states have equal digests.
func (s *Slot) Digest() uint64 {
	h := xxhash.New()
	if err := s.EncodeForDigest(struct{ io.Writer }{h}); err != nil {
		panic(err) // a *segment.ReadError, since writing to a hash never fails
	}
	return h.Sum64()
}

// EncodeForDigest writes the bytes that Digest hashes to w. It lets a caller throttle the hashing
// of a large clone.
func (s *Slot) EncodeForDigest(w io.Writer) error {
	e := pack.NewEncoder(w)
	s.Encode(e)
	return e.Flush()
}
