package hook

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/matchmaker"
)

func TestIgnoredFieldsAreLoggedOnce(t *testing.T) {
	rename := &account.RenameRequest{Name: "ann"}
	narrow := &matchmaker.Ticket{Query: "a"}
	wide := &matchmaker.Ticket{Query: "a", Wider: []matchmaker.Stage{{After: time.Second, Query: "*"}}}
	for _, x := range []struct {
		hook    string
		kind    grid.Kind
		request grid.Request
		field   string // the hook sets it to the value
		value   any
		logged  string
	}{
		{"updateaccount", account.Rename.Kind, rename, "display_name", "Ann", "display_name"},
		{"updateaccount", account.Rename.Kind, rename, "username", "bob", ""},
		{"matchmakeradd", matchmaker.KindAdd, narrow, "string_properties", tree{"mode": "duel"}, ""},
		{"matchmakeradd", matchmaker.KindAdd, wide, "query", "b", "keep_wider"},
		{"matchmakeradd", matchmaker.KindAdd, wide, "keep_wider", true, ""},
		{"matchmakeradd", matchmaker.KindAdd, wide, "keep_wider", false, ""},
	} {
		before := func(_ context.Context, _ *grid.Caller, request any) (any, error) {
			changed, err := requests()[x.hook].shaped(request) // a copy
			fields := changed
			if inner, is := changed["matchmaker_add"].(tree); is {
				fields = inner
			}
			fields[x.field] = x.value
			return changed, err
		}
		var log strings.Builder
		all, err := Join(map[string]Script{x.hook: {Before: before}}, ops, slog.New(slog.NewTextHandler(&log, nil)))
		c, request := &grid.Caller{User: ann}, arrayOf(x.request)
		for i := 0; i < 2 && err == nil; i++ {
			_, err = all.Ops[x.kind](c, request).Before(t.Context(), c, request)
		}
		_, logged, _ := strings.Cut(strings.TrimSpace(log.String()), " field=")
		if err != nil || logged != x.logged {
			t.Errorf("%s sets %s to %v: %v, and the log has %q", x.hook, x.field, x.value, err, &log)
		}
	}
}
