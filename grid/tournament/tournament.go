package tournament

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
	"github.com/thronggrid/throng/grid/tournament/catalog"
)

// The kinds of this feature's requests.
const (
	KindGet  grid.Kind = 0x2310
	KindList grid.Kind = 0x2311
)

// Feature registers tournament listings with a node.
var Feature = grid.Feature{
	Kinds:  0x2300,
	Scopes: "boards",
	Since:  2,
	Lacks:  catalog.UnknownCommandPrefix,
	Ops: func(s grid.Services) []grid.Op {
		return []grid.Op{Get.ServedBy(readGet, server{s}.get, appendTournament),
			List.ServedBy(readList, server{s}.list, appendPage)}
	},
	Internal: []grid.Op{
		{Kind: catalog.KindTell, Name: "tournament.tell", Write: true, Idempotent: true}},
	State:  grid.StateOf(catalog.New, catalog.Decode),
	Things: [2]string{"tournaments"},
}

// Get returns a tournament's current status.
var Get = grid.Operation[*GetRequest, Tournament]{
	Kind: KindGet, Name: "tournament.get", Decode: decodeTournament}

// GetRequest asks for a tournament's status, by the name of its leaderboard.
//
//codec:generate request read=readGet
type GetRequest struct {
	Board string `audit:"target" sdk:"required"`
}

// Tournament is a tournament's status at a point in time.
//
//codec:generate append=appendTournament decode=decodeTournament
type Tournament struct {
	Board string
	Info  leaderboard.InfoReply `codec:"info"` // Info.Tournament holds the rules
	Now   int64                 // time of this status, in seconds since 1970
	// Round is the round in progress at the time Now. It is the first round if the tournament has
	// not started, and the last round if it has ended.
	Round leaderboard.Round `codec:"inline"`
}

// At returns a copy of t as of the given time, with Now and Round updated.
func (t Tournament) At(now int64) Tournament {
	t.Now, t.Round = now, t.Info.Tournament.Round(t.Info.Schedule, now)
	return t
}

// Size returns the number of participants with a leaderboard record in t.Round.
// In an imported round, it also includes deleted players, as Nakama's count does.
func (t *Tournament) Size() int {
	imported := 0
	if p := t.Info.Entrants; p != nil && p.End == t.Round.Reset {
		imported = p.Records
	}
	if t.Round.Reset == t.Info.End {
		return max(imported, t.Info.Records)
	}
	for _, p := range t.Info.Periods {
		if p.End == t.Round.Reset {
			return max(imported, p.Records)
		}
	}
	return imported
}

// CanEnter reports whether the round is open and has room for another participant.
func (t *Tournament) CanEnter() bool {
	most := t.Info.Tournament.MaxSize
	return t.Round.Open(t.Now) && (most == 0 || t.Size() < most)
}

// LastReset returns the time of the latest scheduled reset, or 0 if the tournament has no schedule
// or has not started.
func (t *Tournament) LastReset() (at int64) {
	if t.Info.Schedule != "" && t.Now >= t.Info.Tournament.Start {
		at, _ = cron.Prev(t.Info.Schedule, t.Now+1)
	}
	return at
}

// appendInfo encodes the array of a leaderboard.InfoReply.
//
//protocol:wire leaderboard.InfoReply
func appendInfo(b []byte, info leaderboard.InfoReply) []byte {
	return leaderboard.AppendInfoReply(b, &info)
}

func (t *Tournament) validate() error {
	if t.Info.Tournament == nil {
		return errNone(t.Board)
	}
	return nil
}

func errNone(name string) error {
	return fault.New(fault.NotFound, "there is no tournament %.128q: create it first, with "+
		"board.create and a server key", name)
}

// server serves the requests that get and list tournaments.
type server struct{ grid.Services }

func (s server) now() int64 { return s.Clock.Micros() / 1_000_000 }

func (s server) get(ctx context.Context, c *grid.Caller, r *GetRequest) (t Tournament, err error) {
	by := *c
	by.Heard = true
	t.Board = r.Board
	t.Info, err = call.Do(ctx, s.Calls, by, leaderboard.Info,
		&leaderboard.InfoRequest{Board: r.Board})
	if err := checkFound(r.Board, &t.Info, err); err != nil {
		return t, err
	}
	return t.At(s.now()), nil
}

// ReadSettings is leaderboard.ReadSettings for a tournament. Score writes use it instead of Get,
// which reads every stripe.
func ReadSettings(
	ctx context.Context, calls grid.Calls, name string,
) (leaderboard.InfoReply, error) {
	info, err := leaderboard.ReadSettings(ctx, calls, name)
	return info, checkFound(name, &info, err)
}

// checkFound returns an error unless the read of a board's info has found a tournament.
func checkFound(name string, info *leaderboard.InfoReply, err error) error {
	code := fault.CodeOf(err)
	// InvalidArgument means that no board can have this name.
	missing := code == fault.NotFound || code == fault.InvalidArgument
	if missing || err == nil && info.Tournament == nil {
		return errNone(name)
	}
	return err
}
