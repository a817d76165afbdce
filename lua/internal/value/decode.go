package value

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/lua/sandbox"
)

// Two bytes of JSON can become hundreds in memory, so the decoder estimates what it allocates.
const (
	valueBytes   = 32
	memberBytes  = 64
	arrayBytes   = 600
	objectBytes  = 1500
	defaultBytes = 32 << 20
	// A JSON document with up to valuesMax values is accepted regardless of the memory budget.
	valuesMax = 50_000
	// spendEvery is how many values are decoded between two calls of Budget.Spend.
	spendEvery = 1000
)

// Budget limits the memory and work spent decoding one JSON document.
type Budget struct {
	Bytes int             // the memory limit for the result
	Spend func(steps int) // if set, it is called regularly, and may raise a Lua error
}

// FromJSON converts JSON to a Lua value, with the default memory limit.
func FromJSON(l *lua.LState, text []byte) (lua.LValue, error) {
	return Budget{Bytes: defaultBytes}.FromJSON(l, text)
}

// FromJSON converts JSON to a Lua value within the budget. A leading byte order mark is ignored.
func (b Budget) FromJSON(l *lua.LState, text []byte) (lua.LValue, error) {
	text = bytes.TrimPrefix(text, []byte("\ufeff"))
	text = bytes.TrimRightFunc(text, unicode.IsSpace)
	if !json.Valid(text) {
		return nil, syntaxError(text)
	}
	d := reader{rest: text, budget: b, pending: make([]lua.LValue, 0, min(len(text)/4, 64))}
	return d.read(l, d.rest.Next(), 0)
}

// syntaxError describes the first mistake in invalid JSON.
func syntaxError(text []byte) error {
	d := json.NewDecoder(bytes.NewReader(text))
	err, at := d.Decode(new(json.RawMessage)), int64(len(text))
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		if strings.HasSuffix(syntax.Error(), "exceeded max depth") {
			return errDepth
		}
		at = min(at, max(0, syntax.Offset-1))
	} else if err == nil {
		err, at = errors.New("unexpected data after the JSON value"), d.InputOffset()
	}
	if lines := bytes.Count(text[:at], []byte("\n")); lines > 0 {
		err = fmt.Errorf("%w (line %d)", err, lines+1)
	}
	return err
}

// reader converts valid JSON in one pass.
type reader struct {
	rest          jsonscan.Tokens
	budget        Budget
	values, bytes int // values decoded so far, and their estimated memory
	// pending is a stack with the contents of the open arrays and objects, so that each table can
	// be created at its final size. For an object, keys and values alternate.
	pending []lua.LValue
}

// read converts the value that starts with the given token.
func (d *reader) read(l *lua.LState, token []byte, depth int) (lua.LValue, error) {
	if d.values++; d.values%spendEvery == 0 && d.budget.Spend != nil {
		d.budget.Spend(spendEvery)
	}
	if d.bytes += valueBytes; d.values > valuesMax && d.bytes > d.budget.Bytes {
		return nil, fmt.Errorf("the JSON has more than %d values, and needs more than %d MiB of "+
			"memory", valuesMax, d.budget.Bytes>>20)
	}
	switch first := token[0]; first {
	case '{', '[':
		return d.table(l, first == '{', depth+1)
	case '"':
		return lua.LString(jsonscan.Unquote(token)), nil
	case 'n':
		return lua.LNil, nil
	case 't', 'f':
		return lua.LBool(first == 't'), nil
	}
	n, err := strconv.ParseFloat(string(token), 64)
	if err != nil {
		return nil, fmt.Errorf("the number %.40s is too large", token)
	}
	if math.Abs(n) == math.MaxFloat64 { // the encoding of math.huge
		n *= math.Inf(1)
	}
	return lua.LNumber(n), nil
}

func (d *reader) table(l *lua.LState, isObject bool, depth int) (lua.LValue, error) {
	switch {
	case depth > depthMax:
		return nil, errDepth
	case isObject:
		d.bytes += objectBytes
	default:
		d.bytes += arrayBytes
	}
	from := len(d.pending)
	for i, token := 1, d.rest.Next(); !jsonscan.Closes(token); i, token = i+1, d.rest.Next() {
		if isObject {
			d.pending = append(d.pending, lua.LString(jsonscan.Unquote(token)))
			token, d.bytes = d.rest.Next(), d.bytes+memberBytes
		} else if i == lua.MaxArrayIndex { // beyond this index, gopher-lua reports a wrong length
			return nil, fmt.Errorf("an array has more than %d elements", i-1)
		}
		v, err := d.read(l, token, depth)
		if err != nil {
			return nil, err
		}
		d.pending = append(d.pending, v)
	}
	items := d.pending[from:]
	d.pending = d.pending[:from]
	if isObject {
		// Repeated keys and nulls must not reserve much memory that the script is not charged for.
		t := sandbox.NewObject(l, min(len(items)/2, 16))
		for i := 0; i < len(items); i += 2 {
			sandbox.SetMember(t, items[i], items[i+1])
		}
		return t, nil
	}
	t := l.CreateTable(len(items), 0)
	for i, v := range items {
		t.RawSetInt(i+1, v)
	}
	return t, nil
}
