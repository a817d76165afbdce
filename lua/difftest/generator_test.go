package difftest

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// A grammar maps a symbol to its alternatives, which are separated by " | " or by line breaks. A ‹symbol› inside an
// alternative is expanded in turn. At the nesting limit the generator always picks the first alternative, so that
// alternative must not be recursive.
type grammar map[string]string

var rules = func() map[string][]string {
	all := make(map[string][]string)
	for _, g := range []grammar{language, library} {
		for symbol, text := range g {
			for alternative := range strings.SplitSeq(strings.ReplaceAll(text, "\n", " | "), " | ") {
				all[symbol] = append(all[symbol], strings.TrimSpace(alternative))
			}
		}
	}
	return all
}()

// generator writes one random Lua program. A variable's name encodes its type, so that most programs run without type
// errors: A (any value), N (number), S (string), T (table) or F (function).
type generator struct {
	*rand.Rand
	text     strings.Builder
	depth    int
	scope    scope
	outer    []scope
	declared []string // variables that the current statement declares, not yet in scope
}

type scope struct {
	variables     []string
	loop, varargs bool
	pending       []string // variables that the enclosing statement declares, not yet in scope
}

func generate(seed int) string {
	g := &generator{Rand: rand.New(rand.NewPCG(uint64(seed), 0)),
		scope: scope{variables: []string{"GA", "GN", "GS", "GT"}, varargs: true}}
	if seed%2 == 0 {
		g.symbol("program")
	} else {
		for i := range 12 {
			g.expand(fmt.Sprintf("out(%d, caught(pcall(function() ‹case› end)))\n", i+1))
		}
	}
	return g.text.String()
}

func (g *generator) expand(template string) {
	for {
		plain, rest, found := strings.Cut(template, "‹")
		if g.text.WriteString(plain); !found {
			return
		}
		var symbol string
		symbol, template, _ = strings.Cut(rest, "›")
		g.symbol(symbol)
	}
}

func (g *generator) symbol(symbol string) {
	alternatives, found := rules[symbol]
	if !found {
		command, argument, _ := strings.Cut(symbol, " ")
		g.expand(g.command(command, argument))
		return
	}
	choice := g.IntN(len(alternatives))
	if slices.Contains(recursive, symbol) {
		g.depth++
		defer func() { g.depth-- }()
		if g.depth > 2+g.IntN(5) {
			choice = 0
		}
	}
	g.expand(alternatives[choice])
}

// command expands a grammar symbol that needs Go code, such as one that picks a variable in scope.
func (g *generator) command(name, argument string) string {
	switch name {
	case "var":
		return g.variable(argument)
	case "new": // draw from few names, so that variables often shadow each other
		g.declared = append(g.declared, argument+strconv.Itoa(g.IntN(5)))
		return g.declared[len(g.declared)-1]
	case "bind":
		g.scope.variables, g.declared = slices.Concat(g.scope.variables, g.declared), nil
	case "{":
		g.scope.pending, g.declared = g.declared, nil
		g.outer = append(g.outer, g.scope)
		if argument == "loop" {
			g.scope.loop = true
		} else if argument != "" {
			g.scope.loop, g.scope.varargs = false, argument == "varargs"
		}
	case "}":
		g.scope, g.outer = g.outer[len(g.outer)-1], g.outer[:len(g.outer)-1]
		g.declared = g.scope.pending
	case "break":
		if g.scope.loop {
			return "break"
		}
	case "...":
		if g.scope.varargs {
			return "..."
		}
		return "id(1, 2)"
	case "visible":
		return strings.Join(g.scope.variables[max(0, len(g.scope.variables)-10):], ", ")
	case "some":
		return strings.Repeat("‹"+argument+"›", 1+g.IntN(3))
	case "batch": // about 50 or 100 list items, since Lua stores items in batches of 50
		return strings.Repeat("‹digit›,", 48+50*g.IntN(2)+g.IntN(4))
	case "constants": // about as many constants as an instruction operand can address
		var b strings.Builder
		for i := range 240 + g.IntN(20) {
			fmt.Fprintf(&b, "%d,", 1000+i)
		}
		return b.String()
	case "float":
		n := g.NormFloat64()
		n += math.Copysign(1, n) // avoid zero, because lua5.1 confuses the constants -0 and 0
		return fmt.Sprintf("%.*fe%d", g.IntN(17), n, int(g.NormFloat64()*8))
	case "nl":
		return "\n"
	default:
		panic("unknown symbol " + name)
	}
	return ""
}

// variable returns a random variable in scope whose type has the given letter, such as N for number. It prefers
// recently declared variables.
func (g *generator) variable(kind string) string {
	names := slices.DeleteFunc(slices.Clone(g.scope.variables),
		func(name string) bool { return !strings.Contains(name, kind) })
	if len(names) == 0 {
		return "id"
	}
	return names[max(g.IntN(len(names)), g.IntN(len(names)))]
}
