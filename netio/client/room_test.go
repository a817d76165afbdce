package client

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// line is a dialer whose connection the test can cut and keep from reconnecting.
type line struct {
	mu    sync.Mutex
	conns []net.Conn // on a busy machine, the client races several
	down  bool
}

func (l *line) dial(ctx context.Context, addr string) (net.Conn, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.down {
		return nil, errors.New("the line is down")
	}
	var d net.Dialer
	conn, err := d.DialContext(ctx, "tcp", addr)
	if err == nil {
		l.conns = append(l.conns, conn)
	}
	return conn, err
}

// cut closes the connection. If hold is set, reconnects fail until line.up is called.
func (l *line) cut(hold bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.down = hold
	for _, conn := range l.conns {
		conn.(*net.TCPConn).SetLinger(0)
		conn.Close()
	}
	l.conns = nil
}

func (l *line) up() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.down = false
}

// onLine connects a player through a connection that the test can cut.
func onLine(t *testing.T, n *node, id string) (*Client, *line) {
	t.Helper()
	l := &line{}
	return connectWith(t, n.addr, Options{Credential: Custom(id), Dial: l.dial}), l
}

// next skips events until it finds one of the given kind.
func next(t *testing.T, s *Stream, kind EventKind) Event {
	t.Helper()
	for {
		e, err := s.Next(within(t))
		if err != nil {
			t.Fatalf("wait for an event of kind %d: %v", kind, err)
		}
		if e.Kind == kind {
			return e
		}
	}
}

func TestRoom(t *testing.T) {
	n := startNode(t, "127.0.0.1:0")
	ann, bob := connect(t, n.addr, Custom("player-ann")), connect(t, n.addr, Custom("player-bob"))
	ctx := within(t)
	a := must[*Room](t)(ann.Join(ctx, "lobby", JoinOptions{Status: "here"}))
	if _, err := ann.Join(ctx, "lobby", JoinOptions{}); fault.CodeOf(err) != fault.AlreadyExists {
		t.Errorf("joined twice: %v", err)
	}
	if _, err := a.Send(ctx, "before"); err != nil {
		t.Fatal(err)
	}
	if m := next(t, a.Stream, MessageSent).Message; m.Content != "before" {
		t.Errorf("%q came, want what was sent", m.Content)
	}
	b := must[*Room](t)(bob.Join(ctx, "lobby", JoinOptions{}))
	all := must[presence.ListReply](t)(b.Presences(ctx, 0, 10))
	if all.Count != 2 || len(all.Members) != 2 || all.Members[0].Status != "here" {
		t.Errorf("presences: %+v", all)
	}
	joined := next(t, a.Stream, PresenceChanged).Presence
	for joined.Count < 2 {
		joined = next(t, a.Stream, PresenceChanged).Presence
	}
	sent, err := b.Send(ctx, "hello")
	if err != nil || sent.Seq != 2 {
		t.Fatalf("sent: %+v, %v", sent, err)
	}
	if m := next(t, b.Stream, MessageSent).Message; m.Content != "hello" || m.Sender != bob.User() {
		t.Errorf("who joined later is given %+v", m)
	}
	if m := next(t, a.Stream, MessageSent).Message; m.Content != "hello" {
		t.Errorf("%q came, want what was sent", m.Content)
	}
	if _, err := b.Update(ctx, sent.Seq, "hello all"); err != nil {
		t.Fatal(err)
	}
	if m := next(t, a.Stream, MessageChanged).Message; m.Content != "hello all" {
		t.Errorf("changed to %q", m.Content)
	}
	if _, err := a.Remove(ctx, sent.Seq); fault.CodeOf(err) != fault.PermissionDenied {
		t.Errorf("removed another's message: %v", err)
	}
	if err := a.Signal(ctx, "typing"); err != nil {
		t.Fatal(err)
	}
	if s := next(t, b.Stream, Signaled).Signal; s.Content != "typing" || s.Sender != ann.User() {
		t.Errorf("signal: %+v", s)
	}
	if err := b.Leave(ctx); err != nil {
		t.Fatal(err)
	}
	if _, err := b.Send(ctx, "gone"); fault.CodeOf(err) != fault.FailedPrecondition {
		t.Errorf("sent from outside: %v", err)
	}
}

