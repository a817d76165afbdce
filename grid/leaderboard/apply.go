package leaderboard

import (
	"cmp"
	"errors"
	"math"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

var (
	errRange = fault.New(fault.OutOfRange, "the score or subscore is out of range: "+
		"keep both, and their sums on an incr or decr board, within ±(2^63-1)")
	errStripe  = fault.New(fault.InvalidArgument, "the owner belongs to another stripe")
	errNoOwner = fault.New(fault.InvalidArgument, "the body of the command or query names no owner")
)

// Apply executes one leaderboard command deterministically, and appends the reply to the out
// buffer. On failure it changes nothing, and returns the buffer unmodified with a *fault.Error or a
// *grid.Redirect. It does not retain body. The caller must have exclusive access to b.
func (b *Boards) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	reply, err := b.apply(t, kind, body, out)
	if err == nil {
		b.hashCursors = b.hashCursors || t.FeatureLevel >= 2
		return reply, nil
	}
	if redirect, ok := errors.AsType[*grid.Redirect](err); ok {
		return out, redirect
	}
	return out, fault.Of(err)
}

// commands lists the commands that apply does not dispatch itself.
var commands = grid.Handlers[*Boards]{
	KindCreate:        (*Boards).applyCreate,
	KindDelete:        grid.Command((*Boards).delete),
	KindKeep:          grid.Command((*Boards).setKeep),
	KindRanks:         grid.Command((*Boards).setRanks),
	KindEdit:          grid.Command((*Boards).editRules),
	kindRename:        grid.Action((*Boards).rename),
	kindAbandon:       grid.Action((*Boards).abandon),
	kindCorrect:       (*Boards).correct,
	kindStripe:        grid.Action((*Boards).addStripe),
	kindUnstripe:      grid.Action((*Boards).dropStripe),
	kindUnstriped:     grid.Action((*Boards).dropRoot),
	kindPlace:         grid.Action((*Boards).place),
	kindImportBoards:  grid.Action((*Boards).importBoards),
	kindImportRecords: grid.Action((*Boards).importRecords),
	KindRelease:       grid.Command((*Boards).releasePeriod),
	kindReceipt:       (*Boards).receiveReceipt,
	kindHold:          grid.Action((*Boards).holdStripe),
	kindReleaseStripe: grid.Action((*Boards).release),
	kindConfirmClose:  grid.Command((*Boards).confirmClose),
}

// apply calls the handlers of record writes directly, because they are hot and may be redirected.
func (b *Boards) apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	n := in.Array()
	if in.Err() != nil {
		return out, in.Err()
	}
	switch kind {
	case KindSubmit:
		return b.submit(t, &in, n, out)
	case KindWrite, KindAttempt, KindJoin, KindAddAttempts, KindSubmitRecord, KindSubmitAttempt:
		return b.writeRecord(t, kind, &in, n, out)
	case KindRemove, KindWithdraw:
		return b.remove(t, kind, &in, n, out)
	}
	// Pass a copy, so that the caller's Turn does not escape to the heap.
	return commands.Run(b, unknownCommand, new(*t), kind, body, out)
}

// applyCreate executes a CreateRequest, whose fields may be followed by a limit on boards.
func (b *Boards) applyCreate(t *grid.Turn, body, out []byte) ([]byte, error) {
	var r CreateRequest
	in := new(pack.NewCursor(body))
	n := in.Array()
	if _, err := r.decode(in, n); err != nil {
		return out, err
	}
	if r.Keep > KeepMax && t.FeatureLevel < keepLevel {
		return out, errKeep(keepForever)
	}
	if err := ofBoard.checkAtLevel(t, r.Board, r.Metadata); err != nil {
		return out, err
	}
	boardLimit := 0
	// Older replicas cannot read the unranked and tournament options. At feature level 1, leave
	// these options unread, so that such a request fails with the same error on every replica.
	if t.FeatureLevel >= 2 {
		if found, err := r.readOptions(in, n); err != nil {
			return out, err
		} else if found {
			n--
		}
	}
	if n > createFields {
		boardLimit = int(in.Uint())
	}
	if in.Err() != nil {
		return out, in.Err()
	}
	return b.create(&r, boardLimit, t, out)
}

