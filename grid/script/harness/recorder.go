package harness

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/share"
)

// unreadBytesMax limits the broadcasts of one match that a test has not read yet.
const unreadBytesMax = 256 << 20

var errUnread = fmt.Errorf("the match has more than %d MiB of unread broadcasts: call "+
	"test.messages for each player in between", unreadBytesMax>>20)

// A recorder wraps a match's handler and dispatcher, to record the players, label and broadcasts
// for a test. The match's goroutine writes the fields only while the test is blocked.
type recorder struct {
	authoritative.Handler
	authoritative.Dispatcher
	id    grid.ID
	clock *manualClock

	settings  authoritative.Settings
	result    string
	code      string       // with which test.play has found the match
	parts     *share.Parts // nil until the handler has shared
	ticks     int64
	arrival   int64                         // the simulated arrival time of the next inputs, in µs
	players   []authoritative.Player        // in the order in which they joined
	unread    map[grid.ID][]match.DataEvent // broadcasts by recipient
	bytes     int                           // total size of the unread broadcasts
	rejected  error                         // a rejection that the test has yet to see
	err       error                         // why the match ended, or nil while it runs
	passedAt  int64                         // the simulated time up to which Passed has counted
	steppedAt int64                         // and the one of the latest step
	outcome   *named.Outcome                // of the latest call
	calls     uint64                        // how many calls the test has made
}

