package sandbox

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// directive is what stands between a % and its letter.
type directive struct {
	flags            string
	width, precision int // precision -1: none
}

// format is string.format. gopher-lua's own hands all to Go's fmt, which writes its complaints
// into the result.
func (s *State) format(l *lua.LState) int {
	var b strings.Builder
	write := func(text string) {
		s.Spend(1 + len(text)/64)
		s.size(l, b.Len()+len(text))
		b.WriteString(text)
	}
	for rest, argument := l.CheckString(1), 1; ; rest = rest[1:] {
		plain, behind, found := strings.Cut(rest, "%")
		if write(plain); !found {
			break
		}
		var d directive
		if d, rest = cutDirective(l, behind); rest[0] == '%' {
			write("%")
			continue
		}
		argument++
		write(s.formatted(l, d, rest[0], argument))
	}
	l.Push(lua.LString(b.String()))
	return 1
}

// cutDirective returns the directive that a text begins with, and the rest from its letter on.
func cutDirective(l *lua.LState, text string) (directive, string) {
	const flagsMax, digitsMax = 5, 2
	rest := strings.TrimLeft(text, "-+ #0")
	d := directive{flags: text[:len(text)-len(rest)], precision: -1}
	if len(d.flags) > flagsMax {
		l.RaiseError("invalid format (repeated flags)")
	}
	digits := func() (n int) {
		for i := 0; rest != "" && rest[0] >= '0' && rest[0] <= '9'; i++ {
			if i == digitsMax {
				l.RaiseError("invalid format (width or precision too long)")
			}
			n, rest = 10*n+int(rest[0]-'0'), rest[1:]
		}
		return n
	}
	if d.width = digits(); strings.HasPrefix(rest, ".") {
		rest = rest[1:]
		d.precision = digits()
	}
	if rest == "" {
		l.RaiseError("invalid option '%%' to 'format'")
	}
	return d, rest
}

func (s *State) formatted(l *lua.LState, d directive, letter byte, argument int) string {
	switch letter {
	case 'd', 'i':
		return d.print('d', int64(s.checkNumber(l, argument)))
	case 'u':
		return d.print('d', uint64(int64(s.checkNumber(l, argument))))
	case 'o', 'x', 'X':
		return d.print(letter, uint64(int64(s.checkNumber(l, argument))))
	case 'c':
		return d.pad(string([]byte{byte(int64(s.checkNumber(l, argument)))}))
	case 'e', 'E', 'f', 'F', 'g', 'G':
		n := s.checkNumber(l, argument)
		if math.IsInf(n, 0) || math.IsNaN(n) {
			return d.pad(strings.ToLower(strings.TrimPrefix(fmt.Sprint(n), "+")))
		}
		if d.precision < 0 {
			d.precision = 6 // Go's %g would write all digits
		}
		return d.print(letter, n)
	case 's', 'v', 'q': // modules for Nakama count on any value being taken, on %v, and on Go's %q
		text := l.ToStringMeta(l.CheckAny(argument)).String()
		if d.precision >= 0 {
			text = text[:min(d.precision, len(text))]
		}
		if letter == 'q' {
			s.size(l, 4*len(text))
			text = strconv.Quote(text)
		}
		return d.pad(text)
	}
	l.RaiseError("invalid option '%%%c' to 'format'", letter)
	return ""
}

func (d directive) print(letter byte, number any) string {
	if d.precision < 0 {
		return fmt.Sprintf("%"+d.flags+"*"+string(letter), d.width, number)
	}
	return fmt.Sprintf("%"+d.flags+"*.*"+string(letter), d.width, d.precision, number)
}

// pad counts bytes, where Go would count characters. The flag 0 holds for strings too, as it does
// in Nakama.
func (d directive) pad(text string) string {
	n := max(0, d.width-len(text))
	switch {
	case strings.Contains(d.flags, "-"):
		return text + strings.Repeat(" ", n)
	case strings.Contains(d.flags, "0"):
		return strings.Repeat("0", n) + text
	}
	return strings.Repeat(" ", n) + text
}
