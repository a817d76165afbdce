package golang

import (
	"cmp"
	"database/sql"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/nk"
)

const (
	defaultTickRate = 20
	// defaultShareRate applies to matches that tick at least twice as often.
	defaultShareRate = 20
)

// Definition has a game's rules, like the argument of defineMatch in TypeScript. Only State is
// required. docs/howto/realtime.md describes the fields.
//
// The state is saved as JSON, so its types must not have unexported fields. A field with the tag
// `json:"-"` is not saved; Restore can rebuild it.
//
// The callbacks' writes apply once, even if a crash repeats them. For that, they must depend
// only on the state, their arguments, Match.Nakama, Match.Rand and Match.Elapsed.
type Definition[State any] struct {
	// State returns the first state.
	State func(params map[string]any) *State
	// Restore runs when a saved match resumes, before any other callback.
	Restore func(*Match[State])

	// An error or a panic in Accept or Join keeps that player out.
	Accept func(m *Match[State], p *Player, options map[string]string) error
	Join   func(m *Match[State], p *Player, options map[string]string) error
	Leave  func(*Match[State], *Player)
	Away   func(*Match[State], *Player)
	Back   func(*Match[State], *Player)

	// Ended runs after every ending, and again after an error or a panic. The reason is "finished",
	// "empty", "failed", "stopped" or "terminated".
	Ended func(m *Match[State], reason string) error
	// Messages has a function for each name that players can send or call. Its error goes to the
	// sender, and Match.Answer sets a call's result.
	Messages map[string]func(*Match[State], *Player, Message) error
	// Timers has the functions that Match.After can run. The Message holds the timer's data.
	Timers map[string]func(*Match[State], Message)
	// Tasks has the functions that Match.Task can run. Their writes apply once, and they run again
	// after an error or a panic. The Message holds the task's data.
	Tasks  map[string]func(ctx Context, log Logger, db *sql.DB, nk Nakama, data Message) error
	Tick   func(m *Match[State], seconds float64)
	Signal func(m *Match[State], data string) string

	// Share returns the parts that all players see, and ShareWith those that only one sees.
	Share     func(*State) map[string]any
	ShareWith func(*State, *Player) map[string]any

	MaxPlayers    int  // 1,000 by default
	TickRate      int  // 20 by default
	ShareRate     int  // by default the tick rate, or about 20 from a tick rate of 40
	ShareDecimals *int // nil means no rounding
	// Durable saves the state before players see its effects. It also undoes a message, Accept or
	// Join that fails before it has written.
	Durable bool
	// Checkpoint is how often the state is saved: a second by default, or never if it is negative.
	Checkpoint time.Duration

	// MatchBy names the options in which the players of a public match agree.
	MatchBy       []string
	MaxSpectators int // none by default
	// EmptyTime is how long the match stays open without players. If it is nil, only a match with
	// a code waits, for ten minutes and until it has had two players.
	EmptyTime *time.Duration

	hasUnsavedFields bool // which Restore must rebuild
}

// Serve registers a match that players can find and create with play.
func Serve[State any](i runtime.Initializer, name string, d Definition[State]) error {
	return register(i, name, &d, true)
}

// DefineMatch registers a match that only the server can create.
func DefineMatch[State any](i runtime.Initializer, name string, d Definition[State]) error {
	return register(i, name, &d, false)
}

func register[State any](
	i runtime.Initializer, name string, d *Definition[State], offered bool,
) error {
	d.TickRate = cmp.Or(d.TickRate, defaultTickRate)
	options, err := d.options()
	if err = cmp.Or(d.check(), err); err != nil {
		return fmt.Errorf("the definition of the match %q: %w", name, err)
	}
	options.rules.Offered = offered
	for task, run := range d.Tasks {
		if err := registerTask(i, name, task, run); err != nil {
			return err
		}
	}
	return i.RegisterMatch(name, func(Context, Logger, *sql.DB, Nakama) (runtime.Match, error) {
		return &definedMatch[State]{definition: d, matchOptions: options}, nil
	})
}

func registerTask(
	i runtime.Initializer, handler, task string,
	run func(Context, Logger, *sql.DB, Nakama, Message) error,
) error {
	own, is := i.(*initializer)
	if !is {
		return errors.New("a match with tasks needs the initializer that InitModule has received")
	}
	k := nk.TaskKey(handler, task)
	return own.register(k.Mode, k.Name, run, func(c *call) (any, error) {
		encoded, err := named.EncodeJSON(task, []byte(c.Args[0].(nk.JSON)))
		if err != nil {
			return nil, err
		}
		data, err := named.Parse(encoded)
		if err != nil {
			return nil, err
		}
		return nil, run(c.ctx, c.log, c.db, c.nk, data)
	})
}

