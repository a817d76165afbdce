package session

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"maps"
	"math"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// model is a simple reference implementation of Sessions.
type model struct {
	sessions map[grid.SessionID]*modelSession
	tokens   []token
	fences   grid.Fences
	users    called
	since    map[grid.ID]int64 // when each user's logins were last revoked
	shadowed map[grid.ID]bool
	// the outbox messages and pushes that the last command should have produced
	sent, pushed []string
}

type modelSession struct {
	id            grid.SessionID
	user          grid.ID
	secret, prior Secret
	hasPrior      bool
	origin        grid.Origin
	conn          uint64
	ends          int64
	keys          []string
	untold        bool // the gateway has not acknowledged a rename
}

func (x *modelSession) bound(user grid.ID, o grid.Origin, conn uint64) bool {
	return x != nil && x.user == user && x.ends == 0 && x.origin == o && x.conn == conn
}

// of returns a user's sessions in order of ids.
func (m *model) of(user grid.ID) (out []*modelSession) {
	for _, id := range slices.Sorted(maps.Keys(m.sessions)) {
		if x := m.sessions[id]; x.user == user {
			out = append(out, x)
		}
	}
	return out
}

func (m *model) get(user grid.ID, id grid.SessionID) *modelSession {
	if x := m.sessions[id]; x != nil && x.user == user {
		return x
	}
	return nil
}

func (m *model) end(x *modelSession, why Reason) {
	delete(m.sessions, x.id)
	for _, key := range x.keys {
		m.sent = append(m.sent, leaves(key, x.id))
	}
	m.pushed = append(m.pushed, endedPush(x.id, x.origin, x.conn, why))
}

func (m *model) open(r *OpenRequest, stamp int64) (OpenReply, fault.Code) {
	if m.fences.Dead(r.Origin) {
		return OpenReply{}, fault.Aborted
	}
	var oldest *modelSession
	count := 0
	for _, x := range m.of(r.User) {
		if x.origin == r.Origin && x.conn == r.Conn {
			return m.opened(r, x.id), fault.OK
		}
		count++
		if x.ends != 0 && (oldest == nil || x.ends < oldest.ends) {
			oldest = x
		}
	}
	since := m.since[r.User]
	spends := r.Spend != grid.ID{}
	var lost *modelSession
	if spends {
		var code fault.Code
		if lost, code = m.spend(r.User, r.Spend, r.SpendUntil, stamp, true); code != fault.OK {
			return OpenReply{}, code
		}
	}
	over := r.Single && r.Left != 0 && (count > 0 || int64(r.Left>>12) < since) ||
		spends && lost == nil && int64(binary.BigEndian.Uint64(r.Spend[:8])>>12) < since
	if r.Known == ByLogin {
		over = int64(r.Login.Version) != since
	}
	most, alone := 64, r.Single && m.users != nil
	if r.Server {
		most = 4096
	}
	switch {
	case m.users != nil && over && r.Single && r.Left != 0:
		return OpenReply{}, fault.FailedPrecondition
	case m.users != nil && over:
		return OpenReply{}, fault.Unauthenticated
	case alone && count > 0:
		for _, x := range m.of(r.User) {
			m.end(x, Elsewhere)
		}
	case lost != nil:
		m.end(lost, Replaced)
	case count >= most && oldest == nil:
		return OpenReply{}, fault.ResourceExhausted
	case count >= most:
		m.end(oldest, MadeRoom)
	}
	if alone && r.Left == 0 && r.Known != ByLogin {
		m.since[r.User] = stamp
	}
	id := grid.SessionIDOf(stamp, here)
	if spends {
		m.tokens = slices.DeleteFunc(m.tokens, func(x token) bool { return x.user == r.User && x.until <= stamp })
		if i := m.token(r.User, r.Spend); i >= 0 {
			m.tokens[i].opened = id
		} else {
			m.tokens = append(m.tokens, token{r.User, r.SpendUntil, r.Spend, id})
		}
		m.confirm(r.User, grid.SessionID(binary.BigEndian.Uint64(r.Spend[:8])))
	}
	m.sessions[id] = &modelSession{id: id, user: r.User, secret: r.Secret, origin: r.Origin, conn: r.Conn}
	return m.opened(r, id), fault.OK
}

