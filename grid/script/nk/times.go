package nk

import (
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
)

// timestampMax is the last second of the year 9999. The start time of a cron search must be within
// ±timestampMax.
const timestampMax = 253_402_300_799

// unixMillis returns the current time in Unix milliseconds. Given a date table in the format of
// Lua's os.time, it converts that date instead.
func unixMillis(c Call) {
	at := c.Now()
	if c.ArgCount() > 0 {
		t := c.table(1).Table
		part := func(name string, fallback int) int {
			if v := t.Field(name); v.Kind == KindNumber {
				return int(v.Number)
			}
			return fallback
		}
		at = time.Date(part("year", -1), time.Month(part("month", -1)), part("day", -1),
			part("hour", 12), part("min", 0), part("sec", 0), 0, time.UTC).
			Add(time.Duration(part("msec", 0)) * time.Millisecond)
	}
	c.ReturnInt(at.UnixMilli())
}

// nk.cron_next(schedule: string, time: number): number - Returns the next time at which a cron
// schedule is due.
// nk.cron_prev(schedule: string, time: number): number - Returns the previous time at which a cron
// schedule was due.
// Differs: raises an error if there is no such time; see [schedules](../howto/jobs.md#schedules)
func cronSearch(search func(string, int64) (int64, bool)) func(Call) {
	const steps = 2000
	return func(c Call) {
		schedule, from := c.input(1, "cron string"), c.CheckInt64(2)
		c.expect(from != 0 && -timestampMax <= from && from <= timestampMax, 2,
			"expects timestamp in seconds")
		c.Spend(steps)
		if err := cron.Check(schedule); err != nil {
			c.ArgError(1, "expects a valid cron string: "+fault.Of(err).Message)
		}
		at, found := search(cron.Normalize(schedule), from)
		if !found {
			c.RaiseError("the schedule is not due near %d", from)
		}
		c.ReturnInt(at)
	}
}