// create creates a board. The boardLimit argument is normally 0. If the node already has its
// configured maximum number of boards, boardLimit is that maximum and new boards are rejected.
func (b *Boards) create(
	r *CreateRequest, boardLimit int, t *grid.Turn, out []byte,
) ([]byte, error) {
	set := r.settings()
	var err error
	if set.schedule, err = cron.ForLevel(set.schedule, t.FeatureLevel); err != nil {
		return out, err
	}
	if x, ok := b.byName.Get(r.Board); ok {
		if t.FeatureLevel >= keepLevel && set.schedule != "" {
			set.keep = x.keep // SetKeep may have changed it since a backend first sent this request
		}
		asGiven := r.settings()
		if t.FeatureLevel >= keepAllLevel {
			asGiven.keep = set.keep
		}
		switch {
		case x.leaving != 0:
			return out, notYet(beingDeleted, x.name)
		// Also compare the settings exactly as requested, because older boards store their schedule
		// without normalizing it.
		case !x.hasSettings(set) && !x.hasSettings(asGiven):
			return out, fault.New(fault.AlreadyExists,
				"board %q exists, with sort %v, operator %v or other settings that differ: "+
					"use those that board.info tells, or another name", x.name, x.sort, x.operator)
		}
		return appendCreateReply(out, CreateReply{false}), nil
	}
	switch {
	case boardLimit > 0:
		return out, grid.BoardsBound.Exceeded(fault.ResourceExhausted, boardLimit+1, boardLimit)
	case b.byName.Len()-b.stripes-b.shadows >= BoardsPerSlotMax:
		return out, fault.New(fault.ResourceExhausted,
			"the slot of board %q has %d boards, the most it may: delete some, or use another name",
			r.Board, BoardsPerSlotMax)
	case set.stripes > 0 && b.striped >= StripedPerSlotMax:
		return out, fault.New(fault.ResourceExhausted,
			"the slot of board %q has %d boards with stripes, the most it may: "+
				"make this one without, or use another name", r.Board, StripedPerSlotMax)
	}
	set.schedule, set.metadata = strings.Clone(set.schedule), strings.Clone(set.metadata)
	if set.rules != nil {
		set = set.asTournament(t.Stamp / second)
	}
	x := &board{gen: b.gen, name: strings.Clone(r.Board), settings: set}
	x.now = period{end: x.endAfter(t.Stamp), set: ranking.New(b.gen)}
	x.window = x.windowAt(t.Stamp)
	x.updateCatalog(t, true)
	if x.stripes > 0 {
		x.born = t.Stamp
		x.createStripes(t.Outbox)
	}
	b.add(x)
	t.Events().Add(boardCreated, x.inEvent())
	return appendCreateReply(out, CreateReply{true}), nil
}

func (b *Boards) delete(t *grid.Turn, r DeleteRequest) (DeleteReply, error) {
	x, found := b.get(r.Board)
	if err := checkNameAtLevel(t, r.Board); err != nil || !found {
		return DeleteReply{}, err
	}
	t.Events().Add(boardDeleted, x.inEvent())
	x.updateCatalog(t, false)
	records := b.drop(x)
	if x.stripes > 0 {
		b.add(x.dropStripes(b.gen, t.Outbox))
	}
	return DeleteReply{true, records}, nil
}

// target returns the board or stripe that a write modifies, after checking that the sender may
// write to it. It returns errRedirect if the owner's stripe is not the one that key names, or if
// that stripe does not exist.
func (b *Boards) target(key string, owner *grid.ID, by sender) (*board, error) {
	x, ok := b.get(key)
	if !ok {
		if _, stripe := parseStripe(key); stripe {
			return nil, errRedirect
		}
		return nil, noBoard(key)
	}
	switch {
	case *owner == (grid.ID{}):
		return nil, errNoOwner
	case (x.rules != nil) != by.tournament:
		return nil, x.errWrongBoardType()
	case x.authoritative && !by.server && !by.joins:
		return nil, fault.New(fault.PermissionDenied,
			"board %q is authoritative: only a server changes its records, with a server key",
			displayName(x.name))
	case x.holds(owner):
		return x, nil
	case x.stripes > 0:
		return nil, errRedirect
	}
	return nil, errStripe
}