// A room member receives every message exactly once, despite repeated disconnects.
func TestCutLinesLoseNothing(t *testing.T) {
	n := startNode(t, "127.0.0.1:0")
	ann, l := onLine(t, n, "player-ann")
	bob := connect(t, n.addr, Custom("player-bob"))
	ctx := within(t)
	a := must[*Room](t)(ann.Join(ctx, "lobby", JoinOptions{}))
	b := must[*Room](t)(bob.Join(ctx, "lobby", JoinOptions{}))
	const messages = 250 // all must fit in memory, because this server has no archive
	var talking sync.WaitGroup
	talking.Go(func() {
		for i := range messages {
			if _, err := b.Send(ctx, fmt.Sprint(i)); err != nil {
				t.Errorf("send %d: %v", i, err)
			}
		}
	})
	for i := range messages {
		if m := next(t, a.Stream, MessageSent).Message; m.Content != fmt.Sprint(i) {
			t.Fatalf("message %d came, want %d", m.Seq, i)
		}
		if i%50 == 20 {
			l.cut(false)
		}
	}
	talking.Wait()
	must[int](t)(a.Count(ctx)) // force a reconnect, in case all messages arrived without one
	if s := ann.Stats(); s.Connects < 2 || s.Resumed != s.Connects-1 {
		t.Errorf("%+v: want a session that was resumed each time", s)
	}
}

// If the session ends while the client is disconnected, the client opens a new one and rejoins its streams before
// sending writes.
func TestALostSessionIsReplaced(t *testing.T) {
	n := startNode(t, "127.0.0.1:0")
	ann, l := onLine(t, n, "player-ann")
	bob := connect(t, n.addr, Custom("player-bob"))
	studio := connect(t, n.addr, ServerKey(testKey))
	ctx := within(t)
	a := must[*Room](t)(ann.Join(ctx, "lobby", JoinOptions{Status: "here"}))
	must[*Stream](t)(ann.TrackStatus(ctx, "online"))
	b := must[*Room](t)(bob.Join(ctx, "lobby", JoinOptions{}))
	first := ann.Session()

	l.cut(true)
	r := session.EndRequest{Session: first, User: ann.User()}
	if end, err := studio.EndSession(ctx, r); err != nil || !end.Ended {
		t.Fatalf("end a session: %+v, %v", end, err)
	}
	if _, err := b.Send(ctx, "while offline"); err != nil {
		t.Fatal(err)
	}
	l.up()
	if m := next(t, a.Stream, MessageSent).Message; m.Content != "while offline" {
		t.Errorf("%q came", m.Content)
	}
	if _, err := a.Send(ctx, "back"); err != nil {
		t.Errorf("send with the new session: %v", err)
	}
	if now := ann.Session(); now == first || now == 0 {
		t.Errorf("the session is %d, and was %d", now, first)
	}
	all := must[presence.ListReply](t)(b.Presences(ctx, 0, 10))
	for _, m := range all.Members {
		if m.Session == first {
			t.Errorf("the session that ended is still there: %+v", all)
		}
	}
	if all.Count != 2 {
		t.Errorf("%d are present, want 2", all.Count)
	}
	list := must[session.ListReply](t)(ann.Sessions(ctx, session.ListRequest{}))
	if len(list.Sessions) != 1 || len(list.Sessions[0].Keys) != 2 {
		t.Errorf("the user's sessions: %+v", list)
	}
}

// Messages arrive in order even if the application calls Next much later.
func TestALateListener(t *testing.T) {
	n := startNode(t, "127.0.0.1:0")
	ann := connect(t, n.addr, Custom("player-ann"))
	ctx := within(t)
	a := must[*Room](t)(ann.Join(ctx, "lobby", JoinOptions{FromStart: true}))
	const messages = 150 // all must fit in memory, because this server has no archive
	for i := range messages {
		if _, err := a.Send(ctx, fmt.Sprint(i)); err != nil {
			t.Fatal(err)
		}
	}
	for i := range messages {
		if m := next(t, a.Stream, MessageSent).Message; m.Seq != uint64(i+1) {
			t.Fatalf("message %d came, want %d", m.Seq, i+1)
		}
	}
	again := connect(t, n.addr, Custom("player-bob"))
	b := must[*Room](t)(again.Join(ctx, "lobby", JoinOptions{FromStart: true, After: 100}))
	if m := next(t, b.Stream, MessageSent).Message; m.Seq != 101 {
		t.Errorf("message %d came behind 100", m.Seq)
	}
	if err := ann.Close(); err != nil {
		t.Fatal(err)
	}
	for err := error(nil); err == nil; {
		_, err = a.Next(ctx)
	}
}

