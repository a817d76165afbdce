package envelope

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"math"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/netio/wire"
)

// Match data dominates in-game traffic, so it is parsed and encoded by hand without allocating.
// SDKs expect no reply to it.

// dataSend is the message match_data_send.
type dataSend struct {
	ID       []byte // the match id, as text
	OpCode   int64
	Data     []byte // base64
	Reliable bool

	few   [toMax]grid.SessionID // the recipients; only the first count entries are used
	count int
}

var (
	// errDataMatch is sent without a request id (cid), as in Nakama, so that it reaches the SDK's
	// error handler.
	errDataMatch = badInput(errMatch.Message)
	errSession   = badInput("A presence has an invalid session_id.")
)

// toMax is the number of recipients that the fast path supports. Matches rarely have more.
const toMax = 32

// scanData parses a match_data_send envelope. It returns false for other messages and unusual
// formatting.
func scanData(text []byte, m *dataSend) (is bool) {
	s := scan{text: text}
	s.want('{')
	for first := true; s.more(&first, '}'); {
		switch name := s.name(); {
		case string(name) == "cid":
			s.string()
		case string(name) == "match_data_send" && !is:
			is = true
			m.scan(&s)
		default:
			return false
		}
	}
	return is && !s.failed && s.peek() == 0
}

func (m *dataSend) scan(s *scan) {
	s.want('{')
	for first := true; s.more(&first, '}'); {
		switch string(s.name()) {
		case "match_id":
			m.ID = s.string()
		case "op_code":
			m.OpCode = s.int()
		case "data":
			m.Data = s.string()
		case "reliable":
			m.Reliable = s.bool()
		case "presences":
			m.scanPresences(s)
		default:
			s.failed = true
		}
	}
}

func (m *dataSend) scanPresences(s *scan) {
	m.count = 0
	s.want('[')
	for first := true; s.more(&first, ']'); {
		s.want('{')
		to, found := grid.SessionID(0), false
		for first := true; s.more(&first, '}'); {
			switch string(s.name()) {
			case "session_id":
				to, found = sessionOf(s.string())
			case "user_id", "username", "status":
				s.string()
			case "persistence":
				s.bool()
			default:
				s.failed = true
			}
		}
		if !found || m.count == toMax {
			s.failed = true
			return
		}
		m.few[m.count] = to
		m.count++
	}
}

// append appends the request frame that sends the match data. It returns false if the message needs
// the slower, general decoder (dataMessage).
func (m *dataSend) append(frames []byte) ([]byte, bool) {
	var room [1 << 10]byte
	data, err := base64.StdEncoding.AppendDecode(room[:0], m.Data)
	if err != nil {
		return frames, false
	}
	with := appendSend(frames, m.ID, match.SendRequest{
		OpCode: m.OpCode, Data: data, To: m.few[:m.count], Reliable: m.Reliable})
	return with, len(with) > len(frames)
}

// appendSend appends a NoReply frame that sends data to a match. It appends nothing if id is
// invalid.
func appendSend(frames, id []byte, r match.SendRequest) []byte {
	if len(id) <= idBytes || id[idBytes] != '.' {
		return frames
	}
	name, is := parseID(id[:idBytes])
	if !is || string(id[idBytes+1:]) != match.NodeOf(name) {
		return frames
	}
	var key [1 + len(name)]byte
	r.Key = string(grid.AppendKey(key[:0], grid.StreamMatch, name[:]))
	start := len(frames)
	frames = wire.Begin(frames, match.KindSend, wire.NoReply, 0)
	return wire.End(r.Append(append(frames, wire.EmptyArray|byte(r.Fields()))), start)
}

// dataMessage is the slow path for match_data_send, used for protobuf and unusual JSON.
type dataMessage struct {
	basicMessage
	api.MatchDataSend
}

