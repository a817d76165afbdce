package js

import (
	"slices"
	"strings"

	"github.com/dop251/goja"

	"github.com/thronggrid/throng/grid/script/nk"
)

// When a version is loaded again only to resume its matches, InitModule must run to register their
// handlers. Its side effects must not happen again, because they could undo the active version's
// work. Reads do run, as a handler may use their results.

// transientEffects lists the functions that change something, but nothing durable.
var transientEffects = []string{"metrics_counter_add", "metrics_gauge_set", "metrics_timer_record",
	"localcache_put", "localcache_delete", "localcache_clear", "stream_user_join",
	"stream_user_update", "stream_user_leave", "stream_user_kick", "stream_close", "stream_send",
	"stream_send_raw", "status_follow", "status_unfollow"}

// isSafeToRepeat reports whether a call of an nk function runs in such a load.
func isSafeToRepeat(f nk.Function, args []goja.Value) bool {
	argument := func(i int) string {
		if i >= len(args) {
			return ""
		}
		return strings.ToLower(strings.TrimSpace(args[i].String()))
	}
	switch f.Name {
	case "http_request":
		return argument(1) == "get" || argument(1) == "head"
	case "sql_query":
		return strings.HasPrefix(argument(0), "select")
	case "authenticate_custom", "authenticate_device", "authenticate_email":
		return true // the first run has created the account, such as a bot's
	}
	return f.Writes == nk.Nothing && !slices.Contains(transientEffects, f.Name)
}

// placeholder returns an empty result for a skipped call, so that InitModule can go on.
func (s *startup) placeholder(f nk.Function, args []goja.Value) goja.Value {
	if strings.HasPrefix(f.Name, "match_") {
		return s.Runtime.ToValue("")
	}
	if f.Name == "sql_query" {
		return s.Runtime.NewArray()
	}
	if len(args) > 0 {
		// A function that takes a list, such as storageWrite, returns a result for each item.
		if list, is := args[0].(*goja.Object); is && list.ClassName() == "Array" {
			var results []any
			for range list.Keys() {
				results = append(results, s.Runtime.NewObject())
			}
			return s.Runtime.NewArray(results...)
		}
	}
	return s.Runtime.NewObject()
}
