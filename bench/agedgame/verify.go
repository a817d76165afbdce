package agedgame

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/thronggrid/throng/bench/internal/readback"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// The samples of one call of Verify.
const (
	sampledAccounts = 300
	sampledPeriods  = 5 // of each leaderboard
	sampledChats    = 30
)

const readsAtOnce = 16

// Verify compares the size of every past period with the game, and samples of whole periods,
// accounts and chats. Each call takes other samples. It returns a description of each mismatch.
func (g *Game) Verify(ctx context.Context, server *process.Throng) (wrong []string, err error) {
	backend, err := server.Dial(ctx, client.Options{})
	if err != nil {
		return nil, err
	}
	defer backend.Close()
	g.verified++
	r := rand.New(rand.NewPCG(g.Seed, g.verified))
	// Each check returns a description of a mismatch, or "".
	var checks []func() (string, error)
	for _, player := range sample(r, g.Accounts, sampledAccounts) {
		checks = append(checks, func() (string, error) {
			return g.compareAccount(ctx, backend, player)
		})
	}
	for board := range Boards() {
		whole := sample(r, g.Days, sampledPeriods)
		for day := range g.Days {
			compare := g.compareSize
			if slices.Contains(whole, day) {
				compare = g.comparePeriod
			}
			checks = append(checks, func() (string, error) {
				return compare(ctx, backend, board, day)
			})
		}
	}
	for _, number := range sample(r, g.Chats(), sampledChats) {
		checks = append(checks, func() (string, error) {
			return g.compareChat(ctx, server, number)
		})
	}
	wrong = make([]string, len(checks))
	err = load.Each(ctx, len(checks), readsAtOnce, func(i int) (err error) {
		wrong[i], err = checks[i]()
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read the aged game: %w", err)
	}
	return slices.DeleteFunc(wrong, func(text string) bool { return text == "" }), nil
}

// sample returns up to count different numbers below n, including the lowest and the highest.
func sample(r *rand.Rand, n, count int) []int {
	if n == 0 {
		return nil
	}
	numbers := []int{0, n - 1}
	for len(numbers) < count {
		numbers = append(numbers, r.IntN(n))
	}
	slices.Sort(numbers)
	return slices.Compact(numbers)
}

// compareAccount finds an account by its username and by each of its identities.
func (g *Game) compareAccount(ctx context.Context, c *client.Client, player int) (string, error) {
	want := g.account(player)
	requests := []account.FindRequest{{Name: want.Username}}
	for _, identity := range want.Identities {
		requests = append(requests, account.FindRequest{Identity: identity})
	}
	for _, q := range requests {
		got, err := c.FindAccount(ctx, q)
		if err != nil && fault.CodeOf(err) != fault.NotFound {
			return "", err
		}
		if got.User != want.User || got.Names != want.Names || got.Created != g.created(player) ||
			!slices.Equal(got.Identities, want.Identities) {
			return fmt.Sprintf("account %s is %+v", want.Username, got), nil
		}
	}
	return "", nil
}

// page reads records of a past period. A missing period has none.
func (g *Game) page(
	ctx context.Context, c *client.Client, board, day, rank, limit int,
) (leaderboard.PageReply, error) {
	page, err := c.Page(ctx, leaderboard.PageRequest{
		Board: Boards()[board], Period: g.end(day), Rank: rank, Limit: limit})
	if fault.CodeOf(err) == fault.NotFound {
		return leaderboard.PageReply{}, nil
	}
	return page, err
}

func periodName(board, day int) string { return fmt.Sprintf("day %d of %s", day, Boards()[board]) }

func (g *Game) compareSize(ctx context.Context, c *client.Client, board, day int) (string, error) {
	from, to := g.entrants(day)
	page, err := g.page(ctx, c, board, day, 1, 1)
	if err != nil || page.Total == to-from {
		return "", err
	}
	name := periodName(board, day)
	return fmt.Sprintf("%s has %d records, not %d", name, page.Total, to-from), nil
}

// comparePeriod compares all records of a period, and their order.
func (g *Game) comparePeriod(
	ctx context.Context, c *client.Client, board, day int,
) (string, error) {
	var records []leaderboard.Record
	for more := true; more; {
		page, err := g.page(ctx, c, board, day, len(records)+1, leaderboard.PageRecordsMax)
		if err != nil {
			return "", err
		}
		records = append(records, page.Records...)
		more = len(page.Records) == leaderboard.PageRecordsMax
	}
	missing := map[grid.ID]leaderboard.ImportedRecord{}
	from, to := g.entrants(day)
	for player := from; player < to; player++ {
		missing[g.user(player)] = g.record(board, day, player)
	}
	for i, got := range records {
		want, found := missing[got.Owner]
		same := got.Score == want.Score && got.Username == want.Username &&
			got.Created == int64(want.Created)
		ranked := got.Rank == i+1 && (i == 0 || got.Score <= records[i-1].Score)
		if !found || !same || !ranked {
			return fmt.Sprintf("%s has %+v at rank %d", periodName(board, day), got, i+1), nil
		}
		delete(missing, got.Owner)
	}
	if len(missing) > 0 {
		return fmt.Sprintf("%s is missing %d records", periodName(board, day), len(missing)), nil
	}
	return "", nil
}

// compareChat logs in as the player who began a chat, and reads it.
func (g *Game) compareChat(
	ctx context.Context, server *process.Throng, number int,
) (string, error) {
	players := chatPlayers(number)
	c, err := server.Dial(ctx, client.Options{Credential: client.Device(g.device(players[0]))})
	if err != nil {
		return "", err
	}
	defer c.Close()
	if c.User() != g.user(players[0]) {
		return fmt.Sprintf("the player of chat %d logged in as %v", number, c.User()), nil
	}
	room, err := c.JoinDirect(ctx, g.user(players[1]), client.JoinOptions{})
	if err != nil {
		return "", err
	}
	var got, want []chat.Message
	_, err = readback.Messages(ctx, room, func(m chat.Message) { got = append(got, m) })
	if err != nil {
		return "", err
	}
	for i := range chatMessages {
		want = append(want, g.message(number, i))
	}
	same := func(a, b chat.Message) bool {
		return a.Seq == b.Seq && a.Time == b.Time && a.Sender == b.Sender && a.Content == b.Content
	}
	if !slices.EqualFunc(got, want, same) {
		return fmt.Sprintf("chat %d has %+v", number, got), nil
	}
	return "", nil
}
