package importer

import (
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
func (x *run) send(ctx context.Context, q bulk.Request) ([]byte, error) {
	q.State = x.rawState
	size := 64 + len(q.State) + len(q.Data)
	for _, item := range q.Items {
		size += len(item.Key) + len(item.Value) + 10
	}
	body, start := q.Append(make([]byte, 0, size)), time.Now()
	for pause := 20 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		reply, err := x.Server(ctx, body)
		// If the first request gets no reply, the address is probably wrong.
		temporary := q.Action != bulk.GetState
		if refusal, ok := errors.AsType[*fault.Error](err); ok {
			temporary = refusal.Code.Again() != fault.Never
		}
		if err == nil || !temporary || ctx.Err() != nil || time.Since(start) >= x.Patience {
			return reply, err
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
