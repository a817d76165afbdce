package gamesql

import (
	"iter"
	"strings"
)

// Split yields the runs of consecutive statements that have the same class. The verb is a
// statement's first token. There is at least one run, and together they equal the SQL.
func Split[C comparable](sql string, class func(verb, statement string) C) iter.Seq2[C, string] {
	return func(yield func(C, string) bool) {
		var current C
		start, some := 0, false
		for at, n := 0, 0; at < len(sql); at += n {
			n = statementLength(sql[at:])
			if verb, _ := nextToken(sql[at:]); verb != "" && verb != ";" {
				next := class(verb, sql[at:at+n])
				if some && next != current {
					if !yield(current, sql[start:at]) {
						return
					}
					start = at
				}
				current, some = next, true
			}
		}
		yield(current, sql[start:])
	}
}

// statementLength returns the length of the first statement, with its semicolon.
func statementLength(sql string) int {
	depth, previous := 0, "" // the bodies of rules and functions can contain semicolons
	for token, rest := nextToken(sql); token != ""; token, rest = nextToken(rest) {
		switch {
		case token == "(", token == "atomic" && previous == "begin":
			depth++
		case token == ")", token == "end" && (previous == ";" || previous == "atomic"):
			depth--
		case token == ";" && depth <= 0:
			return len(sql) - len(rest)
		}
		previous = token
	}
	return len(sql)
}

// nextToken splits off the first token of PostgreSQL text, skipping spaces and comments. A token is
// a word in lower case, an identifier with its quotes, "'" for any string literal, or one other
// character. It is empty at the end of the text.
func nextToken(sql string) (token, rest string) {
	if sql = skipSpace(sql); sql == "" {
		return "", ""
	}
	switch tag := 1 + wordLength(sql[1:], "_"); {
	case sql[0] == '"':
		_, rest, _ = strings.Cut(sql[1:], `"`)
		return sql[:len(sql)-len(rest)], rest
	case sql[0] == '\'':
		_, rest, _ = strings.Cut(sql[1:], "'")
		return "'", rest
	case sql[0] == '$' && strings.HasPrefix(sql[tag:], "$"):
		_, rest, _ = strings.Cut(sql[tag+1:], sql[:tag+1])
		return "'", rest
	case strings.HasPrefix(sql, "e'") || strings.HasPrefix(sql, "E'"):
		end := 2
		for ; end < len(sql) && (sql[end] != '\'' || strings.HasPrefix(sql[end:], "''")); end++ {
			if sql[end] == '\\' || sql[end] == '\'' {
				end++
			}
		}
		return "'", sql[min(end+1, len(sql)):]
	}
	end := max(1, wordLength(sql, "_$"))
	return strings.ToLower(sql[:end]), sql[end:]
}

// wordLength returns the length of the leading letters, digits and extra characters.
func wordLength(sql, extra string) int {
	return len(sql) - len(strings.TrimLeftFunc(sql, func(r rune) bool {
		return r >= 0x80 || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' ||
			strings.ContainsRune(extra, r)
	}))
}

// skipSpace removes leading spaces and comments. Block comments can be nested.
func skipSpace(sql string) string {
	for depth := 0; sql != ""; {
		switch {
		case strings.HasPrefix(sql, "/*"):
			depth, sql = depth+1, sql[2:]
		case depth > 0 && strings.HasPrefix(sql, "*/"):
			depth, sql = depth-1, sql[2:]
		case depth > 0 || sql[0] <= ' ':
			sql = sql[1:]
		case strings.HasPrefix(sql, "--"):
			_, sql, _ = strings.Cut(sql, "\n")
		default:
			return sql
		}
	}
	return ""
}
