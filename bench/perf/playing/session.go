package playing

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid/fault"
)

const (
	boardPage = 10
	chatText  = `{"text":"good game, one more?"}`
)

var (
	errDismissed  = errors.New("the player was dismissed")
	errSocketLost = errors.New("the socket was lost")
)

// game is a player's program, which performs the steps of a session on one protocol. It records its
// requests with session.act, and passes match data to the session's inbox.
type game interface {
	// arrive logs in, and reads the save, the friends and the leaderboard.
	arrive(ctx context.Context) error
	// join finds and joins a match. It returns the ID, or "" if the lobby has filled or ended.
	join(ctx context.Context, own *seat) (string, error)
	sendInput(ctx context.Context, due moment) error
	// celebrate collects the reward, and chats in a room.
	celebrate(ctx context.Context, room string) error
	leave(ctx context.Context) error
	close()
}

// session is a player's time from a login until the chat after one match.
type session struct {
	*crowd
	*member
	game  game
	inbox *inbox
	due   moment // of the next action
}

// runSessions plays until the member is dismissed. After an error, the player starts again.
func (c *crowd) runSessions(ctx context.Context, m *member, due moment) {
	for c.sleepUntil(m.stay, due) {
		s := &session{crowd: c, member: m, inbox: newInbox(c.samples, m), due: due}
		s.game = c.newGame(s)
		err := runner.Steps(ctx, s.game.arrive, s.play)
		s.game.close()
		if err != nil && !errors.Is(err, errDismissed) {
			c.samples.AddError(err)
		}
		due = c.samples.Now() + rand.N(2*c.pause)
	}
}

// act performs and records an action when it is due. The next action is due when this one ends.
func (s *session) act(ctx context.Context, k kind, request func(context.Context) error) error {
	due := s.due
	if !s.sleepUntil(s.stay, due) {
		return errDismissed
	}
	s.samples.Begin(k, due)
	err := s.retryRefusals(ctx, request)
	s.samples.End(k, due, err)
	s.due = s.samples.Now()
	if err != nil {
		return fmt.Errorf("%s: %w", k, err)
	}
	return nil
}

func (s *session) retryRefusals(ctx context.Context, request func(context.Context) error) error {
	for {
		s.samples.Begin(accepted, s.due)
		limited, cancel := context.WithTimeout(ctx, population.RequestTimeout)
		err := request(limited)
		cancel()
		delay := retryAfter(err)
		if delay == 0 {
			s.samples.End(accepted, s.due, err)
			return err
		}
		s.samples.Update(s.due, func(t *population.Tally) {
			t.Of(accepted).Due--
			t.Refusals++
		})
		s.due = s.samples.Now() + delay + rand.N(delay)/2
		if !s.sleepUntil(s.stay, s.due) {
			return errDismissed
		}
	}
}

// retryAfter returns the delay that the server asked for when it refused a request without effect,
// on either protocol. It returns zero for any other error.
func retryAfter(err error) time.Duration {
	if refusal, ok := errors.AsType[*fault.Error](err); ok && !refusal.Unknown {
		return refusal.Retry
	}
	return player.RetryAfter(err)
}

// play finds a match, plays it, collects the reward and chats.
func (s *session) play(ctx context.Context) error {
	began := s.due
	own := &seat{member: s.member}
	m, err := s.findMatch(ctx, own)
	if err != nil {
		return err
	}
	s.samples.End(waiting, began, nil)
	err = s.sendInputs(ctx, m, own)
	if err != nil {
		return err
	}
	s.due = m.end() + sendEvery + rand.N(s.pause)
	err = s.game.celebrate(ctx, fmt.Sprintf("%.36s", m.id))
	s.awaitInputs(ctx, m)
	if err != nil {
		return err
	}
	s.due = s.samples.Now() + s.pause // the player reads the chat
	return s.game.leave(ctx)
}

// findMatch joins matches until one of them starts.
func (s *session) findMatch(ctx context.Context, own *seat) (*match, error) {
	for {
		id, err := s.game.join(ctx, own)
		if err != nil {
			return nil, err
		}
		if id == "" {
			s.due += rand.N(s.pause)
			continue
		}
		m := s.enter(id, own)
		if s.awaitStart(m, own) {
			return m, nil
		}
		s.due = s.samples.Now()
		err = s.game.leave(ctx)
		if err != nil {
			return nil, err
		}
	}
}

// finish performs the action that calls the script that saves, pays and scores.
func (s *session) finish(ctx context.Context, callScript func(context.Context) error) error {
	return s.act(ctx, "finish", func(ctx context.Context) error {
		err := callScript(ctx)
		switch {
		case err == nil:
			s.finished++
		case retryAfter(err) > 0:
			s.refused++
		default:
			s.unknown++
		}
		return err
	})
}

// checkSave validates the number of matches in a save that the player has loaded.
func (s *session) checkSave(matches int) error {
	if matches < s.finished {
		return errors.New("the save is missing or out of date")
	}
	return nil
}

func checkEntries(got, want int) error {
	if got != want {
		return fmt.Errorf("got %d entries, want %d", got, want)
	}
	return nil
}
