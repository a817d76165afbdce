// Package steplog lets a database tell which steps have run, after the nodes' memory has gone back
// in time and has forgotten them.
//
// An owner is a match or a job. Each write of one of its steps adds a row in the same transaction,
// and one more row marks the owner's end. A task counts as a step of its match, but has an end of
// its own. Nothing reads these rows until there is a rollback. Each restored owner then asks for
// its Story, and the matches that no longer exist are listed as Lost.
//
// Rows are deleted after Memory. All functions are safe for concurrent use.
package steplog

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// Memory is how long the database remembers steps. It is far longer than the eight days that
// scheduled backups cover by default.
const Memory = 35 * 24 * time.Hour

const byTime = "by_time"

// Table has the owners' writes and ends.
var Table = Entry{}.table(record.Table{Name: "step_log", Owners: [][]string{},
	Indexes: []record.Index{{Name: byTime, Columns: []string{"written"}}}})

// Payment is a change to one currency of a wallet.
//
//codec:generate append=appendPayment decode=decodePayment
type Payment struct {
	User     grid.ID
	Currency string
	Amount   int64
}

// Entry is a row of Table.
//
//codec:generate row
type Entry struct {
	Owner grid.ID `key:"owner_id"`
	At    int64   `key:"written"` // in Unix µs
	Step  grid.ID `key:"step_id"` // zero in the end of an owner

	IsEnd bool `doc:"end,omitempty"` // otherwise it stands for a write
	// HasWritten is set in the end of an owner that has written anything, even only to slots.
	HasWritten bool      `doc:"has_written,omitempty"`
	Tasks      uint64    `doc:"tasks,omitempty"`    // how many a match that ends has asked for
	Function   string    `doc:"function,omitempty"` // grid.Source.Function of the payments
	Payments   []Payment `doc:"payments,omitempty"`
}

// Put adds a row.
func Put(tx record.Tx, e *Entry) error { return tx.Put(Table, e.row()) }

// Story is what the database knows about an owner, or about one task of a match.
type Story struct {
	LastWrite int64 // in Unix µs, or 0
	End       Entry // zero unless it has ended
	Function  string
	// Stakes sums all payments, for at most stakesMax wallets and currencies.
	Stakes map[Payment]int64 // the keys have no amount

	task       grid.ID // zero for an owner
	tasksEnded uint64
	isPartial  bool // only the latest storyRowsMax rows were read
}

const (
	stakesMax = 1000
	// storyRowsMax keeps the story of an endless match quick to read.
	storyRowsMax = 10_000
)

func (s *Story) add(e *Entry) {
	s.Function = cmp.Or(s.Function, e.Function)
	switch {
	case e.IsEnd && e.Step != s.task:
		s.tasksEnded++
	case e.IsEnd:
		if e.At > s.End.At {
			s.End = *e
		}
	default:
		s.addWrite(e)
	}
}

func (s *Story) addWrite(e *Entry) {
	s.LastWrite = max(s.LastWrite, e.At)
	for _, p := range e.Payments {
		key := Payment{User: p.User, Currency: p.Currency}
		if _, isKnown := s.Stakes[key]; isKnown || len(s.Stakes) < stakesMax {
			s.Stakes[key] += p.Amount
		}
	}
}

// owedTasks returns how many tasks of a match that has ended have not.
func (s *Story) owedTasks() uint64 {
	if s.isPartial {
		return 0
	}
	return s.End.Tasks - min(s.End.Tasks, s.tasksEnded)
}

// IsSettled reports whether the owner has ended, and so have all of its tasks.
func (s *Story) IsSettled() bool { return s.End.IsEnd && s.owedTasks() == 0 }

// DescribeStakes lists the sums of the payments, such as "USER coins -10, USER coins +10".
func (s *Story) DescribeStakes() string {
	var all []string
	for key, sum := range s.Stakes {
		all = append(all, fmt.Sprintf("%v %s %+d", key.User, key.Currency, sum))
	}
	slices.Sort(all)
	if s.isPartial {
		all = append(all, "and earlier ones")
	}
	if owed := s.owedTasks(); owed > 0 {
		all = append(all, fmt.Sprint("unfinished tasks: ", owed))
	}
	return strings.Join(all, ", ")
}

// read adds an owner's rows of a period, newest first.
func (s *Story) read(ctx context.Context, store record.Store, owner grid.ID, from, to int64) error {
	s.Stakes = map[Payment]int64{}
	of := record.Range{Prefix: []record.Value{record.UUID(owner)}, Backward: true,
		From: []record.Value{record.Int(from)}, To: []record.Value{record.Int(to)}}
	count := 0
	for row, err := range record.Rows(ctx, store, Table, of) {
		if err != nil {
			return err
		}
		e, err := parseEntry(row)
		if err != nil {
			return err
		}
		if s.task != (grid.ID{}) && e.Step != s.task {
			continue
		}
		if count == storyRowsMax {
			s.isPartial = true
			break
		}
		count++
		s.add(&e)
	}
	return nil
}

// ownersBetween yields the owners that may have begun a payment in a period, and not finished it.
func ownersBetween(
	ctx context.Context, store record.Store, from, to int64,
) (iter.Seq[grid.ID], error) {
	open := map[grid.ID]bool{}
	period := record.Range{Index: byTime,
		From: []record.Value{record.Int(from)}, To: []record.Value{record.Int(to)}}
	for row, err := range record.Rows(ctx, store, Table, period) {
		var e Entry
		if err == nil {
			e, err = parseEntry(row)
		}
		if err != nil {
			return nil, err
		}
		if len(e.Payments) > 0 || e.Tasks > 0 {
			open[e.Owner] = true
		} else if e.IsEnd && e.Step == (grid.ID{}) {
			delete(open, e.Owner)
		}
	}
	return maps.Keys(open), nil
}

// Expire deletes the rows that are older than Memory at a time in Unix µs.
func Expire(ctx context.Context, store record.Store, now int64) error {
	return record.DeleteRange(ctx, store, Table,
		record.Range{Index: byTime, To: []record.Value{record.Int(now - Memory.Microseconds())}})
}
