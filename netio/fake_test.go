package netio

import (
	"bytes"
	"strings"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// The request kinds of the fake feature, described as [request fields] → [reply fields].
const (
	kindPut   grid.Kind = 0x0501 // [key, value] → [previous value]
	kindPanic grid.Kind = 0x0502 // [key]: Prepare panics
	kindGet   grid.Kind = 0x0511 // [key] → [value]
	kindGot   grid.Kind = 0x0509 // like kindPut, but the client may ask for no reply
	kindLate  grid.Kind = 0x050a // like kindPut, but may be delayed for batching
	kindFill  grid.Kind = 0x0512 // returns a large reply, to fill the socket's buffers
	kindTrap  grid.Kind = 0x0513 // [key]: the shard client panics
	kindBlock grid.Kind = 0x0515 // [key] → [value]: blocks the loop for a while
	kindPart  grid.Kind = 0x0514 // like kindGet, but a worker goroutine completes the reply
	kindSum   grid.Kind = 0x0516 // [key] → [sum of the values in two slots]
	kindSay   grid.Kind = 0x0521 // [stream, text]: relays the text to the stream's members
	kindSign  grid.Kind = 0x0522 // like kindSay, but replaces the text with the sender's name
	kindTell  grid.Kind = 0x0523 // like kindSay, but not echoed to the sender
	kindSaid  grid.Kind = 0x05e1 // [stream, text]: the push that delivers a relayed text
)

// latestLevel is a feature level at which all rules are in force.
const latestLevel = 1 << 20

// partsRead is a special key. Reading it returns how many worker-completed reads (kindPart) the fake shards have
// served.
const partsRead = "parts read"

func fakeOps(s *fakeShards) []grid.Op {
	return append(session.Ops(), []grid.Op{
		{Kind: kindPut, Name: "fake.put", Write: true, Prepare: fields(2), Scatter: fakeScatter{s}},
		{Kind: kindGot, Name: "fake.got", Write: true, Idempotent: true, Receipt: true, Prepare: fields(2)},
		{Kind: kindLate, Name: "fake.late", Write: true, Idempotent: true, Lingers: true, Prepare: fields(2)},
		{Kind: kindSum, Name: "fake.sum", Prepare: fields(1), Scatter: fakeScatter{s}},
		{Kind: kindPanic, Name: "fake.panic", Write: true, Prepare: preparePanic},
		{Kind: kindGet, Name: "fake.get", Prepare: fields(1)},
		{Kind: kindFill, Name: "fake.fill", Prepare: fields(1)},
		{Kind: kindTrap, Name: "fake.trap", Prepare: fields(1)},
		{Kind: kindBlock, Name: "fake.block", Prepare: fields(1)},
		{Kind: kindPart, Name: "fake.part", Prepare: fields(1), Complete: s.complete},
		{Kind: kindSay, Name: "fake.say", Relay: kindSaid, Prepare: prepareSay},
		{Kind: kindSign, Name: "fake.sign", Relay: kindSaid, Prepare: prepareSign},
		{Kind: kindTell, Name: "fake.tell", Relay: kindSaid, Selects: true, Prepare: prepareTell},
	}...)
}

// complete finishes a partial read on a worker by wrapping the result in an array. Special keys make it panic, block or
// fail.
func (s *fakeShards) complete(body, part, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	in.Array()
	switch string(in.String()) {
	case "planted panic":
		panic("planted in Complete")
	case "block":
		s.block()
	case "planted error":
		return nil, fault.New(fault.Unavailable, "planted")
	}
	return append(append(out, 0x91), part...), nil
}

// fakeScatter simulates data that spans two slots. The second value is stored under the key with "+" appended.
type fakeScatter struct{ *fakeShards }

func (s fakeScatter) Gather(body, part []byte, read grid.Read, out []byte) ([]byte, error) {
	in, here := pack.NewCursor(body), pack.NewCursor(part)
	in.Array()
	key := string(in.String()) + "+"
	reply, err := read(grid.SlotOf(key), kindGet, get(key), nil)
	if err != nil {
		return out, err
	}
	there := pack.NewCursor(reply)
	there.Array()
	return pack.AppendInt(pack.AppendArray(out, 1), here.Int()+there.Int()), there.Done()
}

func (s fakeScatter) Learn(body []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.learned = append(s.learned, string(body))
}

func prepareSay(_ *grid.Caller, in *pack.Cursor, _ int, out []byte) (key, body []byte, err error) {
	if key, err = grid.ReadStream(in, nil); err != nil {
		return nil, nil, err
	}
	text := in.String()
	return key, pack.AppendString(grid.AppendStream(pack.AppendArray(out, 2), key), text), in.Err()
}

func prepareSign(c *grid.Caller, in *pack.Cursor, _ int, out []byte) (key, body []byte, err error) {
	if key, err = grid.ReadStream(in, nil); err != nil {
		return nil, nil, err
	}
	in.Skip()
	return key, pack.AppendString(grid.AppendStream(pack.AppendArray(out, 2), key), c.Username), in.Err()
}

func prepareTell(c *grid.Caller, in *pack.Cursor, n int, out []byte) (key, body []byte, err error) {
	return prepareSay(c, in, n, grid.AllBut(out, c.Session))
}

func preparePanic(*grid.Caller, *pack.Cursor, int, []byte) (key, body []byte, err error) {
	panic("planted in Prepare")
}

// fields returns a Prepare function for requests with n fields: a string key followed by integers.
func fields(n int) func(*grid.Caller, *pack.Cursor, int, []byte) ([]byte, []byte, error) {
	return func(_ *grid.Caller, in *pack.Cursor, have int, out []byte) ([]byte, []byte, error) {
		if have < n {
			return nil, nil, fault.New(fault.InvalidArgument, "%d fields, want %d", have, n)
		}
		out = pack.AppendArray(out, n)
		key := in.String()
		out = pack.AppendString(out, key)
		for range n - 1 {
			out = pack.AppendInt(out, in.Int())
		}
		return key, out, in.Err()
	}
}

// isGatewayKind reports whether kind is a session command that the gateway issues itself, as opposed to a client's
// request.
func isGatewayKind(kind grid.Kind) bool {
	return kind >= session.KindOpen && kind <= session.KindBound || kind == session.KindKnows
}

// fakeShards serves requests from an in-memory map, on its own goroutine. It runs the real session and presence state
// machines, in a single slot.
type fakeShards struct {
	mu           sync.Mutex
	values       map[string]int64
	held         []func() // deliveries postponed until release is called
	holding      bool     // if set, results of clients' requests are postponed
	frozen       bool     // if set, results of session commands are postponed
	refuse       error    // if set, Write returns this error
	err          error    // if set, every accepted write later fails with this error
	shardClients int
	pushes       func(*grid.Effects)
	queue        chan func()
	done         chan struct{}
	blocked      chan struct{} // signals that a loop is blocked
	unblock      chan struct{}
	ended        chan struct{} // closed when the test ends, to unblock everything

	steps       grid.Steps // the timings reported with every result
	clock       int64
	sessions    *session.Sessions
	streams     *presence.Streams
	effects     grid.Effects
	messages    []fakeMessage
	redirected  []grid.RequestID  // ids of the commands redirected to another slot
	learned     []string          // bodies of commands that belonged to another slot
	users       map[grid.ID]bool  // the users that have opened a session
	seen        map[grid.Kind]int // commands executed, by kind
	written     map[grid.Kind]int // number of commands submitted and kindPart reads, by kind
	remote      map[remoteRead]int
	boundRemote bool // if set, KindBound queries go to a fake remote node
	names       called
}

// The called type is a fake account table that maps users to names. If it is nil, users have no accounts.
type called map[grid.ID]grid.Names

func (c called) Enter(id grid.ID, _ bool) (grid.ID, grid.Names, error) { return id, c[id], nil }

func (c called) Names(user grid.ID) grid.Names { return c[user] }

func (called) Accepts(grid.ID, grid.Grant) bool { return true }
func (called) Shadowed(grid.ID) bool            { return false }
func (called) EndLogins(grid.ID, int64)         {}
func (called) MutedUntil(grid.ID) int64         { return 0 }
func (called) Seen(*grid.Turn, grid.ID)         {}

type fakeMessage struct {
	to   grid.Slot
	kind grid.Kind
	body []byte
}

func newFakeShards() *fakeShards {
	s := &fakeShards{
		values: map[string]int64{}, queue: make(chan func(), 1<<16), done: make(chan struct{}),
		blocked: make(chan struct{}), unblock: make(chan struct{}), ended: make(chan struct{}),
		sessions: session.New(), streams: presence.New(), clock: 1e15,
		users: map[grid.ID]bool{}, seen: map[grid.Kind]int{}, written: map[grid.Kind]int{},
		remote: map[remoteRead]int{},
	}
	go func() {
		defer close(s.done)
		for f := range s.queue {
			f()
		}
	}()
	return s
}

// Send queues an outbox message for later delivery.
func (s *fakeShards) Send(to grid.Slot, kind grid.Kind, body []byte) {
	s.messages = append(s.messages, fakeMessage{to, kind, bytes.Clone(body)})
}

// block waits until the test sends on s.unblock or ends.
func (s *fakeShards) block() {
	select {
	case s.blocked <- struct{}{}:
	case <-s.ended:
		return
	}
	select {
	case <-s.unblock:
	case <-s.ended:
	}
}

func (s *fakeShards) stop() {
	close(s.queue)
	<-s.done
}

// hold postpones the results of clients' requests until release is called.
func (s *fakeShards) hold() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.holding = true
}

