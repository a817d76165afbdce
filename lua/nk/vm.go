package nk

import (
	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/lua/internal/value"
	"github.com/thronggrid/throng/lua/sandbox"
)

// vm implements nk.VM.
type vm struct{ *sandbox.State }

func wrapResult(v lua.LValue, err error) (nk.Value, error) { return Wrap(v), err }

func (s vm) Convert(v any) (nk.Value, error) { return wrapResult(Convert(s.LState, v)) }

func (s vm) DecodeJSON(text string) (nk.Value, error) {
	budget := value.Budget{Bytes: s.Limits().Bytes, Spend: s.Spend}
	return wrapResult(budget.FromJSON(s.LState, []byte(text)))
}

func (vm) EncodeJSON(v nk.Value, limit int, strict bool) ([]byte, error) {
	return value.AppendJSON(make([]byte, 0, 128), Unwrap(v), limit, strict)
}

func (vm) Save(v nk.Value, limit int) ([]byte, error) { return value.Save(nil, Unwrap(v), limit) }

func (s vm) Restore(saved []byte) (nk.Value, error) {
	return wrapResult(value.Load(s.LState, saved))
}

func (s vm) SetField(object nk.Value, name string, v any) {
	t := object.Native.(*lua.LTable)
	converted, _ := Convert(s.LState, v)
	s.BeforeWrite(t, converted)
	t.RawSetString(name, converted)
}
