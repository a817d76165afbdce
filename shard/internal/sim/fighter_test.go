package sim

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	fighters = 2
	// bouts is the number of authoritative matches. The last match saves no checkpoints, so a crash may end it.
	bouts       = 3
	plainParams = `"plain"`
)

// fighter is a player of authoritative matches. A session joins each match once and never leaves.
type fighter struct {
	*player
	joined map[*bout]grid.SessionID
	sent   int // number of inputs sent so far
}

func (w *world) newFighter(n int) *fighter {
	p := w.newPlayer(players + n)
	p.needsSeats = true
	return &fighter{player: p, joined: make(map[*bout]grid.SessionID)}
}

// bouts returns the authoritative matches whose creation was acknowledged.
func (w *world) bouts() []*bout {
	w.arena.mu.Lock()
	defer w.arena.mu.Unlock()
	return w.arena.played
}

// fight performs a random action. The first fighter also creates the matches, as a backend.
func (f *fighter) fight() {
	all := f.w.bouts()
	switch {
	case f.number == players && len(all) < bouts && f.rand.IntN(2) == 0:
		f.create(len(all) == bouts-1)
	case f.disconnected() != "" || len(all) == 0:
	case f.rand.IntN(40) == 0:
		f.cut()
	default:
		if b := all[f.rand.IntN(len(all))]; f.join(b) {
			f.input(b)
			f.input(b)
		}
	}
	f.listen()
}

// asBackend sends a request to a random node as the backend.
func (f *fighter) asBackend(kind grid.Kind, r request) ([]byte, error) {
	f.node = f.rand.IntN(len(f.w.nodes))
	in := pack.NewCursor(r.Append(nil))
	return f.ops[kind].Serve(context.Background(), &grid.Caller{Server: true}, &in, r.Fields(), nil)
}

func (f *fighter) create(plain bool) {
	r := authoritative.CreateRequest{Module: "bout"}
	if plain {
		r.Params = plainParams
	}
	reply, err := f.asBackend(authoritative.KindCreate, &r)
	if err != nil {
		f.w.failIf(!transient(err) && fault.CodeOf(err) != fault.ResourceExhausted, "create a match: %v", err)
		return
	}
	made, err := authoritative.Create.Decode(new(pack.NewCursor(reply)))
	f.w.failIf(err != nil, "decode a new match: %v", err)
	a := &f.w.arena
	b := a.bout(made.ID)
	a.mu.Lock()
	defer a.mu.Unlock()
	b.plain, a.played = plain, append(a.played, b)
}

// join joins a match if the session has not done so yet, and reports whether the session is in the match.
func (f *fighter) join(b *bout) bool {
	key := string(match.Key(b.id))
	if f.joined[b] == f.at.Session {
		f.w.failIf(!f.on[key] && !b.plain, "session %v is no longer in match %v", f.at.Session, b.id)
		return f.on[key]
	}
	f.node = f.gate.index
	_, err := f.serve(authoritative.KindJoin, &authoritative.JoinRequest{ID: b.id})
	switch code := fault.CodeOf(err); {
	case err == nil:
		f.mu.Lock()
		defer f.mu.Unlock()
		f.on[key], f.joined[b] = true, f.at.Session
	case code == fault.FailedPrecondition: // the session is over
		f.cut()
	default: // NotFound is allowed here; settleBouts detects lost matches later
		f.w.failIf(!transient(err) && code != fault.NotFound, "join a match: %v", err)
	}
	return err == nil
}

// input sends match data as a gateway does, and returns the data. The op code is set to the connection number.
func (f *fighter) input(b *bout) string {
	f.sent++
	e := match.DataEvent{Kind: grid.StreamMatch, ID: b.id, Session: f.at.Session, Sender: f.user,
		OpCode: int64(f.at.Conn), Data: fmt.Append(nil, f.sent, " of player ", f.number)}
	if f.reaches(f.gate) && f.gate.gateway() == f.life {
		f.life.matches.Send(grid.SlotOf(match.Key(b.id)), e.Append(nil))
	}
	return string(e.Data)
}

// echoed reports whether a match answers an input.
func (f *fighter) echoed(b *bout) bool {
	if f.disconnected() != "" || !f.join(b) {
		return false
	}
	input := f.input(b)
	time.Sleep(600 * time.Millisecond) // one tick plus network delays
	f.listen()
	return f.echo == input
}

// settleBouts checks that each match is running, receives input and has exactly its players. A match without
// checkpoints may have ended instead.
func (w *world) settleBouts() {
	for _, b := range w.bouts() {
		w.await(settleWithin, func() string {
			reply, err := w.fighters[0].asBackend(authoritative.KindSignal, &authoritative.SignalRequest{ID: b.id})
			if fault.CodeOf(err) == fault.NotFound {
				w.failIf(!b.plain, "match %v is lost, though it has checkpoints", b.id)
				w.count("matches lost without a checkpoint", 1)
				return ""
			}
			var sessions []grid.SessionID
			for _, f := range w.fighters {
				if !f.echoed(b) {
					return fmt.Sprintf("match %v does not answer %v: %v", b.id, f.user, err)
				}
				sessions = append(sessions, f.at.Session)
			}
			slices.Sort(sessions)
			if has, _ := authoritative.Signal.Decode(new(pack.NewCursor(reply))); has.Data != fmt.Sprint(sessions) {
				return fmt.Sprintf("match %v has the players %s, want %v: %v", b.id, has.Data, sessions, err)
			}
			w.count("authoritative matches that went on", 1)
			return ""
		})
	}
}
