package player

import (
	"context"
	"crypto/rand"
	"errors"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/pack"
	presences "github.com/thronggrid/throng/grid/presence"
	sessions "github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// BinaryDevice is the counterpart of a Device on Throng's own protocol. Like the Go SDK, it resumes its
// session, answers pings, confirms matches and retries requests when the server asks it to. Unlike
// the SDK, it needs no goroutine or buffer while it is idle. It is not safe for concurrent use.
type BinaryDevice struct {
	conn   *binaryConn
	resume wire.ResumeToken
	nonce  [wire.NonceBytesMin]byte
	sent   uint32 // requests so far; numbers both frames and writes
}

// BinaryEvents receives what happens on a BinaryDevice's connection.
type BinaryEvents interface {
	// Received handles a push, which is valid only during the call. It must not block.
	Received(push wire.Frame)
	// Retried is called before a request is sent again.
	Retried()
	// Disconnected is called if the connection ends for any reason other than BinaryDevice.Close.
	Disconnected()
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
func (d *BinaryDevice) Connect(ctx context.Context, dial Dialer, id string, events BinaryEvents) error {
	hello := wire.Hello{VersionMin: wire.Version, VersionMax: wire.Version, Nonce: d.nonce[:],
		Provider: wire.ProviderCustom, Credential: id, Agent: "throng-bench", AnswersPings: true}
	if d.Session() == 0 {
		rand.Read(d.nonce[:]) // never fails
	} else {
		hello.Resume, hello.ComesBack = &d.resume, true
	}
	conn := &binaryConn{events: events}
	if err := conn.dial(ctx, dial, conn); err != nil {
		return err
	}
	d.conn = conn
	in, err := d.ask(ctx, hello.Append(d.begin(wire.KindHello)))
	var welcome wire.Welcome
	if err == nil {
		err = welcome.Decode(&in)
	}
	if err == nil {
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

// Do sends a request and returns the body of the reply. While the server asks for a retry, Do
// sends it again with the same request ID.
func (d *BinaryDevice) Do(ctx context.Context, op *grid.Op, q grid.Request) (pack.Cursor, error) {
	frame := d.begin(op.Kind)
	frame = appendRequest(frame, op, uint64(d.sent), q)
	for {
		in, err := d.ask(ctx, frame)
		if err == nil || fault.Of(err).Retry == 0 {
			return in, err
		}
		if process.Pause(ctx, fault.Of(err).Retry); ctx.Err() != nil {
			return in, err
		}
		d.conn.events.Retried()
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
	for q := (sessions.TrackRequest{Key: key, Status: status}); ; d.conn.events.Retried() {
		if _, err := d.Do(ctx, &sessions.Track.Op, &q); err != nil {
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
	_, err := d.Do(ctx, &sessions.End.Op, new(sessions.EndRequest))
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
	events   BinaryEvents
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

func (c *binaryConn) pushed(f wire.Frame) (err error) {
	switch f.Kind {
	case wire.KindPing:
		_, err = c.conn.Write(pingRequest)
		return err
	case presences.KindEntered, sessions.KindRefused:
		c.entered(f)
		return nil
	case matchmaker.KindMatched:
		var m matchmaker.Matched
		if m, err = matchmaker.DecodeMatched(new(pack.NewCursor(f.Body))); err == nil {
			b := wire.Begin(nil, matchmaker.Confirm.Kind, wire.NoReply, confirmID)
			b = appendRequest(b, &matchmaker.Confirm.Op, 0, &matchmaker.TicketRequest{Ticket: m.Ticket})
			_, err = c.conn.Write(wire.End(b, 0))
		}
	}
	c.events.Received(f)
	return err
}

// entered passes a stream's confirmation or refusal to the Track that waits for it.
func (c *binaryConn) entered(f wire.Frame) {
	in := pack.NewCursor(f.Body)
	in.Array()
	key, err := grid.ReadStream(&in, nil)
	if f.Kind == sessions.KindRefused {
		err = fault.New(fault.Code(in.Uint()), "%s", in.String())
	}
	if wait := c.entering.Load(); wait != nil && wait.key == string(key) && len(wait.done) == 0 {
		wait.done <- err
	}
}

func (c *binaryConn) Closed() {
	if c.markLost() {
		c.events.Disconnected()
	}
}
