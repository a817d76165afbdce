package playing

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

// Nakama's socket error codes for a join that came too late.
const (
	matchNotFound = 4
	joinRejected  = 5
)

// inputSuffix follows the data in the message of an input.
const inputSuffix = `"}}`

// nakamaGame plays with HTTP and a JSON socket, like a game on Nakama's SDKs.
type nakamaGame struct {
	*session
	device  *population.Session
	socket  *socket
	matchID string
	frame   []byte // the message of an input, in which only the data changes
}

func newNakamaGame(s *session) game { return &nakamaGame{session: s, device: s.newDevice()} }

func (g *nakamaGame) close() { g.device.Close() }

// list performs an action that reads a list, whose entries each have the given field.
func (g *nakamaGame) list(ctx context.Context, k kind, route, field string, want int) error {
	return g.act(ctx, k, func(ctx context.Context) error {
		reply, err := g.device.Call(ctx, route, "")
		if err != nil {
			return err
		}
		return checkEntries(bytes.Count(reply, []byte(field)), want)
	})
}

func (g *nakamaGame) arrive(ctx context.Context) error {
	return runner.Steps(ctx, g.logIn, g.connect, g.loadSave, g.readFriends, g.readBoard)
}

func (g *nakamaGame) logIn(ctx context.Context) error {
	return g.act(ctx, "login", func(ctx context.Context) error {
		return g.device.Login(ctx, player.APIKey, g.customID(), false)
	})
}

func (g *nakamaGame) connect(ctx context.Context) error {
	return g.act(ctx, "socket", func(ctx context.Context) error {
		g.socket = newSocket(g.inbox)
		err := g.device.Connect(ctx, g.socket)
		if err != nil {
			g.device.Close()
		}
		return err
	})
}

func (g *nakamaGame) loadSave(ctx context.Context) error {
	return g.act(ctx, "load save", func(ctx context.Context) error {
		matches, err := g.matchesSaved(ctx, g.device)
		if err != nil {
			return err
		}
		return g.checkSave(matches)
	})
}

func (g *nakamaGame) readFriends(ctx context.Context) error {
	return g.list(ctx, "friends", "GET /v2/friend?limit=100", `"state":0`, g.Friends)
}

func (g *nakamaGame) readBoard(ctx context.Context) error {
	route := fmt.Sprintf("GET /v2/leaderboard/arena?limit=%d&owner_ids=%s", boardPage, g.id)
	return g.list(ctx, "board", route, `"owner_id"`, boardPage+1)
}

func (g *nakamaGame) join(ctx context.Context, _ *seat) (string, error) {
	find := g.search
	if g.mode == relayed {
		find = g.queue
	}
	fields, err := find(ctx)
	if err != nil {
		return "", err
	}
	g.matchID, err = g.sendJoin(ctx, fields)
	if err != nil || g.matchID == "" {
		return "", err
	}
	// Both servers would close the idle connection before the match ends.
	g.device.CloseHTTP()
	blank := base64.StdEncoding.EncodeToString(make([]byte, inputBytes))
	g.frame = player.AppendMessage(nil,
		`{"match_data_send":{"match_id":"`+g.matchID+`","op_code":"1","data":"`+blank+inputSuffix)
	return g.matchID, nil
}

// search finds or creates an authoritative match, and returns the fields of the join message.
func (g *nakamaGame) search(ctx context.Context) (fields string, err error) {
	err = g.act(ctx, "search", func(ctx context.Context) error {
		payload := fmt.Sprintf(`{"pick":%d}`, rand.N(1<<16))
		found, err := process.Decode[struct{ ID string }](call(ctx, g.device, "find", payload))
		fields = `{"match_id":"` + found.ID + `"}`
		return err
	})
	return fields, err
}

// queue waits for the matchmaker, and returns the fields of the join message.
func (g *nakamaGame) queue(ctx context.Context) (fields string, err error) {
	err = g.act(ctx, "ticket", func(ctx context.Context) error {
		return g.device.AddTicket(ctx, matchSize, "mode", "arena")
	})
	if err != nil {
		return "", err
	}
	type push struct {
		Matched struct{ Token string } `json:"matchmaker_matched"`
	}
	select {
	case message := <-g.socket.matched:
		g.due = g.samples.Now()
		result, err := process.Decode[push](message, nil)
		return `{"token":"` + result.Matched.Token + `"}`, err
	case <-g.socket.lost:
		return "", errSocketLost
	case <-g.stay.Done():
		return "", errDismissed
	}
}

