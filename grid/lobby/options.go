package lobby

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// A deploy can change which options select a handler's matches. The matches that are running stay
// in their lobbies, and their players must still find them. A key therefore has the options' names,
// and all public lobbies of a handler form a family, which shares a slot.

// familyLevel is the feature level from which Assign finds a seat in another lobby of the family.
const familyLevel = 8

// In a key, these precede an option's name and its value. Both are quoted, which escapes all marks.
const (
	nameMark  = "\x01"
	valueMark = "\x02"
	noValue   = `""`
)

// PublicKey returns the key of the lobby for the players who give no code, and agree in the
// options. An empty value stands for a missing one. Such a key is good only for finding a seat.
func PublicKey(module string, options map[string]string) string {
	var key strings.Builder
	key.WriteString(module)
	for _, name := range slices.Sorted(maps.Keys(options)) {
		key.WriteString(nameMark + strconv.Quote(name) + valueMark + strconv.Quote(options[name]))
	}
	return key.String() + separator
}

// splitKey returns the key that a lobby would have without options, and the options as they are in
// its key.
func splitKey(key string) (family, options string) {
	start := strings.Index(key, nameMark+`"`)
	end := strings.Index(key, separator)
	isPublic := end == len(key)-len(separator)
	if start < 0 || !isPublic {
		return key, ""
	}
	return key[:start] + separator, key[start:end]
}

// joinKey reverses splitKey.
func joinKey(family, options string) string {
	if options == "" {
		return family
	}
	return strings.TrimSuffix(family, separator) + options + separator
}

// optionsOf returns the options in a key. Their names and values are still quoted.
func optionsOf(key string) map[string]string {
	_, options := splitKey(key)
	all := map[string]string{}
	for _, option := range strings.Split(options, nameMark)[1:] {
		name, value, _ := strings.Cut(option, valueMark)
		all[name] = value
	}
	return all
}

// standsIn reports whether a seat in another lobby of the family answers a request for the wanted
// one. That holds if other options select the two, and none that they share has another value. A
// player who asks for another mode thus gets another match, as without the deploy.
func standsIn(other, wanted string) bool {
	had, wants := optionsOf(other), optionsOf(wanted)
	shared := 0
	for name, value := range wants {
		earlier, isShared := had[name]
		if !isShared {
			continue
		}
		shared++
		if value != earlier && value != noValue {
			return false
		}
	}
	return shared < len(had) || shared < len(wants)
}
