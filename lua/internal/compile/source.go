package compile

import (
	"errors"
	"fmt"
	"strings"

	"github.com/yuin/gopher-lua/ast"
	"github.com/yuin/gopher-lua/parse"
)

// normalize blanks out what gopher-lua's lexer would reject: a byte order mark, a first line that
// starts with #, form feeds, vertical tabs, and line comments that start with --[=.
func normalize(source string) string {
	source = strings.TrimPrefix(source, "\ufeff")
	if strings.HasPrefix(source, "#") {
		source = source[lineLength(source):]
	}
	out := []byte(source)
	for i := 0; i < len(source); {
		rest, n := source[i:], 1
		switch c := rest[0]; {
		case c == '\f' || c == '\v':
			out[i] = ' '
		case c == '"' || c == '\'':
			for ; n < len(rest) && rest[n] != c; n++ {
				if rest[n] == '\\' {
					n++
				}
			}
			n++
		case c == '[':
			n = max(1, longBracketLength(rest))
		case strings.HasPrefix(rest, "--"):
			if long := longBracketLength(rest[2:]); long > 0 {
				n = 2 + long
			} else if n = lineLength(rest); n > 2 {
				out[i+2] = ' '
			}
		}
		i += n
	}
	return string(out)
}

func lineLength(text string) int {
	if n := strings.IndexAny(text, "\r\n"); n >= 0 {
		return n
	}
	return len(text)
}

// longBracketLength returns the length of the [==[string]==] that text starts with, or 0.
func longBracketLength(text string) int {
	rest, opens := strings.CutPrefix(text, "[")
	body := strings.TrimLeft(rest, "=")
	if !opens || !strings.HasPrefix(body, "[") {
		return 0
	}
	_, after, _ := strings.Cut(body, "]"+rest[:len(rest)-len(body)]+"]")
	return len(text) - len(after)
}

// Parse returns a module's syntax tree for analysis, without the rewrites that work around
// gopher-lua's bugs.
func Parse(name, source string) ([]ast.Stmt, error) {
	source = normalize(source)
	chunk, err := parse.Parse(strings.NewReader(source), name)
	switch e, ok := errors.AsType[*parse.Error](err); {
	case !ok:
		return chunk, err
	case e.Pos.Line == parse.EOF:
		return nil, fmt.Errorf("%s:%d: %s at the end of the file; is an 'end', a bracket or a "+
			"quote missing?", name, 1+strings.Count(source, "\n"), e.Message)
	default:
		return nil, fmt.Errorf("%s:%d: %s near %q", name, e.Pos.Line, e.Message, e.Token)
	}
}