func (m *model) opened(r *OpenRequest, id grid.SessionID) OpenReply {
	if names := m.users[r.User]; r.Known != ByNothing && names.Username != "" {
		return OpenReply{Session: id, User: r.User, Names: names, Shadowed: m.shadowed[r.User]}
	}
	return OpenReply{Session: id}
}

// isShadowed reports whether a user's sessions receive the shadow ban flag.
func (m *model) isShadowed(user grid.ID) bool { return m.users != nil && m.shadowed[user] }

// spend checks whether a refresh token may be used. If the token already opened a session that the client never
// confirmed, spend returns that session.
func (m *model) spend(user, id grid.ID, until, stamp int64, opens bool) (*modelSession, fault.Code) {
	if until <= stamp {
		return nil, fault.Unauthenticated
	}
	if i := m.token(user, id); i >= 0 {
		if lost := m.get(user, m.tokens[i].opened); lost != nil {
			return lost, fault.OK
		}
		return nil, fault.Unauthenticated
	}
	fresh := 0
	for _, x := range m.tokens {
		if x.user == user && x.until > stamp {
			fresh++
		}
	}
	if opens && fresh >= 256 {
		return nil, fault.Unauthenticated
	}
	return nil, fault.OK
}

// token returns the index of a refresh token among the model's used tokens, or -1.
func (m *model) token(user, id grid.ID) int {
	return slices.IndexFunc(m.tokens, func(x token) bool { return x.user == user && x.id == id })
}

// confirm records that the client received a session's welcome message.
func (m *model) confirm(user grid.ID, id grid.SessionID) {
	for i := range m.tokens {
		if x := &m.tokens[i]; x.user == user && x.opened == id {
			x.opened = 0
		}
	}
}

func (m *model) resume(r *ResumeRequest, stamp int64) (ResumeReply, fault.Code) {
	if m.fences.Dead(r.Origin) {
		return ResumeReply{}, fault.Aborted
	}
	x := m.get(r.User, r.Session)
	if x == nil {
		return ResumeReply{}, fault.NotFound
	}
	same := x.origin == r.Origin && x.conn == r.Conn
	if same && x.secret == r.Next {
		return ResumeReply{slices.Clone(x.keys), m.users[x.user], m.isShadowed(x.user), 0}, fault.OK
	}
	if x.secret != r.Secret && !(x.hasPrior && x.prior == r.Secret) {
		return ResumeReply{}, fault.NotFound
	}
	if (r.Refresh != grid.ID{}) {
		if _, code := m.spend(r.User, r.Refresh, r.RefreshUntil, stamp, false); code != fault.OK {
			return ResumeReply{}, code
		}
		m.confirm(r.User, grid.SessionID(binary.BigEndian.Uint64(r.Refresh[:8])))
	}
	m.confirm(x.user, x.id)
	if x.ends == 0 && !same {
		m.pushed = append(m.pushed, endedPush(x.id, x.origin, x.conn, Replaced))
	}
	moved := x.origin != r.Origin
	x.untold = x.untold && same && x.ends == 0
	x.secret, x.prior, x.hasPrior = r.Next, r.Secret, true
	x.origin, x.conn, x.ends = r.Origin, r.Conn, 0
	for _, key := range x.keys {
		if moved {
			m.sent = append(m.sent, enters(key, x.id, x.user, x.origin, x.conn, rebound, m.users[x.user]))
		}
	}
	return ResumeReply{slices.Clone(x.keys), m.users[x.user], m.isShadowed(x.user), 0}, fault.OK
}

