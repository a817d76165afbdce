package importer

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/fault"
)

// Server sends an encoded bulk.Request to a node and returns the reply. An error from the node
// wraps a *fault.Error. A Server must be safe for concurrent use.
type Server func(ctx context.Context, request []byte) ([]byte, error)

// send sends a request, and retries temporary failures for up to Options.Patience.
func (x *run) send(ctx context.Context, q bulk.Request) (reply []byte, err error) {
	q.State = x.rawState
	size := 64 + len(q.State) + len(q.Data)
	for _, item := range q.Items {
		size += len(item.Key) + len(item.Value) + 10
	}
	body := q.Append(make([]byte, 0, size))
	// If the first request gets no reply, the address is probably wrong.
	err = x.retry(ctx, q.Action != bulk.GetState, func() (err error) {
		reply, err = x.Server(ctx, body)
		return err
	})
	return reply, err
}

// retry repeats a request while the server reports a temporary failure, for up to Options.Patience.
// If the server has been reached before, a request without a reply is repeated too.
func (x *run) retry(ctx context.Context, reached bool, request func() error) error {
	var start time.Time // of the first failure
	for pause := 20 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		err := request()
		start = cmp.Or(start, time.Now())
		_, refused := errors.AsType[RefusedError](err)
		temporary := reached && !refused
		if refusal, ok := errors.AsType[*fault.Error](err); ok {
			temporary = refusal.Code.Again() != fault.Never
		}
		if err == nil || !temporary || ctx.Err() != nil || time.Since(start) >= x.Patience {
			return err
		}
		x.progress.retrying(err)
		select {
		case <-time.After(pause):
		case <-ctx.Done():
		}
	}
}

// readHashes sets the stored field of each entry to the hash of the item on the server.
func (x *run) readHashes(ctx context.Context, p *plan, entries []*entry) error {
	if len(entries) == 0 {
		return ctx.Err()
	}
	q := bulk.Request{Action: bulk.HashItems, Set: p.Name, Items: make([]bulk.Item, len(entries))}
	for i, e := range entries {
		q.Items[i].Key = e.key
	}
	reply, err := x.send(ctx, q)
	if err != nil {
		return err
	}
	if len(reply) != 8*len(entries) {
		return fmt.Errorf("the server sent %d bytes for %d hashes", len(reply), len(entries))
	}
	for i, e := range entries {
		e.stored = binary.BigEndian.Uint64(reply[8*i:])
	}
	return nil
}
