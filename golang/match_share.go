package golang

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/share"
)

// Share receives the parts that players see. A value is read during the call, by the rules of
// encoding/json. Later releases may add methods.
type Share interface {
	// All gives a part to all players.
	All(name string, value any)
	// To gives a part to the listed users.
	To(userIDs []string, name string, value any)
}

// SharingMatch is a runtime.Match whose players have a copy of parts of its state. Nakama ignores
// the method.
type SharingMatch interface {
	// MatchShare says who sees what after each tick. It must not change the state.
	MatchShare(state any, share Share)
}

// RoundingMatch is a SharingMatch whose numbers are rounded, which makes patches smaller.
type RoundingMatch interface {
	// MatchShareDecimals returns the number of decimals, from 0 to 9.
	MatchShareDecimals() int
}

var _ authoritative.Sharer = (*handler)(nil)

func shareDecimals(m runtime.Match) (int, error) {
	var n nk.Value
	if r, is := m.(RoundingMatch); is {
		n = nk.Value{Kind: nk.KindNumber, Number: float64(r.MatchShareDecimals())}
	}
	return script.ShareDecimals("the result of MatchShareDecimals", n)
}

func (h *handler) Shares() (int, bool) {
	_, is := h.match.(SharingMatch)
	return h.decimals, is
}

func (h *handler) Share(p *share.Parts) error {
	s := &sharer{parts: p}
	err := guard(func() error {
		h.match.(SharingMatch).MatchShare(h.state, s)
		return p.Err()
	})
	if s.parts = nil; err != nil {
		return h.failure("MatchShare", err)
	}
	return nil
}

// sharer implements Share. It can ignore errors, because the parts keep the first one.
type sharer struct{ parts *share.Parts }

func (s *sharer) All(name string, v any) { _ = s.during().All(name, reader(v)) }

func (s *sharer) To(users []string, name string, v any) {
	_ = s.during().To(users, name, reader(v))
}

func (s *sharer) during() *share.Parts {
	if s.parts == nil {
		panic("parts can be shared only inside MatchShare")
	}
	return s.parts
}

func reader(v any) func(*share.Writer) {
	return func(w *share.Writer) {
		if text, err := json.Marshal(v); err != nil {
			w.Fail("%.500s: %v", locate(reflect.ValueOf(v), map[reference]bool{}), err)
		} else {
			w.JSON(text)
		}
	}
}

type reference struct {
	reflect.Type
	address uintptr
}

// locate returns the path at which v cannot be marshalled. The errors of encoding/json have none.
func locate(v reflect.Value, open map[reference]bool) string {
	if k := v.Kind(); k == reflect.Pointer || k == reflect.Map || k == reflect.Slice {
		r := reference{v.Type(), v.Pointer()}
		if open[r] || len(open) > share.DepthMax {
			return ""
		}
		open[r] = true
	}
	fails := func(x reflect.Value) bool {
		_, err := json.Marshal(x.Interface())
		return err != nil
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return locate(v.Elem(), open)
	case reflect.Map, reflect.Slice, reflect.Array:
		for key, x := range v.Seq2() {
			if !fails(x) {
				continue
			} else if v.Kind() == reflect.Map {
				return fmt.Sprintf(".%v%s", key, locate(x, open))
			}
			return fmt.Sprintf("[%v]%s", key, locate(x, open))
		}
	case reflect.Struct:
		for f, x := range v.Fields() {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			if f.IsExported() && name != "-" && fails(x) {
				return "." + cmp.Or(name, f.Name) + locate(x, open)
			}
		}
	}
	return ""
}
