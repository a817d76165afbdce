package nk

import (
	"os"
	"path/filepath"
	"time"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid/event/custom"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
)

func cronSearch(search func(string, int64) (int64, bool), schedule string, from int64) int64 {
	expect(cron.Check(schedule) == nil, "expects a valid cron string")
	at, found := search(cron.Normalize(schedule), from)
	expect(found, "the schedule is not due near that time")
	return at
}

func (c *call) cronNext(schedule string, at int64) int64 {
	return cronSearch(cron.Next, schedule, at)
}

func (c *call) cronPrev(schedule string, at int64) int64 {
	return cronSearch(cron.Prev, schedule, at)
}

func (c *call) readFile(name string) *os.File {
	expect(c.Dir != "", "ReadFile reads from script_dir, which is not set on this node")
	return ok(os.Open(filepath.Join(c.Dir, name)))
}

func (c *call) event(e *api.Event) {
	expect(e != nil, "expects a non-nil event")
	r := custom.Request{Name: e.Name, Properties: e.Properties}
	if e.Timestamp != nil {
		r.Timestamp = e.Timestamp.AsTime().UnixMicro()
	}
	do(c, custom.Publish, &r)
}

// noteMetric logs a rejected update, because the methods for metrics return no error.
func (c *call) noteMetric(name string, err error) {
	if err != nil {
		c.Host.Log.Warn("a module's metric was rejected", "metric", name, "error", err)
	}
}

func (c *call) metricsCounterAdd(name string, tags map[string]string, delta int64) {
	c.noteMetric(name, c.Host.Series.Add(name, tags, delta))
}

func (c *call) metricsGaugeSet(name string, tags map[string]string, value float64) {
	c.noteMetric(name, c.Host.Series.Set(name, tags, value))
}

func (c *call) metricsTimerRecord(name string, tags map[string]string, value time.Duration) {
	c.noteMetric(name, c.Host.Series.Record(name, tags, value))
}

func (c *call) getFleetManager() runtime.FleetManager { return c.game.FleetManager("") }

// getSatori returns a client that fails like Nakama's when Satori is not configured.
func (c *call) getSatori() runtime.Satori { return noSatori{} }
