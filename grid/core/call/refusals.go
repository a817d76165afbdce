package call

import (
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

const (
	// refusalInterval is the shortest time between two log lines about one limit.
	refusalInterval = time.Minute
	// refusalKindsMax is how many different limits are logged in that time.
	refusalKindsMax = 128
)

// refusalKind identifies a limit by the first letters of its setting or, if it has none, of its
// error message. Digits are left out, because they differ between requests.
type refusalKind [32]byte

func kindOf(text string) (kind refusalKind) {
	for i, n := 0, 0; i < len(text) && n < len(kind) && text[i] != '"'; i++ {
		if text[i] > '9' {
			kind[n], n = text[i], n+1
		}
	}
	return kind
}

// refusals remembers when each limit was last logged.
type refusals struct {
	sync.Mutex
	logged map[refusalKind]int64
}

// admit reports whether a limit may be logged now.
func (r *refusals) admit(kind refusalKind, now int64) bool {
	r.Lock()
	defer r.Unlock()
	old := func(_ refusalKind, last int64) bool { return now-last >= int64(refusalInterval) }
	if last, found := r.logged[kind]; found && !old(kind, last) {
		return false
	}
	if maps.DeleteFunc(r.logged, old); len(r.logged) == refusalKindsMax {
		return false
	}
	if r.logged == nil {
		r.logged = make(map[refusalKind]int64)
	}
	r.logged[kind] = now
	return true
}

// LogRefusal logs that a limit refused or dropped something, and names the setting that raises it.
// Many clients do not show such errors, so the log is where a game's team finds them.
func (c *Client) LogRefusal(setting, message string) {
	name := setting
	if setting == fault.NoSetting {
		name = message
	}
	if c.refusals.admit(kindOf(name), c.Now()) {
		c.options.Logger.Warn("a limit was exceeded; this is logged once a minute",
			"setting", setting, "error", message)
	}
}

// routine lists the reasons of RESOURCE_EXHAUSTED errors that are part of normal play, or that the
// caller handles by asking for less.
var routine = []string{"party.full", "report.too_many", "storage.reply_size"}

// NoteError calls LogRefusal if err comes from a limit that a retry would meet again. It returns
// err.
func (c *Client) NoteError(err error) error {
	if err == nil {
		return nil
	}
	switch e, is := errors.AsType[*fault.Error](err); {
	case !is:
	case e.Setting != "":
		c.LogRefusal(e.Setting, e.Message)
	case e.Code == fault.ResourceExhausted && e.Retry == 0 && !e.Thrown &&
		!slices.Contains(routine, e.Reason):
		c.LogRefusal(grid.SettingOf(e), e.Message)
	}
	return err
}
