package nakama

import (
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

func invalid(format string, args ...any) error {
	return fault.New(fault.InvalidArgument, format, args...)
}

// asInvalid changes an error with the given code to InvalidArgument, to match the code that Nakama
// returns.
func asInvalid(err error, code fault.Code) error {
	if fault.CodeOf(err) == code {
		return invalid("%s", fault.Of(err).Message)
	}
	return err
}

// valueOr returns the value of an optional field, or fallback if the field is absent.
func valueOr[T any](field *T, fallback T) T {
	if field == nil {
		return fallback
	}
	return *field
}

// checkLimit validates a page size. It returns fallback if the request has none.
func checkLimit(limit *int, fallback, maximum int) (int, error) {
	if limit != nil && (*limit < 1 || *limit > maximum) {
		return 0, invalid("Invalid limit - limit must be between 1 and %d.", maximum)
	}
	return valueOr(limit, fallback), nil
}

// pagination holds the fields that most list requests share.
type pagination struct {
	Limit  *int   `json:"limit" pb:"1,value"`
	Cursor string `json:"cursor" pb:"2"`
}

// parse validates the page size and decodes the cursor. If the request has no page size, it uses
// fallback.
func (p pagination) parse(fallback, maximum int) (limit int, cursor []byte, err error) {
	limit, err = checkLimit(p.Limit, fallback, maximum)
	cursor, ok := alias.Cursor(p.Cursor)
	if err == nil && !ok {
		err = grid.ErrCursor
	}
	return limit, cursor, err
}

// parseID parses a UUID, and returns the given error if the text is invalid.
func parseID(text string, malformed error) (grid.ID, error) {
	id, err := grid.ParseUUID(text)
	if err != nil {
		return grid.ID{}, malformed
	}
	return id, nil
}

// parseIDs parses UUIDs and drops the zero ID, which belongs to the system user. For a malformed ID
// it returns InvalidArgument with the given message, in which {id} stands for that ID.
func parseIDs(texts []string, message string) (ids []grid.ID, err error) {
	for _, text := range texts {
		id, err := grid.ParseUUID(text)
		if err != nil {
			return nil, invalid("%s", strings.Replace(message, "{id}", text, 1))
		}
		if id != (grid.ID{}) {
			ids = append(ids, id)
		}
	}
	return ids, nil
}