// append validates the message and appends its frame.
func (m *dataMessage) append(frames []byte) ([]byte, *failure) {
	r := match.SendRequest{OpCode: int64(m.OpCode), Data: m.Data, Reliable: m.Reliable}
	for _, p := range m.Presences {
		to, is := sessionOf([]byte(strings.ToLower(p.Session)))
		if !is {
			return frames, errSession
		}
		r.To = append(r.To, to)
	}
	with := appendSend(frames, []byte(strings.ToLower(m.ID)), r)
	if len(with) == len(frames) {
		if _, f := matchOf(m.ID); f == errMatch {
			return frames, errDataMatch
		}
	}
	return with, nil
}

// begin only satisfies the message interface. It is never called, because match data is sent
// without waiting for a reply.
func (m *dataMessage) begin(*Socket) (*call, *failure) { return nil, errSession }

// matchData is the match_data push.
type matchData struct {
	ID       string        `json:"match_id" pb:"1"`
	From     *api.Presence `json:"presence,omitempty" pb:"2"` // nil if the server sent the data
	OpCode   int64         `json:"op_code,string" pb:"3"`
	Data     []byte        `json:"data" pb:"4"`
	Reliable bool          `json:"reliable" pb:"5"`
}

// namedAsJSON returns an event's data, which it converts if that is a handler's named message.
func namedAsJSON(e *match.DataEvent) []byte {
	isCandidate := e.OpCode == named.OpCode && e.Session == 0 &&
		match.SortOf(e.ID) == match.Authoritative && !bytes.HasPrefix(e.Data, []byte("["))
	if !isCandidate {
		return e.Data
	}
	m, err := named.Parse(e.Data)
	if err != nil { // the game uses the op code for data of its own
		return e.Data
	}
	return m.AppendJSON(nil)
}

// appendData appends a match_data envelope in format p.
func (p Format) appendData(b []byte, e *match.DataEvent) []byte {
	if p == JSON {
		return appendData(b, e)
	}
	m := &matchData{match.Name(e.ID), nil, e.OpCode, e.Data, e.Reliable}
	if e.Session != 0 {
		m.From = new(newPresence(e.Sender, e.Session, grid.Names{Username: e.Username}))
	}
	return p.append(b, &push{MatchData: m})
}

// appendData appends a match_data envelope as JSON.
func appendData(text []byte, e *match.DataEvent) []byte {
	text = appendID(append(text, `{"match_data":{"match_id":"`...), e.ID)
	text = append(append(append(text, '.'), match.NodeOf(e.ID)...), '"')
	if e.Session != 0 {
		text = appendID(append(text, `,"presence":{"user_id":"`...), e.Sender)
		text = appendID(append(text, `","session_id":"`...), alias.OfSession(e.Session))
		text = append(appendText(append(text, `","username":`...), e.Username), '}')
	}
	if e.OpCode != 0 {
		text = strconv.AppendInt(append(text, `,"op_code":"`...), e.OpCode, 10)
		text = append(text, '"')
	}
	if len(e.Data) > 0 {
		text = base64.StdEncoding.AppendEncode(append(text, `,"data":"`...), e.Data)
		text = append(text, '"')
	}
	if e.Reliable {
		text = append(text, `,"reliable":true`...)
	}
	return append(text, `}}`...)
}

// appendText appends s as a JSON string, with a fast path for text that needs no escaping.
func appendText(text []byte, s string) []byte {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c >= 0x7f || c == '"' || c == '\\' {
			return appendJSON(text, s)
		}
	}
	return append(append(append(text, '"'), s...), '"')
}

// unknownSession is a session id that is never assigned.
const unknownSession grid.SessionID = math.MaxUint64

// sessionOf parses a session UUID. A well-formed id that Throng did not issue maps to
// unknownSession.
func sessionOf(text []byte) (grid.SessionID, bool) {
	id, is := parseID(text)
	if !is {
		id, is = parseID([]byte(alias.SessionText(string(text))))
	}
	if is && id != (grid.ID{}) {
		return cmp.Or(alias.Session(id), unknownSession), true
	}
	return 0, is
}
