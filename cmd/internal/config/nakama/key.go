// Package nakama describes Nakama's configuration keys: which key of Throng replaces each one, or
// why there is none. "throng import config" converts files with this table, and "throng serve"
// uses it to explain a Nakama key that it is given by mistake.
package nakama

import (
	"fmt"
	"slices"
	"strings"
)

// A Key describes one of Nakama's keys, or several that are treated alike.
type Key struct {
	// Names lists Nakama's dotted names, separated by spaces.
	Names string
	// To is the Throng key with the same purpose, or "" if there is none.
	To string
	// Unit is appended to Nakama's number to make a duration, such as "s".
	Unit string
	// List marks a list whose items are copied unchanged.
	List bool
	// File, if set, names the file that the value is saved in. The key To then holds its path.
	File string
	// Dropped, if set, explains why the value is not converted.
	Dropped string
	// Review marks a dropped key whose absence can change how the game behaves.
	Review bool
}

// Find returns the key with the given dotted name, such as "socket.port".
func Find(name string) (Key, bool) {
	for _, k := range Keys() {
		if slices.Contains(strings.Fields(k.Names), name) {
			return k, true
		}
	}
	return Key{}, false
}

// Names returns the dotted names of all keys.
func Names() (names []string) {
	for _, k := range Keys() {
		names = append(names, strings.Fields(k.Names)...)
	}
	return names
}

// IsSection reports whether name is a top-level section, such as "socket".
func IsSection(name string) bool {
	within := func(key string) bool { return strings.HasPrefix(key, name+".") }
	return !strings.Contains(name, ".") && slices.ContainsFunc(Names(), within)
}

// Hint explains what to use instead of one of Nakama's keys or sections, and returns "" for any
// other name. The name may be a key, flag or variable without its prefix. It may omit its section
// if that is unambiguous, as in "server_key". The spell function formats a Throng key.
func Hint(name string, spell func(key string) string) string {
	plain := strings.NewReplacer("-", "_", ".", "_").Replace
	name = plain(strings.ToLower(name))
	if IsSection(name) {
		return "this is a section of Nakama's configuration; " +
			"convert the file with 'throng import config FILE'"
	}
	var matches []string
	for _, full := range Names() {
		section, rest, nested := strings.Cut(full, ".")
		switch {
		case plain(full) == name:
			return advice(full, spell)
		case nested && plain(rest) == name && section != "satori":
			matches = append(matches, full)
		}
	}
	if len(matches) != 1 {
		return ""
	}
	return advice(matches[0], spell)
}

func advice(name string, spell func(string) string) string {
	k, _ := Find(name)
	if k.To == "" {
		return fmt.Sprintf("Nakama's %s has no equivalent: %s", name, k.Dropped)
	}
	hint := fmt.Sprintf("for Nakama's %s, use %s", name, spell(k.To))
	if name == "socket.server_key" {
		hint += fmt.Sprintf(" (%s is a different key, your backend's secret)",
			spell("server_key_file"))
	}
	return hint
}