func (m *model) renamed(user grid.ID) {
	for _, x := range m.of(user) {
		for _, key := range x.keys {
			m.sent = append(m.sent, enters(key, x.id, user, x.origin, x.conn, rebound, m.users[user]))
		}
		if x.ends == 0 {
			x.untold = true
			m.pushed = append(m.pushed, namedPush(x))
		}
	}
}

func namedPush(x *modelSession) string {
	to := grid.Address{Session: x.id, Origin: x.origin, Conn: x.conn}
	return pushOf(to, KindNamed, []byte{0x90})
}

// grace returns a session's effective grace period, which is zero if it cannot be resumed.
func (x *modelSession) grace(grace int64) int64 {
	if x.secret == (Secret{}) {
		return 0
	}
	return min(max(0, grace), GraceMax)
}

func (m *model) detach(r *DetachRequest, stamp int64) bool {
	for _, x := range m.of(r.User) {
		if x.bound(r.User, r.Origin, r.Conn) {
			x.ends, x.untold = stamp+x.grace(r.Grace), false
			return true
		}
	}
	return false
}

func (m *model) off(x *modelSession, key string) bool {
	i := slices.Index(x.keys, key)
	if i >= 0 {
		x.keys = slices.Delete(x.keys, i, i+1)
		m.sent = append(m.sent, leaves(key, x.id))
	}
	return i >= 0
}

// due ends the model's sessions, and drops its used refresh tokens, if they have expired by the given logical time.
func (m *model) due(stamp int64) {
	var over []*modelSession
	for _, x := range m.sessions {
		if x.ends != 0 && x.ends <= stamp {
			over = append(over, x)
		}
	}
	slices.SortFunc(over, func(a, b *modelSession) int {
		return cmp.Or(cmp.Compare(a.ends, b.ends), bytes.Compare(a.user[:], b.user[:]), cmp.Compare(a.id, b.id))
	})
	for _, x := range over {
		m.end(x, Ended)
	}
	m.tokens = slices.DeleteFunc(m.tokens, func(x token) bool { return x.until <= stamp })
}

// encode returns the expected output of Sessions.Encode, built from the model alone.
func (m *model) encode() []byte {
	head := pack.AppendUint(pack.AppendArray(nil, 2), uint64(len(m.sessions)))
	values := [][]byte{pack.AppendUint(head, uint64(len(m.tokens)))}
	all := slices.SortedFunc(maps.Values(m.sessions), func(a, b *modelSession) int {
		return cmp.Or(bytes.Compare(a.user[:], b.user[:]), cmp.Compare(a.id, b.id))
	})
	for _, x := range all {
		fields := 8
		if x.untold {
			fields = 9
		}
		b := pack.AppendBytes(pack.AppendArray(nil, fields), x.user[:])
		b = pack.AppendBytes(grid.AppendSession(b, x.id), x.secret[:])
		if x.hasPrior {
			b = pack.AppendBytes(b, x.prior[:])
		} else {
			b = pack.AppendNil(b)
		}
		b = pack.AppendUint(pack.AppendUint(b, uint64(x.origin)), x.conn)
		b = pack.AppendInt(b, x.ends)
		var keys []byte
		for _, key := range x.keys {
			keys = append(append(keys, byte(len(key))), key...)
		}
		b = pack.AppendBytes(b, keys)
		if x.untold {
			b = pack.AppendBool(b, true)
		}
		values = append(values, b)
	}
	slices.SortFunc(m.tokens, func(a, b token) int {
		return cmp.Or(bytes.Compare(a.user[:], b.user[:]), cmp.Compare(a.until, b.until),
			bytes.Compare(a.id[:], b.id[:]))
	})
	for _, x := range m.tokens {
		b := pack.AppendBytes(pack.AppendArray(nil, 4), x.user[:])
		b = pack.AppendBytes(pack.AppendInt(b, x.until), x.id[:])
		values = append(values, appendSession(b, x.opened))
	}
	return gridtest.Stream(values...)
}

// play holds the real session state and the reference model during a randomised test.
type play struct {
	*world
	model  model
	draws  *rapid.T
	clones []frozen
}

type frozen struct {
	sessions *Sessions
	want     []byte
}

