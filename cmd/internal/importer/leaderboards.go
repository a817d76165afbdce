package importer

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"strings"

	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
)

var (
	leaderboardTable = Table{Name: "leaderboard", Sets: []*bulk.Set{leaderboard.ImportedBoards},
		Read: func(r *Reader) error {
			return eachBoard(r, func(b *leaderboard.ImportedBoard) { putBoard(r, b) })
		}}
	boardRecordTable = Table{Name: "leaderboard_record", Read: readBoardRecords,
		Sets: []*bulk.Set{leaderboard.ImportedRecords}}
)

// boardSeconds converts a time to Unix seconds, which is the precision of leaderboards.
func boardSeconds(t Time) int64 { return int64(t) / 1_000_000 }

// eachBoard converts each leaderboard and tournament, and passes it to f.
func eachBoard(r *Reader, f func(*leaderboard.ImportedBoard)) error {
	// The column size does not name its round. It belongs to the latest round that has records.
	query := `SELECT id, authoritative, sort_order, operator, reset_schedule, metadata, create_time,
		NOT coalesce(` + r.Column("leaderboard", "enable_ranks", "true") + `, true),
		duration, category, title, description, start_time, end_time, join_required, max_size,
		max_num_score, size,
		(SELECT max(expiry_time) FROM leaderboard_record WHERE leaderboard_id = id)
		FROM leaderboard`
	var b leaderboard.ImportedBoard
	var rules leaderboard.Rules
	var order, operator, size int
	var schedule Text
	var metadata JSON
	var created, start, end, round Time
	dest := []any{&b.Name, &b.Authoritative, &order, &operator, &schedule, &metadata, &created,
		&b.Unranked, &rules.Duration, &rules.Category, &rules.Title, &rules.Description, &start,
		&end, &rules.JoinRequired, &rules.MaxSize, &rules.MaxAttempts, &size, &round}
	return r.Each(query, dest, func() error {
		if b.Sort = leaderboard.Descending; order == 0 {
			b.Sort = leaderboard.Ascending
		}
		b.Operator = leaderboard.Operator(min(uint(operator), math.MaxUint8))
		fields := strings.Fields(string(schedule)) // Nakama ignores fields after the seventh
		b.Schedule = cron.Normalize(strings.Join(fields[:min(len(fields), 7)], " "))
		b.Metadata, b.Created = string(metadata), max(boardSeconds(created), 1)
		if b.Rules, b.Entrants = nil, (leaderboard.Period{}); rules.Duration > 0 {
			rules.Start, rules.End = boardSeconds(start), boardSeconds(end)
			setTournament(&b, rules, size, boardSeconds(cmp.Or(round, end)))
		}
		f(&b)
		return nil
	})
}

// setTournament makes b a tournament, which has size players in the round with the given end.
func setTournament(b *leaderboard.ImportedBoard, rules leaderboard.Rules, size int, round int64) {
	if rules.MaxSize == math.MaxInt32 {
		rules.MaxSize = 0
	} else if size > 0 {
		b.Entrants = leaderboard.Period{End: round, Records: size}
	}
	if rules.MaxAttempts == leaderboard.UnlimitedAttempts {
		rules.MaxAttempts = 0
	}
	b.Rules, rules.Created = &rules, b.Created
}

// putBoard adds a board to the import, or reports why it does not fit.
func putBoard(r *Reader, b *leaderboard.ImportedBoard) {
	key, value, err := b.Item()
	if err != nil {
		r.Misfit(fmt.Sprintf("%q (%v)", b.Name, err), "the board has an unsupported setting",
			"change the setting in Nakama, or delete the board")
		return
	}
	if b.Rules == nil && b.Schedule != "" || b.Rules != nil && !b.Rules.Ended(r.Now.Unix()) {
		r.Note(fmt.Sprintf("%q", b.Name),
			"the board resets or ends, and every server with modules would run its callbacks",
			"deploy your modules to Throng only after the last run, or rewards are granted twice")
	}
	r.Put(leaderboard.ImportedBoards, key, value)
}

// excessPeriods returns, for each board with too many periods, the end of the latest period that
// does not fit.
func excessPeriods(r *Reader) (map[string]Time, error) {
	query := fmt.Sprintf(`SELECT leaderboard_id, expiry_time FROM (
		SELECT leaderboard_id, expiry_time,
			row_number() OVER (PARTITION BY leaderboard_id ORDER BY expiry_time DESC) AS age
		FROM leaderboard_record GROUP BY leaderboard_id, expiry_time) AS periods
		WHERE age = %d`, leaderboard.ImportedPeriodsMax+1)
	var board string
	var end Time
	excess := map[string]Time{}
	return excess, r.Each(query, []any{&board, &end}, func() error {
		excess[board] = end
		return nil
	})
}

// misfitBoards returns the names of the boards that cannot be imported.
func misfitBoards(r *Reader) (map[string]bool, error) {
	names := map[string]bool{}
	return names, eachBoard(r, func(b *leaderboard.ImportedBoard) {
		if _, _, err := b.Item(); err != nil {
			names[b.Name] = true
		}
	})
}

func readBoardRecords(r *Reader) error {
	skipped, boardsErr := misfitBoards(r)
	excess, err := excessPeriods(r)
	if err := cmp.Or(boardsErr, err); err != nil {
		return err
	}
	// Metadata keeps PostgreSQL's spaces, because clients receive the stored text.
	const query = `SELECT leaderboard_id, owner_id, username, score, subscore, num_score,
		max_num_score, metadata::text, create_time, update_time, expiry_time
		FROM leaderboard_record`
	var x leaderboard.ImportedRecord
	var created, updated, end Time
	dest := []any{&x.Board, &x.Owner, (*Text)(&x.Username), &x.Score, &x.Subscore, &x.Writes,
		&x.Attempts, &x.Metadata, &created, &updated, &end}
	name := func() string {
		return fmt.Sprintf("record of %v on %q with expiry %d", x.Owner, x.Board, x.End)
	}
	seconds := func(t Time) uint32 { return uint32(min(boardSeconds(t), math.MaxUint32)) }
	return r.Each(query, dest, func() error {
		x.End, x.Created, x.Updated = boardSeconds(end), max(seconds(created), 1), seconds(updated)
		x.Owner, x.Metadata = x.Owner.OrSystem(), recordMetadata(x.Metadata)
		key, value, err := x.Item()
		switch latest, tooMany := excess[x.Board]; {
		case skipped[x.Board]:
			r.Misfit(name(), "the record's board cannot be imported", "fix the board first")
		case tooMany && end <= latest:
			r.Misfit(name(),
				fmt.Sprintf("the board has more than %d periods", leaderboard.ImportedPeriodsMax),
				"delete the records of the oldest periods in Nakama")
		case err != nil:
			r.Misfit(fmt.Sprintf("%s (%v)", name(), err), "the record has an unsupported value",
				"change or delete the record in Nakama")
		default:
			r.Put(leaderboard.ImportedRecords, key, value)
		}
		return nil
	})
}

// recordMetadata returns the text to store for a record's metadata. An empty object is not stored,
// and a large one loses its spaces.
func recordMetadata(text string) string {
	var compact bytes.Buffer
	switch {
	case text == "{}":
		return ""
	case len(text) > leaderboard.RecordMetadataBytesMax &&
		json.Compact(&compact, []byte(text)) == nil:
		return compact.String()
	}
	return text
}
