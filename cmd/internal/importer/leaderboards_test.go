package importer_test

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/importer/importtest"
	"github.com/thronggrid/throng/grid/leaderboard"
)

func TestLeaderboards(t *testing.T) {
	src, node := playerSource(t, 3), importtest.StartNode(t)
	src.Exec(`insert into leaderboard (id, sort_order, reset_schedule, create_time) values
			('high', 1, null, '2020-01-01Z'), ('low', 0, null, now()), ('season', 1, '0 0 1 1 * 2099', now());
		insert into leaderboard (id, reset_schedule) select s, s from unnest(array['@daily', '30 0 0 L * * *',
			'0 0 15W * ?', '0 0 * * 5#3', '0 0 * * 5L', '0 0 1 1 * 2020', '0 0 0 * * * * ignored']) s;
		insert into leaderboard_record (leaderboard_id, owner_id, username, score, metadata)
			select b, p(n), 'p' || n, 5, '{"a":1}' from generate_series(1, 3) n, unnest(array['high', 'low']) b;
		insert into leaderboard_record (leaderboard_id, owner_id, score, expiry_time)
			select 'season', p(1), n, to_timestamp(1e9 + n) from generate_series(1, 150) n;
		insert into leaderboard_record (leaderboard_id, owner_id, score, expiry_time, metadata) values
			('season', p(99), 7, '2099-01-01Z', jsonb_build_object('ghost', repeat('x', 100000))),
			('0 0 1 1 * 2020', p(1), 8, '0001-01-01Z', '{}')`)
	c := gameClient{t: t, node: node}
	backendCall(c, leaderboard.Create, &leaderboard.CreateRequest{Board: "low"}) // as a module does at startup
	importtest.Import(t, src, node)
	c = c.as(1)

	c.wantList("/v2/leaderboard/high?limit=9", "username", "p3 p2 p1")
	c.wantList("/v2/leaderboard/low?limit=9", "username", "p1 p2 p3")
	c.want(200, "GET /v2/leaderboard/low", "", `"metadata":"{\"a\": 1}"`, `"rank_count":"3"`)
	c.want(200, "GET /v2/leaderboard/season", "", strings.Repeat("x", 100000), playerID(99).String())
	c.wantList("/v2/leaderboard/0%200%201%201%20*%202020", "score", "8")
	for field, want := range map[string]string{"score": "1", "rank": "1", "username": "", "rank_count": ""} {
		c.wantList("/v2/leaderboard/season?expiry=1000000001", field, want)
	}
	if got := backendCall(c, leaderboard.Info, &leaderboard.InfoRequest{Board: "high"}).Created; got != 1577836800 {
		t.Errorf("the board was created at %d", got)
	}

	src.Exec(`delete from leaderboard_record where owner_id = p(2) or leaderboard_id = 'season';
		delete from leaderboard where id = 'season';
		update leaderboard_record set subscore = 1 where owner_id = p(1) and leaderboard_id = 'low'`)
	if r := importtest.Import(t, src, node); r.Written != 1 || r.Deleted != 154 {
		t.Errorf("the second run wrote %d items and deleted %d", r.Written, r.Deleted)
	}
	c.want(404, "GET /v2/leaderboard/season", "")
	c.wantList("/v2/leaderboard/low?limit=9", "username", "p3 p1")

	type leaderboardRecordListCursor struct {
		IsNext                 bool
		LeaderboardId, OwnerId string
		Score                  int64
	}
	for next, want := range map[bool]string{true: "p1", false: "p3"} {
		cursor := savedCursor(t, leaderboardRecordListCursor{next, "high", playerID(2).String(), 5})
		c.wantList("/v2/leaderboard/high?limit=9&cursor="+cursor, "username", want)
		c.want(400, "GET /v2/leaderboard/low?cursor="+cursor, "")
	}
}

func TestTournaments(t *testing.T) {
	src, node := playerSource(t, 3), importtest.StartNode(t)
	src.Exec(`insert into leaderboard (id, duration, start_time, end_time, join_required, max_size, max_num_score, size)
		values ('over', 60, '2019-01-01Z', '2020-01-01Z', false, 9, 1000000, 2),
			('cup', 2000000000, '2020-01-01Z', 'epoch', true, 3, 2, 3),
			('open', 2000000000, '2021-01-01Z', 'epoch', false, 2147483647, 1000000, 0);
		insert into leaderboard_record (leaderboard_id, owner_id, username, num_score, max_num_score, expiry_time)
		values ('cup', p(1), 'p1', 0, 5, 'epoch'), ('cup', p(2), 'p2', 0, 2, 'epoch'),
			('over', p(1), 'p1', 1, 1000000, '2020-01-01Z')`)
	importtest.Import(t, src, node)
	guest := gameClient{t: t, node: node}
	c := guest.as(1)

	c.wantList("/v2/tournament/cup", "username", "p2 p1")
	c.wantList("/v2/tournament/cup/owner/"+playerID(1).String()+"?limit=1", "prev_cursor", "")
	c.wantList("/v2/tournament/over?expiry=1577836800", "username", "p1")
	c.want(200, "PUT /v2/tournament/cup", `{"score":4}`, `"num_score":1`, `"max_num_score":5`, `"rank":"1"`)
	guest.as(3).want(400, "POST /v2/tournament/cup/join", "", "max size")

	program.Eventually(t, "the tournaments are listed", func() bool {
		return stringsNamed("id", c.want(200, "GET /v2/tournament", "")) == "cup open" &&
			strings.Contains(c.want(200, "GET /v2/tournament?end_time=1577836800", ""), `"size":2`)
	})
	type TournamentListCursor struct{ Id string }
	c.wantList("/v2/tournament?cursor="+savedCursor(t, TournamentListCursor{"cup"}), "id", "open")
}

func TestBoardAndMessageMisfits(t *testing.T) {
	src := playerSource(t, 1)
	src.Exec(`insert into leaderboard (id, reset_schedule) values ('good', null), ('bad', 'sometimes');
		insert into leaderboard_record (leaderboard_id, owner_id, metadata) values ('bad', p(1), '{}'),
			('good', p(1), to_jsonb(repeat('x', 300000)))`)
	addMessages(src, `values (1, 0, 0, to_jsonb(repeat('x', 300000))), (2, 0, 0, '{}')`)
	src.Exec(`update message set stream_mode = 9 where id = p(2)`)
	report, count := importtest.DryRun(t, src), int64(0)
	for _, m := range report.Misfits {
		count += m.Count
	}
	if count != 5 {
		t.Errorf("got %d misfits, want 5: %+v", count, report.Misfits)
	}
}
