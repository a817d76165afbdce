package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/authoritative/defined"
	calls "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/match"
	messages "github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/share"
	"github.com/thronggrid/throng/grid/wallet"
)

// callbackWithin is the time limit of a callback, like a script's.
const callbackWithin = 1500 * time.Millisecond

// dealer is an authoritative.Handler that binds the card game to package defined, as a language's binding does.
type dealer struct {
	w         *world
	life      *life
	alive     func(func()) // runs its argument unless the node has lost power
	host      authoritative.Dispatcher
	id        grid.ID
	version   uint64
	isDurable bool

	rules *defined.Match
	table table

	// These belong to the running callback.
	ctx     context.Context
	random  *rand.Rand
	overdue error // the error of a call that the time limit has cut off
}

// savedTable is a dealer's saved state. No version can read another's.
type savedTable struct {
	Version uint64
	Rules   defined.State
	Table   table
}

// tableRules returns the rules of a module of the card game.
func tableRules(module string) (_ authoritative.Rules, found bool) {
	rules := authoritative.Rules{MaxPlayers: tableSeats, Offered: true, Answers: true, Sleeps: true, Ends: true,
		Defined: true, Durable: module == durableModule, MaxSpectators: tableSpectators}
	return rules, module == durableModule || module == plainModule
}

func (d *dealer) Rules() authoritative.Rules {
	rules, _ := tableRules(plainModule)
	rules.Durable = d.isDurable
	return rules
}

func (d *dealer) open(s defined.State) {
	d.rules = defined.New(defined.Options{Game: cardGame{d}, Host: d.host, Log: d.w.log}, s)
}

func (d *dealer) Init([]byte) (authoritative.Settings, error) {
	d.open(defined.State{})
	cardGame{d}.begin(d.w.casino.addTable(d.id, d.isDurable))
	d.w.log.Info("table", "match", d.id, "table", d.table.Number, "version", d.version, "durable", d.isDurable)
	return authoritative.Settings{Rate: 10, Checkpoint: time.Second}, nil
}

func (d *dealer) Save() ([]byte, error) {
	return json.Marshal(savedTable{d.version, d.rules.Save(), d.table})
}

func (d *dealer) Restore(_ int64, _ authoritative.Settings, state []byte) error {
	var saved savedTable
	err := json.Unmarshal(state, &saved)
	d.w.failIf(err != nil, "restore match %v: %v", d.id, err)
	d.w.failIf(saved.Version != d.version, "table %d of version %d resumes with version %d",
		saved.Table.Number, saved.Version, d.version)
	d.table = saved.Table
	d.open(saved.Rules)
	d.w.log.Info("restore", "match", d.id, "table", d.table.Number, "moves", len(d.table.Moves))
	return err
}

// enter runs a callback in its surroundings, if it has any.
func (d *dealer) enter(callback func()) (err error) {
	ctx := d.life.ctx
	var seed [32]byte
	if around := d.host.Surroundings(); around != nil {
		ctx = around
		seed = around.Seed()
		d.w.casino.noteStep(seed, d.life)
	} else {
		d.w.draw(seed[:])
	}
	ctx, cancel := context.WithTimeout(ctx, callbackWithin)
	defer cancel()
	d.ctx = ctx
	d.random = rand.New(rand.NewChaCha8(seed))
	d.overdue = nil
	defer func() {
		if cause := recover(); cause != nil {
			d.w.failIf(cause != errMisdeal, "table %d panics: %v", d.table.Number, cause)
			err = errMisdeal
		}
	}()
	callback()
	switch {
	case d.overdue != nil:
		return fmt.Errorf("the callback has exceeded its time limit: %w", d.overdue)
	case d.rules.Ended:
		return authoritative.ErrOver
	}
	return nil
}

// advance is like enter, and first updates the match's time.
func (d *dealer) advance(callback func()) error {
	return d.enter(func() {
		d.rules.Advance()
		callback()
	})
}

func presenceOf(p authoritative.Player) defined.Presence {
	return defined.Presence{User: p.User.String(), Name: p.Username, Session: p.Session}
}

