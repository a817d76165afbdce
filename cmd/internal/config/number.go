package config

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// A notation parses and formats one kind of number.
type notation struct {
	name   string // for error messages, such as "a whole number"
	kind   string // the type name shown in the configuration reference
	parse  func(string) (int64, error)
	format func(int64) string
}

var (
	wholeNumbers = notation{"a whole number", "number", parseWhole, formatWhole}
	sizes        = notation{"a size (such as 65536, 64KiB or 1GiB)", "size",
		ParseSize, formatSize}
	durations = notation{"a duration (such as 90s or 1h30m)", "duration",
		parseDuration, formatDuration}
)

// number is a numeric setting with an allowed range. If its zero field is not empty, the setting
// also accepts 0, and that field describes what 0 means, such as "no limit".
type number[T ~int | ~int64] struct {
	at       *T
	def      T
	min, max T
	zero     string
	notation notation
}

// whole returns a setting that holds an integer.
func whole[T ~int | ~int64](at *T, def, least, most T, zero string) *number[T] {
	return &number[T]{at, def, least, most, zero, wholeNumbers}
}

// size returns a setting that holds a number of bytes.
func size[T ~int | ~int64](at *T, def, least, most T, zero string) *number[T] {
	return &number[T]{at, def, least, most, zero, sizes}
}

// span returns a setting that holds a duration.
func span(at *time.Duration, def, least, most time.Duration, zero string) *number[time.Duration] {
	return &number[time.Duration]{at, def, least, most, zero, durations}
}

func (v *number[T]) String() string           { return v.notation.format(int64(*v.at)) }
func (v *number[T]) reset()                   { *v.at = v.def }
func (v *number[T]) defaultText() string      { return v.notation.format(int64(v.def)) }
func (v *number[T]) kind() string             { return v.notation.kind }
func (v *number[T]) quote(text string) string { return bare(text) }

func (v *number[T]) bounds() string {
	format := v.notation.format
	within := format(int64(v.min)) + " to " + format(int64(v.max))
	if v.zero != "" {
		within += ", or 0 for " + v.zero
	}
	return within
}

func (v *number[T]) set(text string) error {
	n, err := v.notation.parse(text)
	var unclear ambiguousError
	switch {
	case errors.As(err, &unclear):
		return fmt.Errorf("want %s, %s: %w", v.notation.name, v.bounds(), err)
	case errors.Is(err, strconv.ErrRange):
		return errors.New("want " + v.bounds())
	case err != nil:
		return fmt.Errorf("want %s, %s", v.notation.name, v.bounds())
	case n == 0 && v.zero != "":
	case n < int64(v.min) || n > int64(v.max):
		return errors.New("want " + v.bounds())
	}
	*v.at = T(n)
	return nil
}

// clamp reports whether text is a number outside the range. If so, it sets the nearest bound.
func (v *number[T]) clamp(text string) bool {
	n, err := v.notation.parse(text)
	if err != nil || v.set(text) == nil {
		return false
	}
	*v.at = min(max(T(n), v.min), v.max)
	return true
}

// An ambiguousError reports an ambiguous unit, such as MB.
type ambiguousError string

func (e ambiguousError) Error() string { return string(e) }

// parseWhole parses a decimal integer with optional underscores (1_000). A leading zero does not
// mean octal.
func parseWhole(text string) (int64, error) {
	if grouped.MatchString(text) {
		text = strings.ReplaceAll(text, "_", "")
	}
	return strconv.ParseInt(text, 10, 64)
}

func formatWhole(n int64) string { return strconv.FormatInt(n, 10) }

var (
	grouped = regexp.MustCompile(`^[+-]?[0-9]+(_[0-9]+)+$`)
	sized   = regexp.MustCompile(`^([0-9][0-9_]*)(\.[0-9]+)? *([A-Za-z]*)$`)
	days    = regexp.MustCompile(`[0-9]+(\.[0-9]+)?d`)
)

// sizeUnits lists the size suffixes, largest first.
var sizeUnits = []struct {
	name  string
	bytes int64
}{{"TiB", 1 << 40}, {"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}, {"B", 1}}

// ParseSize parses a number of bytes with an optional binary unit: 64KiB, 64 kib, 64Ki, 1.5GiB. It
// rejects ambiguous units such as MB.
func ParseSize(text string) (int64, error) {
	parts := sized.FindStringSubmatch(text)
	if parts == nil {
		return parseWhole(text)
	}
	n, err := parseWhole(parts[1])
	if err != nil {
		return 0, err
	}
	unit := int64(1)
	if parts[3] != "" {
		if unit, err = unitOf(parts[1]+parts[2], parts[3]); err != nil {
			return 0, err
		}
	}
	part, _ := strconv.ParseFloat("0"+parts[2], 64)
	more := part * float64(unit)
	switch product := n * unit; {
	case more != math.Trunc(more):
		return 0, strconv.ErrSyntax
	case product/unit != n || product > math.MaxInt64-unit:
		return 0, strconv.ErrRange
	default:
		return product + int64(more), nil
	}
}

// unitOf returns the number of bytes in unit.
func unitOf(number, unit string) (int64, error) {
	for _, u := range sizeUnits {
		switch full := strings.ToLower(u.name); strings.ToLower(unit) {
		case full, strings.TrimSuffix(full, "b"):
			return u.bytes, nil
		case full[:1], full[:1] + "b":
			return 0, ambiguousError(fmt.Sprintf(
				"%s%s is ambiguous: write %[1]s%[3]s, or a number of bytes",
				number, unit, u.name))
		}
	}
	return 0, strconv.ErrSyntax
}

func formatSize(n int64) string {
	for _, u := range sizeUnits {
		if n != 0 && n%u.bytes == 0 && u.bytes > 1 {
			return strconv.FormatInt(n/u.bytes, 10) + u.name
		}
	}
	return strconv.FormatInt(n, 10)
}

// parseDuration is like time.ParseDuration, but also accepts days. A bare number is rejected,
// because it could mean seconds or milliseconds.
func parseDuration(text string) (int64, error) {
	text = days.ReplaceAllStringFunc(strings.ReplaceAll(text, " ", ""), func(part string) string {
		n, _ := strconv.ParseFloat(strings.TrimSuffix(part, "d"), 64)
		return strconv.FormatFloat(24*n, 'f', -1, 64) + "h"
	})
	d, err := time.ParseDuration(text)
	return int64(d), err
}

// formatDuration formats a duration without trailing zero units: 1h instead of 1h0m0s.
func formatDuration(n int64) string {
	s := time.Duration(n).String()
	if strings.HasSuffix(s, "m0s") {
		s = strings.TrimSuffix(s, "0s")
	}
	if strings.HasSuffix(s, "h0m") {
		s = strings.TrimSuffix(s, "0m")
	}
	return s
}

// ParseDuration is like time.ParseDuration, but also accepts days of 24 hours, such as 28d.
func ParseDuration(text string) (time.Duration, error) {
	d, err := parseDuration(text)
	return time.Duration(d), err
}
