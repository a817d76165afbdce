package value

import (
	"cmp"
	"errors"
	"fmt"
	"math"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/pack"
)

// Saved values, such as match states, must be restored exactly. JSON would turn numeric keys into
// strings, corrupt binary strings and duplicate shared tables, so the format is msgpack. Nil,
// booleans and integers are stored directly, strings as bytes, and tables as maps in iteration
// order. Everything else is an array that starts with one of these tags.
const (
	savedFraction = iota // a float: [0, its IEEE 754 bits]
	savedAgain           // a table seen before: [1, its position among the saved tables]
	savedCode            // a function or table saved by name: [2, name]
	savedObject          // a table with a metatable: [3, [table, metatable]]
)

var errSaved = errors.New("invalid saved value")

// Save serializes the Lua value v and appends it to b. It fails if the result is longer than most
// bytes. Functions and coroutines cannot be saved.
func Save(b []byte, v lua.LValue, most int) ([]byte, error) { return new(Code).Save(b, v, most) }

// Save serializes the Lua value v and appends it to b. Functions and metatables that c has named
// are stored as their names. Save fails if the result is longer than most bytes.
func (c *Code) Save(b []byte, v lua.LValue, most int) ([]byte, error) {
	s := saver{code: c, b: b, most: most, tables: make(map[*lua.LTable]int),
		hostTables: c.hostTableNames()}
	err := s.save(v, 0)
	if err != nil && s.path != "" {
		err = fmt.Errorf("%w (at %.200q)", err, "state"+s.path)
	}
	return s.b, err
}

type saver struct {
	code       *Code
	b          []byte
	most       int
	tables     map[*lua.LTable]int
	hostTables map[*lua.LTable]string
	path       string // the path to the value that failed
}

func (s *saver) save(v lua.LValue, depth int) error {
	switch v := v.(type) {
	case *lua.LNilType:
		s.b = pack.AppendNil(s.b)
	case lua.LBool:
		s.b = pack.AppendBool(s.b, bool(v))
	case lua.LNumber:
		const exact = 1 << 53
		if n := float64(v); n == math.Trunc(n) && math.Abs(n) <= exact {
			s.b = pack.AppendInt(s.b, int64(n))
		} else {
			s.pair(savedFraction, math.Float64bits(n))
		}
	case lua.LString:
		s.b = pack.AppendBytes(s.b, []byte(v))
	case *lua.LTable:
		if err := s.table(v, depth+1); err != nil {
			return err
		}
	default:
		if s.code.nameHostFunction(v); !s.named(v) {
			return unsavable(v)
		}
	}
	if len(s.b) > s.most {
		return fmt.Errorf("it has more than %d bytes", s.most)
	}
	return nil
}

func unsavable(v lua.LValue) error {
	if f, is := v.(*lua.LFunction); is && !f.IsG {
		return fmt.Errorf("a function cannot be saved: store data, not the closure from %s:%d",
			f.Proto.SourceName, f.Proto.LineDefined)
	}
	return fmt.Errorf("a %s cannot be saved", v.Type())
}

func (s *saver) name(name string) {
	s.b = pack.AppendString(pack.AppendUint(pack.AppendArray(s.b, 2), savedCode), name)
}

// named saves a function or table as a reference to its name. It returns false if the value has no
// name.
func (s *saver) named(v lua.LValue) bool {
	name, has := s.code.names[v]
	if has {
		s.name(name)
	}
	return has
}

func (s *saver) pair(what, n uint64) {
	s.b = pack.AppendUint(pack.AppendUint(pack.AppendArray(s.b, 2), what), n)
}