// freeze postpones the results of the gateway's session commands until release is called.
func (s *fakeShards) freeze() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.frozen = true
}

// fail makes every command fail with err, until it is called with nil.
func (s *fakeShards) fail(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.err = err
}

// refuseWith makes Write return err, until it is called with nil.
func (s *fakeShards) refuseWith(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refuse = err
}

func (s *fakeShards) release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.holding, s.frozen = false, false
	for _, f := range s.held {
		s.queue <- f
	}
	s.held = nil
}

func (s *fakeShards) waiting() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.held)
}

func (s *fakeShards) Open(deliver grid.Deliver) grid.ShardClient {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shardClients++
	return &fakeClient{shards: s, deliver: deliver}
}

func (s *fakeShards) Listen(pushes func(*grid.Effects)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pushes = pushes
}

func (s *fakeShards) Origin() grid.Origin { return grid.OriginOf(1, 7) }

type fakeClient struct {
	shards   *fakeShards
	deliver  grid.Deliver
	mine     fakeBatch // session commands that the gateway issued itself
	others   fakeBatch
	confirms []grid.Ref
	asks     []func()
}

type fakeBatch struct {
	refs   []grid.Ref
	kinds  []grid.Kind
	ids    []grid.RequestID
	bodies [][]byte
}

func (c *fakeClient) Write(_ grid.Slot, kind grid.Kind, id grid.RequestID, body []byte, ref grid.Ref) error {
	c.shards.mu.Lock()
	defer c.shards.mu.Unlock()
	if c.shards.refuse != nil {
		return c.shards.refuse
	}
	c.shards.written[kind]++
	b := &c.others
	if isGatewayKind(kind) {
		b = &c.mine
	}
	b.refs, b.kinds = append(b.refs, ref), append(b.kinds, kind)
	b.ids, b.bodies = append(b.ids, id), append(b.bodies, bytes.Clone(body))
	return nil
}

