package steady

import (
	"context"
	_ "embed"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/netio/client"
)

//go:embed echo.lua
var echoHandler string

const (
	matchSize  = 4
	inputEvery = 100 * time.Millisecond
	inputCode  = 1
	// An input holds the sender's seat in one byte, its own number in eight, and padding.
	inputBytes = 24
)

// route carries the inputs of one player to one other player of the match.
type route struct {
	name    string
	samples *Samples

	mu      sync.Mutex
	next    uint64 // the number of the oldest input that has not arrived
	pending []int  // the samples of that input and the later ones
}

func (r *route) sent(due time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pending = append(r.pending, r.samples.begin(due, 0))
}

// arrived ends the sample of an input. Match data is delivered at most once, and a game makes up
// for a lost input with the next one. So the earlier inputs that are still missing end now too.
func (r *route) arrived(number uint64, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for len(r.pending) > 0 && r.next <= number {
		if r.next == number {
			r.samples.succeed(r.pending[0], now)
		} else {
			r.samples.supersede(r.pending[0], now)
		}
		r.pending = r.pending[1:]
		r.next++
	}
}

// progress returns how many inputs were sent, and how many of them have ended.
func (r *route) progress() (sent, ended uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.next + uint64(len(r.pending)), r.next
}

// routes holds a match's routes by the seats of sender and recipient. The diagonal is nil.
type routes [matchSize][matchSize]*route

// PrepareMatches gives the match handler to the servers that r will start. AddMatches needs it.
func PrepareMatches(r *runner.Runner) error {
	path, err := r.TempFile("echo.lua", echoHandler)
	r.Config.Args = append(r.Config.Args, "--script-dir", filepath.Dir(path))
	return err
}

// AddMatches starts n relayed and n authoritative matches, whose players are spread over the nodes.
func (p *Load) AddMatches(ctx context.Context, n int) error {
	backend, err := p.run.Players.Dial(ctx, 0, player.Backend)
	if err != nil {
		return err
	}
	players, err := p.run.Players.DialMany(ctx, "fighter", 2*n*matchSize)
	if err != nil {
		return err
	}
	p.clients = append(p.clients, players...)
	tables := slices.Collect(slices.Chunk(players, matchSize))
	for i := range n {
		var random grid.ID
		binary.BigEndian.PutUint64(random[:], rand.Uint64())
		err := p.play(ctx, match.NewID(match.Relayed, random), tables[i], &p.Relayed)
		if err != nil {
			return err
		}
		id, err := backend.StartMatch(ctx, authoritative.CreateRequest{Module: "echo"})
		if err != nil {
			return fmt.Errorf("start a match: %w", err)
		}
		err = p.play(ctx, id, tables[n+i], &p.Authoritative)
		if err != nil {
			return err
		}
	}
	return nil
}

// play seats the players in a match, where they exchange inputs until the load stops.
func (p *Load) play(ctx context.Context, id grid.ID, players []*client.Client, s *Samples) error {
	var seats []*client.Match
	for _, c := range players {
		seat, err := c.JoinMatch(ctx, id)
		if err != nil {
			return fmt.Errorf("join a match: %w", err)
		}
		seats = append(seats, seat)
	}
	all := new(routes)
	for from := range matchSize {
		for to := range matchSize {
			if from != to {
				name := fmt.Sprintf("match %v, from seat %d to %d", id, from, to)
				all[from][to] = &route{name: name, samples: s}
				p.routes = append(p.routes, all[from][to])
			}
		}
	}
	for i, seat := range seats {
		p.work.Go(func() { all.send(p.working, i, seat) })
		p.work.Go(func() { all.receive(p.working, i, seat) })
	}
	return nil
}

// send sends a player's inputs in order. An overdue input is sent at once, and never skipped.
func (all *routes) send(ctx context.Context, from int, seat *client.Match) {
	number := uint64(0)
	for due := range load.Schedule(ctx, time.Now().Add(rand.N(inputEvery)), inputEvery) {
		for _, r := range all[from] {
			if r != nil {
				r.sent(due)
			}
		}
		input := make([]byte, inputBytes)
		input[0] = byte(from)
		binary.BigEndian.PutUint64(input[1:], number)
		number++
		_ = seat.Send(ctx, inputCode, input) // the recipients count a failed input as lost
	}
}

func (all *routes) receive(ctx context.Context, to int, seat *client.Match) {
	for {
		e, err := seat.Next(ctx)
		if err != nil {
			return // checkMatches notices if the match has ended before the load
		}
		if e.Kind != client.DataReceived || e.Data.OpCode != inputCode {
			continue
		}
		input := e.Data.Data
		r := all[input[0]][to]
		if r != nil { // the handler also sends players their own inputs
			r.arrived(binary.BigEndian.Uint64(input[1:]), time.Now())
		}
	}
}

// checkMatches waits for a new input on every route, which also ends all earlier samples. The load
// must still be running.
func (p *Load) checkMatches(ctx context.Context) {
	if len(p.routes) == 0 {
		return
	}
	earlier := map[*route]uint64{}
	for _, r := range p.routes {
		earlier[r], _ = r.progress()
	}
	var silent []string
	process.Await(ctx, requestTimeout, func() bool {
		silent = nil
		for _, r := range p.routes {
			_, ended := r.progress()
			if ended <= earlier[r] {
				silent = append(silent, r.name)
			}
		}
		return len(silent) == 0
	})
	p.run.Check("every match still delivers its players' inputs", len(silent) == 0,
		"%d of %d routes are silent%s", len(silent), len(p.routes), report.Examples(silent))
}
