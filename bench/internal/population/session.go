package population

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/process"
)

// Session is a player's device at one node, with the requests that all populations make on Nakama's
// protocol.
type Session struct {
	player.Device
	Node int // the index of the node that PickNode has chosen
}

// PickNode chooses a random node for new connections, like a load balancer without health checks.
func (s *Session) PickNode(nodes []player.Dialer) {
	s.Node = rand.N(len(nodes))
	s.Dial = nodes[s.Node]
}

// CallFor sends an HTTP request, and checks that the response contains want.
func (s *Session) CallFor(ctx context.Context, route, body, want string) error {
	reply, err := s.Call(ctx, route, body)
	return expect(reply, err, want)
}

// SendFor sends a socket message, and checks that the reply contains want.
func (s *Session) SendFor(ctx context.Context, name, fields, want string) error {
	reply, err := s.Send(ctx, name, fields)
	return expect(reply, err, want)
}

func expect(reply []byte, err error, want string) error {
	if err == nil && !bytes.Contains(reply, []byte(want)) {
		return fmt.Errorf("want %s in the reply %.300s", want, reply)
	}
	return err
}

// Channel returns the ID that Nakama's API uses for a chat room.
func Channel(room string) string { return "2..." + room }

// JoinRoom joins a chat room whose messages are stored.
func (s *Session) JoinRoom(ctx context.Context, room string) error {
	return s.SendFor(ctx, "channel_join",
		fmt.Sprintf(`{"target":%q,"type":1,"persistence":true}`, room), `"self"`)
}

// Say sends a chat message, whose content is a JSON object.
func (s *Session) Say(ctx context.Context, channel, content string) error {
	return s.SendFor(ctx, "channel_message_send",
		fmt.Sprintf(`{"channel_id":%q,"content":%q}`, channel, content), `"channel_message_ack"`)
}

// AddTicket asks the matchmaker for a match of the given size, among the players whose tickets have
// the same value of a property.
func (s *Session) AddTicket(ctx context.Context, size int, property, value string) error {
	fields := fmt.Sprintf(`{"min_count":%d,"max_count":%[1]d,`+
		`"query":"+properties.%s:%s","string_properties":{%[2]q:%[3]q}}`, size, property, value)
	return s.SendFor(ctx, "matchmaker_add", fields, `"ticket"`)
}

// ReadObject returns the value of a user's storage object, or nil if it is missing.
func (s *Session) ReadObject(ctx context.Context, collection, key, user string) ([]byte, error) {
	type reply struct{ Objects []struct{ Value string } }
	got, err := process.Decode[reply](s.Call(ctx, "POST /v2/storage", fmt.Sprintf(
		`{"object_ids":[{"collection":%q,"key":%q,"user_id":%q}]}`, collection, key, user)))
	if err != nil || len(got.Objects) == 0 {
		return nil, err
	}
	return []byte(got.Objects[0].Value), nil
}

// ReadScore returns a user's score on a leaderboard, or -1 if it is missing.
func (s *Session) ReadScore(ctx context.Context, board, user string) (int, error) {
	type reply struct {
		Own []struct {
			Score int `json:"score,string"`
		} `json:"owner_records"`
	}
	got, err := process.Decode[reply](
		s.Call(ctx, "GET /v2/leaderboard/"+board+"?limit=1&owner_ids="+user, ""))
	if err != nil || len(got.Own) == 0 {
		return -1, err
	}
	return got.Own[0].Score, nil
}
