package playing

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

// Nakama's socket error codes for a join that came too late.
const (
	matchNotFound = 4
	joinRejected  = 5
)

const boardPage = 10

var errDismissed = errors.New("the player was dismissed")

// session is a player's time from a login until the chat after one match.
type session struct {
	*crowd
	*member
	device *player.Device
	inbox  *inbox
	due    moment // of the next action
}

// runSessions plays until the member is dismissed. After an error, the player starts again.
func (c *crowd) runSessions(ctx context.Context, m *member, due moment) {
	for c.sleepUntil(m.stay, due) {
		s := &session{crowd: c, member: m, device: c.newDevice(), due: due}
		err := runner.Steps(ctx, s.logIn, s.connect, s.loadSave, s.readFriends, s.readBoard, s.play)
		s.device.Close()
		if err != nil && !errors.Is(err, errDismissed) {
			c.samples.addError(err)
		}
		due = c.samples.now() + rand.N(2*c.pause)
	}
}

// act performs and records an action when it is due. The next action is due when this one ends.
func (s *session) act(ctx context.Context, k kind, request func(context.Context) error) error {
	due := s.due
	if !s.sleepUntil(s.stay, due) {
		return errDismissed
	}
	s.samples.begin(k, due)
	err := s.retryRefusals(ctx, request)
	s.samples.end(k, due, err)
	s.due = s.samples.now()
	if err != nil {
		return fmt.Errorf("%s: %w", k, err)
	}
	return nil
}

func (s *session) retryRefusals(ctx context.Context, request func(context.Context) error) error {
	for {
		s.samples.begin(accepted, s.due)
		limited, cancel := context.WithTimeout(ctx, requestTimeout)
		err := request(limited)
		cancel()
		delay := player.RetryAfter(err)
		if delay == 0 {
			s.samples.end(accepted, s.due, err)
			return err
		}
		s.samples.update(s.due, func(t *tally) {
			t.of(accepted).due--
			t.refusals++
		})
		s.due = s.samples.now() + delay + rand.N(delay)/2
		if !s.sleepUntil(s.stay, s.due) {
			return errDismissed
		}
	}
}

// send performs an action that is one socket message.
func (s *session) send(ctx context.Context, k kind, name, fields string) error {
	return s.act(ctx, k, func(ctx context.Context) error {
		_, err := s.device.Send(ctx, name, fields)
		return err
	})
}

// list performs an action that reads a list, whose entries each have the given field.
func (s *session) list(ctx context.Context, k kind, route, field string, want int) error {
	return s.act(ctx, k, func(ctx context.Context) error {
		reply, err := s.device.Call(ctx, route, "")
		got := bytes.Count(reply, []byte(field))
		if err == nil && got != want {
			return fmt.Errorf("got %d entries, want %d", got, want)
		}
		return err
	})
}

func (s *session) logIn(ctx context.Context) error {
	return s.act(ctx, "login", func(ctx context.Context) error {
		return s.device.Login(ctx, player.APIKey, s.customID(), false)
	})
}

func (s *session) connect(ctx context.Context) error {
	return s.act(ctx, "socket", func(ctx context.Context) error {
		s.inbox = newInbox(&s.samples, s.member)
		err := s.device.Connect(ctx, s.inbox)
		if err != nil {
			s.device.Close()
		}
		return err
	})
}

func (s *session) loadSave(ctx context.Context) error {
	return s.act(ctx, "load save", func(ctx context.Context) error {
		matches, err := s.matchesSaved(ctx, s.device)
		if err == nil && matches < s.finished {
			return errors.New("the save is missing or out of date")
		}
		return err
	})
}

func (s *session) readFriends(ctx context.Context) error {
	return s.list(ctx, "friends", "GET /v2/friend?limit=100", `"state":0`, s.Friends)
}

func (s *session) readBoard(ctx context.Context) error {
	route := fmt.Sprintf("GET /v2/leaderboard/arena?limit=%d&owner_ids=%s", boardPage, s.id)
	return s.list(ctx, "board", route, `"owner_id"`, boardPage+1)
}

