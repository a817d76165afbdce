package scale

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"strconv"
	"strings"
)

// action is something that an online player does, such as saving or chatting. Its functions take an
// increasing sequence number n, which identifies the write when it is read back.
type action struct {
	name    string
	percent int // share of all actions
	// do uses Nakama's protocol, and doBinary uses Throng's own.
	do, doBinary func(s *session, ctx context.Context, n int) error
	// stored reports whether the server has the write. It is nil if the action stores nothing.
	stored func(s *session, ctx context.Context, n int) (bool, error)
}

var actions = []action{
	{"save", 30, (*session).save, (*session).saveBinary, (*session).hasSave},
	{"score", 20, (*session).score, (*session).scoreBinary, (*session).hasScore},
	{"chat", 30, (*session).chat, (*session).chatBinary, (*session).hasMessage},
	{"status", 10, (*session).setStatus, (*session).setStatusBinary, nil},
	{"queue", 10, (*session).queue, (*session).queueBinary, nil},
}

// pickAction maps a number from 0 to 99 to an action.
func pickAction(percentile int) *action {
	i := 0
	for ; percentile >= actions[i].percent; i++ {
		percentile -= actions[i].percent
	}
	return &actions[i]
}

func (s *session) login(ctx context.Context, create bool) error {
	return s.device.Login(ctx, s.APIKey, s.Game.login(s.number), create)
}

// call sends an HTTP request, and checks that the response contains want.
func (s *session) call(ctx context.Context, route, body, want string) error {
	reply, err := s.device.Call(ctx, route, body)
	return expect(reply, err, want)
}

// send sends a socket message, and checks that the reply contains want.
func (s *session) send(ctx context.Context, name, fields, want string) error {
	reply, err := s.device.Send(ctx, name, fields)
	return expect(reply, err, want)
}

func expect(reply []byte, err error, want string) error {
	if err == nil && !bytes.Contains(reply, []byte(want)) {
		return fmt.Errorf("want %s in the reply %.300s", want, reply)
	}
	return err
}

// fetch sends an HTTP request and decodes the JSON response.
func (s *session) fetch(ctx context.Context, route, body string, into any) error {
	reply, err := s.device.Call(ctx, route, body)
	if err != nil {
		return err
	}
	return json.Unmarshal(reply, into)
}

func (s *session) follow(ctx context.Context) error {
	ids := make([]byte, 0, 40*s.Friends)
	for _, friend := range s.friends(s.number) {
		ids = append(append(append(ids, `,"`...), s.identify(friend).text...), '"')
	}
	if len(ids) == 0 {
		return nil
	}
	return s.send(ctx, "status_follow", `{"user_ids":[`+string(ids[1:])+`]}`, `"presences"`)
}

func (s *session) joinRoom(ctx context.Context) error {
	return s.send(ctx, "channel_join",
		fmt.Sprintf(`{"target":%q,"type":1,"persistence":true}`, s.room(s.number)), `"self"`)
}

// save writes a new object each time, so that a later save cannot hide a lost one.
func (s *session) save(ctx context.Context, n int) error {
	return s.call(ctx, "PUT /v2/storage",
		fmt.Sprintf(`{"objects":[{"collection":"saves","key":"%d","value":%q}]}`, n, savedGame(n)),
		`"version"`)
}

func savedGame(n int) string {
	return fmt.Sprintf(`{"turn":%d,"level":12,"coins":4711,`+
		`"items":["sword","bow","potion","potion"],"position":[12.5,0,-3.25]}`, n)
}

func (s *session) hasSave(ctx context.Context, n int) (bool, error) {
	var reply struct{ Objects []struct{ Value string } }
	var value struct{ Turn int }
	err := s.fetch(ctx, "POST /v2/storage", fmt.Sprintf(
		`{"object_ids":[{"collection":"saves","key":"%d","user_id":"%s"}]}`, n, s.user(s.number)),
		&reply)
	if len(reply.Objects) == 1 {
		err = json.Unmarshal([]byte(reply.Objects[0].Value), &value)
	}
	return value.Turn == n, err
}

func (s *session) score(ctx context.Context, n int) error {
	score := fmt.Sprintf(`"score":"%d"`, n)
	return s.call(ctx, "POST /v2/leaderboard/"+s.board(s.number), "{"+score+"}", score)
}

// hasScore reports whether the player's score is at least n. A later, higher score counts too,
// because the leaderboard keeps only the best.
func (s *session) hasScore(ctx context.Context, n int) (bool, error) {
	var reply struct {
		Records []struct {
			Score int `json:",string"`
		} `json:"owner_records"`
	}
	err := s.fetch(ctx, fmt.Sprintf("GET /v2/leaderboard/%s?owner_ids=%s",
		s.board(s.number), s.user(s.number)), "", &reply)
	return len(reply.Records) == 1 && reply.Records[0].Score >= n, err
}

func (s *session) message(n int) string {
	return fmt.Sprintf("message %d of player %d: anyone up for a match?", n, s.number)
}

func (s *session) content(n int) string { return `{"text":"` + s.message(n) + `"}` }

func (s *session) chat(ctx context.Context, n int) error {
	return s.say(ctx, s.channel(s.number), n)
}

func (s *session) say(ctx context.Context, channel string, n int) error {
	return s.send(ctx, "channel_message_send",
		fmt.Sprintf(`{"channel_id":%q,"content":%q}`, channel, s.content(n)),
		`"channel_message_ack"`)
}

func (s *session) hasMessage(ctx context.Context, n int) (bool, error) {
	for cursor := ""; ; {
		var page struct {
			Messages []struct{ Content string }
			Next     string `json:"next_cursor"`
		}
		err := s.fetch(ctx, "GET /v2/channel/"+s.channel(s.number)+"?limit=100&cursor="+
			url.QueryEscape(cursor), "", &page)
		for _, m := range page.Messages {
			if strings.Contains(m.Content, s.message(n)) {
				return true, nil
			}
		}
		if cursor = page.Next; cursor == "" {
			return false, err
		}
	}
}

func (s *session) setStatus(ctx context.Context, n int) error {
	return s.send(ctx, "status_update", `{"status":"in level `+strconv.Itoa(n)+`"}`, "")
}

// queue adds a matchmaker ticket for a two-player match. The ticket matches only this run's
// players, never real players on the same cluster.
func (s *session) queue(ctx context.Context, _ int) error {
	return unlessMatched(s.send(ctx, "matchmaker_add", fmt.Sprintf(`{"min_count":2,"max_count":2,`+
		`"query":"+properties.game:%s","string_properties":{"game":%[1]q}}`, s.Name), `"ticket"`))
}

// unlessMatched ignores the refusal that a very active player gets for queueing again just as the
// previous ticket is matched.
func unlessMatched(err error) error {
	if err != nil && strings.Contains(err.Error(), "a player was matched") {
		return nil
	}
	return err
}
