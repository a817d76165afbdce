package nk

import (
	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/lua/internal/value"
	"github.com/thronggrid/throng/lua/sandbox"
)

// Wrap returns the language-neutral view of a Lua value, without copying it.
func Wrap(v lua.LValue) nk.Value {
	out := nk.Value{Kind: nk.KindOther, Truthy: true, Native: v}
	switch v := v.(type) {
	case nil, *lua.LNilType:
		return nk.Value{}
	case lua.LBool:
		out.Kind, out.Truthy = nk.KindBool, bool(v)
	case lua.LNumber:
		out.Kind, out.Number = nk.KindNumber, float64(v)
	case lua.LString:
		out.Kind = nk.KindString
	case *lua.LTable:
		out.Kind, out.Table = nk.KindTable, table{v}
	case *lua.LFunction:
		out.Kind = nk.KindFunction
	}
	return out
}

// Unwrap returns the Lua value behind v.
func Unwrap(v nk.Value) lua.LValue {
	if v.Kind == nk.KindNil {
		return lua.LNil
	}
	return v.Native.(lua.LValue)
}

// table implements nk.Table. It ignores metatables.
type table struct{ *lua.LTable }

func (t table) Field(name string) nk.Value { return Wrap(t.RawGetString(name)) }
func (t table) IsArray() bool              { return t.Len() > 0 }
func (t table) Index(i int) nk.Value       { return Wrap(t.RawGetInt(i + 1)) }

func (t table) Next(after nk.Value) (nk.Value, nk.Value) {
	key, v := t.LTable.Next(Unwrap(after))
	return Wrap(key), Wrap(v)
}

func (t table) AppendValues(to []nk.Value) []nk.Value {
	t.ForEach(func(_, v lua.LValue) { to = append(to, Wrap(v)) })
	return to
}

// Convert creates a Lua value from one of the types that nk.VM.Convert accepts.
func Convert(l *lua.LState, v any) (lua.LValue, error) {
	switch v := v.(type) {
	case nil:
		return lua.LNil, nil
	case bool:
		return lua.LBool(v), nil
	case int:
		return lua.LNumber(v), nil
	case int64:
		return lua.LNumber(v), nil
	case float64:
		return lua.LNumber(v), nil
	case string:
		return lua.LString(v), nil
	case []byte:
		return lua.LString(v), nil
	case nk.ByLanguage:
		return Convert(l, v.Lua)
	case nk.JSON:
		if v == "" || v == "{}" {
			return l.CreateTable(0, 0), nil
		}
		return value.FromJSON(l, []byte(v))
	case nk.Record:
		return convertFields(l, v)
	case nk.Dictionary:
		return convertFields(l, v)
	case []any:
		t := l.CreateTable(len(v), 0)
		for _, element := range v {
			converted, err := Convert(l, element)
			if err != nil {
				return nil, err
			}
			t.Append(converted)
		}
		return t, nil
	}
	return v.(lua.LValue), nil
}

func convertFields(l *lua.LState, fields []nk.Field) (lua.LValue, error) {
	t := sandbox.NewObject(l, len(fields))
	for _, f := range fields {
		converted, err := Convert(l, f.Value)
		if err != nil {
			return nil, err
		}
		sandbox.SetMember(t, lua.LString(f.Name), converted)
	}
	return t, nil
}
