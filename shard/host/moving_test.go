package host

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard"
)

// The node leads both targets, and has not yet learned that the first move was cancelled.
func TestPartIsNotRoutedByAnOlderTable(t *testing.T) {
	h := openShards(t, vfs.NewMem(), 3, nil)
	const at = 0
	first := (h.ShardOf(at) + 1) % 3
	second := (h.ShardOf(at) + 2) % 3
	cancelled := h.Table().Reshard(1, 0, []shard.Destination{{Slot: at, To: first}})
	current := cancelled.Cancel().Reshard(2, 0, []shard.Destination{{Slot: at, To: second}})
	c := newCaller(t, h)
	parts := shard.Parts{Send: func(number uint64, data []byte) error {
		part := slot.Move{Epoch: current.Version, Number: number, Data: data}
		err := c.client.Write(at, slot.KindMovePart, grid.RequestID{}, part.Append(nil), grid.Ref{})
		if err != nil {
			return err
		}
		c.client.Flush()
		return (<-c.in).err
	}}

	h.SetTable(cancelled)
	err := parts.Copy(slot.New(), nil)
	if got := h.Machine(first).Moving(); fault.CodeOf(err) != fault.Unavailable || len(got) > 0 {
		t.Fatalf("the cancelled move's target has received %+v, with the error %v", got, err)
	}

	h.SetTable(current)
	parts = shard.Parts{Send: parts.Send}
	err = parts.Copy(slot.New(), nil)
	if got := h.Machine(second).Moving(); err != nil || len(got) != 1 {
		t.Errorf("the target has received %+v, with the error %v", got, err)
	}
}
