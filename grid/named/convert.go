package named

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"math"
	"strconv"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/pack"
)

var (
	errDepth = fmt.Errorf("a message's value is nested more than %d levels deep", DepthMax)
	errText  = errors.New("a message has text that is not UTF-8")
	errKey   = errors.New("a message's keys must be text or integers")
	errValue = errors.New("a message has a value that JSON cannot hold, such as NaN or a time")
)

// appendPacked converts the JSON value that starts with a token to MessagePack.
func appendPacked(b []byte, rest *jsonscan.Tokens, token []byte, depth int) ([]byte, error) {
	switch token[0] {
	case 'n':
		return pack.AppendNil(b), nil
	case 't', 'f':
		return pack.AppendBool(b, token[0] == 't'), nil
	case '"':
		return pack.AppendString(b, jsonscan.Unquote(token)), nil
	case '[', '{':
		return appendMembers(b, rest, token[0], depth)
	}
	return appendNumber(b, pack.View(token))
}

func appendMembers(b []byte, rest *jsonscan.Tokens, bracket byte, depth int) ([]byte, error) {
	if depth == 0 {
		return nil, errDepth
	}
	var members []byte
	count := 0
	for token := rest.Next(); !jsonscan.Closes(token); token = rest.Next() {
		var err error
		members, err = appendPacked(members, rest, token, depth-1)
		if err != nil {
			return nil, err
		}
		count++
	}
	if bracket == '{' {
		return append(pack.AppendMap(b, count/2), members...), nil
	}
	return append(pack.AppendArray(b, count), members...), nil
}

// appendNumber writes a whole number as an integer, so that a Go handler can decode it as one.
func appendNumber(b []byte, text string) ([]byte, error) {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return pack.AppendInt(b, n), nil
	}
	x, err := strconv.ParseFloat(text, 64)
	switch {
	case err != nil:
		return nil, errValue
	case x == math.Trunc(x) && math.Abs(x) <= 1<<53:
		return pack.AppendInt(b, int64(x)), nil
	}
	return pack.AppendFloat(b, x), nil
}

// converter writes JSON until the first error.
type converter struct {
	in     pack.Cursor
	out    []byte
	values int
	err    error
}

func (c *converter) fail(err error) { c.err = cmp.Or(c.err, err) }

func (c *converter) ok() bool { return c.err == nil && c.in.Err() == nil }

func (c *converter) value(depth int) {
	c.values++
	switch c.in.Kind() {
	case pack.KindNil:
		c.in.Nil()
		c.out = append(c.out, "null"...)
	case pack.KindBool:
		c.out = strconv.AppendBool(c.out, c.in.Bool())
	case pack.KindNumber:
		c.out = strconv.AppendInt(c.out, c.in.Int(), 10)
	case pack.KindString:
		c.text()
	case pack.KindBytes:
		c.out = base64.StdEncoding.AppendEncode(append(c.out, '"'), c.in.Bytes())
		c.out = append(c.out, '"')
	case pack.KindArray:
		c.members("[]", c.in.Array(), depth)
	case pack.KindMap:
		c.members("{}", c.in.Map(), depth)
	default:
		c.float()
	}
}

func (c *converter) text() {
	text := c.in.String()
	if !utf8.Valid(text) {
		c.fail(errText)
	}
	c.out = jsonscan.AppendMarshaled(c.out, pack.View(text))
}

func (c *converter) float() {
	x, bits := c.in.Float()
	if c.in.Err() != nil || math.IsNaN(x) || math.IsInf(x, 0) {
		c.fail(errValue)
	}
	c.out = strconv.AppendFloat(c.out, x, 'g', -1, bits)
}

func (c *converter) members(brackets string, count, depth int) {
	if depth == 0 {
		c.fail(errDepth)
	}
	c.out = append(c.out, brackets[0])
	for i := 0; i < count && c.ok(); i++ {
		if i > 0 {
			c.out = append(c.out, ',')
		}
		if brackets == "{}" {
			c.key()
		}
		c.value(depth - 1)
	}
	c.out = append(c.out, brackets[1])
}

func (c *converter) key() {
	switch c.in.Kind() {
	case pack.KindString:
		c.text()
	case pack.KindNumber:
		c.out = fmt.Appendf(c.out, `"%d"`, c.in.Int())
	default:
		c.fail(errKey)
	}
	c.out = append(c.out, ':')
}
