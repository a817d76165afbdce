package leaderboard

import (
	"context"
	"math"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

func (s *importTarget) Command(ctx context.Context, at grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	return s.Repeat(ctx, at, kind, body)
}

func (s *importTarget) correct(owner byte, r Correction) error {
	r.Board, r.Owner = "s", grid.ID{15: owner}
	_, _, err := Correct(s.t.Context(), s, r)
	return err
}

func TestCorrectPastPeriod(t *testing.T) {
	const past = hour + 3600
	s := newImportTarget(t, ImportedBoard{Schedule: "@hourly"})
	s.must(s.as(1, KindWrite, &WriteRequest{Board: "s", Score: 9}))
	s.must(s.as(2, KindSubmit, &SubmitRequest{Board: "s", Score: 5}))
	s.now = minute(61)
	s.must(s.as(1, KindWrite, &WriteRequest{Board: "s", Score: 7}))

	s.must(s.correct(1, Correction{End: past, Score: 3, Metadata: "fixed"}))
	s.want(past, "2 5, 1 3")
	for code, r := range map[fault.Code]Correction{
		fault.NotFound: {End: 0, Remove: true}, fault.OutOfRange: {End: past, Score: math.MinInt64},
	} {
		if err := s.correct(1, r); fault.CodeOf(err) != code {
			t.Errorf("%+v: %v, want %v", r, err, code)
		}
	}
	s.must(s.correct(1, Correction{End: past, Remove: true}))
	s.must(s.correct(2, Correction{End: past, Remove: true}))
	if s.want(0, "1 7"); len(info(t, s.b, "s").Periods) != 0 {
		t.Error("an empty period is retained")
	}
}

func TestCorrectionUsesNoAttempt(t *testing.T) {
	s := newImportTarget(t, ImportedBoard{
		Rules: &Rules{Start: hour, Duration: 3600, MaxAttempts: 2, JoinRequired: true}})
	s.must(s.as(1, KindJoin, &JoinRequest{Board: "s"}))
	s.must(s.correct(1, Correction{Score: 9})) // only this first score counts as an attempt
	s.must(s.correct(1, Correction{Score: 8}))
	s.must(s.as(1, KindAttempt, &WriteRequest{Board: "s", Score: 2}))
	s.want(0, "1 8")
	s.now = minute(61)
	s.must(s.correct(1, Correction{Score: 4}))
	s.want(0, "1 4")
}

func FuzzCorrect(f *testing.F) {
	f.Add((&Correction{Board: "s", Owner: grid.ID{15: 1}, End: 5000, Subscore: new(int64)}).encode())
	f.Fuzz(func(t *testing.T, body []byte) {
		s := newImportTarget(t, ImportedBoard{})
		s.put(oldRecord(5000, 1, 1))
		_, _ = s.Repeat(t.Context(), 0, kindCorrect, append([]byte(nil), body...))
	})
}
