package player

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/pack"
	presences "github.com/thronggrid/throng/grid/presence"
	sessions "github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// BinaryDevice is a Device for Throng's own protocol. Like the Go SDK, it resumes its session,
// answers pings, confirms matches and retries requests when the server asks it to. Unlike the SDK,
// it needs no goroutine or buffer while it is idle. It is not safe for concurrent use.
type BinaryDevice struct {
	conn   *binaryConn
	resume wire.ResumeToken
	nonce  [wire.NonceBytesMin]byte
	sent   uint32 // requests so far; numbers both frames and writes
}

// Frames whose replies nobody waits for use IDs that no other request has.
const pingID, confirmID = 1 << 31, 1<<31 + 1

// enterEvery is how long a stream's confirmation may take before the request is repeated.
const enterEvery = time.Second

// Session returns the ID of the current session, or 0 before the first Connect.
func (d *BinaryDevice) Session() grid.SessionID { return d.resume.Session }

// IsOpen reports whether the connection is open.
func (d *BinaryDevice) IsOpen() bool { return d.conn != nil && d.conn.isOpen() }

// Connect logs in with a custom ID on a new connection, and resumes the session if it can.
func (d *BinaryDevice) Connect(ctx context.Context, dial Dialer, id string, e SocketEvents) error {
	hello := wire.Hello{VersionMin: wire.Version, VersionMax: wire.Version, Nonce: d.nonce[:],
		Provider: wire.ProviderCustom, Credential: id, Agent: "throng-bench", AnswersPings: true}
	if d.Session() == 0 {
		rand.Read(d.nonce[:]) // never fails
	} else {
		hello.Resume, hello.ComesBack = &d.resume, true
	}
	conn := &binaryConn{events: e}
	if err := conn.dial(ctx, dial, conn); err != nil {
		return err
	}
	d.conn = conn
	in, err := d.ask(ctx, hello.Append(d.begin(wire.KindHello)))
	var welcome wire.Welcome
	if err = cmp.Or(err, welcome.Decode(&in)); err == nil {
		d.resume = welcome.Resume
	}
	return err
}

func (d *BinaryDevice) begin(kind grid.Kind) []byte {
	d.sent++
	return wire.Begin(make([]byte, 0, 256), kind, 0, d.sent)
}

// ask sends the frame that begin started, and returns the body of the reply.
func (d *BinaryDevice) ask(ctx context.Context, frame []byte) (pack.Cursor, error) {
	reply, err := d.conn.ask(ctx, wire.End(frame, 0))
	if err != nil {
		return pack.Cursor{}, err
	}
	f, _, err := wire.Next(reply, load.ReplyBytesMax)
	in := pack.NewCursor(f.Body)
	if f.Flags&wire.Error != 0 {
		err = fault.Read(&in)
	}
	return in, err
}

// Do sends a request. While the server asks for a retry, it does so with the same request ID.
func (d *BinaryDevice) Do(ctx context.Context, op *grid.Op, q grid.Request) error {
	frame := d.begin(op.Kind)
	frame = appendRequest(frame, op, uint64(d.sent), q)
	for {
		_, err := d.ask(ctx, frame)
		if err == nil || fault.Of(err).Retry == 0 {
			return err
		}
		if process.Pause(ctx, fault.Of(err).Retry); ctx.Err() != nil {
			return err
		}
	}
}

func appendRequest(b []byte, op *grid.Op, seq uint64, q grid.Request) []byte {
	if !op.Write {
		return q.Append(pack.AppendArray(b, q.Fields()))
	} else if op.Idempotent {
		seq = 0
	}
	return q.Append(pack.AppendUint(pack.AppendUint(pack.AppendArray(b, q.Fields()+2), seq), seq))
}

// Track enters a stream or changes the status on it, and waits until the stream has confirmed that.
func (d *BinaryDevice) Track(ctx context.Context, key, status string) error {
	wait := &entering{key, make(chan error, 1)}
	d.conn.entering.Store(wait)
	defer d.conn.entering.Store(nil)
	for q := (&sessions.TrackRequest{Key: key, Status: status}); ; {
		if err := d.Do(ctx, &sessions.Track.Op, q); err != nil {
			return err
		}
		select {
		case err := <-wait.done:
			return err
		case <-time.After(enterEvery):
		}
	}
}

// End ends the session, which would otherwise wait to be resumed.
func (d *BinaryDevice) End(ctx context.Context) error {
	err := d.Do(ctx, &sessions.End.Op, new(sessions.EndRequest))
	if errors.Is(err, errLost) { // the server may close the connection before it replies
		return nil
	}
	return err
}

// Close closes the connection. Connect can resume the session.
func (d *BinaryDevice) Close() {
	if d.conn != nil && d.conn.markLost() {
		d.conn.conn.Close()
	}
}

// entering is a Track that waits for its confirmation.
type entering struct {
	key  string
	done chan error
}

type binaryConn struct {
	exchange
	events   SocketEvents
	entering atomic.Pointer[entering]
}

func (c *binaryConn) Receive(b []byte) { c.receive(b, c.parse) }

func (c *binaryConn) parse(b []byte) (used int, err error) {
	for err == nil {
		f, size, wrong := wire.Next(b[used:], load.ReplyBytesMax)
		if wrong != nil || used+size > len(b) {
			return used, wrong
		}
		if f.Flags&wire.Reply == 0 {
			err = c.pushed(f)
		} else if f.ID < pingID {
			c.deliver(b[used : used+size])
		}
		used += size
	}
	return used, err
}

var pingRequest = wire.End(append(wire.Begin(nil, wire.KindPing, 0, pingID), wire.EmptyArray), 0)

// pushed handles a push. An error closes the connection, which the benchmark counts as lost.
func (c *binaryConn) pushed(f wire.Frame) (err error) {
	switch in := pack.NewCursor(f.Body); f.Kind {
	case wire.KindPing:
		_, err = c.conn.Write(pingRequest)
	case wire.KindMissed:
		return errors.New("the server dropped pushes")
	case chat.KindMessage:
		c.events.Pushed([]byte("channel_message"))
	case presences.KindChanged: // [[stream kind, name], …]
		in.Array()
		if in.Array() > 0 && in.Uint() == uint64(grid.StreamStatus) {
			c.events.Pushed([]byte("status_presence_event"))
		} else {
			c.events.Pushed([]byte("channel_presence_event"))
		}
	case presences.KindEntered, sessions.KindRefused:
		in.Array()
		key, refusal := grid.ReadStream(&in, nil)
		if f.Kind == sessions.KindRefused {
			refusal = fault.New(fault.Code(in.Uint()), "%s", in.String())
		}
		if w := c.entering.Load(); w != nil && w.key == string(key) && len(w.done) == 0 {
			w.done <- refusal
		}
	case matchmaker.KindMatched:
		c.events.Pushed([]byte("matchmaker_matched"))
		var m matchmaker.Matched
		if m, err = matchmaker.DecodeMatched(&in); err == nil {
			op, q := &matchmaker.Confirm.Op, &matchmaker.TicketRequest{Ticket: m.Ticket}
			b := appendRequest(wire.Begin(nil, op.Kind, wire.NoReply, confirmID), op, 0, q)
			_, err = c.conn.Write(wire.End(b, 0))
		}
	}
	return err
}

func (c *binaryConn) Closed() {
	if c.markLost() {
		c.events.Disconnected()
	}
}
