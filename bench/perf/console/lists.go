package console

import (
	"context"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
)

const (
	targetMillis = 200
	pagesMax     = 20 // how far each list is followed
)

// notLists names the routes that are not timed, because they do not read a list.
var notLists = []string{
	"cluster.hot", "shard.verify", "recovery.plan", "node.drain_plan", "match.state", "match.parts",
	"unsettled.get", "checkpoint.get", "player.find", "retention.preview", "period.plan"}

// usuallyEmpty is the list that has no rows in a healthy game.
const usuallyEmpty = "unsettled.list"

// filters holds queries that are timed in addition to a route's unfiltered list. $name stands for
// the sample value of that parameter.
var filters = map[string][]string{
	"player.search": {"q=p", "q=player9", "q=captain", "q=nobody", "q=player10@example.com",
		"q=$user_id", "q=device-of-player-7", "q=layer", "q=yer4711"},
	"storage.list":      {"collection=saves", "collection=inventory100", "user_id=$user_id"},
	"notification.list": {"user_id=$user_id"},
	"purchase.list":     {"user_id=$user_id", "subscriptions=true"},
	"group.search":      {"q=guild+9", "q=nobody"},
	"score.list":        {"owner_id=$user_id"},
	"channel.list":      {"kind=group", "kind=direct"},
	"audit.list":        {"search=nobody"},
}

// queryOf returns a filter's parameters, with samples for the other ones that the route requires.
func (b *bench) queryOf(r Route, filter string) url.Values {
	q, _ := url.ParseQuery(os.Expand(filter, func(name string) string { return b.samples[name] }))
	for _, name := range r.Required {
		if !q.Has(name) {
			q.Set(name, b.samples[name])
		}
	}
	return q
}

// timeRoutes times every route. Nothing is warmed up, and the slowest page counts.
func (b *bench) timeRoutes(ctx context.Context) error {
	var empty, failed []string
	for _, r := range b.options.Routes {
		if slices.Contains(notLists, r.Name) {
			continue
		}
		for _, filter := range append([]string{""}, filters[r.Name]...) {
			name := strings.TrimSpace(r.Name + " " + filter)
			times, rows, err := b.timePages(ctx, r.Path, b.queryOf(r, filter))
			if err != nil {
				failed = append(failed, err.Error())
				continue
			}
			b.Logf("%s: %d rows on %d pages", name, rows, len(times))
			b.AtMost(name, times[0], targetMillis, "ms")
			if len(times) > 1 {
				b.AtMost(name+", later pages", slices.Max(times[1:]), targetMillis, "ms")
			}
			if r.Paged && filter == "" && rows == 0 && r.Name != usuallyEmpty {
				empty = append(empty, name)
			}
		}
	}
	b.Check("every route replies", failed == nil, "%d failed%s",
		len(failed), report.Examples(failed))
	b.Check("every paged list has data", empty == nil, "%d are empty%s",
		len(empty), report.Examples(empty))
	return ctx.Err()
}

// timePages follows a list's cursor. It returns each page's time in milliseconds, and the total
// number of rows.
func (b *bench) timePages(
	ctx context.Context, path string, q url.Values,
) (times []float64, rows int, _ error) {
	for range pagesMax {
		began := time.Now()
		reply, err := b.send(ctx, http.MethodGet, path+"?"+q.Encode(), "")
		times = append(times, report.Millis(time.Since(began)))
		page, err := process.Decode[map[string]any](reply, err)
		if err != nil {
			return nil, 0, err
		}
		for _, field := range page {
			list, _ := field.([]any)
			rows += len(list)
		}
		cursor, _ := page["cursor"].(string)
		if cursor == "" {
			break
		}
		q.Set("cursor", cursor)
	}
	return times, rows, nil
}
