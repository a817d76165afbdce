package client

import (
	"bytes"
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// streamIn returns the stream key in a join request.
func streamIn(f wire.Frame) []byte {
	in := pack.NewCursor(f.Body)
	in.Array()
	in.Uint()
	in.Uint()
	key, err := grid.ReadStream(&in, nil)
	if err != nil {
		panic(err)
	}
	return key
}

// entered replies to a join request and sends the push that confirms the join.
func (c *scripted) entered(f wire.Frame) {
	key := streamIn(f)
	c.reply(f, grid.AppendStream(pack.AppendArray(nil, 1), key))
	b := grid.AppendStream(pack.AppendArray(wire.Begin(nil, presence.KindEntered, 0, 0), 2), key)
	c.Write(wire.End(pack.AppendUint(b, 1), 0))
}

// A new session holds its writes until it has rejoined its streams. If the connection drops during the rejoin and the
// session resumes, writes must not stay blocked.
func TestResumedWhileEnteringAgain(t *testing.T) {
	s, resumed := &script{}, make(chan struct{}, 4)
	s.hello = func(c *scripted, f wire.Frame) {
		c.welcome(f, wire.Welcome{Session: grid.SessionID(min(c.number, 2)), Resumed: c.number > 2})
	}
	s.serve = func(c *scripted, f wire.Frame) {
		switch {
		case f.Kind == session.KindTrack && c.number == 2:
			c.Close() // the client cannot know whether the rejoin succeeded
		case f.Kind == session.KindTrack:
			c.entered(f)
			if c.number == 1 {
				c.Close()
			} else {
				resumed <- struct{}{}
			}
		case f.Kind == leaderboard.KindSubmit:
			c.submitted(f)
		}
	}
	c := connectWith(t, startScript(t, s), Options{Credential: Custom("player-x"), PingEvery: time.Hour})
	must[*Stream](t)(c.Track(within(t), "world", ""))
	<-resumed
	b := c.Batch()
	for i := range 40 * grid.RequestsMax {
		b.Submit(leaderboard.SubmitRequest{Board: "b", Owner: owner(i), Score: 1})
	}
	if err := b.Do(within(t)); err != nil {
		t.Fatal(err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.mu.rejoining != 0 {
		t.Errorf("%d streams are to be entered before writes may be sent", c.mu.rejoining)
	}
}

// A signal sent while a new session is rejoining its streams is retried until the rejoin completes.
func TestSignalWhileEnteringAgain(t *testing.T) {
	s := &script{}
	var entering wire.Frame
	refused, begun := false, make(chan struct{})
	s.hello = func(c *scripted, f wire.Frame) {
		c.welcome(f, wire.Welcome{Session: grid.SessionID(c.number)})
	}
	s.serve = func(c *scripted, f wire.Frame) {
		switch {
		case f.Kind == session.KindTrack && c.number == 1:
			c.entered(f)
			c.Close()
		case f.Kind == session.KindTrack:
			entering = wire.Frame{Kind: f.Kind, ID: f.ID, Body: bytes.Clone(f.Body)}
			close(begun)
		case f.Kind == chat.KindSignal && !refused:
			refused = true
			c.fail(f, fault.Error{Code: fault.FailedPrecondition, Message: "not on that stream"})
			c.entered(entering)
		case f.Kind == chat.KindSignal:
			c.reply(f, []byte{0x90})
		}
	}
	c := connect(t, startScript(t, s), Custom("player-x"))
	r := must[*Room](t)(c.Join(within(t), "lobby", JoinOptions{FromStart: true}))
	awaits(t, begun)
	if err := r.Signal(within(t), "typing"); err != nil {
		t.Error(err)
	}
}

// The client leaves a stream if the join is cancelled, or if reading the room's state fails.
func TestAbandonedStreamIsLeft(t *testing.T) {
	tracked, left := make(chan struct{}, 4), make(chan struct{}, 4)
	s := &script{serve: func(c *scripted, f wire.Frame) {
		switch f.Kind {
		case session.KindTrack:
			if grid.StreamKind(streamIn(f)[0]) == grid.StreamRoom {
				c.entered(f)
			} else {
				c.reply(f, []byte{0x90})
				tracked <- struct{}{} // never confirm the join
			}
		case session.KindUntrack:
			left <- struct{}{}
		case chat.KindInfo:
			c.fail(f, fault.Error{Code: fault.Internal, Message: "no reads today"})
		}
	}}
	c := connect(t, startScript(t, s), Custom("player-x"))
	ctx, cancel := context.WithCancel(within(t))
	go func() {
		<-tracked
		cancel()
	}()
	if _, err := c.Track(ctx, "world", ""); fault.CodeOf(err) != fault.Cancelled {
		t.Fatalf("tracked without the push: %v", err)
	}
	awaits(t, left)
	if _, err := c.Join(within(t), "lobby", JoinOptions{}); fault.CodeOf(err) != fault.Internal {
		t.Fatalf("joined a room that cannot be read: %v", err)
	}
	awaits(t, left)
}

func awaits(t *testing.T, c chan struct{}) {
	t.Helper()
	select {
	case <-c:
	case <-within(t).Done():
		t.Fatal("it did not come")
	}
}

// A failed join is followed by a leave. If the server delays that leave, as during a migration, it must not undo the
// next join.
func TestJoinWaitsForTheLeaveOfAFailedJoin(t *testing.T) {
	var joins atomic.Int32
	var left atomic.Bool
	s := &script{serve: func(c *scripted, f wire.Frame) {
		switch {
		case f.Kind == session.KindUntrack:
			time.AfterFunc(200*time.Millisecond, func() {
				left.Store(true)
				c.reply(f, []byte{0x90})
			})
		case f.Kind != session.KindTrack:
		case joins.Add(1) == 1:
			c.fail(f, fault.Error{Code: fault.PermissionDenied})
		default:
			c.entered(f)
		}
	}}
	c := connectWith(t, startScript(t, s),
		Options{Credential: Custom("player-x"), HelloIn: patience, PingEvery: time.Hour})
	if _, err := c.Track(within(t), "guild", ""); fault.CodeOf(err) != fault.PermissionDenied {
		t.Fatalf("the first join: %v", err)
	}
	if _, err := c.Track(within(t), "guild", ""); err != nil || !left.Load() {
		t.Errorf("the second join has overtaken the leave, or: %v", err)
	}
}