// TestSessionsAgainstModel runs random commands, node restarts, clones and restores, and compares all replies, outbox
// messages, pushes and state with the model.
func TestSessionsAgainstModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := play{world: newWorld(), draws: t,
			model: model{sessions: map[grid.SessionID]*modelSession{}, since: map[grid.ID]int64{}}}
		p.model.shadowed = p.world.shadowed
		if rapid.Bool().Draw(t, "accounts") {
			p.users = called{}
			p.model.users = p.users
		}
		p.crowd()
		t.Repeat(map[string]func(*rapid.T){
			"open": p.step(p.openOne), "open more": p.step(p.openOne), "resume": p.step(p.resumeOne),
			"resume more": p.step(p.resumeOne), "confirm": p.step(p.confirmOne), "detach": p.step(p.detachOne),
			"track": p.step(p.trackOne), "track more": p.step(p.trackOne), "untrack": p.step(p.untrackOne),
			"dropped": p.step(p.droppedOne), "end": p.step(p.endOne), "sweep": p.step(p.sweepNode),
			"due": p.step(p.tickAll), "list": p.step(p.listOne), "rename": p.step(p.renameOne),
			"knows": p.step(p.knowsOne), "once known": p.step(p.onceKnown),
			"clone":   func(*rapid.T) { p.clones = append(p.clones, frozen{p.Clone(), p.model.encode()}) },
			"restore": func(t *rapid.T) { p.Sessions = gridtest.Recode(t, Decode, p.Sessions) },
			"":        func(*rapid.T) { p.compare() },
		})
	})
}

// step wraps f as an action for the rapid property test. The action first advances the clock and clears the expected
// outbox messages and pushes.
func (p *play) step(f func()) func(*rapid.T) {
	return func(t *rapid.T) {
		p.draws = t
		p.stamp += rapid.Int64Range(0, 2*second).Draw(t, "later")
		p.model.sent, p.model.pushed = nil, nil
		f()
	}
}

// crowd sometimes fills the initial state almost to the limits on sessions, streams or used tokens.
func (p *play) crowd() {
	user := person(0)
	for i := range rapid.SampledFrom([]int{0, 0, SessionsPerUserMax - 1}).Draw(p.draws, "sessions") {
		p.openAs(&OpenRequest{User: user, Origin: origin(9, 1), Conn: uint64(100 + i), Secret: secret(i)})
	}
	for i := range rapid.SampledFrom([]int{0, 0, SpentPerUserMax - 1}).Draw(p.draws, "tokens") {
		r := OpenRequest{User: user, Origin: origin(9, 1), Conn: uint64(500 + i), Server: true,
			Spend: person(1000 + i), SpendUntil: p.stamp + int64(1+i%3)*20*second}
		p.model.sent, p.model.pushed = nil, nil
		p.openAs(&r)
		end := EndRequest{Session: grid.SessionIDOf(p.stamp, here), User: user}
		p.endAs(&grid.Caller{Server: true, User: person(9), Session: 5}, &end)
	}
	p.model.sent, p.model.pushed = nil, nil
	streams := rapid.SampledFrom([]int{0, 0, StreamsMax - 3}).Draw(p.draws, "streams")
	if streams > 0 {
		p.openAs(&OpenRequest{User: person(1), Origin: origin(1, 1), Conn: 1})
	}
	for i := range streams {
		x := p.model.of(person(1))[0]
		p.model.sent, p.model.pushed = nil, nil
		p.trackAs(x.user, x.id, x.origin, x.conn, room(string(rune('a'+i/26))+string(rune('a'+i%26))), "")
	}
}

func (p *play) user() grid.ID {
	return person(rapid.IntRange(0, 2).Draw(p.draws, "user"))
}

func (p *play) origin() grid.Origin {
	node := rapid.IntRange(1, 2).Draw(p.draws, "node")
	return origin(node, rapid.IntRange(1, 4).Draw(p.draws, "incarnation"))
}

