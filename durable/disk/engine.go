package disk

import (
	"errors"
	"fmt"
	"log/slog"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/grid/core/clock"
)

// Listen configures Pebble to write its messages to the logger and to record fatal errors in the
// latch, instead of exiting the process. The string argument names the instance in messages, such
// as "the log". Listen returns a counter of write stalls.
func Listen(
	o *pebble.Options, what string, log *slog.Logger, latch *Latch, c clock.Clock,
) *Stalls {
	e := engine{what: what, log: log, latch: latch}
	stalls := &Stalls{clock: c}
	o.Logger = e
	// Pebble's default scheduler wakes ten times a second to adjust compaction concurrency. We
	// always run one compaction at a time, so use a scheduler that does not wake an idle node.
	o.CompactionConcurrencyRange = func() (int, int) { return 1, 1 }
	o.Experimental.CompactionScheduler =
		pebble.NewConcurrencyLimitSchedulerWithNoPeriodicGrantingForTest()
	o.EventListener = &pebble.EventListener{
		BackgroundError: func(err error) {
			_ = latch.Fail(fmt.Errorf("the background work of %s failed: %w", what, err))
		},
		DataCorruption: func(info pebble.DataCorruptionInfo) {
			_ = latch.Fail(Corrupt(info.Path, info.Details.Error()))
		},
		WriteStallBegin: func(info pebble.WriteStallBeginInfo) {
			stalls.begin()
			log.Warn("writes are stalled until a flush of "+what, "reason", info.Reason)
		},
		WriteStallEnd: stalls.end,
	}
	return stalls
}

// engine is the logger of a Pebble instance.
type engine struct {
	what  string
	log   *slog.Logger
	latch *Latch
}

// Infof implements pebble.Logger.
func (e engine) Infof(format string, args ...any) { e.log.Debug(fmt.Sprintf(format, args...)) }

// Errorf implements pebble.Logger.
func (e engine) Errorf(format string, args ...any) { e.log.Error(fmt.Sprintf(format, args...)) }

// Fatalf implements pebble.Logger. It records the failure instead of exiting. Pebble can safely
// continue, because no write reaches the disk after a recorded failure.
func (e engine) Fatalf(format string, args ...any) {
	_ = e.latch.Fail(fmt.Errorf("the storage engine of "+e.what+" failed: "+format, args...))
}

// ErrStop ends a Scan early, without an error, when the callback returns it.
var ErrStop = errors.New("stop the scan")

// Scan passes each key in [low, high) and its value to the callback, and stops at the first error.
// A nil bound means no limit. The callback must not retain its arguments.
func Scan(db *pebble.DB, low, high []byte, each func(key, value []byte) error) error {
	it, err := db.NewIter(&pebble.IterOptions{LowerBound: low, UpperBound: high})
	if err != nil {
		return err
	}
	for ok := it.First(); ok; ok = err == nil && it.Next() {
		var value []byte
		if value, err = it.ValueAndErr(); err == nil {
			err = each(it.Key(), value)
		}
	}
	if err == ErrStop {
		err = nil
	}
	return errors.Join(err, it.Error(), it.Close())
}
