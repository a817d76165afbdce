package tests_test

import "testing"

// stripedGame has a board and a tournament with 1 stripe, and the same with 64. Its callbacks count what they see.
const stripedGame = `export function InitModule(ctx, logger, nk, i) {
	for (const n of [1, 64]) {
		nk.leaderboardCreate("board" + n, false, "asc", "incr", "0 * * * *", {a: 1}, true, n)
		nk.tournamentCreate("cup" + n, false, "desc", "best", 1800, "0 * * * *", {}, "", "", 0, 0, 0, 0, 1,
			true, true, n)
	}
	const count = (nk, name, id, expiry) => {
		const {records} = nk.leaderboardRecordsList(id, [], 100, null, expiry)
		nk.leaderboardCreate(name + id, false, "desc", "incr", null, {}, true, 2)
		const r = nk.leaderboardRecordWrite(name + id, records[0].ownerId, "", records.length)
		if (r.rank !== 1) throw new Error("a job's write has no rank")
	}
	i.registerLeaderboardReset((c, l, nk, board, reset) => count(nk, "reset", board.id, reset))
	i.registerTournamentEnd((c, l, nk, cup, end, reset) => count(nk, "end", cup.id, reset))
	i.registerTournamentReset((c, l, nk, cup, end, reset) => count(nk, "reset", cup.id, reset))
}`

func TestStripedLikePlain(t *testing.T) {
	const code = `t.case("c", () => {
		const nk = t.nk
		const owners = Array.from({length: 70}, (_, i) => (10 + i) + "2ae592-b2a7-445e-98ec-000000000000")
		const players = owners.slice(58)
		const text = x => JSON.stringify([x], (key, v) => /cursor/i.test(key) ? !!v : v).replace(/(board|cup)\d+/g, "")
		const both = f => t.equal(text(f("board64", "cup64")), text(f("board1", "cup1")))
		const read = (id, expiry) => {
			const first = nk.leaderboardRecordsList(id, owners, 5, null, expiry)
			const second = nk.leaderboardRecordsList(id, [], 5, first.nextCursor, expiry)
			return [first, second, nk.leaderboardRecordsList(id, [], 5, second.prevCursor, expiry),
				nk.leaderboardRecordsHaystack(id, players[5], 4, null, expiry)]
		}
		players.forEach((p, i) => {
			both((board, cup) => t.throws(() => nk.tournamentRecordWrite(cup, p, "p", 1)).message)
			both((board, cup) => nk.tournamentJoin(cup, p, "p"))
			both(board => nk.leaderboardRecordWrite(board, p, "p", i % 4, 0, {i}))
			t.advance(1)
		})
		both((board, cup) => read(cup))
		players.slice(2).forEach((p, i) => {
			both((board, cup) => nk.tournamentRecordWrite(cup, p, "p", i % 3))
			both((board, cup) => t.throws(() => nk.tournamentRecordWrite(cup, p, "p", 9)).message)
			both((board, cup) => nk.tournamentAddAttempt(cup, p, 1))
			both((board, cup) => nk.tournamentRecordWrite(cup, p, "p", i % 5))
		})
		both((board, cup) => nk.leaderboardRecordWrite(cup, players[3], "p", 7))
		both(board => nk.leaderboardRecordDelete(board, players[4]))
		both((board, cup) => nk.tournamentRecordDelete(cup, players[4]))
		both((board, cup) => [read(board), read(cup), nk.leaderboardsGetId([board]), nk.tournamentsGetId([cup])])
		both(board => nk.leaderboardRecordsList(board, [], 3, nk.leaderboardRecordsListCursorFromRank(board, 7)))
		t.equal(nk.tournamentList().tournaments.map(x => x.id), ["cup1", "cup64"])
		t.equal(nk.leaderboardList().leaderboards.map(x => x.id), ["board1", "board64"])

		const expiry = nk.leaderboardsGetId(["board1"])[0].nextReset
		t.advance(1800)
		both((board, cup) => t.throws(() => nk.tournamentRecordWrite(cup, players[0], "p", 1)).message)
		t.advance(1800)
		both((board, cup) => [read(board), read(cup), read(board, expiry), read(cup, expiry)])
		for (const id of ["resetboard64", "endcup64", "resetcup64"]) {
			t.equal(nk.leaderboardRecordsList(id, [], 9).records.map(r => [r.numScore, r.score]), [[1, 11]])
		}

		both(board => [nk.leaderboardRanksDisable(board), nk.leaderboardRecordWrite(board, players[0], "p", 1)])
		both((board, cup) => [nk.leaderboardDelete(board), nk.tournamentDelete(cup)])
		both(board => t.throws(() => nk.leaderboardRecordWrite(board, players[0], "p", 1)).message)
		t.equal(nk.tournamentList().tournaments, [])
	})`
	if failure := run(t, stripedGame, code); failure != "" {
		t.Error(failure)
	}
}
