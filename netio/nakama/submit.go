package nakama

import (
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// readWrite reads the score that a request has for a board.
func readWrite(q *request) (*leaderboard.WriteRequest, error) {
	var score, subscore number
	var metadata string
	var over operator
	err := q.bodyFields(fields{
		"score": &score, "subscore": &subscore, "metadata": &metadata, "operator": &over})
	if err != nil {
		return nil, err
	}
	if metadata != "" && !grid.IsObject([]byte(metadata)) {
		return nil, fault.New(fault.InvalidArgument, "Metadata value must be JSON, if provided.")
	}
	write := &leaderboard.WriteRequest{
		Board: q.PathValue("id"), Score: score.value, Subscore: subscore.value}
	if metadata != "" {
		write.Metadata = arrange(metadata)
	}
	if over != 0 {
		write.Override, write.Operator = true, leaderboard.Operator(over-1)
	}
	return write, nil
}

// writeRecord submits a player's score, and answers with the record as it is then.
func (s *Server) writeRecord(q *request) (any, error) {
	write, err := readWrite(q)
	if err != nil {
		return nil, err
	}
	done, err := do(s, q, leaderboard.Write, write)
	if fault.CodeOf(err) == fault.Unimplemented {
		done, err = s.submit(q, write)
	}
	if err != nil {
		return nil, s.writeError(q, write.Board, err)
	}
	return s.written(q, period{board: write.Board, expiry: done.End}, &done), nil
}

// written returns the record of a write, with its rank.
func (s *Server) written(q *request, of period, done *leaderboard.WriteReply) record {
	if done.Record.Rank == 0 && !done.Unranked {
		// To read it again may fail: it is written all the same, and no SDK must write it again.
		if r, found, err := s.own(q, of.board); err == nil && found {
			done.Record = r
		}
	}
	return recordOf(q, of, &done.Record)
}

// submit writes a score in a cluster that is being upgraded: until that is finalised, all boards
// count as they do for clients of the binary protocol.
func (s *Server) submit(
	q *request, w *leaderboard.WriteRequest,
) (r leaderboard.WriteReply, err error) {
	if w.Override {
		return r, fault.New(fault.FailedPrecondition,
			"The operator of a leaderboard cannot be overridden until the server's upgrade ends.")
	}
	done, err := do(s, q, leaderboard.Submit, &leaderboard.SubmitRequest{
		Board: w.Board, Score: w.Score, Subscore: w.Subscore, Metadata: w.Metadata})
	if err != nil {
		return r, err
	}
	r.Record = leaderboard.Record{Owner: q.player.User, Score: done.Score,
		Subscore: done.Subscore, Metadata: w.Metadata}
	if info, err := s.info(q, w.Board); err == nil {
		r.End = info.End
	}
	return r, nil
}

// writeError returns what Nakama says where a board refuses a write.
func (s *Server) writeError(q *request, board string, err error) error {
	switch fault.CodeOf(err) {
	case fault.NotFound:
		return errNoBoard
	case fault.PermissionDenied:
		return fault.New(fault.PermissionDenied,
			"Leaderboard only allows authoritative score submissions.")
	case fault.InvalidArgument: // it may be the name
		if _, none := s.info(q, board); none == errNoBoard {
			return errNoBoard
		}
	}
	return unknownIfInternal(err)
}

// unknownIfInternal returns the error of a write. After a fault in the server nobody knows how far
// the write came, and no SDK may repeat it.
func unknownIfInternal(err error) error {
	if fault.CodeOf(err) != fault.Internal {
		return err
	}
	e := *fault.Of(err)
	e.Unknown = true
	return &e
}

// own returns the record of the player who asks.
func (s *Server) own(q *request, board string) (r leaderboard.Record, found bool, err error) {
	p, err := s.owners(q, board, 0, []grid.ID{q.player.User})
	if err != nil || len(p.Records) == 0 {
		return r, false, err
	}
	return p.Records[0], true, nil
}

// deleteRecord removes a player's own record. Where there is none, it is gone already.
func (s *Server) deleteRecord(q *request) (any, error) {
	_, err := do(s, q, leaderboard.Remove,
		&leaderboard.RemoveRequest{Board: q.PathValue("id")})
	err = unknownIfInternal(err)
	switch fault.CodeOf(err) {
	case fault.OK:
		return empty{}, nil
	case fault.NotFound, fault.InvalidArgument:
		err = errNoBoard
	case fault.PermissionDenied:
		err = fault.New(fault.PermissionDenied,
			"Leaderboard only allows authoritative score deletions.")
	}
	return nil, err
}

// operator is one more than a leaderboard.Operator; 0: the board's own.
type operator uint8

var operatorNames = []string{"NO_OVERRIDE", "BEST", "SET", "INCREMENT", "DECREMENT"}

// UnmarshalJSON reads an operator by number or name.
func (o *operator) UnmarshalJSON(b []byte) error {
	for i, name := range operatorNames {
		if string(b) == fmt.Sprint(i) || string(b) == `"`+name+`"` {
			*o = operator(i)
			return nil
		}
	}
	if string(b) == "null" {
		return nil
	}
	return fmt.Errorf("there is no operator %.32s: use one of %q", b, operatorNames)
}