// isRemote reports whether a key belongs to another node.
func isRemote(kind grid.Kind, body []byte) bool {
	return kind>>8 == 0x05 && bytes.HasPrefix(keyOf(body), []byte("remote"))
}

func keyOf(body []byte) []byte {
	in := pack.NewCursor(body)
	in.Array()
	return in.String()
}

// Ask simulates forwarding a query to another node that has the same data.
func (c *fakeClient) Ask(
	slot grid.Slot, level grid.Level, kind grid.Kind, body []byte, ref grid.Ref,
) error {
	if string(keyOf(body)) == "remote refused" {
		return fault.New(fault.ResourceExhausted, "planted")
	}
	c.shards.noteRemoteRead(level, kind)
	body = bytes.Clone(body)
	c.asks = append(c.asks, func() { c.deliver(c.shards.answer(level, kind, body, ref)) })
	return nil
}

func (c *fakeClient) Confirm(slot grid.Slot, ref grid.Ref) error {
	switch int(slot) {
	case slotOf("remote"), slotOf("remote refused"), slotOf("remote part"), slotOf("remote sum"):
		return grid.ErrRemote
	case slotOf("lost"):
		c.shards.later(false, func() {
			c.deliver(&grid.Outcomes{Refs: []grid.Ref{ref}, Confirmed: true, Err: grid.ErrRemote})
		})
		return nil
	}
	c.confirms = append(c.confirms, ref)
	return nil
}

