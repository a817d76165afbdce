package envelope

import (
	"encoding/json"
	"errors"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/turn"
	"github.com/thronggrid/throng/netio/wire"
)

// Nakama has no turn-based matches, so SDKs use the match data messages. Data sent to such a match
// is a move, and its op code is the turn number. The server sends back JSON as match data.

// Op codes of the data that the server sends in a turn-based match.
const (
	opView    = 1 // the data is a turnView
	opRefused = 2 // the data is a turnRefusal
)

type turnView struct {
	ID       string          `json:"match_id"`
	Game     string          `json:"game"`
	Turn     uint64          `json:"turn"`
	Players  []string        `json:"players"`
	Next     []string        `json:"next"`
	Ended    bool            `json:"ended"`
	Deadline int64           `json:"deadline"` // seconds since 1970
	View     json.RawMessage `json:"view,omitempty"`
}

type turnRefusal struct {
	Turn    uint64     `json:"turn"` // the move's turn; 0 if fetching the view failed
	Code    fault.Code `json:"code"`
	Message string     `json:"message"`
	Unknown bool       `json:"unknown"` // the move may have been made
}

func (p Format) appendView(text, body []byte) []byte {
	v, err := turn.DecodeView(new(pack.NewCursor(body)))
	if err != nil {
		return text
	}
	texts := func(users []grid.ID) []string {
		all := make([]string, len(users))
		for i, user := range users {
			all[i] = user.String()
		}
		return all
	}
	return p.appendTurn(text, v.Match, opView, turnView{match.Name(v.Match), v.Game, v.Turn,
		texts(v.Players), texts(v.Next), len(v.Next) == 0, v.Deadline / 1e6, []byte(v.Data)})
}

func (p Format) appendTurn(text []byte, id grid.ID, code int64, what any) []byte {
	data, err := json.Marshal(what)
	if err != nil {
		return text
	}
	return p.appendData(text, &match.DataEvent{
		Kind: grid.StreamMatch, ID: id, OpCode: code, Data: data, Reliable: true})
}

// isTurnBased reports whether name is a turn-based match's id. It does not allocate.
func isTurnBased(name []byte) bool {
	if len(name) <= idBytes+1 {
		return false
	}
	id, is := parseID(name[:idBytes])
	return is && match.SortOf(id) == match.TurnBased
}

// turnCall is a request in a turn-based match: either a move, or a fetch of the player's view after
// joining.
type turnCall struct {
	kind grid.Kind
	turn.PlayRequest
}

// asMove converts data for a turn-based match to a move. Other messages are returned unchanged.
func asMove(m message) message {
	data, is := m.(*dataMessage)
	if !is || !isTurnBased([]byte(data.ID)) {
		return m
	}
	id, _ := match.ParseName(data.ID)
	return &turnCall{turn.KindPlay,
		turn.PlayRequest{Match: id, Turn: uint64(max(data.OpCode, 0)), Data: data.Data}}
}

func (m *turnCall) begin(*Socket) (*call, *failure) {
	if m.kind == turn.KindGet {
		return &call{kind: m.kind, fields: &turn.Request{Match: m.Match}}, nil
	}
	return &call{kind: m.kind, fields: &m.PlayRequest}, nil
}

// answered only satisfies the message interface. Socket.turnAnswered handles the replies.
func (m *turnCall) answered(*Socket, *pack.Cursor, *reply) ([]*call, bool, error) {
	return nil, true, errors.ErrUnsupported
}

func (m *turnCall) failed(f *failure) *failure { return f }

// joinedTurnBased requests the player's view after joining a turn-based match. Fetching the view
// only after the join ensures that no turn is missed.
func (s *Socket) joinedTurnBased(key string, answer *api.MatchState) {
	if id := grid.ID([]byte(key[1:])); match.SortOf(id) == match.TurnBased {
		answer.Authoritative = true
		q := &request{message: &turnCall{turn.KindGet, turn.PlayRequest{Match: id}}}
		s.next = s.appendFirst(s.next, s.await(q), q)
	}
}

// turnAnswered handles the server's reply to a turnCall. SDKs expect no reply, so the player's view
// or the error is sent as match data. Nothing is sent for a successful move, because the new view
// arrives as a push.
func (s *Socket) turnAnswered(text []byte, f wire.Frame, m *turnCall) []byte {
	var r reply
	switch {
	case f.Flags&wire.Error != 0:
		r.Error = failureOf(f.Body)
		text = s.Format.appendTurn(text, m.Match, opRefused,
			turnRefusal{m.Turn, r.Error.of, r.Error.Message, r.Error.Context["unknown"] != ""})
	case m.kind == turn.KindGet:
		text = s.Format.appendView(text, f.Body)
	}
	s.forget(f.ID)
	s.replied(f.ID, &r)
	return text
}