// location identifies the record that a write creates or updates.
type location struct {
	board *board
	found bool            // the owner already has a record
	was   ranking.Record  // the existing record, if found
	place ranking.Ordinal // the record's id in the ranking set, if found
	ended bool            // the board is due for a reset, so this write starts a new period
	// shadow is the hidden board for shadow-banned players, if the owner's existing record is
	// stored there. Otherwise it is nil.
	shadow *board
	hidden bool // the record must be hidden, because its owner is shadow-banned
}

// old returns the owner's existing record, or nil.
func (s *location) old() *ranking.Record {
	if !s.found {
		return nil
	}
	return &s.was
}

// find locates the owner's record for a write. If there is none, it checks that the board has room
// for a new record.
func (b *Boards) find(
	t *grid.Turn, key string, owner *grid.ID, by *sender,
) (s location, err error) {
	if by.forNames(t, key) {
		return s, errRedirect
	}
	s.board, err = b.target(key, owner, *by)
	if err != nil {
		return s, err
	}
	if s.ended = s.board.ended(t.Stamp); !s.ended {
		s.place, s.was, s.found = s.board.now.locate(owner)
	}
	if b.shadows > 0 {
		s.findShadowed(b, t.Stamp, owner)
	}
	if s.needsNames(t, owner, by) {
		if grid.SlotOf(owner[:]) != t.Slot {
			return s, errRedirect
		}
		by.learn(t, *owner)
	}
	s.hidden = by.shadowed || by.server && !by.asked && s.shadow != nil
	if !s.ended && !s.found && s.board.now.set.Len() >= BoardRecordsMax {
		return s, fault.New(fault.ResourceExhausted,
			"board %q has %d records, the most it may: spread owners over several boards",
			displayName(s.board.name), BoardRecordsMax)
	}
	return s, nil
}

// begin returns the board to write to, after resetting it if a reset is due. If the owner is
// shadow-banned, it returns the hidden board that holds such players' records.
func (b *Boards) begin(t *grid.Turn, s *location) *board {
	x := s.board
	if s.ended {
		x = b.reset(t, x)
	}
	if s.touchesShadow() {
		return b.beginShadowed(s, x, t.Stamp)
	}
	return x
}

func (b *Boards) submit(t *grid.Turn, in *pack.Cursor, n int, out []byte) ([]byte, error) {
	var r SubmitRequest
	if _, err := r.decode(in, n); err != nil {
		return out, err
	}
	if err := ofRecord.checkAtLevel(t, r.Board, r.Metadata); err != nil {
		return out, err
	}
	by, err := decodeSender(in, n, submitFields)
	// Behave like replicas at feature level 1, which store no usernames and allow only 256 bytes of
	// metadata.
	if t.FeatureLevel < 2 {
		by.Names, by.shadowed = grid.Names{}, false
		err = cmp.Or(checkText("record's metadata", r.Metadata, 256), err)
	}
	if err == nil && by.Username != "" {
		err = by.Names.Check()
	}
	if err != nil {
		return out, err
	}
	at, err := b.find(t, r.Board, &r.Owner, &by)
	if err == errRedirect {
		moved := r // pass a copy, so that r does not escape to the heap
		err = b.redirect(t, &moved, &moved.Owner, by)
	}
	if err != nil {
		return out, err
	}
	x, old := at.board, at.old()
	score, sub, err := x.operator.result(old, x.sort.key(r.Score), x.sort.key(r.Subscore))
	if err != nil {
		return out, err
	}
	x = b.begin(t, &at)
	changed := old == nil || score != old.Score || sub != old.Sub
	if r.Metadata != "" && (changed || x.counts(&r, score, sub)) {
		x = b.writable(x)
		b.extraBytes += x.now.setMetadata(&r.Owner, r.Metadata)
	}
	switch {
	case old == nil:
		x = b.writable(x)
		at.place = x.now.set.Insert(&ranking.Record{
			Owner: r.Owner, Score: score, Sub: sub, Stamp: t.Stamp,
		})
		b.records++
	case changed:
		x = b.writable(x)
		x.now.move(t, at.place, score, sub)
	}
	if by.Username != "" && !x.now.isNamed(at.place, by.Names) {
		b.extraBytes += b.writable(x).now.setNames(at.place, by.Names)
	}
	x.emitScore(t, &r.Owner, score, sub, changed)
	out = pack.AppendInt(pack.AppendArray(out, 3), x.sort.key(score))
	out = pack.AppendInt(out, x.sort.key(sub))
	return pack.AppendBool(out, changed), nil
}