func (c *fakeClient) Flush() {
	mine, others, confirms := c.mine, c.others, c.confirms
	c.mine, c.others, c.confirms = fakeBatch{}, fakeBatch{}, nil
	s := c.shards
	for _, ask := range c.asks {
		s.later(false, ask)
	}
	c.asks = nil
	for _, b := range []fakeBatch{mine, others} {
		if len(b.refs) > 0 {
			s.later(isGatewayKind(b.kinds[0]), func() { s.run(c.deliver, b) })
		}
	}
	if len(confirms) > 0 {
		s.later(false, func() { c.deliver(&grid.Outcomes{Refs: confirms, Confirmed: true, Err: s.failure()}) })
	}
}

func (s *fakeShards) later(mine bool, f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.holding && !mine || s.frozen {
		s.held = append(s.held, f)
		return
	}
	s.queue <- f
}

func (s *fakeShards) failure() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err
}

// run executes a batch of commands and delivers their results. It then applies the messages that the commands sent to
// other slots, and delivers the pushes.
func (s *fakeShards) run(deliver grid.Deliver, b fakeBatch) {
	s.mu.Lock()
	s.effects.Reset()
	o := &grid.Outcomes{Refs: b.refs, Err: s.err, Steps: s.steps}
	if s.err == nil {
		for i, body := range b.bodies {
			o.Bytes = s.apply(0, b.kinds[i], b.ids[i], body, o.Bytes)
			o.Ends = append(o.Ends, uint32(len(o.Bytes)))
		}
	}
	s.mu.Unlock()
	deliver(o)
	s.mu.Lock()
	for len(s.messages) > 0 {
		d := s.messages[0]
		s.messages = s.messages[1:]
		s.apply(d.to, d.kind, grid.RequestID{}, d.body, nil)
	}
	pushes := s.pushes
	s.mu.Unlock()
	if pushes != nil {
		pushes(&s.effects)
	}
}

func (s *fakeShards) apply(
	slot grid.Slot, kind grid.Kind, id grid.RequestID, body, out []byte,
) []byte {
	s.clock++
	s.seen[kind]++
	t := &grid.Turn{Slot: slot, Stamp: s.clock, Outbox: s, Effects: &s.effects,
		FeatureLevel: latestLevel}
	if s.names != nil {
		t.Users = s.names
	}
	start := len(out)
	var err error
	if kind == session.KindOpen {
		in := pack.NewCursor(body)
		in.Array()
		user, _ := grid.ReadUser(&in)
		s.users[user] = true
	}
	switch {
	case kind>>8 == 0x02:
		out, err = s.sessions.Apply(t, kind, body, append(out, 0))
	case kind>>8 == 0x03:
		out, err = s.streams.Apply(t, kind, body, append(out, 0))
	default:
		return s.put(id, body, out)
	}
	if err != nil {
		return appendFailure(out[:start], err)
	}
	return out
}

func appendFailure(out []byte, err error) []byte {
	e := fault.Of(err)
	return e.Append(append(out, byte(e.Code)))
}

