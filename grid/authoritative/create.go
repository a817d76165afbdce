package authoritative

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// errStartLost means that a new match was never stored, or has already ended. Only the caller
// can decide whether to use the id again, so the code is one that Ask does not retry.
var errStartLost = &fault.Error{Code: fault.Aborted, Unknown: true,
	Message: "the match's node lost contact with the cluster while it created the match"}

// newMatch is a request to a host to start a match.
type newMatch struct {
	*CreateRequest
	lobby string         // the key of its lobby, if Play creates it
	start grid.RequestID // for kindStart, if a step creates it
}

func isCreation(what byte) bool {
	return what == askCreate || what == askCreateIn || what == askCreateOnce
}

// startFields is the number of fields of the request id in askCreateOnce.
const startFields = 3

// readCreation reads the n fields of a message for which isCreation is true.
func readCreation(what byte, in *pack.Cursor, n int) (q newMatch, err error) {
	switch what {
	case askCreate:
		q.CreateRequest, err = readCreate(in, n)
	case askCreateIn:
		q.CreateRequest, err = readCreate(in, n-1)
		q.lobby = string(in.String())
	case askCreateOnce:
		q.CreateRequest, err = readCreate(in, n-startFields)
		copy(q.start.Client[:], in.Bytes())
		q.start.Seq = in.Uint()
		q.start.Low = in.Uint()
		q.start.Life = grid.OfStep
	}
	return q, cmp.Or(err, in.Err())
}

// createOnce creates a match for a step. Every attempt uses the same id, and the match's slot
// remembers that the match has started, even after it has ended.
func (g gateway) createOnce(
	ctx context.Context, r *CreateRequest, request grid.RequestID,
) (CreateReply, error) {
	id := g.Matches.Place(ctx, r.Module)
	first, err := call.Remember(ctx, g.Calls, request.Part(0), id[:])
	if err != nil {
		return CreateReply{}, err
	}
	copy(id[:], first)
	start := request.Part(1)
	message := r.Append(newMessage(askCreateOnce, id, r.Fields()+startFields))
	message = pack.AppendBytes(message, start.Client[:])
	message = pack.AppendUint(pack.AppendUint(message, start.Seq), start.Low)
	for {
		hasStarted, err := call.Succeeded(ctx, g.Calls, grid.SlotOf(match.Key(id)), start)
		if hasStarted || err != nil {
			return CreateReply{id}, err
		}
		_, err = g.Matches.Ask(ctx, id, message)
		if !errors.Is(err, errStartLost) || ctx.Err() != nil {
			return CreateReply{id}, err
		}
	}
}

// playOnce serves Play. A step gets its first reply again, because the seats by which Play
// recognises a retry last only for seconds.
func (g gateway) playOnce(ctx context.Context, c *grid.Caller, r *PlayRequest) (PlayReply, error) {
	request := grid.StepRequest(ctx).Part(1)
	if request.Seq == 0 {
		return g.play(ctx, c, r)
	}
	first, err := call.Recall(ctx, g.Calls, request)
	if err == nil && first == nil {
		var reply PlayReply
		reply, err = g.play(ctx, c, r)
		if err == nil {
			first, err = call.Remember(ctx, g.Calls, request, appendPlayReply(nil, reply))
		}
	}
	if err != nil {
		return PlayReply{}, err
	}
	in := pack.NewCursor(first)
	return decodePlayReply(&in)
}

// createWithCodeOnce is createWithNewCode for a step. Every attempt uses the same code, and so
// finds the match of an earlier attempt.
func (s *seeker) createWithCodeOnce(ctx context.Context, request grid.RequestID) (grid.ID, error) {
	for range lobby.CodeTries {
		code := lobby.NewCode(s.Calls.Random)
		_, err := lobby.Find(ctx, s.Calls, lobby.CodeKey(s.create.Module, code))
		if err == nil {
			continue
		}
		if fault.CodeOf(err) != fault.NotFound {
			return grid.ID{}, err
		}
		first, err := call.Remember(ctx, s.Calls, request.Part(0), []byte(code))
		if err != nil {
			return grid.ID{}, err
		}
		s.request.Lobby = lobby.CodeKey(s.create.Module, string(first))
		s.creates = createIfNeeded
		return s.find(ctx)
	}
	return grid.ID{}, lobby.ErrCodeTaken
}

// create initializes the handler of a new match, and stores the match's record in its slot.
func (l *loop) create(q newMatch) error {
	if err := l.code.open(); err != nil {
		return err
	}
	l.deadline.pin()
	leave := l.steps.refusePayments(errPaysInState)
	s, err := l.handler.Init([]byte(q.Params))
	leave()
	if err != nil {
		return err
	}
	l.record.Rate = s.Rate
	l.record.Label = s.Label
	l.keeper.interval = s.Checkpoint
	if l.rules.Durable {
		// Any interval makes it survive a restart.
		l.keeper.interval = cmp.Or(l.keeper.interval, time.Second)
	}
	if err := l.checkNotCreatedEarlier(); err != nil {
		return err
	}
	l.keeper.sent = l.record.Entry
	l.deadline.created = l.host.Clock.Micros()
	l.keeper.last = l.deadline.created
	l.clock.skipTo(l.deadline.created)
	l.offer.mustReport = true
	c := change{record: l.record, seats: l.offer.nextReport()}
	if l.keeper.interval > 0 {
		c.checkpoint, err = l.save()
		if err != nil {
			return err
		}
	}
	if len(c.checkpoint) > checkpointBytesMax { // the first update stores it
		c.checkpoint = nil
		l.keeper.hurry()
		l.keeper.unsaved = true
	}
	return l.storeFirst(&c, q.start)
}

// storeFirst stores the record of a new match.
//
// Its request id makes the slot refuse any other attempt to create the match, also after the match
// has ended (I13). If the record may be another attempt's, or may have moved on since, storeFirst
// asks whether this loop owns it.
func (l *loop) storeFirst(c *change, request grid.RequestID) error {
	isOfStep := request.Seq != 0
	if !isOfStep {
		request = l.newStartRequest()
	}
	_, err := l.host.repeatAs(request, c.ID, kindStart, c.append(nil))
	isAnothers := errors.Is(err, grid.ErrReused)
	isUnknown := err != nil && fault.Of(err).Unknown
	mayBeAnothers := err == nil && isOfStep // all attempts of a step have the same mark
	if !isAnothers && !isUnknown && !mayBeAnothers {
		return err
	}
	// A claim at the record's own epoch changes nothing, and succeeds only for its node.
	stored, err := call.Reply[claimReply](l.host.command(kindClaim, &change{record: l.record}))
	switch {
	case fault.CodeOf(err) == fault.FailedPrecondition: // another leader has the record
		return errElsewhere
	case fault.CodeOf(err) == fault.NotFound:
		return errStartLost
	case err != nil:
		return err
	case isAnothers || !bytes.Equal(stored.checkpoint, c.checkpoint):
		return errElsewhere // an earlier loop of this node has run the match, so it must resume
	}
	return nil
}

// startRequestLevel is the feature level from which every kindStart has a request id.
const startRequestLevel = 8

// newStartRequest returns the request id that all attempts to create the match share. Its mark
// tells them apart, so the first one needs no further command to learn that it was the first.
func (l *loop) newStartRequest() grid.RequestID {
	if !l.host.slots().AtLevel(startRequestLevel) {
		return grid.RequestID{}
	}
	attempt := fmt.Append(nil, l.record.host, " ", l.host.starts.Add(1))
	return grid.RequestID{Client: l.record.ID, Seq: 1, Low: 1, Mark: grid.MarkOf(attempt)}
}