// sendJoin returns the match's ID, or "" if a lobby has filled or ended since the search.
func (g *nakamaGame) sendJoin(ctx context.Context, fields string) (id string, err error) {
	type reply struct {
		Match struct {
			ID string `json:"match_id"`
		}
	}
	err = g.act(ctx, "match join", func(ctx context.Context) error {
		joined, err := process.Decode[reply](g.device.Send(ctx, "match_join", fields))
		failure, _ := errors.AsType[player.SocketError](err)
		isTooLate := failure.Code == matchNotFound || failure.Code == joinRejected
		if isTooLate && g.mode == authoritative && player.RetryAfter(err) == 0 {
			g.samples.End(tooLate, g.due, nil)
			return nil
		}
		id = joined.Match.ID
		return err
	})
	return id, err
}

func (g *nakamaGame) sendInput(_ context.Context, due moment) error {
	input := newInput(g.number, due)
	start := len(g.frame) - len(inputSuffix) - base64.StdEncoding.EncodedLen(inputBytes)
	base64.StdEncoding.Encode(g.frame[start:], input[:])
	err := g.device.Post(g.frame)
	if err != nil {
		return errSocketLost // without addresses, which would make each message distinct
	}
	return nil
}

func (g *nakamaGame) celebrate(ctx context.Context, room string) error {
	err := g.finish(ctx, func(ctx context.Context) error {
		_, err := call(ctx, g.device, "finish", "{}")
		return err
	})
	if err != nil {
		return err
	}
	err = g.act(ctx, "chat join", func(ctx context.Context) error {
		return g.device.JoinRoom(ctx, room)
	})
	if err != nil {
		return err
	}
	g.due += g.pause // the player types
	return g.act(ctx, "chat", func(ctx context.Context) error {
		return g.device.Say(ctx, population.Channel(room), chatText)
	})
}

func (g *nakamaGame) leave(ctx context.Context) error {
	return g.act(ctx, "match leave", func(ctx context.Context) error {
		_, err := g.device.Send(ctx, "match_leave", `{"match_id":"`+g.matchID+`"}`)
		return err
	})
}

// socket receives the pushes of one JSON socket.
type socket struct {
	*inbox
	matched chan []byte   // the matchmaker's result
	lost    chan struct{} // closed when the socket is lost
	buffer  []byte        // only the socket's reader uses it
}

func newSocket(in *inbox) *socket {
	return &socket{inbox: in, matched: make(chan []byte, 1), lost: make(chan struct{})}
}

// Disconnected implements player.SocketEvents.
func (s *socket) Disconnected() { close(s.lost) }

// Pushed implements player.SocketEvents.
func (s *socket) Pushed(message []byte) {
	switch {
	case bytes.HasPrefix(message, []byte(`{"match_data"`)):
		s.receiveData(message)
	case bytes.HasPrefix(message, []byte(`{"matchmaker_matched"`)):
		select {
		case s.matched <- bytes.Clone(message):
		default:
			s.samples.AddError(errors.New("a ticket was matched more than once"))
		}
	default:
		err := player.ErrorIn(message)
		if player.RetryAfter(err) > 0 { // games do not resend inputs, so this one is also lost
			s.samples.AddRefusals(1)
		} else if err != nil {
			s.samples.AddError(fmt.Errorf("match data: %w", err))
		}
	}
}

// receiveData finds the inputs in a message. Decoding its JSON would cost more than relaying it.
func (s *socket) receiveData(message []byte) {
	_, text, _ := bytes.Cut(message, []byte(`"data":"`))
	text, _, _ = bytes.Cut(text, []byte(`"`))
	inputs, err := base64.StdEncoding.AppendDecode(s.buffer[:0], text)
	if err != nil {
		s.samples.AddError(errWrongData)
		return
	}
	s.buffer = inputs
	s.receive(inputs)
}
