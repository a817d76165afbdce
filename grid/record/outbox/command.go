package outbox

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// command is a pending command for a slot.
type command struct {
	id    grid.ID
	slot  grid.Slot
	kind  grid.Kind
	body  []byte
	later bool  // send after the other commands (SendLast); not stored in the table
	err   error // the error from sending the command, if any
}

// commandsAtOnce is how many commands are read, sent and deleted together.
const commandsAtOnce = 100

// laterMax is the longest that a SendLast command waits for the transaction's other commands.
const laterMax = 250 * time.Millisecond

// sortBySlot groups commands by slot, keeping their order within each slot. Commands queued with
// SendLast go at the end.
func sortBySlot(commands []command) {
	slices.SortStableFunc(commands, func(a, b command) int {
		return cmp.Compare(a.rank(), b.rank())
	})
}

func (c *command) rank() int {
	if c.later {
		return grid.Slots + int(c.slot)
	}
	return int(c.slot)
}

// send delivers commands to their slots. The commands must be sorted by sortBySlot. A command
// queued with SendLast waits up to laterMax for the other commands to be delivered first.
func send(ctx context.Context, s *grid.Services, commands []command) {
	n := slices.IndexFunc(commands, func(c command) bool { return c.later })
	if n <= 0 {
		sendAll(ctx, s, commands)
		return
	}
	waiting, goOn := context.WithCancel(ctx)
	defer s.Clock.AfterFunc(laterMax, goOn).Stop()
	_ = call.Each(2, func(i int) error {
		if i == 0 {
			defer goOn()
			sendAll(ctx, s, commands[:n])
		} else {
			<-waiting.Done()
			sendAll(ctx, s, commands[n:])
		}
		return nil
	})
}

// sendAll sends sorted commands, several slots at a time.
func sendAll(ctx context.Context, s *grid.Services, commands []command) {
	var slots [][]command
	for from, i := 0, 1; i <= len(commands); i++ {
		if i == len(commands) || commands[i].slot != commands[from].slot {
			slots = append(slots, commands[from:i])
			from = i
		}
	}
	_ = call.Each(len(slots), func(i int) error {
		for j := range slots[i] {
			c := &slots[i][j]
			_, c.err = s.Calls.Repeat(ctx, c.slot, c.kind, c.body)
		}
		return nil
	})
}

// forget returns a transaction that deletes the successfully delivered commands.
func forget(commands []command) func(record.Tx) error {
	return func(tx record.Tx) error {
		for i := range commands {
			if commands[i].err != nil {
				continue
			}
			if err := tx.Delete(Table, record.UUID(commands[i].id)); err != nil {
				return err
			}
		}
		return nil
	}
}

// isRefused reports whether the slot rejected the command permanently.
func (c *command) isRefused() bool {
	if c.err == nil {
		return false
	}
	f := fault.Of(c.err)
	return !f.Unknown && f.Retry == 0 && f.Code < fault.Internal
}

func (c *command) append(b []byte) []byte {
	b = pack.AppendUint(pack.AppendString(pack.AppendMap(b, 3), "slot"), uint64(c.slot))
	b = pack.AppendUint(pack.AppendString(b, "kind"), uint64(c.kind))
	return pack.AppendBytes(pack.AppendString(b, "body"), c.body)
}

// decode reads a command from the document of an outbox row.
func (c *command) decode(doc []byte) error {
	in := pack.NewCursor(doc)
	for range in.Map() {
		switch string(in.String()) {
		case "slot":
			c.slot = grid.Slot(in.Uint() % grid.Slots)
		case "kind":
			c.kind = grid.Kind(in.Uint())
		case "body":
			c.body = in.Bytes()
		default:
			in.Skip()
		}
	}
	return in.Done()
}
