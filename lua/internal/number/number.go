// Package number converts and computes Lua numbers the way Lua 5.1 does, where Go or gopher-lua
// would give another result. All functions are pure.
package number

import (
	"errors"
	"math"
	"strconv"
	"strings"
)

const spaces = " \t\n\v\f\r"

// Parse converts a decimal or hexadecimal numeral, which may be surrounded by white space. Unlike C
// it rejects "inf" and "nan", because a player could send such text to defeat a script's range
// checks: every < or > comparison with NaN is false.
func Parse(text string) (float64, bool) {
	text = strings.Trim(text, spaces)
	if strings.ContainsAny(text, "_nN") { // reject inf, nan and 1_000, which Go would accept
		return 0, false
	}
	if strings.ContainsAny(text, "xX") && !strings.ContainsAny(text, "pP") {
		text += "p0" // Go requires an exponent in a hexadecimal float
	}
	n, err := strconv.ParseFloat(text, 64)
	return n, err == nil || errors.Is(err, strconv.ErrRange)
}

// ParseBase converts an integer in a base from 2 to 36.
func ParseBase(text string, base int) (float64, bool) {
	text, negative := strings.CutPrefix(strings.Trim(text, spaces), "-")
	if !negative {
		text = strings.TrimPrefix(text, "+")
	}
	text = strings.ToLower(text)
	if base == 16 {
		text = strings.TrimPrefix(text, "0x")
	}
	if text == "" || strings.Trim(text, "0123456789abcdefghijklmnopqrstuvwxyz"[:base]) != "" {
		return 0, false
	}
	n, _ := strconv.ParseUint(text, base, 64) // on overflow this returns the maximum, like strtoul
	if negative {
		return 0 - float64(n), true
	}
	return float64(n), true
}

// Append formats a number as Lua's tostring does, with 14 significant digits. However, 64-bit
// integers keep all their digits, because games use them as ids and timestamps.
func Append(b []byte, n float64) []byte {
	switch {
	case math.Abs(n) < 1<<63 && n == float64(int64(n)):
		return strconv.AppendInt(b, int64(n), 10)
	case math.IsNaN(n):
		return append(b, "nan"...)
	case math.IsInf(n, 1):
		return append(b, "inf"...)
	case math.IsInf(n, -1):
		return append(b, "-inf"...)
	}
	return strconv.AppendFloat(b, n, 'g', 14, 64)
}

// Format converts a number to a string, as tostring does. See Append.
func Format(n float64) string { return string(Append(make([]byte, 0, 24), n)) }

// Mod implements Lua's % operator.
func Mod(a, b float64) float64 {
	// The float64 conversion rounds the product. Without it, Go may use a fused multiply-add, which
	// rounds differently.
	return a - float64(math.Floor(a/b)*b)
}
