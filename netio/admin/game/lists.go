package game

import (
	"encoding/base64"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

// PlayerRequest names a player.
type PlayerRequest struct {
	User route.ID `json:"user_id" audit:"target"`
}

// PlayerPageRequest asks for a page of a list that belongs to a player.
type PlayerPageRequest struct {
	User route.ID `json:"user_id" audit:"target"`
	route.Page
}

// encodeCursor converts an operation's pagination cursor to text. A nil cursor becomes "".
func encodeCursor(cursor []byte) string { return base64.RawURLEncoding.EncodeToString(cursor) }

// decodeCursor reverses encodeCursor.
func decodeCursor(text string) ([]byte, error) {
	if text == "" {
		return nil, nil
	}
	cursor, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil {
		return nil, grid.ErrCursor
	}
	return cursor, nil
}

// timeOf converts Unix microseconds to a time. It returns the zero time for 0.
func timeOf(micros int64) time.Time {
	if micros == 0 {
		return time.Time{}
	}
	return time.UnixMicro(micros).UTC()
}

func accounts(c *route.Call) *account.Client { return &account.Client{Calls: c.Calls} }

// services returns the node's services, with the records as the caller may use them.
func services(c *route.Call) *grid.Services {
	s := *route.Service[*grid.Services](c)
	s.Records = c.Records
	return &s
}

// usernames returns the current usernames of users. It omits ids that have no account.
func usernames(c *route.Call, users []grid.ID) (map[grid.ID]string, error) {
	all, err := accounts(c).Many(c, users, nil)
	names := make(map[grid.ID]string, len(all))
	for _, x := range all {
		names[x.User] = x.Username
	}
	return names, err
}

// convert returns the result of f for each item.
func convert[T, R any](items []T, f func(T) R) []R {
	results := make([]R, len(items))
	for i, item := range items {
		results[i] = f(item)
	}
	return results
}

func invalid(format string, args ...any) error {
	return fault.New(fault.InvalidArgument, format, args...)
}
