package sandbox

import (
	"encoding/hex"
	"math"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// directive holds the flags, width and precision of a format specifier.
type directive struct {
	flags            string
	width, precision int // precision is -1 if absent
}

// format implements string.format. gopher-lua's version uses Go's fmt, whose verbs and flags differ
// from C's. Like that version, it marks a wrong directive or argument with "%!" instead of raising
// an error, because modules that work on Nakama have such mistakes in their log lines.
func (s *State) format(l *lua.LState) int {
	var b strings.Builder
	write := func(text string) {
		s.Spend(1 + len(text)/64)
		s.size(l, b.Len()+len(text))
		b.WriteString(text)
	}
	for rest, argument := checkString(l, 1), 1; ; rest = rest[1:] {
		plain, behind, found := strings.Cut(rest, "%")
		if write(plain); !found {
			break
		}
		var d directive
		if d, rest = cutDirective(l, behind); rest == "" {
			write("%!(NOVERB)")
			break
		} else if rest[0] == '%' {
			write("%")
			continue
		}
		argument++
		write(s.formatted(l, d, rest[0], argument))
	}
	return returning(l, lua.LString(b.String()))
}

// cutDirective parses the flags, width and precision of a format specifier. The returned text
// starts at the conversion letter.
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
	return d, rest
}

func (s *State) formatted(l *lua.LState, d directive, letter byte, argument int) string {
	wrong := func(text string) string { return "%!" + string([]byte{letter}) + "(" + text + ")" }
	if argument > l.GetTop() {
		return wrong("MISSING")
	}
	v := l.Get(argument)
	if strings.IndexByte("svqt", letter) >= 0 { // as on Nakama, accept any type and Go's verbs
		text := toString(displayed(l, v))
		if d.precision >= 0 {
			text = text[:min(d.precision, len(text))]
		}
		if letter == 'q' {
			s.size(l, 4*len(text))
			text = strconv.Quote(text)
		}
		return d.pad("", text)
	}
	n, isNumber := toNumber(l, v)
	switch {
	case isNumber && strings.IndexByte("diuobxX", letter) >= 0:
		return d.integer(letter, n)
	case isNumber && letter == 'c':
		return d.pad("", string([]byte{byte(int64(n))}))
	case isNumber && strings.IndexByte("eEfFgG", letter) >= 0:
		return d.float(letter, n)
	case v.Type() == lua.LTString && (letter == 'x' || letter == 'X'):
		s.size(l, 2*len(toString(v)))
		return inCaseOf(letter, d.pad("", hex.EncodeToString([]byte(toString(v)))))
	}
	return wrong(toString(displayed(l, v)))
}

func (d directive) has(flag string) bool { return strings.Contains(d.flags, flag) }

func (d directive) sign(negative bool) string {
	switch {
	case negative:
		return "-"
	case d.has("+"):
		return "+"
	case d.has(" "):
		return " "
	}
	return ""
}

// integer formats an integer as C's printf does. Go's fmt treats most of the flags differently.
func (d directive) integer(letter byte, value float64) string {
	n, base, prefix := uint64(truncate(value)), 10, ""
	switch letter {
	case 'b':
		base = 2
	case 'o':
		base = 8
	case 'x', 'X':
		if base = 16; d.has("#") && n != 0 {
			prefix = "0x"
		}
	}
	if letter == 'd' || letter == 'i' {
		if prefix = d.sign(int64(n) < 0); prefix == "-" {
			n = -n
		}
	} else if value >= 1<<63 {
		n = uint64(truncate(value-1<<63)) ^ 1<<63
	}
	digits := strconv.FormatUint(n, base)
	if d.precision >= 0 {
		digits, d.flags = strings.TrimPrefix(digits, "0"), strings.ReplaceAll(d.flags, "0", "")
		digits = strings.Repeat("0", max(0, d.precision-len(digits))) + digits
	}
	if letter == 'o' && d.has("#") && !strings.HasPrefix(digits, "0") {
		prefix = "0"
	}
	return inCaseOf(letter, d.pad(prefix, digits))
}

func (d directive) float(letter byte, value float64) string {
	n, style := math.Abs(value), letter|('a'-'A')
	if math.IsInf(n, 0) || math.IsNaN(n) {
		d.flags = strings.ReplaceAll(d.flags, "0", "")
		return inCaseOf(letter, d.pad(d.sign(value < 0), toString(lua.LNumber(n))))
	}
	if d.precision < 0 {
		d.precision = 6
	}
	digits := strconv.FormatFloat(n, style, d.precision, 64)
	if d.has("#") { // the # flag keeps the decimal point and trailing zeros
		mantissa, _, _ := strings.Cut(digits, "e")
		exponent := digits[len(mantissa):]
		if !strings.Contains(mantissa, ".") {
			mantissa += "."
		}
		if style == 'g' {
			significant := max(1, len(strings.TrimLeft(strings.Replace(mantissa, ".", "", 1), "0")))
			mantissa += strings.Repeat("0", max(0, d.precision-significant))
		}
		digits = mantissa + exponent
	}
	return inCaseOf(letter, d.pad(d.sign(value < 0), digits))
}

func inCaseOf(letter byte, text string) string {
	if letter < 'a' {
		return strings.ToUpper(text)
	}
	return text
}

// pad pads text to the field width, counted in bytes. The 0 flag also applies to strings, as on
// Nakama.
func (d directive) pad(prefix, text string) string {
	n := max(0, d.width-len(prefix)-len(text))
	switch {
	case d.has("-"):
		return prefix + text + strings.Repeat(" ", n)
	case d.has("0"):
		return prefix + strings.Repeat("0", n) + text
	}
	return strings.Repeat(" ", n) + prefix + text
}