func (d *Definition[State]) check() error {
	if d.State == nil {
		return errors.New("the field State must be a function that returns the first state")
	}
	if d.TickRate < 1 || d.TickRate > authoritative.RateMax {
		return fmt.Errorf("TickRate must be from 1 to %d", authoritative.RateMax)
	}
	if d.Durable && d.Checkpoint != 0 {
		return errors.New("a durable match is saved after each change, so leave out Checkpoint")
	}
	if d.EmptyTime != nil && *d.EmptyTime < 0 {
		return errors.New("EmptyTime must not be negative")
	}
	walk := stateWalk{seen: map[reflect.Type]bool{}}
	err := walk.checkSaved(reflect.TypeFor[State]())
	d.hasUnsavedFields = walk.hasUnsavedFields
	return err
}

func (d *Definition[State]) options() (o matchOptions, _ error) {
	number := func(n float64) nk.Value {
		if n == 0 {
			return nk.Value{}
		}
		return nk.Value{Kind: nk.KindNumber, Number: n}
	}
	shareRate := d.ShareRate
	if shareRate == 0 && d.TickRate >= 2*defaultShareRate {
		shareRate = defaultShareRate
	}
	var decimals, checkpoint nk.Value
	if d.ShareDecimals != nil {
		decimals = nk.Value{Kind: nk.KindNumber, Number: float64(*d.ShareDecimals)}
	}
	if d.Checkpoint >= 0 {
		checkpoint = number(cmp.Or(d.Checkpoint, time.Second).Seconds())
	}
	o.rules = authoritative.Rules{Answers: true, Sleeps: d.Tick == nil, Durable: d.Durable,
		Ends: d.Ended != nil, Defined: true, MatchBy: d.MatchBy}
	if d.EmptyTime != nil {
		o.rules.EmptyTime = *d.EmptyTime
		o.rules.HasEmptyTime = true
	}
	var errs [6]error
	o.shares = d.Share != nil || d.ShareWith != nil
	o.shareRate, errs[0] = script.ShareRate("ShareRate", number(float64(shareRate)))
	o.decimals, errs[1] = script.ShareDecimals("ShareDecimals", decimals)
	o.rules.MaxPlayers, errs[2] = script.MaxPlayers("MaxPlayers", number(float64(d.MaxPlayers)))
	o.checkpoint, errs[3] = script.CheckpointInterval("Checkpoint, in seconds,", checkpoint)
	o.rules.MaxSpectators, errs[4] = nk.WholeNumber("MaxSpectators",
		number(float64(d.MaxSpectators)), 0, authoritative.SpectatorsMax)
	errs[5] = nk.CheckMatchBy("MatchBy", d.MatchBy)
	return o, cmp.Or(errs[:]...)
}

// stateWalk visits the types in a match's state.
type stateWalk struct {
	seen             map[reflect.Type]bool
	hasUnsavedFields bool
}

// checkSaved returns an error if encoding/json would silently leave out a field of the type.
func (w *stateWalk) checkSaved(t reflect.Type) error {
	pointer := reflect.PointerTo(t)
	encodesItself := pointer.Implements(reflect.TypeFor[json.Marshaler]()) ||
		pointer.Implements(reflect.TypeFor[encoding.TextMarshaler]())
	if w.seen[t] || encodesItself {
		return nil
	}
	w.seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return w.checkSaved(t.Elem())
	case reflect.Struct:
		return w.checkSavedFields(t)
	}
	return nil
}

func (w *stateWalk) checkSavedFields(t reflect.Type) error {
	for f := range t.Fields() {
		if f.Tag.Get("json") == "-" {
			w.hasUnsavedFields = true
			continue
		}
		isEmbeddedStruct := f.Anonymous && f.Type.Kind() == reflect.Struct
		if !f.IsExported() && !isEmbeddedStruct {
			return fmt.Errorf("the field %v.%s would not be saved: export it, or tag it "+
				"with `json:\"-\"`", t, f.Name)
		}
		if err := w.checkSaved(f.Type); err != nil {
			return err
		}
	}
	return nil
}