// play finds a match, plays it, collects the reward and chats.
func (s *session) play(ctx context.Context) error {
	began := s.due
	own := &seat{member: s.member}
	m, err := s.findMatch(ctx, own)
	if err != nil {
		return err
	}
	s.samples.end(waiting, began, nil)
	err = s.sendInputs(ctx, m, own)
	if err != nil {
		return err
	}
	s.due = m.end() + sendEvery + rand.N(s.pause)
	err = s.act(ctx, "finish", s.finish)
	if err == nil {
		err = s.chat(ctx, fmt.Sprintf("%.36s", m.id))
	}
	s.awaitInputs(ctx, m)
	if err != nil {
		return err
	}
	s.due = s.samples.now() + s.pause // the player reads the chat
	return s.leave(ctx, m)
}

// findMatch joins matches until one of them starts.
func (s *session) findMatch(ctx context.Context, own *seat) (*match, error) {
	find := s.search
	if s.mode == relayed {
		find = s.queue
	}
	for {
		fields, err := find(ctx)
		if err != nil {
			return nil, err
		}
		id, err := s.join(ctx, fields)
		if err != nil {
			return nil, err
		}
		if id == "" {
			s.due += rand.N(s.pause)
			continue
		}
		// Both servers would close the idle connection before the match ends.
		s.device.CloseHTTP()
		m := s.enter(id, own)
		if s.awaitStart(m, own) {
			return m, nil
		}
		s.due = s.samples.now()
		err = s.leave(ctx, m)
		if err != nil {
			return nil, err
		}
	}
}

// search finds or creates an authoritative match, and returns the fields of the join message.
func (s *session) search(ctx context.Context) (fields string, err error) {
	err = s.act(ctx, "search", func(ctx context.Context) error {
		payload := fmt.Sprintf(`{"pick":%d}`, rand.N(1<<16))
		found, err := process.Decode[struct{ ID string }](call(ctx, s.device, "find", payload))
		fields = `{"match_id":"` + found.ID + `"}`
		return err
	})
	return fields, err
}

// queue waits for the matchmaker, and returns the fields of the join message.
func (s *session) queue(ctx context.Context) (fields string, err error) {
	err = s.send(ctx, "ticket", "matchmaker_add", fmt.Sprintf(`{"min_count":%d,"max_count":%[1]d,`+
		`"query":"+properties.mode:arena","string_properties":{"mode":"arena"}}`, matchSize))
	if err != nil {
		return "", err
	}
	type push struct {
		Matched struct{ Token string } `json:"matchmaker_matched"`
	}
	select {
	case message := <-s.inbox.matched:
		s.due = s.samples.now()
		result, err := process.Decode[push](message, nil)
		return `{"token":"` + result.Matched.Token + `"}`, err
	case <-s.inbox.lost:
		return "", errSocketLost
	case <-s.stay.Done():
		return "", errDismissed
	}
}

// join returns the ID of the joined match, or "" if a lobby has filled or ended since the search.
func (s *session) join(ctx context.Context, fields string) (id string, err error) {
	type reply struct {
		Match struct {
			ID string `json:"match_id"`
		}
	}
	err = s.act(ctx, "match join", func(ctx context.Context) error {
		joined, err := process.Decode[reply](s.device.Send(ctx, "match_join", fields))
		failure, _ := errors.AsType[player.SocketError](err)
		tooLate := failure.Code == matchNotFound || failure.Code == joinRejected
		if tooLate && s.mode == authoritative && player.RetryAfter(err) == 0 {
			s.samples.update(s.due, func(t *tally) { t.seatsTaken++ })
			return nil
		}
		id = joined.Match.ID
		return err
	})
	return id, err
}

func (s *session) leave(ctx context.Context, m *match) error {
	return s.send(ctx, "match leave", "match_leave", `{"match_id":"`+m.id+`"}`)
}

// finish calls the script that saves, pays and scores.
func (s *session) finish(ctx context.Context) error {
	_, err := call(ctx, s.device, "finish", "{}")
	switch {
	case err == nil:
		s.finished++
	case player.RetryAfter(err) > 0:
		s.refused++
	default:
		s.unknown++
	}
	return err
}

func (s *session) chat(ctx context.Context, room string) error {
	err := s.send(ctx, "chat join", "channel_join",
		`{"target":"`+room+`","type":1,"persistence":true}`)
	if err != nil {
		return err
	}
	s.due += s.pause // the player types
	return s.send(ctx, "chat", "channel_message_send",
		`{"channel_id":"2...`+room+`","content":"{\"text\":\"good game, one more?\"}"}`)
}
