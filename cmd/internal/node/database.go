package node

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/durable/dbhistory"
	records "github.com/thronggrid/throng/durable/record"
	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// database wraps the SQL store with metrics and a health check.
type database struct {
	*sql.Store
	count struct {
		views, updates          meter.Histogram
		failed, retried, broken atomic.Uint64
	}
	history *dbhistory.Keeper
	// beforeWrites must succeed once before anything is written, unless it is nil.
	beforeWrites atomic.Pointer[func(context.Context) error]
}

func openDatabase(
	ctx context.Context, history *dbhistory.Keeper, o sql.Options,
) (*database, error) {
	o.Admits = history.Admits
	o.CheckWrite = history.CheckWrite
	s, err := sql.Open(ctx, o)
	if err != nil {
		return nil, err
	}
	return &database{Store: s, history: history}, nil
}

// View implements record.Store.
func (d *database) View(ctx context.Context, f func(record.Reader) error) error {
	c := d.begin(&d.count.views)
	return c.end(d.Store.View(ctx, func(r record.Reader) error { return c.try(f(r)) }))
}

// Update implements record.Store.
func (d *database) Update(ctx context.Context, f func(record.Tx) error) error {
	if check := d.beforeWrites.Load(); check != nil {
		if err := (*check)(ctx); err != nil {
			return err
		}
		d.beforeWrites.Store(nil)
	}
	c := d.begin(&d.count.updates)
	return c.end(d.Store.Update(ctx, func(tx record.Tx) error { return c.try(f(tx)) }))
}

// transaction collects the metrics of one transaction, including its retries.
type transaction struct {
	of    *database
	times *meter.Histogram
	began time.Time
	tries uint64
	err   error // the error from the latest attempt of the transaction's function
}

func (d *database) begin(times *meter.Histogram) *transaction {
	return &transaction{of: d, times: times, began: time.Now()}
}

func (c *transaction) try(err error) error {
	c.tries++
	c.err = err
	return err
}

func (c *transaction) end(err error) error {
	c.times.Record(uint64(time.Since(c.began).Microseconds()))
	count := &c.of.count
	if c.tries > 1 {
		count.retried.Add(c.tries - 1)
	}
	if err != nil {
		count.failed.Add(1)
		// Errors returned by the callback and cancellations are not database failures.
		if !errors.Is(err, c.err) && fault.CodeOf(err) != fault.Cancelled {
			count.broken.Add(1)
		}
	}
	return err
}

// pingTimeout is the timeout for database pings.
const pingTimeout = time.Second

// available reports whether the database is available.
func (d *database) available() bool {
	ctx, cancel := context.WithTimeout(context.Background(), pingTimeout)
	defer cancel()
	if !d.history.Status().Serving {
		return false
	}
	if d.Ping(ctx) == nil {
		return true
	}
	used, most := d.Connections() // the ping may have failed only because the pool is busy
	return used == most && !d.Unavailable()
}

// Metrics adds the database's metrics to r.
func (d *database) Metrics(r *metrics.Registry) {
	var down bool
	var used, limit int
	if d == nil {
		d = new(database)
	} else {
		down = !d.available()
		used, limit = d.Connections()
	}
	records.CallMetrics(r, &d.count.views, &d.count.updates, d.count.failed.Load())
	r.Gauge("throng_database_down", "1 while the database that database_url names does not answer "+
		"within a second, else 0.", down)
	r.Gauge("throng_database_connections", "Database connections in use by a transaction.", used)
	r.Gauge("throng_database_connections_limit",
		"Maximum database connections, by default set by the latency; 0 without a database.", limit)
	r.Counter("throng_database_retries_total",
		"Transactions retried after a conflict or a lost connection.", d.count.retried.Load())
	r.Counter("throng_database_failed_total",
		"Database transactions that failed or were not confirmed.", d.count.broken.Load())
}