func (p *play) conn() uint64 { return rapid.Uint64Range(1, 4).Draw(p.draws, "conn") }

func (p *play) secret() Secret { return secret(rapid.IntRange(0, 3).Draw(p.draws, "secret")) }

func (p *play) key() string {
	user := person(0)
	return rapid.SampledFrom([]string{room("a"), room("b"), room("größe"),
		string(grid.AppendKey(nil, grid.StreamCustom, "a")), string(grid.StatusKey(nil, user))}).Draw(p.draws, "key")
}

// some picks a random session and its user. Occasionally it returns a session that does not exist.
func (p *play) some() (x modelSession) {
	ids := slices.Sorted(maps.Keys(p.model.sessions))
	if len(ids) == 0 || rapid.IntRange(0, 9).Draw(p.draws, "bogus") == 0 {
		return modelSession{id: 77, user: p.user(), origin: p.origin(), conn: p.conn()}
	}
	x = *p.model.sessions[rapid.SampledFrom(ids).Draw(p.draws, "session")]
	switch rapid.IntRange(0, 9).Draw(p.draws, "wrong") {
	case 0:
		x.origin = p.origin()
	case 1:
		x.conn = p.conn()
	case 2:
		x.user = p.user()
	}
	return x
}

func (p *play) openOne() {
	r := OpenRequest{User: p.user(), Origin: p.origin(), Conn: p.conn(), Secret: p.secret()}
	r.Server = r.User == person(2)
	r.Spend, r.SpendUntil = p.token(r.User)
	r.Single = !r.Server && rapid.Bool().Draw(p.draws, "alone")
	if rapid.IntRange(0, 3).Draw(p.draws, "comes back") == 0 {
		r.Left = cmp.Or(p.some().id, 77)
	}
	if rapid.IntRange(0, 3).Draw(p.draws, "over HTTP") == 0 {
		r.Known = ByLogin
		version := rapid.SampledFrom([]int64{0, p.model.since[r.User]}).Draw(p.draws, "version")
		r.Login = Login{person(99), uint64(version)}
	}
	p.openAs(&r)
}

// token picks a random refresh token for a user. The result may be zero, a used token or a new token.
func (p *play) token(user grid.ID) (id grid.ID, until int64) {
	until = p.stamp + rapid.Int64Range(-second, 60*second).Draw(p.draws, "until")
	used := slices.DeleteFunc(slices.Clone(p.model.tokens), func(x token) bool { return x.user != user })
	in := grid.SessionID(77)
	switch kind := rapid.IntRange(0, 9).Draw(p.draws, "token"); {
	case kind < 4:
		return id, 0
	case kind < 7 && len(used) > 0:
		return rapid.SampledFrom(used).Draw(p.draws, "used").id, until
	case kind < 8:
		in = p.some().id
	}
	return TokenID(in, [8]byte{7: byte(rapid.IntRange(1, 2).Draw(p.draws, "which"))}), until
}

func (p *play) openAs(r *OpenRequest) {
	out, err := p.do(KindOpen, bodyOf(r))
	want, code := p.model.open(r, p.stamp)
	same(p, "open", out, DecodeOpenReply, want, err, code)
}

func (p *play) resumeOne() {
	x := p.some()
	r := ResumeRequest{User: x.user, Session: x.id, Origin: p.origin(), Conn: p.conn(),
		Secret: x.secret, Next: p.secret()}
	r.Refresh, r.RefreshUntil = p.token(x.user)
	switch rapid.IntRange(0, 3).Draw(p.draws, "shows") {
	case 0:
		r.Secret = x.prior
	case 1:
		r.Secret = p.secret()
	}
	if rapid.IntRange(0, 5).Draw(p.draws, "again") == 0 {
		r.Origin, r.Conn = x.origin, x.conn
	}
	out, err := p.do(KindResume, bodyOf(&r))
	want, code := p.model.resume(&r, p.stamp)
	if want.Keys == nil {
		want.Keys = []string{}
	}
	same(p, "resume", out, DecodeResumeReply, want, err, code)
}

