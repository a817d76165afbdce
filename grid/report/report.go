// Package report lets players report a player or a chat message, and queues the reports for staff.
//
//	Create   files a report, with a copy of the message and its context
//	Queue    lists the players with open reports, longest waiting first
//	List     lists the reports about one player, newest first
//	Close    closes a player's open reports
//	Sent     lists the reports that a player has filed
//
// # Tables
//
//	reports         one row per report, keyed by the reported player and a number from 1
//	report_cases    per reported player: the last number, and the last one that is closed
//	report_senders  per reporter: the reports of the past day, to limit and deduplicate them
//
// # Invariants
//
//	I1  A report's evidence never changes, and is deleted after KeptFor, also if the report is
//	    still open. It outlives the accounts that it names. Only staff can read it.
//	I2  A player can report only a message that the player can read.
//	I3  An acknowledged report is stored, unless an identical one of the past day is still open.
//	I4  Closing leaves the reports open that have arrived since staff loaded the list.
//	I5  Decide closes reports, adds the note and imposes the sanction, or does none of these.
package report

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// The limits on reports.
const (
	KeptFor              = 90 * 24 * time.Hour // how long a report and its evidence are stored
	PerDayMax            = 20                  // reports that one player may file in a day
	OpenMax              = 1000                // open reports about one player
	DetailsCharactersMax = 1000                // the reporter's own words
	PageMax              = 100                 // reports, or reported players, per page
)

// The message kinds of report requests.
const (
	KindCreate grid.Kind = 0x3701
	KindQueue  grid.Kind = 0x3702
	KindList   grid.Kind = 0x3703
	KindClose  grid.Kind = 0x3704
	KindSent   grid.Kind = 0x3705
)

const forStaff = grid.Script | grid.SDK | grid.Admin

var (
	// Create reports a player or a chat message.
	Create = grid.Operation[*CreateRequest, Done]{Decode: decodeDone,
		Kind: KindCreate, Name: "report.create", Changes: true,
		Expose: grid.Script | grid.SDK | grid.Function}
	// Queue lists the players with open reports.
	Queue = grid.Operation[*QueueRequest, QueueReply]{Decode: decodeQueueReply,
		Kind: KindQueue, Name: "report.queue", ServerOnly: true, Expose: forStaff}
	// List lists the reports about a player.
	List = grid.Operation[*ListRequest, ListReply]{Decode: decodeListReply,
		Kind: KindList, Name: "report.list", ServerOnly: true, Expose: forStaff}
	// Close closes the reports about a player.
	Close = grid.Operation[*CloseRequest, Done]{Decode: decodeDone,
		Kind: KindClose, Name: "report.close", Changes: true, ServerOnly: true,
		Expose: grid.Script | grid.SDK}
	// Sent lists the reports that a player has filed.
	Sent = grid.Operation[*SentRequest, SentReply]{Decode: decodeSentReply,
		Kind: KindSent, Name: "report.sent", Expose: grid.SDK | grid.Function | grid.Export}
)

var reportCreated = event.NewType("report.created", "user number reporter reason",
	"a player was reported")

// Feature declares the reports.
var Feature = grid.Feature{
	Kinds:  0x3700,
	Scopes: "reports",
	Events: []*event.Type{reportCreated},
	Ops: func(s grid.Services) []grid.Op {
		r := service{&s}
		return []grid.Op{
			Create.ServedBy(readCreate, r.create, appendDone),
			Queue.ServedBy(readQueue, r.queue, appendQueueReply),
			List.ServedBy(readList, r.list, appendListReply),
			Close.ServedBy(readClose, r.close, appendDone),
			Sent.ServedBy(readSent, r.sent, appendSentReply),
		}
	},
	Tables:     []*record.Table{reports, cases, senders},
	DeleteUser: deleteUser,
	Expire:     expire,
}

type service struct{ *grid.Services }

// Done is the empty reply of a change.
//
//codec:generate reply
type Done struct{}