func (d *dealer) JoinAttempt(_ int64, who *authoritative.Applicant) (accepted bool, reason string, err error) {
	err = d.advance(func() { accepted, reason = d.rules.Attempt(presenceOf(who.Player)) })
	return accepted, reason, err
}

func (d *dealer) Join(_ int64, who []authoritative.Player) error {
	var all []defined.Presence
	for _, p := range who {
		d.w.failIf(p.User == d.w.casino.spectator.user, "a spectator has a seat at table %d", d.table.Number)
		all = append(all, presenceOf(p))
	}
	return d.advance(func() { d.rules.Join(all) })
}

func (d *dealer) Leave(_ int64, who []authoritative.Leaver) error {
	return d.advance(func() {
		for _, p := range who {
			d.rules.Leave(p.User.String())
		}
	})
}

func (*dealer) HandlesAway() bool { return true }

func (d *dealer) Away(_ int64, who []authoritative.Player, away bool) error {
	return d.advance(func() {
		for _, p := range who {
			d.rules.SetAway(presenceOf(p), away)
		}
	})
}

func (d *dealer) Loop(_ int64, inputs []authoritative.Input) error {
	return d.advance(func() { d.rules.Tick(hits{d, inputs}) })
}

func (d *dealer) Ended(_ int64, reason string) error {
	var failure error
	err := d.enter(func() { failure = cardGame{d}.ended(d.rules.Conclude(reason)) })
	if failure != nil {
		return failure
	}
	return err
}

func (*dealer) Signal(int64, string) (string, error) { return "", nil }
func (*dealer) Terminate(int64) error                { return nil }
func (*dealer) Shares() (decimals int, shares bool)  { return share.Exact, true }

func (d *dealer) Share(p *share.Parts) error {
	for player := range d.rules.Players {
		if err := sharePrivately(p, player.User, len(d.table.Moves)); err != nil {
			return err
		}
	}
	return p.All("view", func(w *share.Writer) { w.JSON([]byte(toJSON(d.table.view()))) })
}

// encode returns a named message.
func (d *dealer) encode(v view) []byte {
	message, err := messages.Encode("move", v)
	d.w.failIf(err != nil, "encode a move: %v", err)
	return message
}

func (d *dealer) announce(v view) {
	d.host.Broadcast(match.DataEvent{OpCode: messages.OpCode, Data: d.encode(v), Reliable: true}, nil)
}

// pay changes a wallet.
func (d *dealer) pay(p payment) error {
	_, err := calls.Do(d.ctx, job.WithHistory(d.life.calls), grid.Caller{Server: true, Script: true}, wallet.Update,
		&wallet.UpdateRequest{Changes: changesFor(p)})
	if err == nil && d.w.casino.outage != nil {
		err = d.scorePayment(p)
	}
	d.w.log.Debug("pay", "match", d.id, "payment", p, "error", err)
	if err != nil && d.ctx.Err() != nil {
		d.overdue = err
	}
	return err
}

// noteEnded returns how often the table's ended has run, including this time.
func (d *dealer) noteEnded(r result) (attempt int) {
	d.alive(func() { attempt = d.w.casino.noteEnded(r, d.life) })
	return attempt
}

// hits implements defined.Inputs. Every input is the call "hit".
type hits struct {
	*dealer
	all []authoritative.Input
}

func (h hits) Len() int          { return len(h.all) }
func (h hits) IsCall(i int) bool { return h.all[i].OpCode == messages.OpCall }

func (h hits) Sender(i int) (string, grid.SessionID) {
	return h.all[i].Sender.String(), h.all[i].Session
}

func (h hits) Deliver(i int, user string) (string, *defined.Failure) {
	var call callID
	message, err := messages.ParseInput(h.all[i].OpCode, h.all[i].Data)
	if err == nil {
		err = message.Decode(&call)
	}
	h.w.failIf(err != nil, "decode a call: %v", err)
	h.w.casino.noteCall(call)
	drawn := cardGame{h.dealer}.hit(user, call)
	h.rules.Answer(i, h.encode(drawn))
	return message.Name, nil
}
