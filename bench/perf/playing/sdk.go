package playing

import (
	"context"
	"fmt"
	"math/rand/v2"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/client"
)

// sdkMatch is the name of the match in field.lua.
const sdkMatch = "field"

// sdkGame plays as a new game does, through the public API of the Go SDK. It is given one node, but
// the SDK may move to another.
type sdkGame struct {
	*session
	client  *client.Client
	current *client.Match
	// stopListening ends the goroutine that reads the current match's events, and waits for it.
	stopListening func()
}

func newSDKGame(s *session) game { return &sdkGame{session: s, stopListening: func() {}} }

func (g *sdkGame) close() {
	g.stopListening()
	g.client.Close()
}

func (g *sdkGame) arrive(ctx context.Context) error {
	return runner.Steps(ctx, g.logIn, g.loadSave, g.readFriends, g.readBoard)
}

// logIn also shows the player as online, as opening a socket does on Nakama's protocol.
func (g *sdkGame) logIn(ctx context.Context) error {
	options := client.Options{
		Credential: client.Custom(g.customID()),
		// The SDK would reconnect, but a lost connection is an error on Nakama's protocol too.
		Disconnected: func(*client.Client, error) { g.samples.AddError(errSocketLost) },
	}
	return g.act(ctx, "login", func(ctx context.Context) (err error) {
		if g.client == nil {
			g.client, err = client.Dial(ctx, g.randomAddr(), options)
		}
		if err == nil {
			_, err = g.client.TrackStatus(ctx, "")
		}
		return err
	})
}

func (g *sdkGame) loadSave(ctx context.Context) error {
	return g.act(ctx, "load save", func(ctx context.Context) error {
		found, err := g.client.ReadObjects(ctx,
			storage.ObjectID{Collection: "arena", Key: "save", Owner: g.client.User()})
		if err != nil {
			return err
		}
		if len(found) == 0 {
			return g.checkSave(-1)
		}
		save, err := process.Decode[struct{ Matches int }]([]byte(found[0].Value), nil)
		if err != nil {
			return err
		}
		return g.checkSave(save.Matches)
	})
}

func (g *sdkGame) readFriends(ctx context.Context) error {
	return g.act(ctx, "friends", func(ctx context.Context) error {
		page, err := g.client.Friends(ctx, friend.ListRequest{})
		if err != nil {
			return err
		}
		return checkEntries(len(page.Entries), g.Friends)
	})
}

func (g *sdkGame) readBoard(ctx context.Context) error {
	return g.act(ctx, "board", func(ctx context.Context) error {
		top, err := g.client.Page(ctx, leaderboard.PageRequest{Board: "arena", Limit: boardPage})
		if err != nil {
			return err
		}
		own, err := g.client.Owners(ctx,
			leaderboard.OwnersRequest{Board: "arena", Owners: []grid.ID{g.client.User()}})
		if err != nil {
			return err
		}
		return checkEntries(len(top.Records)+len(own.Records), boardPage+1)
	})
}

func (g *sdkGame) join(ctx context.Context, own *seat) (string, error) {
	find := g.takeSeat
	if g.mode == relayed {
		find = g.queue
	}
	err := find(ctx)
	if err != nil {
		return "", err
	}
	listening, cancel := context.WithCancel(ctx)
	closed := make(chan struct{})
	own.closed = closed
	g.stopListening = func() {
		cancel()
		<-closed
	}
	go func() {
		defer close(closed)
		g.listen(listening)
	}()
	return g.current.ID().String(), nil
}

// takeSeat joins an authoritative match.
func (g *sdkGame) takeSeat(ctx context.Context) error {
	return g.act(ctx, "play", func(ctx context.Context) (err error) {
		g.current, err = g.client.Play(ctx, sdkMatch, client.PlayOptions{})
		return err
	})
}

// queue waits for the matchmaker, and joins the relayed match.
func (g *sdkGame) queue(ctx context.Context) error {
	err := g.act(ctx, "ticket", func(ctx context.Context) error {
		_, err := g.client.AddTicket(ctx, matchmaker.Ticket{Min: matchSize, Max: matchSize,
			Query: "+properties.mode:arena", Properties: `{"mode":"arena"}`})
		return err
	})
	if err != nil {
		return err
	}
	matched, err := g.client.Matched(g.stay)
	if g.dismissed() {
		return errDismissed
	}
	if err != nil {
		return fmt.Errorf("matchmaker: %w", err)
	}
	g.due = g.samples.Now()
	return g.act(ctx, "match join", func(ctx context.Context) (err error) {
		g.current, err = g.client.JoinMatch(ctx, matched.Match)
		return err
	})
}

// listen handles the match's events until it closes or ctx ends. If a running match closes, the
// inputs that it no longer delivers count as lost.
func (g *sdkGame) listen(ctx context.Context) {
	for {
		e, err := g.current.Next(ctx)
		if err != nil {
			return
		}
		switch e.Kind {
		case client.SharedChanged:
			g.readShared()
		case client.DataDropped:
			g.samples.AddRefusals(int(e.Gone))
		case client.DataReceived:
			if message, isNamed := e.Named(); isNamed { // field.lua sends only rejections
				g.samples.AddError(fmt.Errorf("match data: %s", message.Error))
			} else {
				g.inbox.receive(e.Data.Data)
			}
		}
	}
}

func (g *sdkGame) readShared() {
	var state struct{ Avatars map[string]avatar }
	err := g.current.Shared().Decode(&state)
	if err != nil {
		g.samples.AddError(fmt.Errorf("shared state: %w", err))
		return
	}
	g.inbox.see(state.Avatars)
}

// steering is the input of field.lua.
type steering struct {
	Due   int64 `json:"due"`
	Speed int   `json:"speed"`
}

func (g *sdkGame) sendInput(ctx context.Context, due moment) (err error) {
	if g.mode == relayed {
		input := newInput(g.number, due)
		err = g.current.Send(ctx, 1, input[:])
	} else {
		err = g.current.SendMessage(ctx, "steer", steering{Due: int64(due), Speed: rand.N(7) - 3})
	}
	if err != nil {
		return fmt.Errorf("match data: %w", err)
	}
	return nil
}

func (g *sdkGame) celebrate(ctx context.Context, name string) error {
	err := g.finish(ctx, func(ctx context.Context) error {
		_, err := g.client.CallFunctionOnce(ctx, "arena_finish", "{}")
		return err
	})
	if err != nil {
		return err
	}
	var room *client.Room
	err = g.act(ctx, "chat join", func(ctx context.Context) (err error) {
		room, err = g.client.Join(ctx, name, client.JoinOptions{})
		return err
	})
	if err != nil {
		return err
	}
	g.due += g.pause // the player types
	return g.act(ctx, "chat", func(ctx context.Context) error {
		_, err := room.Send(ctx, chatText)
		return err
	})
}

func (g *sdkGame) leave(ctx context.Context) error {
	g.stopListening()
	return g.act(ctx, "match leave", g.current.Leave)
}
