package sandbox

import (
	"fmt"
	"strings"

	lua "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/parse"
)

// SourceBytesMax is how long the source of a module may be.
const SourceBytesMax = 1 << 20

// Program is a compiled module, which any number of states may run.
type Program struct {
	proto   *lua.FunctionProto
	members map[*lua.FunctionProto]Members
}

// Compile compiles a module. Its name is in all errors that come from it.
func Compile(name, source string) (*Program, error) {
	if len(source) > SourceBytesMax {
		return nil, fmt.Errorf("%s has %d bytes: a module may have %d", name, len(source),
			SourceBytesMax)
	}
	source = strings.TrimPrefix(source, "\ufeff")        // as some editors begin their files
	if rest, is := strings.CutPrefix(source, "#!"); is { // the line stays, and has nothing
		_, rest, _ = strings.Cut(rest, "\n")
		source = "\n" + rest
	}
	chunk, err := parse.Parse(strings.NewReader(source), name)
	if err != nil {
		return nil, fmt.Errorf("%s", strings.TrimSpace(err.Error()))
	}
	if err := tame(chunk); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	proto, err := lua.Compile(chunk, name)
	if err != nil {
		return nil, fmt.Errorf("%s", strings.TrimSpace(err.Error()))
	}
	return &Program{proto, membersOf(chunk, proto)}, nil
}
