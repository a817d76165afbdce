package leaderboard

import (
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
)

// TestBounds checks that the configured leaderboard limits are enforced. Each error must name the limit's configuration
// key.
func TestBounds(t *testing.T) {
	c := server
	c.Limits = &grid.Limits{grid.BoardMetadataBytesBound: 4, grid.RecordMetadataBytesBound: 3,
		grid.PageRecordsBound: 10, grid.StripesBound: 2}
	me := person(1)
	for _, tc := range []struct {
		key            string
		kind           grid.Kind
		within, beyond request
	}{
		{"board_metadata_bytes_max", KindCreate,
			&CreateRequest{Board: "b", Metadata: "1234"}, &CreateRequest{Board: "b", Metadata: "12345"}},
		{"stripes_max", KindCreate,
			&CreateRequest{Board: "b", Stripes: 2}, &CreateRequest{Board: "b", Stripes: 3}},
		{"record_metadata_bytes_max", KindSubmit,
			&SubmitRequest{Board: "b", Owner: me, Metadata: "123"},
			&SubmitRequest{Board: "b", Owner: me, Metadata: "1234"}},
		{"page_records_max", KindPage,
			&PageRequest{Board: "b", Rank: 1, Limit: 10}, &PageRequest{Board: "b", Rank: 1, Limit: 11}},
		{"page_records_max", KindAround,
			&AroundRequest{Board: "b", Owner: me, Limit: 10}, &AroundRequest{Board: "b", Owner: me, Limit: 11}},
		{"page_records_max", KindOwners,
			&OwnersRequest{Board: "b", Owners: owners(10)}, &OwnersRequest{Board: "b", Owners: owners(11)}},
	} {
		if _, _, err := prepare(&c, tc.kind, tc.within); err != nil {
			t.Errorf("within %s: %v", tc.key, err)
		}
		_, _, err := prepare(&c, tc.kind, tc.beyond)
		if fault.CodeOf(err) != fault.InvalidArgument || !strings.Contains(err.Error(), tc.key) {
			t.Errorf("beyond %s: %v", tc.key, err)
		}
	}
}

func owners(n int) []grid.ID {
	out := make([]grid.ID, n)
	for i := range out {
		out[i] = person(i)
	}
	return out
}

// TestBoardsBound checks that at the board limit, creating a new board fails but creating an existing one succeeds.
func TestBoardsBound(t *testing.T) {
	c := server
	b := New()
	create := func(r CreateRequest) error {
		_, err := b.write(&c, KindCreate, 1, &r)
		return err
	}
	if err := create(CreateRequest{Board: "old", Metadata: "m"}); err != nil {
		t.Fatal(err)
	}
	c.Limits = &grid.Limits{grid.BoardsBound: 1}
	if err := create(CreateRequest{Board: "old", Metadata: "m"}); err != nil {
		t.Errorf("a board that is there: %v", err)
	}
	err := create(CreateRequest{Board: "new", Metadata: "m"})
	if fault.CodeOf(err) != fault.ResourceExhausted || !strings.Contains(err.Error(), "boards_max") {
		t.Errorf("another board: %v", err)
	}
	c.Limits = nil
	if err := create(CreateRequest{Board: "new", Metadata: "m"}); err != nil {
		t.Error(err)
	}
}

// TestLargeMetadata fills a board with more metadata than fits one reply.
func TestLargeMetadata(t *testing.T) {
	const records = 150
	b, c, large := New(), server, strings.Repeat("x", RecordMetadataBytesMax)
	create := &CreateRequest{Board: "b", Metadata: large}
	score := &SubmitRequest{Board: "b", Owner: person(1), Metadata: large}
	if _, err := (atLevel{b, 4}).write(&c, KindSubmit, 1, score); fault.Of(err).Setting != "record_metadata_bytes_max" {
		t.Errorf("above the default: %v", err)
	}
	c.Limits = &grid.Limits{grid.RecordMetadataBytesBound: len(large)}
	for want, r := range map[string]struct {
		kind grid.Kind
		request
	}{"at most 32768": {KindCreate, create}, "at most 14336": {KindSubmit, score}} {
		if _, err := (atLevel{b, 3}).write(&c, r.kind, 1, r.request); err == nil ||
			!strings.HasSuffix(err.Error(), want) {
			t.Errorf("at level 3: %v, want the older replicas' %q", err, want)
		}
	}
	_, err := atLevel{b, 4}.write(&c, KindCreate, 1, create)
	for i := 0; i < records && err == nil; i++ {
		score.Owner, score.Score = person(i), int64(records-i)
		_, err = atLevel{b, 4}.write(&c, KindSubmit, 2, score)
	}
	if err != nil {
		t.Fatal(err)
	}
	b = gridtest.Recode(t, Decode, b)
	var got []grid.ID
	for r := (PageRequest{Board: "b", Rank: 1, Limit: PageRecordsMax}); len(got) == 0 || r.Cursor != nil; {
		page, err := ask(b, &player, KindPage, &r, DecodePageReply)
		if err != nil || page.Records[0].Metadata != large {
			t.Fatal(err)
		}
		for _, x := range page.Records {
			got = append(got, x.Owner)
		}
		r.Cursor = page.Next
	}
	if !slices.Equal(got, owners(records)) {
		t.Errorf("the pages have %d records, or are out of order", len(got))
	}
	page, err := ask(b, &player, KindAround, &AroundRequest{Board: "b", Owner: person(99), Limit: 140}, DecodePageReply)
	if !slices.ContainsFunc(page.Records, func(r Record) bool { return r.Owner == person(99) }) {
		t.Errorf("the page around an owner does not have the owner: %v", err)
	}
	if _, err = b.read(&player, KindOwners, &OwnersRequest{Board: "b", Owners: got}); err != error(errReplySize) {
		t.Errorf("the records of all owners: %v", err)
	}
}

func TestSetRanks(t *testing.T) {
	s, _ := spread(t, 4, 0, nil)
	for _, enabled := range []bool{false, true} {
		if _, err := s.write(&server, KindRanks, 3, &RanksRequest{"big", enabled}); err != nil {
			t.Fatal(err)
		}
		s.deliver(4)
		for _, owner := range owners(20) { // so that every stripe gets one
			r := &WriteRequest{Board: "big", Owner: owner, Score: 1}
			if got, err := do(s, &server, KindWrite, 5, r, DecodeWriteReply); err != nil || got.Unranked == enabled {
				t.Fatalf("enabled %v: %+v, %v", enabled, got, err)
			}
		}
	}
	if _, err := s.write(&server, KindRanks, 6, &RanksRequest{Board: "none"}); fault.CodeOf(err) != fault.NotFound {
		t.Errorf("a missing board: %v", err)
	}
}

func TestStripedReplyIsLimited(t *testing.T) {
	s, _ := spread(t, 4, 0, nil)
	s.level = 4
	for i, owner := range owners(300) {
		r := &SubmitRequest{Board: "big", Owner: owner, Score: int64(i), Metadata: strings.Repeat("x", 64<<10)}
		if _, err := s.write(&server, KindSubmit, 5, r); err != nil {
			t.Fatal(err)
		}
	}
	for limit, want := range map[int]error{200: nil, 300: errReplySize} {
		if _, err := s.read(&player, KindPage, &PageRequest{Board: "big", Rank: 1, Limit: limit}); err != want {
			t.Errorf("%d records: %v", limit, err)
		}
	}
}
