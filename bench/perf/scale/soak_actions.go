package scale

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/grid"
)

// soakActions are the actions that players cycle through in a soak test. Players never clean up the
// groups, parties and other state that they create.
var soakActions = []action{
	{name: "save", do: (*session).save, stored: (*session).hasSave},
	{name: "score", do: (*session).scoreInCohort, stored: (*session).hasScore},
	{name: "chat", do: (*session).chat, stored: (*session).hasMessage},
	{name: "status", do: (*session).setStatus},
	{name: "queue", do: (*session).queue},
	{name: "direct chat", do: (*session).whisper},
	{name: "friend", do: (*session).addFriend},
	{name: "group", do: (*session).createGroup},
	{name: "party", do: (*session).createParty},
	{name: "relayed match", do: (*session).createMatch},
	{name: "authoritative match", do: (*session).joinHostedMatch},
	{name: "turn-based match", do: (*session).duel, stored: (*session).hasDuel},
	{name: "reward", do: (*session).claimReward},
	{name: "rename", do: (*session).rename},
	{name: "guest", do: (*session).visitAsGuest},
}

const (
	cohortSize  = 100 // players who share a leaderboard in a soak
	deleteEvery = 32  // one in this many guests deletes the account
)

// earlyPlayers is how many players begin with the warmSlots action, enough to reach nearly all
// slots early in the warm-up. A slot allocates a few hundred bytes when it first uses a feature.
// Without warmSlots, these allocations would go on for an hour and look like a leak.
const earlyPlayers = 5 * grid.Slots

var warmSlots = action{name: "warm-up", do: func(s *session, ctx context.Context, n int) error {
	return errors.Join(s.queue(ctx, n), s.whisper(ctx, n), s.duel(ctx, n))
}}

// soakAction returns a player's nth action, counting from 1.
func soakAction(player, nth int) *action {
	if player < earlyPlayers && nth == 1 {
		return &warmSlots
	}
	return &soakActions[(player+nth)%len(soakActions)]
}

// partner returns another player who already has an account.
func (s *session) partner() grid.ID {
	if s.number < s.Sessions {
		return s.user((s.number + 1) % s.Sessions)
	}
	return s.user(s.number - s.Sessions)
}

// rpc calls a function of soak.lua.
func (s *session) rpc(ctx context.Context, name, format string, args ...any) ([]byte, error) {
	return s.device.Call(ctx, "POST /v2/rpc/"+name+"?unwrap", fmt.Sprintf(format, args...))
}

func (s *session) scoreInCohort(ctx context.Context, n int) error {
	if _, err := s.rpc(ctx, "create_board", `{"board":%q}`, s.board(s.number)); err != nil {
		return err
	}
	return s.score(ctx, n)
}

func (s *session) whisper(ctx context.Context, n int) error {
	reply, err := s.device.Send(ctx, "channel_join",
		fmt.Sprintf(`{"target":"%s","type":2,"persistence":true}`, s.partner()))
	var joined struct{ Channel struct{ ID string } }
	if err == nil {
		err = json.Unmarshal(reply, &joined)
	}
	if err != nil {
		return err
	}
	return s.say(ctx, joined.Channel.ID, n)
}

func (s *session) addFriend(ctx context.Context, _ int) error {
	return s.device.CallFor(ctx, "POST /v2/friend?ids="+s.partner().String(), "", "")
}

func (s *session) createGroup(ctx context.Context, n int) error {
	return s.device.CallFor(ctx, "POST /v2/group",
		fmt.Sprintf(`{"name":"guild-%d-%d"}`, s.number, n), `"id"`)
}

func (s *session) createParty(ctx context.Context, _ int) error {
	return s.device.SendFor(ctx, "party_create", `{"open":true,"max_size":4}`, `"party_id"`)
}

func (s *session) createMatch(ctx context.Context, _ int) error {
	return s.device.SendFor(ctx, "match_create", `{}`, `"match_id"`)
}

func (s *session) joinHostedMatch(ctx context.Context, _ int) error {
	match, err := s.rpc(ctx, "create_match", `{}`)
	if err != nil {
		return err
	}
	return s.device.SendFor(ctx, "match_join", string(match), `"match_id"`)
}

// duel starts a turn-based match. Half of the matches end at once, and the rest are abandoned.
func (s *session) duel(ctx context.Context, n int) error {
	_, err := s.rpc(ctx, "duel", `{"opponent":"%s","move":%q}`,
		s.partner(), [...]string{"win", "pass"}[n%2])
	return err
}

func (s *session) hasDuel(ctx context.Context, _ int) (bool, error) {
	var duels struct{ Count int }
	err := s.fetch(ctx, "POST /v2/rpc/duels?unwrap", `{}`, &duels)
	return duels.Count > 0, err
}

func (s *session) claimReward(ctx context.Context, _ int) error {
	_, err := s.rpc(ctx, "reward", `{}`)
	return err
}

func (s *session) rename(ctx context.Context, n int) error {
	return s.device.CallFor(ctx, "PUT /v2/account",
		fmt.Sprintf(`{"username":"p%d-%d","location":"Oslo"}`, s.number, n), "")
}

// visitAsGuest creates a second account, which blocks the player and then logs out or is deleted.
func (s *session) visitAsGuest(ctx context.Context, n int) error {
	guest := player.Device{Dial: s.device.Dial}
	defer guest.Close()
	err := guest.Login(ctx, s.APIKey, fmt.Sprintf("guest-%d-%d", s.number, n), true)
	if err == nil {
		_, err = guest.Call(ctx, "POST /v2/friend/block?ids="+s.user(s.number).String(), "")
	}
	if err == nil && n%deleteEvery == 0 {
		_, err = guest.Call(ctx, "DELETE /v2/account", "")
	} else if err == nil {
		_, err = guest.Call(ctx, "POST /v2/session/logout", `{}`)
	}
	return err
}