// counts reports whether a submit that left the score unchanged should still update the record's
// metadata. It returns false only if the operator is Best and the submitted score is worse.
func (x *board) counts(r *SubmitRequest, score, sub int64) bool {
	return x.operator != Best || score == x.sort.key(r.Score) && sub == x.sort.key(r.Subscore)
}

// result returns a record's new score and subscore after applying the operator to a submit. The old
// record is nil on an owner's first submit. On descending boards, all scores passed and returned
// are negated, so that lower is always better. Adding and subtracting work the same on negated
// scores.
func (o Operator) result(old *ranking.Record, score, sub int64) (int64, int64, error) {
	var from ranking.Record
	if old != nil {
		from = *old
	}
	switch o {
	case Best:
		if old != nil && (from.Score < score || from.Score == score && from.Sub < sub) {
			return from.Score, from.Sub, nil
		}
		return score, sub, nil
	case Incr:
		return addPair(from.Score, from.Sub, score, sub)
	case Decr:
		return addPair(from.Score, from.Sub, -score, -sub)
	}
	return score, sub, nil
}

func addPair(score, sub, byScore, bySub int64) (int64, int64, error) {
	score, okScore := add(score, byScore)
	sub, okSub := add(sub, bySub)
	if !okScore || !okSub {
		return 0, 0, errRange
	}
	return score, sub, nil
}

// add returns a+b, and false if the sum overflows or is math.MinInt64, which cannot be negated.
func add(a, b int64) (int64, bool) {
	sum := a + b
	return sum, (sum > a) == (b > 0) && sum != math.MinInt64
}

func (b *Boards) remove(
	t *grid.Turn, kind grid.Kind, in *pack.Cursor, n int, out []byte,
) ([]byte, error) {
	var r RemoveRequest
	if _, err := r.decode(in, n); err != nil {
		return out, err
	}
	if err := checkNameAtLevel(t, r.Board); err != nil {
		return out, err
	}
	by, err := decodeSender(in, n, r.Fields())
	if err != nil {
		return out, err
	}
	by.tournament = kind == KindWithdraw
	x, err := b.target(r.Board, &r.Owner, by)
	if err == errRedirect {
		moved := r
		err = b.redirect(t, &moved, &moved.Owner, by)
	}
	if err != nil {
		return out, err
	}
	// Perform an overdue reset first. Otherwise this command could report that there is no record
	// while later reads still show the record from the old period.
	if x.ended(t.Stamp) {
		x = b.reset(t, x)
	}
	o, found := x.now.set.Find(&r.Owner)
	if s := b.shadow(x); !found && s != nil && !s.ended(t.Stamp) {
		x = s
		o, found = x.now.set.Find(&r.Owner)
	}
	if found && !by.server && x.countsAttempts(o) {
		return out, ErrAttemptsUsed
	}
	if found {
		x = b.writable(x)
		b.extraBytes -= x.now.remove(o)
		b.records--
		x.countEntrant(-1)
		t.Events().Add(boardRemoved, x.inEvent(), event.ID(r.Owner))
		b.dropEmptyShadow(x)
	}
	return appendRemoveReply(out, RemoveReply{found}), nil
}
