package jsonscan

import (
	"strings"
	"unicode/utf8"
)

// Plain is a fast parser for flat JSON objects that contain only numbers without exponents and
// strings without escapes. It calls f for each member as it parses. String values keep their
// quotes, but names do not. Plain returns false for any other text, including invalid JSON; use
// json.Valid and Next in that case.
func Plain(text string, f func(name, value string)) bool {
	rest, is := strings.CutPrefix(trim(text), "{")
	if is && trim(rest) == "}" {
		return true
	}
	for is {
		var name, value string
		if name, rest = cutText(trim(rest)); name == "" {
			return false
		}
		if rest, is = strings.CutPrefix(trim(rest), ":"); !is {
			return false
		}
		if value, rest = cutText(trim(rest)); value == "" {
			value, rest = cutNumber(rest)
		}
		if value == "" {
			return false
		}
		f(name[1:len(name)-1], value)
		if rest, is = strings.CutPrefix(trim(rest), ","); !is {
			return strings.HasPrefix(rest, "}") && trim(rest[1:]) == "" && utf8.ValidString(text)
		}
	}
	return false
}

func trim(s string) string {
	for s != "" && (s[0] == ' ' || s[0] == '\t' || s[0] == '\r' || s[0] == '\n') {
		s = s[1:]
	}
	return s
}

func cutText(s string) (text, rest string) {
	for i := 1; i < len(s) && s[0] == '"' && s[i] >= ' ' && s[i] != '\\'; i++ {
		if s[i] == '"' {
			return s[:i+1], s[i+1:]
		}
	}
	return "", s
}

func cutNumber(s string) (number, rest string) {
	rest = strings.TrimPrefix(s, "-")
	n := digits(rest)
	if n == 0 || n > 1 && rest[0] == '0' {
		return "", s
	}
	if rest = rest[n:]; strings.HasPrefix(rest, ".") && digits(rest[1:]) > 0 {
		rest = rest[1+digits(rest[1:]):]
	}
	return s[:len(s)-len(rest)], rest
}

func digits(s string) (n int) {
	for n < len(s) && '0' <= s[n] && s[n] <= '9' {
		n++
	}
	return n
}
