package call

import (
	"errors"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/fault"
)

// refusalInterval is the shortest time between two log lines about one setting.
const refusalInterval = time.Minute

// refusals remembers when each setting was last logged.
type refusals struct {
	sync.Mutex
	logged map[string]int64
}

// LogRefusal logs that a limit refused or dropped something, and names the setting that raises it.
// Many clients do not show such errors, so the log is where a game's team finds them.
func (c *Client) LogRefusal(setting, message string) {
	r, now := &c.refusals, c.Now()
	r.Lock()
	defer r.Unlock()
	if last, found := r.logged[setting]; found && now-last < int64(refusalInterval) {
		return
	}
	if r.logged == nil {
		r.logged = make(map[string]int64)
	}
	r.logged[setting] = now
	c.options.Logger.Warn("a limit was exceeded; this is logged once a minute",
		"setting", setting, "error", message)
}

// NoteError calls LogRefusal if err comes from a configured limit. It returns err.
func (c *Client) NoteError(err error) error {
	if err == nil {
		return nil
	}
	if e, is := errors.AsType[*fault.Error](err); is && e.Setting != "" {
		c.LogRefusal(e.Setting, e.Message)
	}
	return err
}