func (p *play) confirmOne() {
	x := p.some()
	_, err := p.do(KindConfirm, bodyOf(&ConfirmRequest{x.user, x.id, x.origin, x.conn}))
	is := p.model.get(x.user, x.id)
	if !is.bound(x.user, x.origin, x.conn) {
		same(p, "confirm", nil, decodeBool, false, err, fault.FailedPrecondition)
		return
	}
	is.prior, is.hasPrior = Secret{}, false
	p.model.confirm(is.user, is.id)
	if err != nil {
		p.draws.Fatal(err)
	}
}

func (p *play) detachOne() {
	x := p.some()
	grace := rapid.SampledFrom([]int64{-1, 0, second, 10 * second, math.MaxInt64}).Draw(p.draws, "grace")
	r := DetachRequest{x.user, x.origin, x.conn, grace, false}
	out, err := p.do(KindDetach, bodyOf(&r))
	same(p, "detach", out, decodeBool, p.model.detach(&r, p.stamp), err, fault.OK)
}

func decodeBool(in *pack.Cursor) (bool, error) {
	r, err := DecodeEndReply(in)
	return r.Ended, err
}

func (p *play) trackOne() {
	x := p.some()
	p.trackAs(x.user, x.id, x.origin, x.conn, p.key(),
		rapid.SampledFrom([]string{"", "x", hidden}).Draw(p.draws, "status"))
}

func (p *play) trackAs(user grid.ID, id grid.SessionID, o grid.Origin, conn uint64, key, status string) {
	c := caller(user, id, o, conn)
	got, err := ask(p.world, c, KindTrack, &TrackRequest{key, status, status == hidden}, DecodeTrackReply)
	x := p.model.get(user, id)
	code := fault.OK
	switch {
	case status != hidden && grid.StreamKind(key[0]) == grid.StreamStatus && key[1:] != string(user[:]):
		code = fault.PermissionDenied
		p.sent, p.pushes = nil, grid.Effects{}
	case !x.bound(user, o, conn):
		code = fault.FailedPrecondition
	case !slices.Contains(x.keys, key) && len(x.keys) >= 128:
		code = fault.ResourceExhausted
	default:
		if !slices.Contains(x.keys, key) {
			x.keys = append(x.keys, key)
		}
		p.model.sent = append(p.model.sent, enters(key, id, user, o, conn, status, p.users[user]))
	}
	p.same("track", got, TrackReply{key}, err, code)
}

func (p *play) untrackOne() {
	x := p.some()
	key := p.key()
	if len(x.keys) > 0 && rapid.Bool().Draw(p.draws, "on it") {
		key = rapid.SampledFrom(x.keys).Draw(p.draws, "stream")
	}
	is, code := p.model.get(x.user, x.id), fault.OK
	body := func() []byte {
		_, body, err := prepare(&grid.Caller{User: x.user, Server: true,
			Session: x.id, Origin: x.origin, Conn: x.conn}, KindUntrack, &UntrackRequest{key})
		if err != nil {
			p.draws.Fatal(err)
		}
		return body
	}()
	out, err := p.do(KindUntrack, body)
	if !is.bound(x.user, x.origin, x.conn) {
		code = fault.FailedPrecondition
	} else {
		p.model.off(is, key)
	}
	same(p, "untrack", out, DecodeTrackReply, TrackReply{key}, err, code)
}

func (p *play) droppedOne() {
	x, key := p.some(), p.key()
	r := presence.DroppedRequest{User: x.user, Session: x.id, Key: []byte(key),
		Code: fault.ResourceExhausted, Message: "full"}
	_, err := p.do(presence.KindDropped, bodyOf(&r))
	if err != nil {
		p.draws.Fatal(err)
	}
	if is := p.model.get(x.user, x.id); is != nil && p.model.off(is, key) {
		b := grid.AppendStream([]byte{0x93}, key)
		b = pack.AppendString(append(b, byte(fault.ResourceExhausted)), "full")
		to := grid.Address{Session: is.id, Origin: is.origin, Conn: is.conn}
		p.model.pushed = append(p.model.pushed, pushOf(to, KindRefused, b))
	}
	p.effects("dropped")
}

