package playing

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"strconv"
	"sync"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/perf/floor"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

const relayName = "bare relay"

// measureRelay starts the bare relay in its own process, and measures a population on it.
func (o *Options) measureRelay(
	ctx context.Context, r *runner.Runner, players int,
) (result *step, err error) {
	own := *o
	own.Binary = false
	own.Matches = Relayed
	err = r.Sub(ctx, func(ctx context.Context, r *runner.Runner) error {
		child, addr, err := process.StartServer(ctx,
			process.Command{Name: r.Config.Program, Args: []string{"bench", floor.RelayCommand}})
		if err != nil {
			return err
		}
		r.Defer(child.Kill)
		t := &trial{Runner: r, crowd: newCrowd(&own, []string{addr}), name: relayName,
			processes: []*process.Process{child}}
		seats := new(usher)
		t.newGame = func(s *session) game { return &relayGame{session: s, seats: seats} }
		// The relay stores nothing, so its accounts are only numbers.
		for number := range uint32(players) {
			a := &account{number: number}
			t.accounts = append(t.accounts, a)
			t.idle = append(t.idle, a)
		}
		defer t.empty(ctx)
		t.resize(ctx, players, o.pause/moment(players))
		result, err = t.measure(ctx, players)
		return err
	})
	return result, err
}

// usher fills one match after the other, because the bare relay has no matchmaker.
type usher struct {
	mu    sync.Mutex
	open  uint32 // the number of the match that has free seats
	taken int
}

func (u *usher) take() uint32 {
	u.mu.Lock()
	defer u.mu.Unlock()
	number := u.open
	u.taken++
	if u.taken == matchSize {
		u.open++
		u.taken = 0
	}
	return number
}

func (u *usher) release(number uint32) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if number == u.open {
		u.taken--
	}
}

// relayGame plays on the bare relay, where a session is only a connection to one match.
type relayGame struct {
	*session
	seats       *usher
	matchNumber uint32
	conn        net.Conn // nil outside a match
	reading     sync.WaitGroup
}

func (g *relayGame) arrive(context.Context) error            { return nil }
func (g *relayGame) celebrate(context.Context, string) error { return nil }

func (g *relayGame) join(ctx context.Context, _ *seat) (string, error) {
	err := g.act(ctx, "match join", g.connect)
	return strconv.Itoa(int(g.matchNumber)), err
}

func (g *relayGame) connect(ctx context.Context) error {
	g.matchNumber = g.seats.take()
	addr := g.randomAddr()
	conn, err := load.DialWith(ctx, load.CrowdDialer(addr), addr, nil, func(conn net.Conn) error {
		hello := make([]byte, inputBytes)
		binary.BigEndian.PutUint32(hello, g.matchNumber)
		_, err := conn.Write(hello)
		if err == nil {
			_, err = io.ReadFull(conn, hello)
		}
		return err
	})
	if err != nil {
		g.seats.release(g.matchNumber)
		return err
	}
	g.conn = conn
	g.reading.Go(func() {
		// If the connection fails, the inputs that it no longer delivers count as lost.
		_ = load.Consume(conn, 2<<10, func(b []byte) (int, error) {
			whole := len(b) - len(b)%inputBytes
			g.inbox.receive(b[:whole])
			return whole, nil
		})
	})
	return nil
}

func (g *relayGame) sendInput(_ context.Context, due moment) error {
	input := newInput(g.number, due)
	_, err := g.conn.Write(input[:])
	if err != nil {
		return errSocketLost
	}
	return nil
}

func (g *relayGame) leave(context.Context) error {
	g.close()
	return nil
}

func (g *relayGame) close() {
	if g.conn == nil {
		return
	}
	g.conn.Close()
	g.reading.Wait()
	g.conn = nil
	g.seats.release(g.matchNumber)
}