// openMatch implements authoritative.Open.
func (w *World) openMatch(
	module string, id grid.ID, d authoritative.Dispatcher,
) (_ authoritative.Handler, err error) {
	// The host replaces the handler after it has undone a failed callback.
	all := w.recorders()
	if i := slices.IndexFunc(all, func(r *recorder) bool { return r.id == id }); i >= 0 {
		all[i].Handler, err = w.Runtime.OpenMatch(module, id, all[i])
		return all[i], err
	}
	r := &recorder{Dispatcher: d, id: id, clock: &w.clock,
		passedAt: w.clock.Micros(), steppedAt: w.clock.Micros(),
		unread: make(map[grid.ID][]match.DataEvent)}
	if r.Handler, err = w.Runtime.OpenMatch(module, id, r); err != nil {
		return nil, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.matches = append(w.matches, r)
	return r, nil
}

// recorders returns all matches, including ended ones, oldest first.
func (w *World) recorders() []*recorder {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.matches
}

// has reports whether the match is running and the session has joined it.
func (r *recorder) has(s grid.SessionID) bool {
	return r.err == nil &&
		slices.ContainsFunc(r.players, func(p authoritative.Player) bool { return p.Session == s })
}

// note records the error of a handler call, and returns the error that ends the match, if any.
func (r *recorder) note(err error) error {
	r.err = cmp.Or(r.err, err)
	return r.err
}

func (r *recorder) Init(params []byte) (_ authoritative.Settings, err error) {
	r.settings, err = r.Handler.Init(params)
	return r.settings, r.note(err)
}

func (r *recorder) JoinAttempt(tick int64, who *authoritative.Applicant) (bool, string, error) {
	accepted, reason, err := r.Handler.JoinAttempt(tick, who)
	return accepted, reason, r.note(err)
}

func (r *recorder) Join(tick int64, who []authoritative.Player) error {
	r.players = append(r.players, who...)
	return r.note(r.Handler.Join(tick, who))
}

func (r *recorder) Leave(tick int64, who []authoritative.Leaver) error {
	for _, left := range who {
		r.players = slices.DeleteFunc(r.players,
			func(p authoritative.Player) bool { return p.Session == left.Session })
	}
	return r.note(r.Handler.Leave(tick, who))
}

func (r *recorder) Loop(tick int64, inputs []authoritative.Input) error {
	for i := range inputs {
		inputs[i].Came = r.arrival
	}
	r.ticks++
	return r.note(r.Handler.Loop(tick, inputs))
}

func (r *recorder) Signal(tick int64, data string) (string, error) {
	answer, err := r.Handler.Signal(tick, data)
	return answer, r.note(err)
}

// Save reports a state that ends a durable match.
func (r *recorder) Save() ([]byte, error) {
	state, err := r.Handler.Save()
	if err != nil && r.Rules().Durable {
		return nil, r.note(err)
	}
	return state, err
}

func (r *recorder) HandlesAway() bool { return r.Handler.(authoritative.AwayHandler).HandlesAway() }

func (r *recorder) Away(tick int64, who []authoritative.Player, away bool) error {
	return r.note(r.Handler.(authoritative.AwayHandler).Away(tick, who, away))
}

func (r *recorder) Shares() (int, bool) { return r.Handler.(authoritative.Sharer).Shares() }

func (r *recorder) Share(p *share.Parts) error {
	err := cmp.Or(r.Handler.(authoritative.Sharer).Share(p), p.Err())
	if r.parts = p; err != nil {
		r.err = err // also in place of ErrOver
	}
	return err
}

func (r *recorder) SetResult(result string) { r.result = result }

// Rules keeps the match awake, because the host's clock does not move.
func (r *recorder) Rules() authoritative.Rules {
	rules := r.Handler.(authoritative.Ruled).Rules()
	rules.Sleeps = false
	return rules
}

// Ended reports a failure to the test, instead of having the host try again.
func (r *recorder) Ended(tick int64, reason string) error {
	err := r.Handler.(authoritative.Ender).Ended(tick, reason)
	if err != nil && !errors.Is(err, authoritative.ErrOver) {
		r.err = err
	}
	return nil
}

// Close notices a match that the host has ended for lack of players.
func (r *recorder) Close() error {
	_ = r.note(authoritative.ErrOver)
	return nil
}

func (r *recorder) Passed() time.Duration { return r.since(&r.passedAt) }

// since returns the simulated time since a mark, and moves the mark. It counts at most a second for
// a match with a tick, as the host does after a pause.
func (r *recorder) since(mark *int64) time.Duration {
	now := r.clock.Micros()
	passed := time.Duration(now/1000-*mark/1000) * time.Millisecond
	*mark = now
	if r.Handler.(authoritative.Ruled).Rules().Sleeps {
		return passed
	}
	return min(passed, time.Second)
}

func (r *recorder) Answer(_ int, o named.Outcome) { r.outcome = &o }

func (r *recorder) SetLocked(locked bool) {
	r.Dispatcher.SetLocked(locked)
}

func (r *recorder) SetLabel(label string) {
	r.settings.Label = label
	r.Dispatcher.SetLabel(label)
}

// PrepareUndo also takes back what the recorder has noted.
func (r *recorder) PrepareUndo() func() bool {
	undoHost := r.Dispatcher.PrepareUndo()
	before := *r
	before.unread = maps.Clone(r.unread)
	return func() bool {
		if !undoHost() {
			return false
		}
		r.unread = maps.Clone(before.unread)
		r.bytes = before.bytes
		r.result = before.result
		r.settings.Label = before.settings.Label
		return true
	}
}

func (r *recorder) Broadcast(e match.DataEvent, to []grid.SessionID) {
	if r.bytes > unreadBytesMax {
		r.err = errUnread
		return
	} else if _, shares := r.Shares(); shares && share.Reserved(e.OpCode) {
		r.err = share.ErrReserved
	}
	e.Data = bytes.Clone(e.Data)
	r.noteRejection(&e)
	for _, p := range r.players {
		if to == nil || slices.Contains(to, p.Session) {
			r.unread[p.User] = append(r.unread[p.User], e)
			r.bytes += sizeOf(&e)
		}
	}
}

func (r *recorder) noteRejection(e *match.DataEvent) {
	if e.OpCode != named.OpCode || r.rejected != nil {
		return
	}
	if m, _ := named.Parse(e.Data); m.Error != "" {
		r.rejected = fmt.Errorf("the match has rejected the message %q: %s", m.Name, m.Error)
	}
}

func sizeOf(e *match.DataEvent) int { return 128 + len(e.Data) }
