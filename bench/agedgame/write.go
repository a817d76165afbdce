package agedgame

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/leaderboard"
)

const (
	batchesAtOnce = 8
	// groupPlayers is how many players' accounts or chats are sorted by slot together. A larger
	// group needs more memory, but fewer commands.
	groupPlayers = 250_000
	retryFor     = 2 * time.Minute
	retryEvery   = 100 * time.Millisecond
)

// writer sends a game to one node.
type writer struct {
	*Game
	server    *process.Throng
	transport *http.Transport
}

// Write stores the game through the admin port of a server, or of any node of a cluster.
func (g *Game) Write(ctx context.Context, server *process.Throng) error {
	w := &writer{g, server, &http.Transport{MaxIdleConnsPerHost: 2 * batchesAtOnce}}
	defer w.transport.CloseIdleConnections()
	// The parts run concurrently, so that one can use the CPU while another waits for the disk.
	parts := []func(context.Context) error{w.writeAccounts, w.writeChats, w.writeBoards}
	return load.Each(ctx, len(parts), len(parts), func(i int) error { return parts[i](ctx) })
}

func (w *writer) writeAccounts(ctx context.Context) error {
	for from := 0; from < w.Accounts; from += groupPlayers {
		items := map[*bulk.Set][]bulk.Item{}
		put := func(set *bulk.Set, key, value []byte) {
			items[set] = append(items[set], bulk.Item{Key: key, Value: value})
		}
		for player := from; player < min(from+groupPlayers, w.Accounts); player++ {
			w.account(player).ImportItems(w.created(player), 0, put)
		}
		for _, set := range []*bulk.Set{account.ImportedOwners, account.ImportedAccounts} {
			err := w.writeItems(ctx, set, items[set])
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *writer) writeChats(ctx context.Context) error {
	const groupChats = groupPlayers / chatEvery
	for from := 0; from < w.Chats(); from += groupChats {
		var items []bulk.Item
		for number := from; number < min(from+groupChats, w.Chats()); number++ {
			players := chatPlayers(number)
			channel := grid.DirectKey(w.user(players[0]), w.user(players[1]))
			for i := range chatMessages {
				key, value, err := history.ImportedItem(channel, new(w.message(number, i)))
				if err != nil {
					return err
				}
				items = append(items, bulk.Item{Key: key, Value: value})
			}
		}
		err := w.writeItems(ctx, history.Imported, items)
		if err != nil {
			return err
		}
	}
	return nil
}

func (w *writer) writeBoards(ctx context.Context) error {
	count := len(Boards())
	return load.Each(ctx, count, count, func(board int) error { return w.writeBoard(ctx, board) })
}

// writeBoard creates a leaderboard and fills its periods one after another, so that the server can
// move the finished ones to disk.
func (w *writer) writeBoard(ctx context.Context, board int) error {
	b := leaderboard.ImportedBoard{
		Name:     Boards()[board],
		Sort:     leaderboard.Descending,
		Operator: leaderboard.Incr,
		Schedule: fmt.Sprintf("0 %d * * *", w.Reset.UTC().Hour()),
		Created:  w.end(0) - daySeconds,
	}
	key, value, err := b.Item()
	if err != nil {
		return err
	}
	err = w.writeItems(ctx, leaderboard.ImportedBoards, []bulk.Item{{Key: key, Value: value}})
	if err != nil {
		return err
	}
	var batch []bulk.Item
	for day := range w.Days {
		from, to := w.entrants(day)
		for player := from; player < to; player++ {
			r := w.record(board, day, player)
			r.Board = b.Name
			key, value, err := r.Item()
			if err != nil {
				return err
			}
			batch = append(batch, bulk.Item{Key: key, Value: value})
			if len(batch) < bulk.BatchItemsMax {
				continue
			}
			err = w.writeItems(ctx, leaderboard.ImportedRecords, batch)
			if err != nil {
				return err
			}
			batch = batch[:0]
		}
	}
	return w.writeItems(ctx, leaderboard.ImportedRecords, batch)
}

// record returns a player's record of a day, without the name of its leaderboard.
func (g *Game) record(board, day, player int) leaderboard.ImportedRecord {
	owner := g.user(player)
	written := uint32(g.end(day) - 1 - int64(player)%daySeconds)
	return leaderboard.ImportedRecord{End: g.end(day), Owner: owner,
		Username: account.LettersOf(owner), Score: g.score(board, day, player),
		Created: written, Updated: written, Writes: 1, Attempts: leaderboard.UnlimitedAttempts}
}

// writeItems sorts the items, and sends them in batches.
func (w *writer) writeItems(ctx context.Context, set *bulk.Set, items []bulk.Item) error {
	slices.SortFunc(items, func(a, b bulk.Item) int { return bytes.Compare(a.Key, b.Key) })
	batches := slices.Collect(slices.Chunk(items, bulk.BatchItemsMax))
	atOnce := batchesAtOnce
	if set.Ordered {
		atOnce = 1
	}
	err := load.Each(ctx, len(batches), atOnce, func(i int) error {
		q := bulk.Request{Action: bulk.WriteItems, Set: set.Name, Items: batches[i]}
		return w.send(ctx, q.Append(make([]byte, 0, 128*len(q.Items))))
	})
	if err != nil {
		return fmt.Errorf("import %s: %w", set.Name, err)
	}
	return nil
}

// send posts an import request, and repeats it while the server is busy.
func (w *writer) send(ctx context.Context, body []byte) error {
	var err error
	process.Poll(ctx, retryFor, retryEvery, func() bool {
		var status int
		status, err = w.post(ctx, body)
		return !slices.Contains([]int{http.StatusTooManyRequests, http.StatusServiceUnavailable,
			http.StatusGatewayTimeout}, status)
	})
	return err
}

// post returns the status of the response, or 0 if there is none.
func (w *writer) post(ctx context.Context, body []byte) (status int, err error) {
	q, err := w.server.AdminRequest(ctx, http.MethodPost, "/admin/import", bytes.NewReader(body))
	if err != nil {
		return 0, err
	}
	response, err := w.transport.RoundTrip(q)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %.500s", response.Status, text)
	}
	return response.StatusCode, err
}
