package authoritative

import (
	"cmp"
	"context"
	"errors"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative/roster"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// A spectator is a hidden presence on the match's stream. It gets the parts and the messages that
// are for everyone. The handler never learns of it.

// spectatorsLevel is the feature level that introduced spectators.
const spectatorsLevel = 8

// WatchRequest joins a match as a spectator.
//
//codec:generate request read=readWatch required=1
type WatchRequest struct {
	ID grid.ID `codec:"id" sdk:"required"`
	// the match's code, if it has one
	Code string
	// the client reads shared state in the binary format, and reports its progress
	Paced bool
}

// FindRequest looks up the match that has a code. It reserves no seat.
//
//codec:generate request read=readFind
type FindRequest struct {
	Module string `sdk:"required"`                  // name of the handler
	Code   string `sdk:"required" input:"nonempty"` // the match's code
}

func (r *FindRequest) validate() error {
	return cmp.Or(checkSize("a module's name", len(r.Module), ModuleBytesMax),
		lobby.CheckModule(r.Module))
}

var (
	errNoSpectators = fault.Define(fault.PermissionDenied, "match.no_spectators",
		"the match has no room for this spectator, or its definition admits none")
	errPlays = fault.Define(fault.FailedPrecondition, "match.has_seat",
		"the player has a seat in this match: join it, or leave it before watching")
)

func (g gateway) find(
	ctx context.Context, c *grid.Caller, r *FindRequest,
) (found PlayReply, _ error) {
	err := lobby.Guess(&g.Services, c, func() error {
		key, err := g.keyOfCode(ctx, r.Module, r.Code)
		if err == nil {
			found.Code = lobby.Code(key)
			found.ID, err = lobby.Find(ctx, g.Calls, key)
		}
		return err
	})
	return found, err
}

func (g gateway) watch(
	ctx context.Context, c *grid.Caller, r *WatchRequest,
) (reply JoinReply, _ error) {
	if g.Matches == nil {
		return reply, errNotFound
	}
	code, err := lobby.NormalCode(r.Code)
	if err := cmp.Or(g.RequireLevel(spectatorsLevel, Watch.Name), err); err != nil {
		return reply, err
	}
	who := Applicant{Player: playerOf(c), paced: r.Paced}
	message := who.append(newMessage(askWatch, r.ID, applicantFields+2))
	message = pack.AppendString(pack.AppendBool(message, r.Paced), code)
	enter := func() error {
		return g.enter(ctx, c, r.ID, roster.Spectator, func(grid.ID) error {
			answer, err := g.askUntilLeft(ctx, r.ID, message)
			if err == nil {
				reply, err = decodeJoinReply(new(pack.NewCursor(answer)))
			}
			return err
		})
	}
	if code == "" {
		err = enter()
	} else {
		err = lobby.Guess(&g.Services, c, enter)
	}
	return reply, err
}

// askUntilLeft repeats a request a few times, because a match learns only a moment later that its
// player has left.
func (g gateway) askUntilLeft(ctx context.Context, id grid.ID, message []byte) ([]byte, error) {
	for try := 0; ; try++ {
		answer, err := g.Matches.Ask(ctx, id, message)
		isEarly := errors.Is(err, errPlays) || errors.Is(err, errNoSpectators)
		if !isEarly || try == leaveRetries || !g.pause(ctx, retryDelay<<try) {
			return answer, err
		}
	}
}

// watch admits a spectator. Anyone can list a match's id, so one with a code requires that.
func (j *joins) watch(who *Applicant, code string) ([]byte, error) {
	l := j.l
	l.attendance.expire(l.clock.now())
	own, _ := lobby.NormalCode(lobby.Code(l.record.lobby))
	m := l.roster.Member(who.Session)
	isAdmitted := m != nil && m.Role == roster.Spectator && m.State != roster.Outside
	switch {
	case own != "" && code != own:
		return nil, lobby.ErrUnknownCode
	case m != nil && m.Kicked:
		return nil, errElsewhere // the kick is still in progress; the gateway retries
	case l.roster.KeepsSeat(who.User), m != nil && m.IsSeated():
		return nil, errPlays
	case !isAdmitted && !j.hasRoomToWatch(who.User):
		return nil, errNoSpectators
	}
	l.roster.Expect(who.member(roster.Spectator, roster.Accepted), l.clock.running)
	j.stopWaitingFor(who.Session)
	l.sharing.syncViewer(who.Session)
	reply := j.reply(who)
	reply.Code = lobby.Code(l.record.lobby) // no secret to a spectator, who has just given it
	return appendJoinReply(nil, reply), nil
}

func (j *joins) hasRoomToWatch(user grid.ID) bool {
	r := j.l.roster
	if r.Spectators() >= j.l.rules.MaxSpectators {
		return false
	}
	own := r.Members(func(m *roster.Member) bool {
		return m.User == user && m.Role == roster.Spectator && m.State != roster.Outside
	})
	return len(own) < SpectatorsPerUserMax
}

// welcomeSpectator starts the frames of a spectator who has appeared on the stream. No checkpoint
// has the spectators, so a new host admits them again.
func (j *joins) welcomeSpectator(m *roster.Member) {
	l := j.l
	if m.State == roster.Outside && !j.hasRoomToWatch(m.User) {
		l.attendance.kick(m.Session, session.Ending{})
		return
	}
	if m.State == roster.Outside {
		known := *m
		known.State = roster.Accepted
		known.Paced = true // as all of Throng's SDKs are; another client asks for its format
		l.roster.Expect(known, l.clock.running)
	}
	l.roster.Join(m.Session)
	l.inbox.setSpectator(m.Session, true)
	l.sharing.syncViewer(m.Session)
}