// Report is one report about a player, with its evidence.
type Report struct {
	Number   uint64  `key:"number"`                     // counts the reports about this player
	Expires  int64   `column:"expires"`                 // when it is deleted, in Unix microseconds
	Reporter grid.ID `codec:"nil" column:"reporter_id"` // zero for a backend or a deleted player
	Created  int64   `doc:"created"`                    // Unix time in microseconds
	Reason   string  `doc:"reason"`
	Details  string  `doc:"details"`
	// the reported player's names at the time of the report
	Username    string    `doc:"username"`
	DisplayName string    `doc:"display_name"`
	Channel     string    `doc:"channel"`  // such as "room:lobby"; empty unless about a message
	Seq         uint64    `doc:"seq"`      // the number of the reported message
	Messages    []Message `doc:"messages"` // the reported message and those around it
}

// Message is a copy of a chat message.
type Message struct {
	Seq      uint64
	Time     int64   // Unix time in microseconds
	Sender   grid.ID `codec:"nil"`
	Username string
	Content  string
	Removed  bool
	Earlier  []string // what the reported player had written before editing or removing it
}

//codec:generate row
type stored struct {
	user grid.ID `key:"user_id"`
	Report
}

// caseFile tracks the reports about one player. Those after the number closed are open.
//
//codec:generate row
type caseFile struct {
	user   grid.ID `key:"user_id"`
	since  int64   `column:"since"` // when the case was opened; 0 if it is closed
	last   uint64  `column:"last"`
	closed uint64  `column:"closed"`
	reason string  `column:"reason"` // of the last report
}

// sender holds a player's reports of the past day.
//
//codec:generate row
type sender struct {
	user    grid.ID `key:"user_id"`
	expires int64   `column:"expires"`
	recent  []filed `doc:"recent"`
}

type filed struct {
	about grid.ID // half of a hash of the report's contents, and then the report's number
	at    int64
}

const byReporter, bySince = "by_reporter", "by_since"

var (
	reports = stored{}.table(record.Table{Name: "reports", Indexes: []record.Index{
		tables.ByExpiry, {Name: byReporter, Columns: []string{"reporter_id", "expires"}}}})
	cases = caseFile{}.table(record.Table{Name: "report_cases",
		Indexes: []record.Index{{Name: bySince, Columns: []string{"since"}}}})
	senders = sender{}.table(record.Table{Name: "report_senders",
		Indexes: []record.Index{tables.ByExpiry}})
)

func filedBy(user grid.ID) record.Range {
	return record.Range{Index: byReporter, Prefix: []record.Value{record.UUID(user)}}
}

// deleteUser takes a user out of the queue, and makes the user's own reports anonymous.
func deleteUser(ctx context.Context, s record.Store, user grid.ID) error {
	err := tables.Revise(ctx, s, reports, filedBy(user), func(tx record.Tx, row *record.Row) error {
		row.Columns[1] = record.UUID(grid.ID{})
		return tx.Put(reports, row)
	})
	if err != nil {
		return err
	}
	return s.Update(ctx, func(tx record.Tx) error {
		if err := tx.Delete(senders, record.UUID(user)); err != nil {
			return err
		}
		return closeUpTo(tx, user, record.UintMax)
	})
}

func expire(ctx context.Context, s record.Store, now int64) error {
	err := tables.Revise(ctx, s, reports, tables.Expired(now),
		func(tx record.Tx, row *record.Row) error {
			r := storedOf(row)
			if err := closeUpTo(tx, r.user, r.Number); err != nil {
				return err
			}
			if err := tx.Delete(reports, row.Key...); err != nil {
				return err
			}
			left, err := tx.Scan(reports, record.Range{Prefix: row.Key[:1], Limit: 1})
			if err != nil || len(left.Rows) > 0 {
				return err
			}
			return tx.Delete(cases, row.Key[0])
		})
	if err != nil {
		return err
	}
	return tables.Expire(ctx, s, senders, now)
}
