package presence

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/pack"
)

// person returns the id of test user i.
func person(i int) (id grid.ID) {
	binary.BigEndian.PutUint64(id[:], uint64(i+1)*0x9e3779b97f4a7c15)
	binary.BigEndian.PutUint64(id[8:], uint64(i))
	return id
}

// session returns the session id of test user i.
func session(i int) grid.SessionID {
	user := person(i)
	return grid.SessionIDOf(1_700_000_000_000_000+int64(i), grid.SlotOf(user[:]))
}

func room(name string) []byte { return grid.AppendKey(nil, grid.StreamRoom, name) }

func status(i int) []byte { return grid.StatusKey(nil, person(i)) }

// request is implemented by all commands and queries.
type request interface {
	Append(b []byte) []byte
	Fields() int
}

func bodyOf(r request) []byte { return r.Append(pack.AppendArray(nil, r.Fields())) }

// prepare converts a client's request to a routing key and a query body, as a gateway does.
func prepare(kind grid.Kind, r request) (key, body []byte, err error) {
	for _, op := range Ops() {
		if op.Kind == kind {
			in := pack.NewCursor(r.Append(nil))
			return op.Accept(&grid.Caller{}, &in, r.Fields(), nil)
		}
	}
	panic("no such kind")
}

// turn is a grid.Turn that records its outbox messages.
type turn struct {
	grid.Turn
	sent []sent
}

// sent is a message in the outbox.
type sent struct {
	to   grid.Slot
	kind grid.Kind
	body []byte
}

func newTurn() *turn {
	t := &turn{Slot: 7, Stamp: 1, Effects: new(grid.Effects), FeatureLevel: 2}
	t.Outbox = t
	return t
}

func (t *turn) Send(to grid.Slot, kind grid.Kind, body []byte) {
	t.sent = append(t.sent, sent{to, kind, slices.Clone(body)})
}

// pushes returns the command's pushes in order, formatted as strings.
func (t *turn) pushes() (out []string) {
	for _, h := range t.Effects.Pushes {
		if h.Kind == KindStatusChange {
			continue // the model test of package follow checks these
		}
		out = append(out, fmt.Sprintf("%#04x %d %+v %q %x for %v",
			uint16(h.Kind), h.Slot, h.To, t.Effects.Of(h.Stream), t.Effects.Of(h.Body),
			t.Effects.NodesOf(&h)))
	}
	return out
}

// do applies a command and returns the pushes and outbox messages that it produced.
func do(s *Streams, kind grid.Kind, r request) (pushes []string, messages []sent, err error) {
	t := newTurn()
	t.Members = s
	body := bodyOf(r)
	out, err := s.Apply(&t.Turn, kind, body, []byte("before"))
	clear(body) // Apply must not retain the body
	if want := "before\x90"; err == nil && string(out) != want {
		panic(fmt.Sprintf("a reply %q", out))
	}
	return t.pushes(), t.sent, err
}

// enter adds test user i to a stream, and panics on failure.
func enter(s *Streams, key []byte, i int, text string) {
	r := EnterRequest{
		Key: key, Session: session(i), User: person(i), Origin: grid.OriginOf(1, 1),
		Status: []byte(text), HasStatus: true,
	}
	if _, sent, err := do(s, KindEnter, &r); err != nil || sent != nil {
		panic(fmt.Sprintf("%v %v", err, sent))
	}
}

func leave(s *Streams, key []byte, i int) {
	if _, _, err := do(s, KindLeave, &LeaveRequest{key, session(i), false}); err != nil {
		panic(err)
	}
}

// ask prepares and executes a client's query, and decodes the reply.
func ask[R any](s *Streams, kind grid.Kind, r request,
	decode func(*pack.Cursor) (R, error)) (reply R, err error) {
	key, body, err := prepare(kind, r)
	if err != nil {
		return reply, err
	}
	if !bytes.Contains(body, key) {
		panic("the key is not the body's")
	}
	out, err := s.Query(kind, body, nil)
	clear(body)
	if err != nil {
		return reply, err
	}
	return gridtest.Whole(out, decode), nil
}

// model is a simple reference implementation of Streams.
type model map[string]map[grid.SessionID]modelMember

type modelMember struct {
	Member
	origin grid.Origin
	hidden bool // a hidden member has no status, username or display name
}

// entered returns the expected push that confirms a session's join.
func (m model) entered(r *EnterRequest) string {
	b := grid.AppendStream([]byte{0x93}, string(r.Key))
	b = append(pack.AppendUint(b, uint64(len(m.seen(string(r.Key))))), 0)
	to := grid.Address{Session: r.Session, Origin: r.Origin, Conn: r.Conn}
	return fmt.Sprintf("0x03e2 0 %+v \"\" %x for []", to, b)
}

// gateways returns the sorted ids of the gateways that have members on a stream.
func (m model) gateways(key []byte) []grid.Origin {
	origins := map[grid.Origin]bool{}
	for _, x := range m[string(key)] {
		origins[x.origin] = true
	}
	return slices.Sorted(maps.Keys(origins))
}

// nodes returns the node numbers of a stream's gateways.
func (m model) nodes(key []byte) []uint32 {
	out := []uint32{}
	for _, o := range m.gateways(key) {
		out = append(out, o.Node())
	}
	return slices.Compact(out)
}