func (s *saver) table(t *lua.LTable, depth int) error {
	if at, is := s.tables[t]; is {
		s.pair(savedAgain, uint64(at))
		return nil
	}
	if name := s.hostTables[t]; name != "" {
		s.name(name)
		return nil
	}
	if depth > depthMax {
		return fmt.Errorf("its tables are nested deeper than %d", depthMax)
	}
	s.tables[t] = len(s.tables)
	if s.code.BeforeSaving != nil {
		s.code.BeforeSaving(t)
	}
	if t.Metatable != lua.LNil {
		s.b = pack.AppendArray(pack.AppendUint(pack.AppendArray(s.b, 2), savedObject), 2)
	}
	n := 0
	t.ForEach(func(lua.LValue, lua.LValue) { n++ })
	if t == s.code.Context {
		s.b = pack.AppendNil(pack.AppendBytes(pack.AppendMap(s.b, n+1), []byte(contextKey)))
	} else {
		s.b = pack.AppendMap(s.b, n)
	}
	for key, v := t.Next(lua.LNil); key != lua.LNil; key, v = t.Next(key) {
		if err := s.save(key, depth); err != nil {
			return err
		}
		if err := s.save(v, depth); err != nil {
			s.path = pathStep(key) + s.path
			return err
		}
	}
	if t.Metatable == lua.LNil || s.named(t.Metatable) {
		return nil
	}
	return s.save(t.Metatable, depth)
}

// Load restores a value serialized by Save.
func Load(l *lua.LState, saved []byte) (lua.LValue, error) { return new(Code).Load(l, saved) }

// Load restores a Lua value that Code.Save serialized. A different Code may have saved the value,
// provided that both give the same names to functions and tables.
func (c *Code) Load(l *lua.LState, saved []byte) (lua.LValue, error) {
	r := loader{code: c, l: l, in: pack.NewCursor(saved)}
	v := r.load(0)
	if r.wrong != nil {
		return nil, r.wrong
	}
	if err := r.in.Done(); err != nil {
		return nil, errors.Join(errSaved, err)
	}
	return v, nil
}

type loader struct {
	code   *Code
	l      *lua.LState
	in     pack.Cursor
	tables []*lua.LTable
	wrong  error
}

func (r *loader) load(depth int) lua.LValue {
	switch kind := r.in.Kind(); {
	case r.in.Nil():
		return lua.LNil
	case kind == pack.KindBool:
		return lua.LBool(r.in.Bool())
	case kind == pack.KindBytes:
		return lua.LString(r.in.Bytes())
	case kind == pack.KindMap && depth < depthMax:
		return r.table(depth + 1)
	case kind != pack.KindArray:
		return lua.LNumber(r.in.Int())
	}
	switch fields, what := r.in.Array(), r.in.Uint(); {
	case fields != 2:
	case what == savedFraction:
		return lua.LNumber(math.Float64frombits(r.in.Uint()))
	case what == savedAgain:
		if n := r.in.Uint(); n < uint64(len(r.tables)) {
			return r.tables[n]
		}
	case what == savedCode:
		name := string(r.in.String())
		if v := r.code.values[name]; v != nil {
			return v
		}
		if v := r.code.hostValue(r.l, name); v != nil {
			return v
		}
		r.wrong = fmt.Errorf("the modules have no %s any more", name)
	case what == savedObject && depth < depthMax && r.in.Array() == 2:
		t := r.table(depth + 1)
		if meta, is := r.load(depth + 1).(*lua.LTable); is {
			t.Metatable = meta
			return t
		}
	}
	r.wrong = cmp.Or(r.wrong, errSaved)
	return lua.LNil
}

func (r *loader) table(depth int) *lua.LTable {
	t := r.l.CreateTable(0, 0)
	at := len(r.tables)
	r.tables = append(r.tables, t)
	for n := r.in.Map(); n > 0 && r.wrong == nil && r.in.Err() == nil; n-- {
		key := r.load(depth)
		if number, is := key.(lua.LNumber); key == lua.LNil || is && math.IsNaN(float64(number)) {
			r.wrong = cmp.Or(r.wrong, errSaved)
			break
		}
		switch v := r.load(depth); {
		case key == contextKey && v == lua.LNil && r.code.Context != nil:
			t, r.tables[at] = r.code.Context, r.code.Context
		case t != r.code.Context || t.RawGet(key) == lua.LNil:
			t.RawSet(key, v)
		}
	}
	return t
}
