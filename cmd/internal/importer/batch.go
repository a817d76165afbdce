package importer

import (
	"cmp"

	"github.com/thronggrid/throng/grid/core/bulk"
)

// batchesAtOnce is the number of concurrent requests to the server.
const batchesAtOnce = 4

// batcher groups values into batches and sends several batches at a time. The caller must call
// finish, even after an error.
type batcher[T any] struct {
	atOnce int
	send   func([]T) error // runs on its own goroutine
	done   func([]T)       // runs on the caller's goroutine, in order, if send succeeded

	batch    []T
	bytes    int
	inFlight []func() // each waits for one batch; the oldest is first
	err      error
}

// add adds a value that stands for the given number of bytes, and returns the first error so far.
func (b *batcher[T]) add(value T, bytes int) error {
	if len(b.batch) == bulk.BatchItemsMax || b.bytes+bytes > bulk.BatchBytes {
		b.flush()
	}
	b.batch, b.bytes = append(b.batch, value), b.bytes+bytes
	return b.err
}

func (b *batcher[T]) flush() {
	b.waitUntil(b.atOnce - 1)
	batch, result := b.batch, make(chan error, 1)
	if len(batch) == 0 || b.err != nil {
		return
	}
	b.batch, b.bytes = make([]T, 0, len(batch)), 0
	go func() { result <- b.send(batch) }()
	b.inFlight = append(b.inFlight, func() {
		err := <-result
		if b.err = cmp.Or(b.err, err); err == nil {
			b.done(batch)
		}
	})
}

// waitUntil waits until at most n batches are in flight.
func (b *batcher[T]) waitUntil(n int) {
	for ; len(b.inFlight) > n; b.inFlight = b.inFlight[1:] {
		b.inFlight[0]()
	}
}

// finish sends the last batch unless err is set, waits for all batches, and returns the first
// error.
func (b *batcher[T]) finish(err error) error {
	b.err = cmp.Or(b.err, err)
	b.flush()
	b.waitUntil(0)
	return b.err
}
