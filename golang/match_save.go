package golang

import (
	"bytes"
	"cmp"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/script"
)

// Movable is a runtime.Match that can continue on another node. Nakama ignores these methods.
type Movable interface {
	// MatchSave encodes the match's state. It must not change the state.
	MatchSave(state any) ([]byte, error)
	// MatchRestore decodes the result of MatchSave, possibly from an earlier build. The presences
	// are the players that had joined by then.
	MatchRestore(ctx Context, log Logger, db *sql.DB, nk Nakama, saved []byte,
		presences []runtime.Presence) (state any, err error)
}

// Checkpointed is a Movable that also survives the crash of its node.
type Checkpointed interface {
	// MatchCheckpointInterval returns how often the state is saved, from 0.1 seconds to an hour.
	MatchCheckpointInterval() time.Duration
}

// checkOptional notices a mistyped method, which would silently keep the match from moving.
func checkOptional(m runtime.Match) error {
	if m == nil {
		return errors.New("the registered function returned no match")
	}
	return cmp.Or(checkMethods(m, reflect.TypeFor[Checkpointed](), reflect.TypeFor[Movable]()),
		checkMethods(m, reflect.TypeFor[RoundingMatch](), reflect.TypeFor[SharingMatch]()),
		checkMethods(m, reflect.TypeFor[ShareRateMatch](), reflect.TypeFor[SharingMatch]()),
		checkMethods(m, reflect.TypeFor[OfferedMatch]()),
		checkMethods(m, reflect.TypeFor[SizedMatch]()),
		checkMethods(m, reflect.TypeFor[AwayMatch]()),
		checkMethods(m, reflect.TypeFor[BackMatch]()))
}

// checkMethods requires a match that has a method of one interface to implement that interface and
// the following ones.
func checkMethods(m runtime.Match, interfaces ...reflect.Type) error {
	actual, wanted := reflect.TypeOf(m), false
	for _, optional := range interfaces {
		for method := range optional.Methods() {
			_, has := actual.MethodByName(method.Name)
			_, pointerHas := reflect.PointerTo(actual).MethodByName(method.Name)
			wanted = wanted || has || pointerHas
		}
		for method := range optional.Methods() {
			got := reflect.ValueOf(m).MethodByName(method.Name)
			if wanted && (!got.IsValid() || got.Type() != method.Type) {
				return fmt.Errorf("the type %v needs the method %s%s", actual, method.Name,
					strings.TrimPrefix(method.Type.String(), "func"))
			}
		}
	}
	return nil
}

// savedMatch is the encoding of a Movable match, in JSON, followed by the result of MatchSave.
type savedMatch struct{ Players []authoritative.Player }

func (h *handler) Save() (saved []byte, err error) {
	movable, is := h.match.(Movable)
	if !is {
		return nil, script.MatchError(h.name, "it has no method MatchSave")
	}
	var head savedMatch
	for _, id := range slices.Sorted(maps.Keys(h.players)) {
		head.Players = append(head.Players, h.players[id].known)
	}
	var b bytes.Buffer
	err = guard(func() error {
		state, err := movable.MatchSave(h.state)
		err = cmp.Or(err, json.NewEncoder(&b).Encode(head))
		b.Write(state)
		return err
	})
	if err != nil {
		return nil, h.failure("MatchSave", err)
	}
	return b.Bytes(), nil
}

// splitSaved returns the two parts of a result of Save.
func splitSaved(saved []byte) (head, state []byte) {
	head, state, _ = bytes.Cut(saved, []byte("\n"))
	return head, state
}

func (h *handler) Restore(_ int64, s authoritative.Settings, saved []byte) error {
	var head savedMatch
	line, saved := splitSaved(saved)
	movable, is := h.match.(Movable)
	if !is || json.Unmarshal(line, &head) != nil {
		return script.MatchError(h.name, "this build cannot restore the match")
	}
	h.configure(s)
	h.surround()
	defer h.unsurround()
	err := guard(func() (err error) {
		m := h.module
		h.state, err = movable.MatchRestore(h.ctx, h.log, m.db, m.nk, bytes.Clone(saved),
			h.joined(head.Players))
		if err == nil && h.state == nil {
			err = errors.New("it returned nil state")
		}
		return err
	})
	if err != nil {
		return h.failure("MatchRestore", err)
	}
	return nil
}
