package matches

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"

	"github.com/gobwas/ws"
	"github.com/panjf2000/gnet/v2"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

// BareCommand is the throng bench subcommand that calls ServeBare.
const BareCommand = "relay-bare"

// The bare relay uses fixed IDs, so that its messages are about as long as Throng's.
const (
	bareID     = "00000000-0000-0000-0000-000000000000"
	barePrefix = `{"match_data":{"match_id":"` + bareID + `.",`
	bareSender = `"presence":{"user_id":"` + bareID + `","session_id":"` + bareID +
		`","username":"0000000000"},"op_code":"1",`
)

// bareRelay runs on one event loop. It writes to each player once per batch of events: with a
// system call per message, it would fall behind on a busy machine and be too easy to beat.
type bareRelay struct {
	gnet.BuiltinEventEngine
	ready   func()
	players [MatchesMax * Players]*barePlayer
	pending []*barePlayer // players with unwritten output
}

type barePlayer struct {
	conn   gnet.Conn
	number int
	sent   uint64
	out    bytes.Buffer
}

// ServeBare relays the benchmark's match messages, without sessions or validation, until the
// process ends. It calls ready once it listens. A client sends its two-byte player number, waits
// for the echo, and then exchanges WebSocket frames with a zero mask.
func ServeBare(addr string, ready func()) error {
	return gnet.Run(&bareRelay{ready: ready}, "tcp://"+addr, gnet.WithReuseAddr(true))
}

func (r *bareRelay) OnBoot(gnet.Engine) gnet.Action {
	r.ready()
	return gnet.None
}

// OnTraffic ignores write errors, because the players detect a missing message.
func (r *bareRelay) OnTraffic(c gnet.Conn) gnet.Action {
	p, known := c.Context().(*barePlayer)
	if !known {
		if hello, err := c.Next(2); err == nil {
			p = &barePlayer{conn: c, number: int(binary.BigEndian.Uint16(hello)) % len(r.players)}
			r.players[p.number] = p
			c.SetContext(p)
			_, _ = c.Write(hello)
		}
		return gnet.None
	}
	for c.InboundBuffered() > 0 {
		b, _ := c.Peek(-1)
		in := bytes.NewBuffer(b)
		h, err := ws.ReadHeader(in)
		if err != nil || h.Length > int64(in.Len()) {
			break // the frame is incomplete
		}
		r.forward(p, in.Next(int(h.Length)))
		_, _ = c.Discard(len(b) - in.Len())
	}
	return gnet.None
}

func (r *bareRelay) forward(from *barePlayer, text []byte) {
	if len(r.pending) == 0 {
		_ = from.conn.EventLoop().Execute(context.Background(), gnet.RunnableFunc(r.flush))
	}
	_, data, _ := bytes.Cut(text, []byte(`"op_code":"1",`))
	index := from.number % Players
	for to, p := range r.players[from.number-index:][:Players] {
		if p == nil || !goesTo(index, from.sent, to) {
			continue
		}
		if p.out.Len() == 0 {
			r.pending = append(r.pending, p)
		}
		_ = ws.WriteHeader(&p.out, ws.Header{Fin: true, OpCode: ws.OpText,
			Length: int64(len(barePrefix+bareSender) + len(data))})
		p.out.WriteString(barePrefix + bareSender)
		p.out.Write(data)
	}
	from.sent++
}

func (r *bareRelay) flush(context.Context) error {
	for _, p := range r.pending {
		_, _ = p.conn.Write(p.out.Bytes())
		p.out.Reset()
	}
	r.pending = r.pending[:0]
	return nil
}

// startBare starts the bare relay in its own process, with as many players as Throng has.
func startBare(ctx context.Context, r *runner.Runner, o *Options) (*bench, error) {
	child, addr, err := process.StartServer(ctx, process.Command{
		Name: r.Server.Program(), Args: []string{"bench", BareCommand}})
	if err != nil {
		return nil, fmt.Errorf("start the bare relay: %w", err)
	}
	r.Defer(child.Kill)
	b, crowd := &bench{Runner: r, options: o}, player.NewCrowd([]string{addr}, nil, "")
	r.Defer(crowd.Close)
	b.newGames()
	for _, g := range b.games {
		g.id, g.prefix = bareID+".", []byte(barePrefix)
	}
	_, err = crowd.Connect(ctx, Players*o.Matches, connectors, func(i int, conn net.Conn) error {
		p := b.games[i/Players].players[i%Players]
		p.conn, p.session = conn, bareID
		number := binary.BigEndian.AppendUint16(nil, uint16(i))
		_, err := conn.Write(number)
		if err == nil {
			_, err = io.ReadFull(conn, number)
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("connect to the bare relay: %w", err)
	}
	b.listen(ctx)
	return b, nil
}
