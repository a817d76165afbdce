package client

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

// saved is the state needed to resume a session in another process: the resume token and the
// outstanding writes with their request ids.
type saved struct {
	user   grid.ID
	resume *wire.ResumeToken // nil if there is no session to resume
	nonce  []byte
	writes []*call
}

// stateVersion is the format version of the data that State returns.
const stateVersion = 1

// State returns the value for Options.Resume that resumes this session after a program restart.
// Store it where only the player can read it. Save it after Dial and on every Options.Reconnected
// call, because each connection invalidates the previous state.
//
// The state includes outstanding writes, which the resuming client resends first. Each is applied
// exactly once if the restart happens within RetryFor; otherwise its outcome is unknown.
func (c *Client) State() []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.state(time.Now())
}

// state encodes the resume state as [version, user, resume token, nonce, writes]. Each write is
// [kind, seq, time first sent, field count, body]. The caller holds mu.
func (c *Client) state(now time.Time) []byte {
	w := &c.mu.writes
	var sent []*call
	for n := w.low; n < w.next; n++ {
		if k := w.calls[n%slots]; k != nil && !k.abandoned && now.Sub(k.first) < RetryFor {
			sent = append(sent, k)
		}
	}
	b := pack.AppendUint(pack.AppendArray(nil, 5), stateVersion)
	b = pack.AppendBytes(b, c.user[:])
	b = pack.AppendBytes(c.mu.resume.Append(b), c.options.Nonce)
	b = pack.AppendArray(b, len(sent))
	for _, k := range sent {
		b = pack.AppendUint(pack.AppendArray(b, 5), uint64(k.kind))
		b = pack.AppendInt(pack.AppendUint(b, k.seq), k.first.UnixMicro())
		b = pack.AppendBytes(pack.AppendUint(b, uint64(k.fields)), k.body)
	}
	return b
}

// readState decodes the result of Client.State. It treats corrupt or incompatible data as empty,
// because a game that loads the same data at every start could otherwise never connect. Writes
// older than RetryFor are dropped: the server may have forgotten their request ids, and would then
// apply them twice.
func readState(b []byte, now time.Time) *saved {
	s, in := &saved{resume: &wire.ResumeToken{}}, pack.NewCursor(b)
	if n := in.Array(); n != 5 || in.Uint() != stateVersion || copy(s.user[:], in.Bytes()) == 0 ||
		s.resume.Decode(&in) != nil {
		return &saved{}
	}
	s.nonce = append(s.nonce, in.Bytes()...)
	count := in.Array()
	if count > slots || len(s.nonce) < wire.NonceBytesMin || len(s.nonce) > wire.NonceBytesMax {
		return &saved{}
	}
	for range count {
		if in.Array() != 5 {
			return &saved{}
		}
		k := &call{kind: grid.Kind(in.Uint()), write: true, done: make(chan struct{}, 1)}
		k.seq = in.Uint()
		age := now.Sub(time.UnixMicro(in.Int()))
		k.fields, k.first, k.made = int(in.Uint()), now.Add(-age), now
		k.body = append(k.body, in.Bytes()...)
		if age >= 0 && age < RetryFor {
			s.writes = append(s.writes, k)
		}
	}
	if in.Done() != nil || !fitWindow(s.writes) {
		return &saved{}
	}
	return s
}

// fitWindow reports whether the calls' sequence numbers increase, and are close enough together for
// all the calls to be outstanding at once.
func fitWindow(calls []*call) bool {
	for i, k := range calls {
		if k.seq-calls[0].seq >= slots || i > 0 && k.seq <= calls[i-1].seq {
			return false
		}
	}
	return true
}

// finish resends the saved writes with the saved nonce, so that the server recognises their request
// ids. It uses a temporary client, because new writes need a fresh nonce. Otherwise two runs that
// load the same state would give their new writes the same ids, and the server would mistake them
// for duplicates.
func (s *saved) finish(ctx context.Context, nodes addresses, o Options) (Credential, error) {
	o.Nonce, o.Reconnected, o.Disconnected = s.nonce, nil, nil
	c := newClient(nodes, o)
	w := &c.mu.writes
	w.low, w.sent = s.writes[0].seq, s.writes[0].seq
	for _, k := range s.writes {
		w.calls[k.seq%slots], w.next = k, k.seq+1
		k.maybeDone = true
	}
	l, err := c.enter(ctx, s.resume)
	if err != nil {
		return Credential{}, err
	}
	if l.welcome.User != s.user { // the writes belong to a different user
		l.conn.Close()
		return c.given(), nil
	}
	c.start(l)
	for _, k := range s.writes {
		select {
		case <-k.done: // the original caller is gone, so ignore the result
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	if c.Session() == s.resume.Session {
		c.Suspend()
		s.resume = &c.mu.resume // safe without the lock: c is not shared
	} else { // the saved session has ended
		c.Close()
		s.resume = nil
	}
	if err != nil {
		return Credential{}, retryable(fault.New(contextCode(err),
			"the context ended before all saved writes were answered"))
	}
	return c.given(), nil
}
