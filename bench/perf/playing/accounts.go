package playing

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
)

const (
	setupAtOnce    = 32  // concurrent requests that create accounts or read them back
	pointsPerMatch = 100 // as in arena.lua
)

// account is a player's identity, and the outcomes of the player's calls of the finish script.
type account struct {
	number   uint32
	id       string
	finished int // acknowledged
	refused  int // must have had no effect
	unknown  int // failed, and may have had any part of their effect
}

func (a *account) customID() string { return fmt.Sprintf("player-%09d", a.number) }

// rating returns the player's first score.
func (a *account) rating() int { return 1000 + int(a.number)*7919%10007 }

// call calls a function of arena.lua.
func call(ctx context.Context, d *population.Session, function, payload string) ([]byte, error) {
	return d.Call(ctx, "POST /v2/rpc/arena_"+function+"?unwrap", payload)
}

// asPlayer logs in and makes idempotent requests that are not measured. It retries all errors.
func asPlayer(
	ctx context.Context, d *population.Session, a *account, requests func(context.Context) error,
) error {
	return process.Retry(ctx, time.Minute, pollEvery, func(ctx context.Context) error {
		err := d.Login(ctx, player.APIKey, a.customID(), true)
		if err != nil {
			return err
		}
		return requests(ctx)
	})
}

func (c *crowd) createBoard(ctx context.Context) error {
	d := c.newDevice()
	defer d.Close()
	return asPlayer(ctx, d, &account{}, func(ctx context.Context) error {
		_, err := call(ctx, d, "board", "{}")
		return err
	})
}

// seed creates accounts until there are enough for the given number of players.
func (c *crowd) seed(ctx context.Context, players int) error {
	first := len(c.accounts)
	size := c.Friends + 1
	for len(c.accounts) < players || len(c.accounts)%size != 0 {
		c.accounts = append(c.accounts, &account{number: uint32(len(c.accounts))})
	}
	added := c.accounts[first:]
	err := load.Each(ctx, len(added)/size, setupAtOnce,
		func(i int) error { return c.seedFriends(ctx, added[i*size:][:size]) })
	if err != nil {
		return fmt.Errorf("create the players: %w", err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.idle = append(c.idle, added...)
	return nil
}

// seedFriends creates players who each have a save and a score, and are all friends of each other.
func (c *crowd) seedFriends(ctx context.Context, friends []*account) error {
	d := c.newDevice()
	defer d.Close()
	var ids []string
	for _, a := range friends {
		save := fmt.Sprintf(`{"matches":0,"rating":%d,"items":[%s"sword"]}`,
			a.rating(), strings.Repeat(`"healing potion",`, 20))
		d.Logout()
		err := asPlayer(ctx, d, a, func(ctx context.Context) error {
			_, err := call(ctx, d, "seed", save)
			return err
		})
		if err != nil {
			return err
		}
		a.id = d.UserID()
		ids = append(ids, a.id)
	}
	if len(friends) == 1 {
		return nil
	}
	for i, a := range friends {
		others := slices.Concat(ids[:i], ids[i+1:])
		d.Logout()
		err := asPlayer(ctx, d, a, func(ctx context.Context) error {
			_, err := d.Call(ctx, "POST /v2/friend?ids="+strings.Join(others, "&ids="), "")
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// matchesSaved returns the number of matches in the player's save, or -1 if it is missing.
func (a *account) matchesSaved(ctx context.Context, d *population.Session) (int, error) {
	value, err := d.ReadObject(ctx, "arena", "save", a.id)
	if err != nil || value == nil {
		return -1, err
	}
	save, err := process.Decode[struct{ Matches int }](value, nil)
	return save.Matches, err
}

// matchesPaid returns the player's coins. Each match pays one.
func (a *account) matchesPaid(ctx context.Context, d *population.Session) (int, error) {
	got, err := process.Decode[struct{ Wallet string }](d.Call(ctx, "GET /v2/account", ""))
	if err != nil {
		return 0, err
	}
	wallet, err := process.Decode[struct{ Coins int }]([]byte(got.Wallet), nil)
	return wallet.Coins, err
}

// matchesScored returns the number of matches in the player's score, or -1 if it is missing.
func (a *account) matchesScored(ctx context.Context, d *population.Session) (int, error) {
	score, err := d.ReadScore(ctx, "arena", a.id)
	if err != nil || score < 0 {
		return -1, err
	}
	return (score - a.rating()) / pointsPerMatch, nil
}

// audit compares the stored saves, wallets and scores with the calls of the finish script.
type audit struct {
	finished, refused, unknown int // calls, as in account

	lost    int // values that are missing an acknowledged call
	surplus int // values that include more than the acknowledged and unknown calls
}

// readBack reads every player's data. The crowd must be empty.
func (c *crowd) readBack(ctx context.Context) (audit, error) {
	type reader func(context.Context, *population.Session) (int, error)
	stored := make([][3]int, len(c.accounts))
	err := load.Each(ctx, len(c.accounts), setupAtOnce, func(i int) error {
		a := c.accounts[i]
		d := c.newDevice()
		defer d.Close()
		return asPlayer(ctx, d, a, func(ctx context.Context) (err error) {
			for j, read := range []reader{a.matchesSaved, a.matchesPaid, a.matchesScored} {
				stored[i][j], err = read(ctx, d)
				if err != nil {
					return fmt.Errorf("read the writes back: %w", err)
				}
			}
			return nil
		})
	})
	var result audit
	for i, a := range c.accounts {
		result.finished += a.finished
		result.refused += a.refused
		result.unknown += a.unknown
		for _, matches := range stored[i] {
			if matches < a.finished {
				result.lost++
			} else if matches > a.finished+a.unknown {
				result.surplus++
			}
		}
	}
	return result, err
}
