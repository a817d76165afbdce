package session

import (
	"errors"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
)

// once is a fixture in which alice may have only one login at a time.
type once struct {
	*world
	t    *testing.T
	conn uint64
}

func newOnce(t *testing.T) *once {
	w := newWorld()
	w.users = called{alice: {Username: "Alice"}}
	return &once{world: w, t: t}
}

// opens opens a session on a new connection and asserts the result code.
func (o *once) opens(r OpenRequest, code fault.Code) (id grid.SessionID) {
	o.t.Helper()
	o.conn++
	r.User, r.Origin, r.Conn, r.Secret = alice, gateway, o.conn, secret(int(o.conn))
	r.Known, r.Single = max(r.Known, ByAccount), true
	out, err := o.do(KindOpen, bodyOf(&r))
	want(o.t, "open", err, code)
	if err == nil {
		id = gridtest.Whole(out, DecodeOpenReply).Session
	}
	return id
}

// isAlone asserts that the given session is alice's only session.
func (o *once) isAlone(id grid.SessionID) {
	o.t.Helper()
	if all := o.list(alice); len(all) != 1 || all[0].ID != id {
		o.t.Errorf("sessions %+v, want %d alone", all, id)
	}
}

// gone disconnects the latest connection and lets its session's grace period expire.
func (o *once) gone() {
	o.detachConn(o.t, gateway, o.conn, second)
	o.tick(o.t, o.stamp+second)
}

// A new login ends the previous session. If the displaced client then reconnects automatically, the new session must
// survive.
func TestTheNewestLoginWins(t *testing.T) {
	o := newOnce(t)
	phone := o.opens(OpenRequest{}, fault.OK)
	tablet := o.opens(OpenRequest{}, fault.OK)
	if pushed := o.pushed(); len(pushed) != 1 || pushed[0] != endedPush(phone, gateway, 1, Elsewhere) {
		t.Errorf("pushed %q", pushed)
	}
	o.isAlone(tablet)
	o.opens(OpenRequest{Left: phone}, fault.FailedPrecondition)
	// A reconnect is also rejected while the client's previous session still exists.
	o.opens(OpenRequest{Left: tablet}, fault.FailedPrecondition)
	o.isAlone(tablet)
	o.conn = 2
	o.gone()
	o.opens(OpenRequest{Left: phone}, fault.FailedPrecondition)
	again := o.opens(OpenRequest{Left: tablet}, fault.OK)
	o.gone()
	o.isAlone(o.opens(OpenRequest{Left: again}, fault.OK))
	o.isAlone(o.opens(OpenRequest{}, fault.OK))
}

// Opening a session with an HTTP login's token does not count as a new login, so the token stays valid. A new login
// revokes that token and all earlier refresh tokens.
func TestWhichTokensALoginEnds(t *testing.T) {
	o := newOnce(t)
	o.since[alice] = o.stamp // the time at which alice logged in over HTTP
	token := OpenRequest{Known: ByLogin, Login: Login{grid.ID{1}, uint64(o.stamp)}}
	o.opens(token, fault.OK)
	first := o.opens(token, fault.OK)
	o.isAlone(first)
	refresh := OpenRequest{Spend: TokenID(first, [8]byte{tokenOne}), SpendUntil: o.stamp + 1000*second}
	o.opens(refresh, fault.OK)
	o.opens(token, fault.Unauthenticated)
	next := o.opens(refresh, fault.OK) // reuse the token, as if the first reply had been lost
	o.isAlone(next)
	refresh.Spend = TokenID(first, [8]byte{tokenTwo})
	o.opens(refresh, fault.Unauthenticated)
	refresh.Spend = TokenID(next, [8]byte{tokenTwo})
	o.isAlone(o.opens(refresh, fault.OK))
}

func TestOnlyOneSessionMatchAndParty(t *testing.T) {
	w := newWorld()
	open := func(conn uint64, left grid.SessionID) (grid.SessionID, error) {
		out, err := w.do(KindOpen, bodyOf(&OpenRequest{User: alice, Origin: gateway, Conn: conn, Only: onlyAll,
			Left: left}))
		if err != nil {
			return 0, err
		}
		return gridtest.Whole(out, DecodeOpenReply).Session, nil
	}
	w.level = onlyLevel - 1
	phone, _ := open(1, 0)
	if _, err := open(2, 0); err != nil || len(w.list(alice)) != 2 {
		t.Fatal("the rule applies while older replicas ignore it", err)
	}
	w.level = onlyLevel
	tablet, _ := open(3, 0)
	if _, err := open(4, phone); !errors.Is(err, errElsewhere) {
		t.Errorf("a displaced client has reconnected by itself: %v", err)
	}
	key := func(kind grid.StreamKind, n byte) string { return string(grid.AppendKey(nil, kind, []byte{15: n})) }
	for _, k := range []string{key(grid.StreamMatch, 1), key(grid.StreamParty, 1), room("a"), room("b"),
		key(grid.StreamMatch, 2), key(grid.StreamParty, 2), key(grid.StreamMatch, 2)} {
		w.Sessions = gridtest.Recode(t, Decode, w.Sessions)
		if _, err := w.do(KindAdmit, AdmitCommand(alice, tablet, k, StreamsMax)); err != nil {
			t.Fatal(err)
		}
	}
	kept := []string{room("a"), room("b"), key(grid.StreamMatch, 2), key(grid.StreamParty, 2)}
	if all := w.list(alice); len(all) != 1 || all[0].ID != tablet || !slices.Equal(all[0].Keys, kept) {
		t.Errorf("sessions %+v", all)
	}
}
