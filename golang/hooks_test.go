package golang

import (
	"database/sql"
	"testing"

	"github.com/heroiclabs/nakama-common/rtapi"
)

func TestHookThatCannotRunIsRefused(t *testing.T) {
	i := &initializer{New(nil)}
	t.Cleanup(func() { _ = i.db.Close() })
	before := func(Context, Logger, *sql.DB, Nakama, *rtapi.Envelope) (*rtapi.Envelope, error) { return nil, nil }
	after := func(Context, Logger, *sql.DB, Nakama, *rtapi.Envelope, *rtapi.Envelope) error { return nil }
	for name, runs := range map[string]bool{"ChannelJoin": true, "ChanelJoin": false, "GetAccount": false} {
		for _, err := range []error{i.RegisterBeforeRt(name, before), i.RegisterAfterRt(name, after)} {
			if (err == nil) != runs {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}
