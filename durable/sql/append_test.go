package sql

import (
	"errors"
	"testing"

	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/record"
)

// TestAppendIsRefused covers the refusals that do not depend on rows. Package notification tests the others.
func TestAppendIsRefused(t *testing.T) {
	rooms := &record.Table{Name: "rooms", Key: seats.Key[:1],
		Columns: []record.Column{{Name: "last", Type: record.TypeUint}, {Name: "guests", Type: record.TypeUint}}}
	url := postgres.StartPostgreSQL(t).Empty(t)
	enter := func(s *Store, guest uint64, then func(record.Tx) error) error {
		return s.Update(t.Context(), func(tx record.Tx) error {
			to := tx.(record.Appender)
			if !to.CanAppend() {
				return nil
			}
			return errors.Join(to.Append(&record.Append{Table: seats, Row: seat(1, guest, 0), Number: "rank",
				Counters: rooms, Counter: &record.Row{Key: key(1), Columns: append(key(1), key(1)...)},
				Last: "last", Count: "guests", CountMax: 10}), then(tx))
		})
	}
	nothing := func(record.Tx) error { return nil }
	s := mustOpen(t, url, testLevel, seats, rooms)
	must(t, enter(s, 3, getStep(rooms, 1)))
	must(t, enter(s, 4, func(tx record.Tx) error { return tx.Put(seats, seat(2, 4, 0)) }))
	must(t, enter(s, 5, nothing))
	psql(t, url, "UPDATE throng_owner SET cluster = gen_random_uuid()")
	wantError(t, enter(s, 6, nothing), "rejected")
	if rows := allSeats(t, s); len(rows) != 1 || rows[0].Key[1].Uint() != 5 {
		t.Errorf("the seats are %v, want only guest 5", rows)
	}
}
