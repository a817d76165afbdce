package game

import (
	"cmp"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/tournament"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for leaderboards and tournaments. A tournament is a board with additional rules.
var (
	ListBoards = route.New(route.Spec{Name: "board.list", Pattern: "GET /admin/boards",
		Doc: "List leaderboards", Scope: route.BoardsRead}, listBoards)
	ListTournaments = route.New(route.Spec{Name: "tournament.list",
		Pattern: "GET /admin/tournaments", Doc: "List tournaments", Scope: route.BoardsRead},
		listTournaments)
	GetBoard = route.New(route.Spec{Name: "board.get", Pattern: "GET /admin/boards/get",
		Doc: "Show a leaderboard or tournament", Scope: route.BoardsRead}, getBoard)
	CreateBoard = route.New(route.Spec{Name: "board.create", Pattern: "POST /admin/boards/create",
		Doc: "Create a leaderboard or tournament", Scope: route.BoardsManage, Changes: true,
		BodyBytes: 8 * leaderboard.BoardMetadataBytesMax}, createBoard)
	CreateTournament = route.New(route.Spec{Name: "tournament.create",
		Pattern: "POST /admin/tournaments/create", Doc: "Create a tournament",
		Scope: route.TournamentsWrite, Changes: true,
		BodyBytes: 8 * leaderboard.BoardMetadataBytesMax}, createTournament)
	DeleteBoard = route.New(route.Spec{Name: "board.delete", Pattern: "POST /admin/boards/delete",
		Doc: "Delete a leaderboard or tournament", Scope: route.BoardsManage, Changes: true},
		deleteBoard)

	boardRoutes = route.List(ListBoards, ListTournaments, GetBoard, CreateBoard, DeleteBoard,
		CreateTournament, RunResets)
)

// BoardRequest names a leaderboard or tournament.
type BoardRequest struct {
	Board string `json:"board" audit:"target"`
}

// BoardSettings is the JSON form of a leaderboard.CreateRequest.
type BoardSettings struct {
	BoardRequest
	Sort          string `json:"sort,omitempty" audit:"detail"`
	Operator      string `json:"operator,omitempty" audit:"detail"`
	Authoritative bool   `json:"authoritative,omitempty" audit:"detail"`
	Schedule      string `json:"schedule,omitempty" audit:"detail"`
	// KeepSeconds is how long past periods are retained. By default, all are retained.
	KeepSeconds *int             `json:"keep_seconds,omitempty"`
	Stripes     int              `json:"stripes,omitempty"`
	Metadata    string           `json:"metadata,omitempty"` // omitted from lists
	Tournament  *TournamentRules `json:"tournament,omitempty" audit:"detail"`
}

// TournamentRules is the JSON form of leaderboard.Rules.
type TournamentRules struct {
	Title           string    `json:"title,omitempty"`
	Start           time.Time `json:"start,omitzero"`
	End             time.Time `json:"end,omitzero"`
	DurationSeconds int       `json:"duration_seconds"` // 0 creates one round that lasts until End
	MaxSize         int       `json:"max_size,omitempty"`
	MaxAttempts     int       `json:"max_attempts,omitempty"`
	JoinRequired    bool      `json:"join_required,omitempty"`
	Category        int       `json:"category,omitempty"`
	Description     string    `json:"description,omitempty"`
}

// Board describes a leaderboard or tournament.
type Board struct {
	BoardSettings
	Current BoardPeriod   `json:"current"`        // the last round, once a tournament has ended
	Past    []BoardPeriod `json:"past,omitempty"` // newest first; omitted from lists
	// Status is a tournament's status: "upcoming", "open", "closed" or "ended".
	Status string `json:"status,omitempty"`
	// A tournament's current round accepts scores from Opens until Closes.
	Opens  time.Time `json:"opens,omitzero"`
	Closes time.Time `json:"closes,omitzero"`
}

// BoardPeriod is the time between two resets of a board.
type BoardPeriod struct {
	End    int `json:"end"` // identifies the period; in Unix seconds, or 0 if it never ends
	Scores int `json:"scores"`
}

// timeOfSeconds converts Unix seconds to a time. It returns the zero time for 0, and at most the
// latest time that JSON can represent.
func timeOfSeconds(seconds int64) time.Time {
	const endOfYear9999 = 253402300799
	return timeOf(min(seconds, endOfYear9999) * 1e6)
}

func boardOf(name string, info *leaderboard.InfoReply) Board {
	b := Board{Current: BoardPeriod{int(info.End), info.Records},
		BoardRequest: BoardRequest{name}, Sort: info.Sort.String(),
		Operator: info.Operator.String(), Authoritative: info.Authoritative,
		Schedule: info.Schedule, KeepSeconds: new(int(info.Keep.Seconds())),
		Stripes: info.Stripes, Metadata: info.Metadata}
	if r := info.Tournament; r != nil {
		b.Tournament = &TournamentRules{Title: r.Title, Description: r.Description,
			Start: timeOfSeconds(r.Start), End: timeOfSeconds(r.End), Category: r.Category,
			DurationSeconds: int(r.Duration), MaxSize: r.MaxSize, MaxAttempts: r.MaxAttempts,
			JoinRequired: r.JoinRequired}
		now := time.Now().Unix()
		round := r.Round(info.Schedule, now)
		b.Status = tournamentStatus(r, round, now)
		b.Opens, b.Closes = timeOfSeconds(round.Opens), timeOfSeconds(round.Closes)
		b.Current.End = cmp.Or(b.Current.End, int(r.End))
	}
	for _, p := range slices.Backward(info.Periods) {
		if int(p.End) == b.Current.End {
			b.Current.Scores = p.Records
		} else if p.End != 0 { // an imported period without an end cannot be read by rank
			b.Past = append(b.Past, BoardPeriod{int(p.End), p.Records})
		}
	}
	return b
}

func tournamentStatus(r *leaderboard.Rules, round leaderboard.Round, now int64) string {
	switch {
	case r.Ended(now):
		return "ended"
	case round.Open(now):
		return "open"
	case now < round.Opens:
		return "upcoming"
	}
	return "closed"
}

func errNoBoard(name string) error {
	return fault.New(fault.NotFound, "there is no leaderboard or tournament %.128q", name)
}

func getBoard(c *route.Call, q *BoardRequest) (Board, error) {
	info, err := route.Do(c, leaderboard.Info, &leaderboard.InfoRequest{Board: q.Board})
	if fault.CodeOf(err) == fault.NotFound {
		err = errNoBoard(q.Board)
	}
	return boardOf(q.Board, &info), err
}

// BoardsRequest asks for leaderboards and tournaments in order of their names.
type BoardsRequest struct {
	Prefix string `json:"prefix,omitempty"`
	route.Page
}

// BoardList is a page of boards.
type BoardList struct {
	Boards []Board `json:"boards"`
	Cursor string  `json:"cursor,omitempty"`
}

func boardList(boards []Board, cursor string) BoardList {
	for i := range boards {
		boards[i].Metadata, boards[i].Past = "", nil
	}
	return BoardList{boards, cursor}
}

func listBoards(c *route.Call, q *BoardsRequest) (BoardList, error) {
	page, err := route.Do(c, leaderboard.List,
		&leaderboard.ListRequest{Prefix: q.Prefix, After: q.Cursor, Limit: q.Limit})
	if err != nil {
		return BoardList{}, err
	}
	boards, err := fetchEach(page.Boards, func(b leaderboard.Listed) (Board, error) {
		return getBoard(c, &BoardRequest{b.Board})
	})
	return boardList(boards, page.Next), err
}

// TournamentsRequest asks for tournaments in order of their start times.
type TournamentsRequest struct {
	Ended bool `json:"ended,omitempty"` // list the ended tournaments instead of the others
	route.Page
}

func listTournaments(c *route.Call, q *TournamentsRequest) (_ BoardList, err error) {
	r := tournament.ListRequest{Limit: q.Limit}
	if r.Cursor, err = decodeCursor(q.Cursor); err != nil {
		return BoardList{}, err
	}
	if q.Ended {
		r.EndsBy = time.Now().Unix()
	}
	page, err := route.Do(c, tournament.List, &r)
	boards := convert(page.Tournaments,
		func(t tournament.Tournament) Board { return boardOf(t.Board, &t.Info) })
	return boardList(boards, encodeCursor(page.Next)), err
}

func createBoard(c *route.Call, q *BoardSettings) (done route.Empty, err error) {
	now := time.Now()
	r := leaderboard.CreateRequest{Board: q.Board, Authoritative: q.Authoritative,
		Schedule: q.Schedule, Stripes: q.Stripes, Metadata: q.Metadata}
	if r.Sort, err = leaderboard.ParseSort(cmp.Or(q.Sort, "descending")); err != nil {
		return done, invalid("sort must be descending or ascending")
	}
	if r.Operator, err = leaderboard.ParseOperator(cmp.Or(q.Operator, "best")); err != nil {
		return done, invalid("operator must be best, set, incr or decr")
	}
	if keep, most := q.KeepSeconds, int(leaderboard.KeepMax.Seconds()); keep != nil {
		if *keep < 0 || *keep > most {
			return done, invalid("keep_seconds must be from 0 to %d", most)
		}
		r.Keep = time.Duration(*keep) * time.Second
		if *keep == 0 && q.Schedule != "" {
			r.Keep = time.Second // the shortest time, because 0 would keep all periods
		}
	}
	if t := q.Tournament; t != nil {
		if !t.End.IsZero() && (!t.End.After(t.Start) || !t.End.After(now)) {
			return done, invalid("a tournament must end in the future, and after its start")
		}
		r.Tournament = &leaderboard.Rules{Title: t.Title, Description: t.Description,
			Start: max(t.Start.Unix(), 0), End: max(t.End.Unix(), 0), Category: t.Category,
			Duration: int64(t.DurationSeconds), MaxSize: t.MaxSize, MaxAttempts: t.MaxAttempts,
			JoinRequired: t.JoinRequired}
		if rules := r.Tournament; rules.Duration == 0 {
			if rules.End == 0 || q.Schedule != "" {
				return done, invalid("a tournament that repeats or has no end needs a round length")
			}
			rules.Duration = rules.End - cmp.Or(rules.Start, now.Unix())
		}
	}
	reply, err := route.Do(c, leaderboard.Create, &r)
	if fault.CodeOf(err) == fault.AlreadyExists || err == nil && !reply.Created {
		err = fault.New(fault.AlreadyExists, "%.128q already exists: choose another id", q.Board)
	}
	return done, err
}

func createTournament(c *route.Call, q *BoardSettings) (route.Empty, error) {
	if q.Tournament == nil {
		return route.Empty{}, invalid("tournament is required")
	}
	return createBoard(c, q)
}

func deleteBoard(c *route.Call, q *BoardRequest) (route.Empty, error) {
	reply, err := route.Do(c, leaderboard.Delete, &leaderboard.DeleteRequest{Board: q.Board})
	if err == nil && !reply.Deleted {
		err = errNoBoard(q.Board)
	}
	return route.Empty{}, err
}
