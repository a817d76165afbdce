package scale

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/process"
)

// action is something that an online player does, such as saving or chatting. Its functions take an
// increasing sequence number n, which identifies the write when it is read back.
type action struct {
	name    population.Kind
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
	return s.device.SendFor(ctx, "status_follow",
		`{"user_ids":[`+string(ids[1:])+`]}`, `"presences"`)
}

func (s *session) joinRoom(ctx context.Context) error {
	return s.device.JoinRoom(ctx, s.room(s.number))
}

// save writes a new object each time, so that a later save cannot hide a lost one.
func (s *session) save(ctx context.Context, n int) error {
	return s.device.CallFor(ctx, "PUT /v2/storage",
		fmt.Sprintf(`{"objects":[{"collection":"saves","key":"%d","value":%q}]}`, n, savedGame(n)),
		`"version"`)
}

func savedGame(n int) string {
	return fmt.Sprintf(`{"turn":%d,"level":12,"coins":4711,`+
		`"items":["sword","bow","potion","potion"],"position":[12.5,0,-3.25]}`, n)
}

func (s *session) hasSave(ctx context.Context, n int) (bool, error) {
	value, err := s.device.ReadObject(ctx, "saves", strconv.Itoa(n), s.user(s.number).String())
	if err != nil || value == nil {
		return false, err
	}
	saved, err := process.Decode[struct{ Turn int }](value, nil)
	return saved.Turn == n, err
}

func (s *session) score(ctx context.Context, n int) error {
	score := fmt.Sprintf(`"score":"%d"`, n)
	return s.device.CallFor(ctx, "POST /v2/leaderboard/"+s.board(s.number), "{"+score+"}", score)
}

// hasScore reports whether the player's score is at least n. A later, higher score counts too,
// because the leaderboard keeps only the best.
func (s *session) hasScore(ctx context.Context, n int) (bool, error) {
	score, err := s.device.ReadScore(ctx, s.board(s.number), s.user(s.number).String())
	return score >= n, err
}

func (s *session) message(n int) string {
	return fmt.Sprintf("message %d of player %d: anyone up for a match?", n, s.number)
}

func (s *session) content(n int) string { return `{"text":"` + s.message(n) + `"}` }

func (s *session) chat(ctx context.Context, n int) error {
	return s.say(ctx, s.channel(s.number), n)
}

func (s *session) say(ctx context.Context, channel string, n int) error {
	return s.device.Say(ctx, channel, s.content(n))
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
	return s.device.SendFor(ctx, "status_update", `{"status":"in level `+strconv.Itoa(n)+`"}`, "")
}

// queue adds a matchmaker ticket for a two-player match. The ticket matches only this run's
// players, never real players on the same cluster.
func (s *session) queue(ctx context.Context, _ int) error {
	return unlessMatched(s.device.AddTicket(ctx, 2, "game", s.Name))
}

// unlessMatched ignores the refusal that a very active player gets for queueing again just as the
// previous ticket is matched.
func unlessMatched(err error) error {
	if err != nil && strings.Contains(err.Error(), "a player was matched") {
		return nil
	}
	return err
}