func (s *fakeShards) put(id grid.RequestID, body, out []byte) []byte {
	in := pack.NewCursor(body)
	in.Array()
	key, value := string(in.String()), in.Int()
	if strings.HasPrefix(key, "far") && !strings.HasSuffix(key, "+") {
		key += "+"
		e := grid.Redirect{Slot: grid.SlotOf(key), Body: pack.AppendInt(get2(key), value)}
		return e.Append(append(out, grid.StatusRedirect), &id)
	}
	if strings.HasPrefix(key, "far") {
		s.redirected = append(s.redirected, id)
	}
	if value < 0 {
		return appendFailure(out, fault.New(fault.OutOfRange, "negative"))
	}
	out = pack.AppendInt(pack.AppendArray(append(out, 0), 1), s.values[key])
	s.values[key] = value
	return out
}

// message applies a slot-to-slot message, as if a stream's slot had sent it to a user's slot.
func (s *fakeShards) message(kind grid.Kind, body []byte) {
	s.queue <- func() {
		s.mu.Lock()
		s.effects.Reset()
		s.apply(0, kind, grid.RequestID{}, body, nil)
		s.mu.Unlock()
		s.pushes(&s.effects)
	}
}

// wait blocks until the fake has finished all queued work.
func (s *fakeShards) wait() {
	done := make(chan struct{})
	s.queue <- func() { close(done) }
	<-done
}

// commands returns how many commands of a kind were executed.
func (s *fakeShards) commands(kind grid.Kind) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.seen[kind]
}

// received returns how many commands of the given kind were submitted.
func (s *fakeShards) received(kind grid.Kind) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.written[kind]
}

// publish pushes messages to all members of a stream, as a command would.
func (s *fakeShards) publish(key string, kind grid.Kind, bodies ...[]byte) {
	s.queue <- func() {
		s.effects.Reset()
		t := &grid.Turn{Slot: grid.SlotOf(key)}
		for _, body := range bodies {
			s.effects.Broadcast(t, []byte(key), kind, append(s.effects.Begin(), body...))
		}
		s.pushes(&s.effects)
	}
}

func (c *fakeClient) Read(
	_ grid.Slot, level grid.Level, kind grid.Kind, body, out []byte,
) ([]byte, error) {
	if isRemote(kind, body) || kind == session.KindBound && c.shards.boundIsRemote() {
		return out, grid.ErrRemote
	}
	if level != grid.Stale {
		return c.shards.read(kind, body, out)
	}
	reply, err := c.shards.read(kind, body, grid.BeginStale(out, staleHere))
	if err != nil && err != grid.ErrPartial {
		return out, err
	}
	return reply, err
}

func (s *fakeShards) read(kind grid.Kind, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	in.Array()
	key := ""
	if kind>>8 != 0x02 {
		key = string(in.String())
	}
	switch kind {
	case account.KindGet, account.KindFind:
		return account.New().Query(kind, body, out)
	case kindTrap:
		panic("planted in Read")
	case session.KindList:
		return s.sessions.Query(kind, body, out)
	case session.KindBound:
		return s.bound(body, out)
	case presence.KindCount:
		return s.streams.Query(kind, body, out)
	case kindBlock:
		s.block()
		return pack.AppendInt(pack.AppendArray(out, 1), 7), nil
	case kindPart:
		s.mu.Lock()
		s.written[kind]++
		s.mu.Unlock()
		if key == "large" {
			return pack.AppendBytes(out, make([]byte, 60_000)), grid.ErrPartial
		}
		return pack.AppendInt(out, 7), grid.ErrPartial
	case kindFill:
		return pack.AppendBytes(pack.AppendArray(out, 1), make([]byte, 60_000)), nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if key == partsRead {
		return pack.AppendInt(pack.AppendArray(out, 1), int64(s.written[kindPart])), nil
	}
	v, ok := s.values[key]
	if kind == kindSum {
		return pack.AppendInt(out, v), grid.ErrPartial
	}
	if !ok {
		return append(out, "must not be seen"...)[:len(out)], fault.New(fault.NotFound, "no %q", key)
	}
	return pack.AppendInt(pack.AppendArray(out, 1), v), nil
}