func TestTrackOnlyOnesOwnStatus(t *testing.T) {
	n := startNode(t, "127.0.0.1:0")
	ann := connect(t, n.addr, Custom("player-ann"))
	ctx := within(t)
	_, err := ann.track(ctx, &Stream{key: string(grid.StatusKey(nil, grid.ID{1})), status: "spy"})
	if fault.CodeOf(err) != fault.PermissionDenied {
		t.Errorf("another's status stream: %v", err)
	}
	s := must[*Stream](t)(ann.Track(ctx, "world", "idle"))
	if err := s.SetStatus(ctx, "busy"); err != nil {
		t.Fatal(err)
	}
	for e := next(t, s, PresenceChanged); ; e = next(t, s, PresenceChanged) {
		// The gateway merges a change into a join that it has not announced yet.
		if u := append(e.Presence.Updated, e.Presence.Joined...); len(u) == 1 && u[0].Status == "busy" {
			break
		}
	}
}

// A follower receives status changes, even after a new session, and stays invisible.
func TestFollow(t *testing.T) {
	n := startNode(t, "127.0.0.1:0")
	ann, bob := connect(t, n.addr, Custom("player-ann")), connect(t, n.addr, Custom("player-bob"))
	ctx := within(t)
	if _, err := ann.Follow(ctx, ann.User()); fault.CodeOf(err) != fault.InvalidArgument {
		t.Errorf("who follows herself: %v", err)
	}
	bobs := must[*Stream](t)(ann.Follow(ctx, bob.User()))
	own := must[*Stream](t)(bob.TrackStatus(ctx, "idle"))
	if e := next(t, bobs, PresenceChanged).Presence; len(e.Joined) != 1 || e.Joined[0].Status != "idle" {
		t.Errorf("bob comes online with %+v", e)
	}
	if err := own.SetStatus(ctx, "busy"); err != nil {
		t.Fatal(err)
	}
	if e := next(t, bobs, PresenceChanged).Presence; len(e.Updated) != 1 || e.Updated[0].Was != "idle" || e.Count != 1 {
		t.Errorf("bob gets busy with %+v", e)
	}
	there := must[presence.ListReply](t)(own.Presences(ctx, 0, 10))
	if len(there.Members) != 1 || there.Members[0].User != bob.User() {
		t.Errorf("bob sees %+v", there)
	}
	if err := bobs.SetStatus(ctx, "here"); fault.CodeOf(err) != fault.FailedPrecondition {
		t.Errorf("who follows got a status: %v", err)
	}
}

// Client.Room gives access to a room without joining it, for the calls that the server allows.
func TestRoomFromOutside(t *testing.T) {
	n := startNode(t, "127.0.0.1:0")
	studio, ann := connect(t, n.addr, ServerKey(testKey)), connect(t, n.addr, Custom("player-ann"))
	bob, ctx := connect(t, n.addr, Custom("player-bob")), within(t)
	joined := must[*Room](t)(ann.Join(ctx, "hall", JoinOptions{}))
	sent := must[chat.SendReply](t)(studio.Room("hall").Send(ctx, "the event begins"))
	if m := next(t, joined.Stream, MessageSent).Message; m.Content != "the event begins" {
		t.Errorf("heard %+v", m)
	}
	if ann.Room("hall").Stream != joined.Stream {
		t.Error("who has joined is outside")
	}

	outside := bob.Room("hall")
	if h := must[chat.HistoryReply](t)(outside.History(ctx, 0, 0, false)); len(h.Messages) != 1 {
		t.Errorf("read %+v", h)
	}
	_, err := outside.Send(ctx, "me too")
	check(t, err, fault.FailedPrecondition, false)
	_, err = outside.Next(ctx)
	check(t, err, fault.FailedPrecondition, false)
	check(t, outside.SetStatus(ctx, "here"), fault.FailedPrecondition, false)
	if err := outside.Leave(ctx); err != nil {
		t.Error(err)
	}
	must[chat.ChangeReply](t)(studio.Room("hall").Remove(ctx, sent.Seq))
	if n := must[int](t)(outside.Count(ctx)); n != 1 {
		t.Errorf("%d are there", n)
	}
}