func (p *play) endOne() {
	by, x := p.some(), p.some()
	c := caller(by.user, by.id, by.origin, by.conn)
	r := EndRequest{Session: x.id, User: x.user}
	if by.user == x.user && by.id == x.id && rapid.Bool().Draw(p.draws, "this one") {
		r = EndRequest{}
	}
	c.Server = rapid.Bool().Draw(p.draws, "server")
	p.endAs(c, &r)
}

func (p *play) endAs(c *grid.Caller, r *EndRequest) {
	got, err := ask(p.world, c, KindEnd, r, DecodeEndReply)
	user, id := cmpID(r.User, c.User), cmp.Or(r.Session, c.Session)
	x, by := p.model.get(user, id), p.model.get(c.User, c.Session)
	code := fault.OK
	switch {
	case user != c.User && !c.Server:
		code = fault.PermissionDenied
		p.sent, p.pushes = nil, grid.Effects{}
	case user == c.User && !by.bound(c.User, c.Origin, c.Conn) && (by != nil || id != c.Session):
		code = fault.FailedPrecondition
	case x != nil:
		p.model.end(x, Ended)
	}
	p.same("end", got, EndReply{x != nil}, err, code)
}

func cmpID(a, b grid.ID) grid.ID {
	if a == (grid.ID{}) {
		return b
	}
	return a
}

// sweepNode simulates a node restart.
func (p *play) sweepNode() {
	p.fences = p.fences.With(p.origin())
	p.model.fences = p.fences
	grace := rapid.SampledFrom([]int64{math.MinInt64, 0, 5 * second, math.MaxInt64}).Draw(p.draws, "grace")
	p.Sweep(p.turn(), grace)
	for _, x := range p.model.sessions {
		if x.ends == 0 && p.fences.Dead(x.origin) {
			x.ends, x.untold = p.stamp+x.grace(grace), false
		}
	}
	p.effects("sweep")
}

func (p *play) tickAll() {
	if rapid.IntRange(0, 3).Draw(p.draws, "long") == 0 {
		p.stamp += rapid.Int64Range(0, 30*second).Draw(p.draws, "pause")
	}
	_, sent, pushed := p.tick(p.draws, p.stamp)
	p.model.due(p.stamp)
	if !slices.Equal(sent, p.model.sent) || !slices.Equal(pushed, p.model.pushed) {
		p.draws.Fatalf("due: sent\n%q\nwant\n%q\npushed\n%q\nwant\n%q", sent, p.model.sent, pushed, p.model.pushed)
	}
}

// renameOne renames and possibly shadow-bans a user, and checks what gateways and streams receive.
func (p *play) renameOne() {
	user := p.user()
	if p.users != nil {
		p.users[user] = rapid.SampledFrom([]grid.Names{{Username: "ann"},
			{Username: "ann", DisplayName: "Ann"}, {Username: "größe"}}).Draw(p.draws, "names")
		p.world.shadowed[user] = rapid.Bool().Draw(p.draws, "shadowed")
	}
	p.Renamed(p.turn(), user)
	p.model.renamed(user)
	p.effects("rename")
	for _, x := range p.model.of(user) {
		if x.ends != 0 {
			continue
		}
		q := ConfirmRequest{user, x.id, x.origin, x.conn}
		out, err := p.QueryNamed(accounts{called: p.users, shadowed: p.world.shadowed}, KindBound, bodyOf(&q), nil)
		want := BoundReply{Keys: append([]string{}, x.keys...), Names: p.users[user], Untold: p.users != nil,
			Shadowed: p.model.isShadowed(user)}
		same(p, "bound", out, DecodeBoundReply, want, err, fault.OK)
	}
}

