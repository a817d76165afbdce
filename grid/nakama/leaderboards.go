package nakama

import (
	"cmp"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
)

var leaderboardMethods = []Method{
	{Name: "WriteLeaderboardRecord", Route: "POST /v2/leaderboard/{leaderboard_id}", Body: "record",
		Handler: Handle(writeRecord)},
	{Name: "DeleteLeaderboardRecord", Route: "DELETE /v2/leaderboard/{leaderboard_id}",
		Handler: Handle(deleteRecord)},
	{Name: "ListLeaderboardRecords", Route: "GET /v2/leaderboard/{leaderboard_id}",
		Handler: Handle(listRecords)},
	{Name: "ListLeaderboardRecordsAroundOwner", Handler: Handle(listRecordsAround),
		Route: "GET /v2/leaderboard/{leaderboard_id}/owner/{owner_id}"},
}

var errNoBoard = fault.New(fault.NotFound, "Leaderboard not found.")

type boardRequest struct {
	ID string `json:"leaderboard_id" pb:"1"`
}

// isMissing reports whether err means that a board does not exist or its name is invalid.
func isMissing(err error) bool {
	return fault.CodeOf(err) == fault.NotFound || fault.CodeOf(err) == fault.InvalidArgument
}

func boardInfo(c *Call, board string) (leaderboard.InfoReply, error) {
	info, err := do(c, leaderboard.Info, &leaderboard.InfoRequest{Board: board})
	if isMissing(err) {
		err = errNoBoard
	}
	info.Unranked = info.Unranked || c.Unranked.Has(board)
	return info, err
}

type listRecordsRequest struct {
	boardRequest
	OwnerIDs []string `json:"owner_ids" pb:"2"`
	recordPage
}

func listRecords(c *Call, q *listRecordsRequest) (out recordList, err error) {
	limit, err := checkLimit(q.Limit, 1, recordsMax)
	owners, ownersErr := parseOwners(q.OwnerIDs)
	if err := cmp.Or(err, ownersErr); err != nil {
		return out, err
	}
	if len(q.OwnerIDs) > 0 && q.Cursor == "" && q.Limit == nil {
		limit = 0 // return only the records of the players in q.OwnerIDs
	}
	info, err := boardInfo(c, q.ID)
	if err != nil {
		return out, err
	}
	return q.list(c, q.ID, &info, limit, owners)
}

type recordsAroundRequest struct {
	boardRequest
	aroundPage
}

func listRecordsAround(c *Call, q *recordsAroundRequest) (recordList, error) {
	return q.around(c, q.ID, 1, boardInfo)
}

type writeRecordRequest struct {
	boardRequest
	Record score `json:"record" pb:"2"`
}

// writeRecord submits the caller's score and returns the resulting record.
func writeRecord(c *Call, q *writeRecordRequest) (out LeaderboardRecord, err error) {
	r, err := q.Record.request(q.ID, c.Caller.Limits)
	if err != nil {
		return out, err
	}
	reply, err := write(c, leaderboard.Write, r)
	switch fault.CodeOf(err) {
	case fault.OK:
		out = writtenRecord(c, Period{Board: q.ID, Expiry: reply.End}, &reply)
	case fault.NotFound:
		err = errNoBoard
	case fault.PermissionDenied:
		err = fault.New(fault.PermissionDenied,
			"Leaderboard only allows authoritative score submissions.")
	case fault.InvalidArgument: // report an invalid board name as a missing board
		if _, infoErr := boardInfo(c, q.ID); infoErr == errNoBoard {
			err = errNoBoard
		}
	}
	return out, err
}

// deleteRecord removes the caller's record. A missing record is not an error.
func deleteRecord(c *Call, q *boardRequest) (Empty, error) {
	_, err := write(c, leaderboard.Remove, &leaderboard.RemoveRequest{Board: q.ID})
	switch {
	case isMissing(err):
		err = errNoBoard
	case fault.CodeOf(err) == fault.PermissionDenied:
		err = fault.New(fault.PermissionDenied,
			"Leaderboard only allows authoritative score deletions.")
	}
	return Empty{}, err
}