// pushedNodes returns the push expected when the set of nodes with members on a stream changes.
func (m model) pushedNodes(key []byte, before []grid.Origin) []string {
	now, nodes := m.gateways(key), m.nodes(key)
	targets := slices.Clone(nodes)
	for _, o := range before {
		if !slices.Contains(targets, o.Node()) {
			targets = append(targets, o.Node())
		}
	}
	if slices.Equal(now, before) || len(targets) < 2 || len(before) == 1 && len(m[string(key)]) == 1 {
		return nil
	}
	b := pack.AppendArray([]byte{0x92, 1}, len(nodes))
	for _, n := range nodes {
		b = pack.AppendUint(b, uint64(n))
	}
	return []string{fmt.Sprintf("0x03f2 7 %+v %q %x for %v", grid.Address{}, key, b, targets)}
}

// enter applies an EnterRequest to the model and returns the expected pushes.
func (m model) enter(r *EnterRequest) (pushes []string) {
	x, key := m[string(r.Key)], string(r.Key)
	before := m.gateways(r.Key)
	old, known := x[r.Session]
	if !known {
		if !r.HasStatus {
			return nil
		}
		if x == nil {
			x = map[grid.SessionID]modelMember{}
			m[key] = x
		}
		old.hidden = true
	}
	now := modelMember{Member{r.Session, r.User, old.Status, r.Names.Clone(), "", false}, r.Origin, old.hidden}
	if r.HasStatus {
		now.Status, now.hidden = string(r.Status), r.Hidden
	}
	if isStatus(r.Key) && old.Username != "" {
		now.Names = old.Names
	}
	if now.hidden {
		now.Names, now.Status = grid.Names{}, ""
	}
	x[r.Session] = now
	if !known {
		pushes = m.pushedNodes(r.Key, before)
	}
	if r.HasStatus || r.Origin != old.origin {
		pushes = append(pushes, m.entered(r))
	}
	if known {
		pushes = append(pushes, m.pushedNodes(r.Key, before)...)
	}
	return append(pushes, m.news(key, old, now)...)
}

// news returns the expected push for a visible presence change.
func (m model) news(key string, old, now modelMember) []string {
	switch {
	case old.hidden && now.hidden, !old.hidden && !now.hidden && old.Member == now.Member:
		return nil
	case old.hidden:
		return []string{m.change(key, 0, now.Member, "")}
	case now.hidden:
		was := old.Status
		old.Status = ""
		return []string{m.change(key, 1, old.Member, was)}
	}
	return []string{m.change(key, 2, now.Member, old.Status)}
}

func (m model) leave(r *LeaveRequest) []string {
	key := string(r.Key)
	before := m.gateways(r.Key)
	old, known := m[key][r.Session]
	if !known {
		return nil
	}
	delete(m[key], r.Session)
	if len(m[key]) == 0 {
		delete(m, key)
	}
	return append(m.news(key, old, modelMember{hidden: true}), m.pushedNodes(r.Key, before)...)
}

// seen returns the presences that are not hidden, in order.
func (m model) seen(key string) (all []Member) {
	for _, id := range slices.Sorted(maps.Keys(m[key])) {
		if x := m[key][id]; !x.hidden {
			all = append(all, x.Member)
		}
	}
	return all
}

func (m model) change(key string, what byte, x Member, was string) string {
	fields := 5 + x.Names.Fields()
	if was == "" || what != 1 && key[0] != byte(grid.StreamStatus) {
		was = ""
	} else {
		fields = 7
	}
	b := pack.AppendUint(append(pack.AppendArray(nil, fields), what), uint64(len(m.seen(key))))
	b = encodeMember(b, x)
	if was != "" && x.Names.Fields() == 0 {
		b = pack.AppendString(b, "")
	}
	if was != "" {
		b = pack.AppendString(b, was)
	}
	return fmt.Sprintf("0x03f1 7 %+v %q %x for %v",
		grid.Address{}, key, b, m.nodes([]byte(key)))
}

func encodeMember(b []byte, x Member) []byte {
	b = grid.AppendSession(b, x.Session)
	b = pack.AppendBytes(b, x.User[:])
	return x.Names.AppendLast(pack.AppendString(b, x.Status))
}

// list returns the reply to a ListRequest.
func (m model) list(r *ListRequest) ListReply {
	all := m.seen(string(r.Key))
	out := ListReply{Count: len(all), Members: []Member{}}
	for _, x := range all {
		if x.Session <= r.After {
			continue
		}
		if len(out.Members) == r.Limit {
			out.Next = out.Members[r.Limit-1].Session
			break
		}
		out.Members = append(out.Members, x)
	}
	return out
}

func rank(hidden bool) int {
	if hidden {
		return 1
	}
	return 0
}

// encode returns the expected output of Streams.Encode.
func (m model) encode() []byte {
	values := [][]byte{pack.AppendUint([]byte{0x91}, uint64(len(m)))}
	for _, key := range slices.Sorted(maps.Keys(m)) {
		b := pack.AppendBytes([]byte{0x92}, []byte(key))
		values = append(values, pack.AppendUint(b, uint64(len(m[key]))))
		ids := slices.Sorted(maps.Keys(m[key]))
		slices.SortStableFunc(ids, func(a, b grid.SessionID) int { // sort hidden members last
			return cmp.Compare(rank(m[key][a].hidden), rank(m[key][b].hidden))
		})
		for _, id := range ids {
			x := m[key][id]
			b := grid.AppendSession(pack.AppendArray(nil, 4+x.Names.Fields()), id)
			b = pack.AppendBytes(b, x.User[:])
			b = AppendStatus(pack.AppendUint(b, uint64(x.origin)), x.Status, x.hidden)
			values = append(values, x.Names.AppendLast(b))
		}
	}
	return gridtest.Stream(values...)
}

// lastSession is the highest possible session id.
const lastSession = grid.SessionID(math.MaxUint64)
