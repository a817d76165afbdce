package sandbox

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	lua "github.com/yuin/gopher-lua"
)

// openTime adds the time functions, which use the host's clock. They always use UTC, so that all
// nodes agree on when a day begins.
func (s *State) openTime(t *lua.LTable) {
	s.SetFuncs(t, map[string]lua.LGFunction{
		"time":  method((*State).time),
		"date":  method((*State).date),
		"clock": method((*State).clock),
		"difftime": func(l *lua.LState) int {
			return pushNumber(l, checkInt(l, 1)-optInt(l, 2, 0))
		},
	})
}

func (s *State) clock(l *lua.LState) int {
	return returning(l, lua.LNumber(float64(s.Now().UnixMicro())/1e6))
}

func (s *State) time(l *lua.LState) int {
	at := s.Now()
	if t := l.OptTable(1, nil); t != nil {
		const needed = -1
		field := func(name string, otherwise int) int {
			if n, is := toNumber(l, l.GetField(t, name)); is {
				return int(n)
			}
			if otherwise == needed {
				l.RaiseError("field '%s' missing in date table", name)
			}
			return otherwise
		}
		at = time.Date(field("year", needed), time.Month(field("month", needed)),
			field("day", needed), field("hour", 12), field("min", 0), field("sec", 0), 0, time.UTC)
	}
	return returning(l, lua.LNumber(at.Unix()))
}

func (s *State) date(l *lua.LState) int {
	format, at := strings.TrimPrefix(optString(l, 1, "%c"), "!"), s.Now().UTC()
	if l.Get(2) != lua.LNil {
		at = time.Unix(int64(checkNumber(l, 2)), 0).UTC()
	}
	if strings.HasPrefix(format, "*t") {
		t := l.CreateTable(0, 9)
		for i, n := range [...]int{at.Year(), int(at.Month()), at.Day(), at.Hour(), at.Minute(),
			at.Second(), int(at.Weekday()) + 1, at.YearDay()} {
			t.RawSetString(dateFields[i], lua.LNumber(n))
		}
		t.RawSetString("isdst", lua.LFalse)
		return returning(l, t)
	}
	s.size(l, 32*len(format)) // no format specifier expands to more than 32 bytes
	var b strings.Builder
	for i := 0; i < len(format); i++ {
		text := format[i : i+1]
		if text == "%" && i+1 < len(format) {
			i++
			if (format[i] == 'E' || format[i] == 'O') && i+1 < len(format) {
				i++ // skip the E and O modifiers, which have no effect in the C locale
			}
			text = conversion(at, format[i])
		}
		s.Spend(1)
		b.WriteString(text)
	}
	return returning(l, lua.LString(b.String()))
}

var dateFields = [...]string{"year", "month", "day", "hour", "min", "sec", "wday", "yday"}

// layouts maps strftime specifiers to Go time layouts, where an equivalent exists.
var layouts = map[byte]string{
	'a': "Mon", 'A': "Monday", 'b': "Jan", 'B': "January", 'c': time.ANSIC, 'd': "02",
	'D': "01/02/06", 'e': "_2", 'F': time.DateOnly, 'h': "Jan", 'H': "15", 'I': "03", 'j': "002",
	'm': "01", 'M': "04", 'n': "\n", 'p': "PM", 'P': "pm", 'r': "03:04:05 PM", 'R': "15:04",
	'S': "05", 't': "\t", 'T': time.TimeOnly, 'x': "01/02/06", 'X': time.TimeOnly, 'y': "06",
	'Y': "2006", 'z': "-0700", 'Z': "MST", '%': "%",
}

// conversion formats a time for one strftime specifier, such as %d, as C does in its default
// locale.
func conversion(at time.Time, letter byte) string {
	if layout, is := layouts[letter]; is {
		return at.Format(layout)
	}
	two := func(n int) string { return fmt.Sprintf("%02d", n) }
	year, week := at.ISOWeek()
	sinceSunday := int(at.Weekday())
	sinceMonday := (sinceSunday + 6) % 7
	switch letter {
	case 'C':
		return two(at.Year() / 100)
	case 'g':
		return two(year % 100)
	case 'G':
		return strconv.Itoa(year)
	case 's':
		return strconv.FormatInt(at.Unix(), 10)
	case 'u':
		return strconv.Itoa(sinceMonday + 1)
	case 'U':
		return two((at.YearDay() + 6 - sinceSunday) / 7)
	case 'V':
		return two(week)
	case 'w':
		return strconv.Itoa(sinceSunday)
	case 'W':
		return two((at.YearDay() + 6 - sinceMonday) / 7)
	}
	return string([]byte{'%', letter})
}
