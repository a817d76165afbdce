package client

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// Result returns the text that the handler of an authoritative match has set for its end. It is
// available once Next has returned an error, whose Reason says why the match has ended.
func (m *Match) Result() string {
	m.client.mu.Lock()
	defer m.client.mu.Unlock()
	return m.result
}

// MatchEnding returns why the player was removed from a match in the last ten minutes, and the
// match's result. It is for a restarted program, which has no Match.
func (c *Client) MatchEnding(ctx context.Context, id grid.ID) (session.Refused, error) {
	return do(ctx, c, &session.GetEnding, &session.EndingRequest{Key: string(match.Key(id))})
}

func (s *Stream) isMatch() bool { return grid.StreamKind(s.key[0]) == grid.StreamMatch }

// onRefused ends a stream from which the session was removed. The caller holds mu.
func (s *Stream) onRefused(r session.Refused) {
	end := func() {
		s.result = r.Result
		s.client.removeStreamLocked(s,
			&fault.Error{Code: r.Code, Message: r.Message, Reason: r.Reason})
	}
	if r.Reason == "" { // the gateway may have missed the push that had one
		s.endOr(end)
	} else {
		end()
	}
}

// endOr asks whether the session was removed from a match or party. If so, it ends the stream with
// the cause, and otherwise calls the function. Both the caller and the function hold mu.
func (s *Stream) endOr(otherwise func()) {
	if !s.on || !s.party && !s.isMatch() {
		otherwise()
		return
	}
	k := s.client.request(&session.GetEnding.Op, &session.EndingRequest{Key: s.key, Session: s.in})
	k.hook = func(err error) {
		switch r, _ := session.DecodeRefused(new(pack.NewCursor(k.reply))); {
		case s.err != nil || s.client.mu.err != nil:
		case Retryable(err): // the call has already been retried for Options.Patience
			time.AfterFunc(enterEvery, func() {
				s.client.mu.Lock()
				defer s.client.mu.Unlock()
				s.endOr(otherwise)
			})
		case err != nil || r.Reason == "":
			otherwise()
		case s.party:
			s.client.removeStreamLocked(s,
				&fault.Error{Code: fault.Cancelled, Message: r.Message, Reason: r.Reason})
		default:
			s.onRefused(r)
		}
		s.client.wake()
	}
	s.client.enqueue(k)
	s.client.wake()
}

// explainRefusal adds the reason to the error of a join, if the player's match has ended.
func (s *Stream) explainRefusal(ctx context.Context, err error) error {
	if s.isMatch() && fault.CodeOf(err) == fault.NotFound {
		if r, failed := s.client.MatchEnding(ctx, grid.ID([]byte(s.key[1:]))); failed == nil {
			return withReason(err, r.Reason)
		}
	}
	return err
}

// expired marks the error of an automatic rejoin in a new session. The caller holds mu.
func (s *Stream) expired(err error) error {
	if s.on && s.in != s.client.mu.session && fault.Of(err).Reason == "" {
		return withReason(err, session.Expired.Err().Reason)
	}
	return err
}

func withReason(err error, reason string) *fault.Error {
	e := *fault.Of(err)
	e.Reason = reason
	return &e
}