// knowsOne sends a gateway's acknowledgement of a rename.
func (p *play) knowsOne() {
	x := p.some()
	r := KnowsRequest{ConfirmRequest{x.user, x.id, x.origin, x.conn},
		rapid.SampledFrom([]string{"ann", "größe"}).Draw(p.draws, "known"),
		rapid.Bool().Draw(p.draws, "known to be shadowed"), 0}
	_, err := p.do(KindKnows, bodyOf(&r))
	is, code := p.model.get(x.user, x.id), fault.OK
	switch {
	case !is.bound(x.user, x.origin, x.conn):
		code = fault.FailedPrecondition
	case p.users != nil && p.users[x.user].Username == r.Name && p.model.shadowed[x.user] == r.Shadowed:
		is.untold = false
	}
	p.same("knows", nil, nil, err, code)
}

// onceKnown tests SendOnceKnown. The message must be forwarded if all gateways have acknowledged the user's rename.
// Otherwise the gateways must be notified again.
func (p *play) onceKnown() {
	user, body := p.user(), []byte{0x90}
	SendOnceKnown(p.turn(), user, 9, KindUntrack, body)
	message := p.last
	_, err := p.do(KindOnceKnown, message)
	for _, x := range p.model.of(user) {
		if x.untold {
			p.model.pushed = append(p.model.pushed, namedPush(x))
		}
	}
	if len(p.model.pushed) == 0 {
		p.model.sent = []string{sentTo(9, KindUntrack, body)}
	}
	p.same("once known", nil, nil, err, fault.OK)
}

func (p *play) listOne() {
	user := p.user()
	var want []Session
	for _, x := range p.model.of(user) {
		want = append(want, Session{x.id, int64(x.id >> 12), x.ends == 0, append([]string{}, x.keys...)})
	}
	if got := p.list(user); len(got)+len(want) > 0 && !reflect.DeepEqual(got, want) {
		p.draws.Fatalf("list:\ngot  %+v\nwant %+v", got, want)
	}
}

func same[R any](p *play, what string, out []byte, decode func(*pack.Cursor) (R, error),
	want R, err error, code fault.Code) {
	p.draws.Helper()
	var got R
	if err == nil {
		got = gridtest.Whole(out, decode)
	}
	p.same(what, got, want, err, code)
}

// same fails the test if a command's reply, error code, outbox messages or pushes differ from the model's.
func (p *play) same(what string, got, want any, err error, code fault.Code) {
	p.draws.Helper()
	if fault.CodeOf(err) != code {
		p.draws.Fatalf("%s: %v, want %v", what, err, code)
	}
	if code == fault.OK && !reflect.DeepEqual(got, want) {
		p.draws.Fatalf("%s:\ngot  %+v\nwant %+v", what, got, want)
	}
	p.effects(what)
}

func (p *play) effects(what string) {
	p.draws.Helper()
	if !slices.Equal(p.sent, p.model.sent) {
		p.draws.Fatalf("%s: sent\n%q\nwant\n%q", what, p.sent, p.model.sent)
	}
	if pushed := p.pushed(); !slices.Equal(pushed, p.model.pushed) {
		p.draws.Fatalf("%s: pushed\n%q\nwant\n%q", what, pushed, p.model.pushed)
	}
}

// compare checks the sessions and their encoding against the model. It also checks that no earlier clone has changed.
func (p *play) compare() {
	want := p.model.encode()
	if !bytes.Equal(gridtest.Encode(p.Sessions), want) {
		p.draws.Fatal("the encoding is not the model's")
	}
	again := gridtest.Recode(p.draws, Decode, p.Sessions)
	if !bytes.Equal(gridtest.Encode(again), want) {
		p.draws.Fatal("decoding and encoding again gives other bytes")
	}
	checkIndexes(p.draws, p.Sessions)
	checkIndexes(p.draws, again)
	for i, c := range p.clones {
		if !bytes.Equal(gridtest.Encode(c.sessions), c.want) {
			p.draws.Fatalf("clone %d of %d has changed", i, len(p.clones))
		}
	}
}
