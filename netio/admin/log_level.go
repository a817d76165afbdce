package admin

import (
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"strings"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

// level is the JSON body of requests and responses on /admin/log-level.
type level struct {
	Level string `json:"level"`
}

func nameOf(of slog.Level) string { return strings.ToLower(of.String()) }

// logLevel returns the log level. PUT first sets it from a body such as {"level": "debug"} or
// debug.
func logLevel(c *route.Call) (any, error) {
	s, r := serverOf(c), c.Request
	v := s.options.Level
	if v == nil {
		return nil, fault.New(fault.Unimplemented,
			"this node's log level is fixed: restart it with another log_level")
	}
	if r.Method == http.MethodPut {
		to, err := readLevel(r.Body)
		if err != nil {
			return nil, err
		}
		c.Detail("level", nameOf(to))
		if was := v.Level(); was != to {
			v.Set(to)
			s.options.Logger.Warn("the log level was changed over HTTP",
				"from", nameOf(was), "to", nameOf(to))
		}
	}
	return level{nameOf(v.Level())}, nil
}

func readLevel(body io.Reader) (slog.Level, error) {
	text, err := io.ReadAll(body)
	var large *http.MaxBytesError
	switch {
	case errors.As(err, &large):
		return 0, fault.New(fault.InvalidArgument, "the body has more than %d bytes: want %s",
			BodyBytesMax, `{"level": "debug"}`)
	case err != nil:
		return 0, fault.New(fault.InvalidArgument, "read the body: %v", err)
	}
	asked := level{Level: strings.TrimSpace(string(text))}
	if strings.HasPrefix(asked.Level, "{") {
		if err := json.Unmarshal(text, &asked); err != nil {
			return 0, fault.New(fault.InvalidArgument, "the body is not valid JSON: %v", err)
		}
	}
	levels := []slog.Level{slog.LevelDebug, slog.LevelInfo, slog.LevelWarn, slog.LevelError}
	for _, to := range levels {
		if nameOf(to) == strings.ToLower(asked.Level) {
			return to, nil
		}
	}
	return 0, fault.New(fault.InvalidArgument, "want one of debug, info, warn, error: %s",
		`{"level": "debug"}`)
}
