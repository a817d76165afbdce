package languages_test

import (
	"context"
	"slices"
	"strings"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

const sessionGrace = time.Minute

// visitor is a resumable session, like the ones that Throng's SDKs open.
type visitor struct {
	grid.Caller
	c     *casino
	match grid.ID
	got   []string // the data that was addressed to it; guarded by casino.mu
}

func (c *casino) visitor(name string) *visitor {
	v := &visitor{Caller: slottest.SignUp(c, c.node.Client, name), c: c}
	v.Origin = grid.OriginOf(2, 1)
	v.logIn()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.visitors = append(c.visitors, v)
	return v
}

func (v *visitor) command(kind grid.Kind, r grid.Request) []byte {
	return v.c.shards.Command(v.c, grid.SlotOf(v.User[:]), kind, r)
}

// logIn opens another session.
func (v *visitor) logIn() {
	v.Conn++
	opened, err := session.DecodeOpenReply(new(pack.NewCursor(v.command(session.KindOpen,
		&session.OpenRequest{User: v.User, Origin: v.Origin, Conn: v.Conn, Secret: session.Secret{1}}))))
	v.c.must(err)
	v.c.mu.Lock()
	defer v.c.mu.Unlock()
	v.Session = opened.Session
}

func (v *visitor) disconnect(grace time.Duration) {
	v.command(session.KindDetach,
		&session.DetachRequest{User: v.User, Origin: v.Origin, Conn: v.Conn, Grace: grace.Microseconds()})
}

func (v *visitor) close() {
	_, err := call.Do(v.c.Context(), v.c.node.Client, v.Caller, session.End, &session.EndRequest{Session: v.Session})
	v.c.must(err)
	v.c.pass(0)
}

func (v *visitor) leave() {
	_, err := call.Do(v.c.Context(), v.c.node.Client, v.Caller, session.Untrack,
		&session.UntrackRequest{Key: string(match.Key(v.match))})
	v.c.must(err)
	v.c.pass(0)
}

// try calls play and joins, and returns the match's code.
func (v *visitor) try(r authoritative.PlayRequest) (code string, _ error) {
	defer v.c.pass(0)
	seat, err := call.Do(v.c.Context(), v.c.node.Client, v.Caller, authoritative.Play, &r)
	if err != nil {
		return "", err
	}
	v.match = seat.ID
	v.c.visited.Add(grid.SlotOf(match.Key(seat.ID)))
	_, err = call.Do(v.c.Context(), v.c.node.Client, v.Caller, authoritative.Join,
		&authoritative.JoinRequest{ID: seat.ID})
	return seat.Code, err
}

func (v *visitor) play(r authoritative.PlayRequest) (code string) {
	v.c.Helper()
	code, err := v.try(r)
	v.c.must(err)
	return code
}

func (v *visitor) watch(id grid.ID, code string) error {
	defer v.c.pass(0)
	v.match = id
	_, err := call.Do(v.c.Context(), v.c.node.Client, v.Caller, authoritative.Watch,
		&authoritative.WatchRequest{ID: id, Code: code})
	return err
}

func (v *visitor) send(name string) {
	e := match.DataEvent{Kind: grid.StreamMatch, ID: v.match, Session: v.Session, Sender: v.User,
		OpCode: named.OpCode, Data: []byte(`["` + name + `"]`)}
	v.c.node.host.Send(grid.SlotOf(match.Key(v.match)), e.Append(nil))
	v.c.pass(0)
}

// wantSeen checks which of the arena's parts and messages have reached the session since the last check.
func (v *visitor) wantSeen(want ...string) {
	v.c.Helper()
	v.c.pass(2 * time.Second)
	v.c.mu.Lock()
	all := strings.Join(v.got, " ")
	v.got = nil
	v.c.mu.Unlock()
	seen := slices.DeleteFunc([]string{"common", "secret", "shout", "whisper", "spectator"},
		func(word string) bool { return !strings.Contains(all, word) })
	v.c.equal(seen, want)
}

// noteRecipients delivers data as a gateway does. The caller holds mu.
func (c *casino) noteRecipients(e match.DataEvent, to grid.Audience) {
	for _, v := range c.visitors {
		if v.match == e.ID && to.Has(&grid.Listener{Session: v.Session}) {
			v.got = append(v.got, string(e.Data))
		}
	}
}

func (c *casino) tickSlots() { c.shards.Tick(c.slotsOffset + time.Now().UnixMicro()) }

// pass lets time pass. It runs the slots' timers, and stands in for the pushes that report joins and leaves.
func (c *casino) pass(d time.Duration) {
	for ; d >= 0; d -= time.Second {
		c.tickSlots()
		c.node.host.Look(&c.visited)
		time.Sleep(max(min(d, time.Second), 100*time.Millisecond))
		synctest.Wait()
	}
}

// stopFor stops the node cleanly. Its sessions expire meanwhile, and the matches do not see them go away.
func (c *casino) stopFor(d time.Duration, connected ...*visitor) {
	c.node.host.Close(context.Background())
	for _, v := range connected {
		v.disconnect(sessionGrace)
	}
	time.Sleep(d)
	c.tickSlots()
	c.restart()
	c.pass(0)
}

func (v *visitor) isMatchOpen() bool {
	v.c.id = v.match
	return v.c.isRunning()
}

// takeLog returns the game's callbacks since the last call.
func (v *visitor) takeLog() string {
	v.c.Helper()
	r, err := call.Do(v.c.Context(), v.c.node.Client, backend, authoritative.Signal,
		&authoritative.SignalRequest{ID: v.match})
	v.c.must(err)
	return r.Data
}

func (v *visitor) wantLog(want string) {
	v.c.Helper()
	v.c.equal(v.takeLog(), want)
}
