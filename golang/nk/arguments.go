package nk

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

// The functions in this file validate arguments. Their messages are Nakama's where it has one.

func parseID(text, message string) grid.ID {
	id, err := grid.ParseUUID(text)
	expect(err == nil, message)
	return id
}

// idOf parses an ID that the noun describes.
func idOf(text, noun string) grid.ID {
	id, err := grid.ParseUUID(text)
	if err != nil {
		check(fmt.Errorf("expects %s ID to be a valid identifier", noun))
	}
	return id
}

// optionalID is like idOf, but returns zero for "".
func optionalID(text, noun string) grid.ID {
	if text == "" {
		return grid.ID{}
	}
	return idOf(text, noun)
}

func idsOf(texts []string, noun string) []grid.ID {
	return each(texts, func(text *string) grid.ID { return idOf(*text, noun) })
}

// callerOf returns the player with the given ID, or the backend for "" and the zero ID.
func callerOf(text string) grid.Caller {
	user := optionalID(text, "caller")
	return grid.Caller{User: user, Server: user == grid.ID{}}
}

// objectOf encodes metadata or content. It returns "" for nil.
func objectOf(fields map[string]any) string {
	if fields == nil {
		return ""
	}
	text, err := json.Marshal(fields)
	if err != nil {
		check(fmt.Errorf("error encoding metadata: %w", err))
	}
	return string(text)
}

// fieldsOf decodes a stored JSON object.
func fieldsOf(text string) (fields map[string]any) {
	check(json.Unmarshal([]byte(cmp.Or(text, "{}")), &fields))
	return fields
}

// unlessEmpty returns nil for "", which in an update means "leave unchanged".
func unlessEmpty(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}

func between(name string, n, low, high int) int {
	if n < low || n > high {
		check(fmt.Errorf("expects %s to be %d-%d", name, low, high))
	}
	return n
}

var errCursor = errors.New("expects cursor to be valid when provided")

// cursorOf decodes a pagination cursor, and fails with the given error if it is invalid.
func cursorOf(text string, invalid error) []byte {
	cursor, valid := alias.Cursor(text)
	if !valid {
		check(invalid)
	}
	return cursor
}

// each converts every item. Like Nakama's results, the slice is never nil.
func each[T, R any](items []T, convert func(*T) R) []R {
	out := make([]R, len(items))
	for i := range items {
		out[i] = convert(&items[i])
	}
	return out
}
