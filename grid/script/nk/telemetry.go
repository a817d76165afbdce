package nk

import (
	"log/slog"
	"time"

	"github.com/thronggrid/throng/grid/event/custom"
)

func logDebug(c Call) { c.log(slog.LevelDebug) }
func logInfo(c Call)  { c.log(slog.LevelInfo) }
func logWarn(c Call)  { c.log(slog.LevelWarn) }
func logError(c Call) { c.log(slog.LevelError) }

func (c Call) log(level slog.Level) {
	text := c.nonEmpty(1, "message string")
	c.Log.Log(c.CallContext(), level, text, "where", c.Position()+":")
	c.ReturnString(text)
}

// nk.metrics_counter_add(name: string, tags: Strings | null, delta: number): void - Adds to a
// counter.
// Differs: names begin with `throng_custom_` in Prometheus, and a counter cannot decrease
func counterAdd(c Call) { c.metricDone(c.Series.Add(c.CheckString(1), c.tags(), c.CheckInt64(3))) }

// nk.metrics_gauge_set(name: string, tags: Strings | null, value: number): void - Sets a gauge.
// Differs: names begin with `throng_custom_` in Prometheus
func gaugeSet(c Call) { c.metricDone(c.Series.Set(c.CheckString(1), c.tags(), c.CheckFloat(3))) }

// nk.metrics_timer_record(name: string, tags: Strings | null, nanoseconds: number): void - Records
// a duration.
// Differs: names begin with `throng_custom_` in Prometheus
func timerRecord(c Call) {
	c.metricDone(c.Series.Record(c.CheckString(1), c.tags(), time.Duration(c.CheckInt64(3))))
}

func (c Call) tags() map[string]string {
	const message = "expects tags to be strings by their names"
	return c.stringMap(2, message, message)
}

// metricDone charges a metric update to the script's instruction budget. A rejected update is only
// logged, because metrics never raise errors on Nakama.
func (c Call) metricDone(err error) {
	const steps = 20
	c.Spend(steps)
	if err != nil {
		c.Log.Warn("a script's metric was rejected", "metric", c.CheckString(1),
			"error", err, "where", c.Position()+":")
	}
}

// nk.event(name: string, properties?: Strings, timestamp?: number, external?: boolean): void -
// Publishes a custom event.
// Differs: publishes to [the event stream](../howto/events.md) as `custom.studio` and ignores
// `external`; `metadata_bytes_max` limits the properties
func publishEvent(c Call) {
	r := &custom.Request{Name: c.nonEmpty(1, "name string"), Properties: c.stringMap(2,
		"properties keys must be strings", "properties values must be strings")}
	// Cap the timestamp at tooLate, so that converting it to microseconds cannot overflow. The
	// operation still rejects that value as out of range.
	const missing, tooLate, year10000 = -1, 1 << 40, 253_402_300_800
	if at := c.OptInt64(3, missing); at != missing {
		c.expect(at > 0, 3, "timestamp must be numeric UTC seconds when provided")
		if at >= year10000 { // Nakama accepts Date.now(), which is in milliseconds
			at /= 1000
		}
		r.Timestamp = min(at, tooLate) * 1_000_000
	}
	must(c, "failed to send event", custom.Publish, r)
}
