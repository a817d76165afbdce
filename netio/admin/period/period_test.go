package period

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/core/closed"
)

// fakeStore has only copies that are older than the damaged files.
type fakeStore struct {
	gaps  []Gap
	ended []string // the keys of the gaps
}

func (s *fakeStore) Gaps(context.Context) ([]Gap, error) { return slices.Clone(s.gaps), nil }

func (s *fakeStore) PutBack(_ context.Context, g Gap, _ io.Reader, acceptOlder bool) error {
	if !acceptOlder {
		return closed.ErrOlderCopy
	}
	s.ended = append(s.ended, g.Key)
	return nil
}

func (s *fakeStore) CheckAbandon(Gap) error { return nil }

func (s *fakeStore) Abandon(_ context.Context, g Gap) error {
	s.ended = append(s.ended, g.Key)
	return nil
}

func TestNoIntactCopyIsGivenUp(t *testing.T) {
	monday := Selection{"daily", time.Unix(86400, 0)}
	for _, c := range []struct {
		name                string
		intact, unavailable []uint32
		ignore              bool
		refusal             string
	}{
		{name: "all damaged"},
		{name: "intact", intact: []uint32{2}, ignore: true, refusal: "node 2 can still read"},
		{name: "down", unavailable: []uint32{3}, refusal: "node 3 is down or lagging"},
		{name: "down and ignored", unavailable: []uint32{3}, ignore: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := &fakeStore{gaps: []Gap{
				{Board: "daily", End: monday.End, Key: "01", Records: 5},
				{Board: "daily", End: monday.End, Key: "02", Records: 7, Intact: c.intact, Unavailable: c.unavailable},
				{Board: "daily", End: monday.End.Add(time.Hour), Key: "03"},
				{Board: "weekly", End: monday.End, Key: "04"},
			}}
			check := func(err error, refusal string, ended ...string) {
				t.Helper()
				if refusal != "" {
					ended = nil
				}
				if (err != nil) != (refusal != "") || err != nil && !strings.Contains(err.Error(), refusal) {
					t.Errorf("got the error %v, want %q", err, refusal)
				}
				if !slices.Equal(s.ended, ended) {
					t.Errorf("the gaps %q have ended, want %q", s.ended, ended)
				}
				s.ended = nil
			}
			done, err := Abandon(t.Context(), s, &AbandonRequest{monday, c.ignore})
			check(err, c.refusal, "01", "02")
			if err == nil && done.Records != 12 {
				t.Errorf("%d records were deleted, want 12", done.Records)
			}

			q := &RestoreRequest{Selection: monday, Key: "02", IgnoreUnavailable: c.ignore}
			_, err = Restore(t.Context(), s, q, strings.NewReader(""))
			check(err, "--accept-older")
			q.AcceptOlder = true
			_, err = Restore(t.Context(), s, q, strings.NewReader(""))
			check(err, c.refusal, "02")
		})
	}
}
