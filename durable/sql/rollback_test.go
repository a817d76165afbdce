package sql

import (
	"testing"

	"github.com/thronggrid/throng/durable/recordtest/postgres"
)

func TestAdvanceFindsLostCommits(t *testing.T) {
	server := postgres.Start(t)
	for change, lost := range map[string]bool{
		"SELECT 1": false,
		"UPDATE throng_marks SET number = number + 1": false, // a reply was lost
		"UPDATE throng_marks SET number = number - 1": true,
		"DELETE FROM throng_commits":                  true, // only what came after the last mark
		"DELETE FROM throng_marks":                    true,
		"DROP TABLE throng_marks":                     true,
	} {
		url := server.Empty(t)
		s, mark := mustOpen(t, url, lockingLevel, hot), Mark{}
		advance := func() (intact int64) {
			await(t, "a mark is written", func() bool {
				var err error
				mark, intact, err = s.Advance(t.Context(), 1, mark)
				return err == nil
			})
			return intact
		}
		before := advance() + advance()
		must(t, s.Heartbeat(t.Context()))
		must(t, putHot(s, 1))
		psql(t, url, change)
		at := mark.At
		if got := advance(); before != 0 || (got != 0) != lost || got > at && lost || advance() != 0 {
			t.Errorf("after %s, the database is intact until %d; the last mark was at %d", change, got, at)
		}
	}
}
