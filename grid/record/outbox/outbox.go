package outbox

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/push"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
)

// Table stores the commands whose delivery is not yet confirmed.
var Table = &record.Table{
	Name:    "outbox",
	Key:     []record.Column{{Name: "id", Type: record.TypeUUID}},
	Columns: []record.Column{{Name: "created", Type: record.TypeInt}},
	Owners:  [][]string{},
}

// deliveryMax is how long Update waits for its commands to be delivered to slots.
const deliveryMax = 5 * time.Second

// Tx is a record transaction that can also queue commands and pushes to send after it commits.
type Tx struct {
	record.Tx
	Now int64 // Unix time in microseconds

	services *grid.Services
	commands []command
	pushes   []pushed
}

// pushed is a queued push for all sessions of a user.
type pushed struct {
	user grid.ID
	kind grid.Kind
	body []byte
}

// Update runs f in a record transaction, possibly more than once, and then sends the queued
// commands and pushes. The plan may be nil; see record.Update.
func Update(ctx context.Context, s *grid.Services, p *record.Plan, f func(*Tx) error) error {
	return Once(ctx, s, grid.RequestID{}, p, f)
}

// Once is like Update, with a request id as in commit.Once. A repeat does nothing.
func Once(
	ctx context.Context, s *grid.Services, id grid.RequestID, p *record.Plan, f func(*Tx) error,
) error {
	var done *Tx
	isRepeat, err := commit.Once(ctx, s, id, p, func(tx record.Tx) error {
		done = &Tx{Tx: tx, Now: s.Clock.Micros(), services: s}
		return f(done)
	})
	if err != nil || isRepeat || len(done.commands)+len(done.pushes) == 0 {
		return err
	}
	// The transaction has committed, so deliver even if the client has gone.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), deliveryMax)
	defer cancel()
	sortBySlot(done.commands)
	for some := range slices.Chunk(done.commands, commandsAtOnce) {
		send(ctx, s, some)
		if b, is := s.Records.(record.Batcher); is {
			b.Later(forget(some)) // the caller need not wait
		} else if s.Records.Update(ctx, forget(some)) != nil {
			break
		}
		if ctx.Err() != nil {
			break // the Sweeper delivers the remaining commands later
		}
	}
	all, to := done.pushes, push.Sender{Calls: s.Calls, Gateways: s.Gateways}
	slices.SortStableFunc(all, func(a, b pushed) int { return bytes.Compare(a.user[:], b.user[:]) })
	return call.Each(len(all), func(i int) error {
		// The call for a user's first push sends them all, so that they stay in order.
		if user := all[i].user; i == 0 || all[i-1].user != user {
			for ; i < len(all) && all[i].user == user; i++ {
				to.Tell(ctx, user, all[i].kind, all[i].body)
			}
		}
		return nil
	})
}

// Events implements event.Carrier.
func (tx *Tx) Events() *event.Batch { return event.Of(tx.Tx) }

// NewID returns a random id.
func (tx *Tx) NewID() (id grid.ID) {
	tx.services.Calls.Random(id[:])
	return id
}

// Send queues a command for the slot of a routing key. A slot receives one transaction's commands
// in order. Send retains body.
func (tx *Tx) Send(key []byte, kind grid.Kind, body []byte) error {
	c := command{id: tx.newCommandID(), slot: grid.SlotOf(key), kind: kind, body: body}
	tx.commands = append(tx.commands, c)
	return tx.Put(Table, &record.Row{Key: []record.Value{record.UUID(c.id)},
		Columns: []record.Value{record.Int(tx.Now)}, Doc: c.append(nil)})
}

// SendLast is like Send, but the command should arrive after the transaction's other commands. This
// order is not guaranteed: Update waits only briefly for the other commands, and the Sweeper
// ignores the order.
func (tx *Tx) SendLast(key []byte, kind grid.Kind, body []byte) error {
	err := tx.Send(key, kind, body)
	tx.commands[len(tx.commands)-1].later = true
	return err
}

// Push queues an event, one msgpack array, for all of a user's sessions. Each user's pushes stay
// in order, unless the leader of the user's slot changes meanwhile. Push retains body.
func (tx *Tx) Push(user grid.ID, kind grid.Kind, body []byte) {
	tx.pushes = append(tx.pushes, pushed{user, kind, body})
}
