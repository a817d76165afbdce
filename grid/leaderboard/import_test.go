package leaderboard

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/tournament/catalog"
)

// importTarget is a slot into which tests import the board "s".
type importTarget struct {
	grid.Calls // nil, because only Repeat and Query are called
	t          testing.TB
	b          *Boards
	now        int64
	jobs       int // the number of reset and end-of-round callbacks
}

func newImportTarget(t testing.TB, board ImportedBoard) *importTarget {
	s := &importTarget{t: t, b: New(), now: minute(1)}
	s.putBoard(board)
	return s
}

func (s *importTarget) Send(_ grid.Slot, kind grid.Kind, _ []byte) {
	if kind != catalog.KindTell {
		s.jobs++
	}
}

func (s *importTarget) turn() *grid.Turn { return &grid.Turn{Stamp: s.now, FeatureLevel: 3, Outbox: s} }

// Repeat applies a command, checks that an earlier clone is unchanged, and restores the slot from a snapshot.
func (s *importTarget) Repeat(_ context.Context, _ grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	clone, before := s.b.Clone(), digest(s.b)
	reply, err := s.b.Apply(s.turn(), kind, body, nil)
	clear(body)
	if digest(clone) != before || err != nil && digest(s.b) != before {
		s.t.Errorf("the command changed a clone, or failed after changing the slot (%v)", err)
	}
	s.b = gridtest.Recode(s.t, Decode, s.b)
	return reply, err
}

func (s *importTarget) Query(_ context.Context, _ grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	return s.b.Query(kind, body, nil)
}

func (s *importTarget) must(err error) {
	if s.t.Helper(); err != nil {
		s.t.Fatal(err)
	}
}

// write imports items twice, and checks that they read back unchanged.
func (s *importTarget) write(set *bulk.Set, items ...bulk.Item) {
	s.t.Helper()
	for range 2 {
		s.must(set.Write(s.t.Context(), &grid.Services{Calls: s}, items))
	}
	for _, item := range items {
		got, err := set.Read(s.t.Context(), &grid.Services{Calls: s}, [][]byte{item.Key})
		if err != nil || !slices.Equal(got[0], item.Value) {
			s.t.Fatalf("%s: read %.80x, %v, want %.80x", set.Describe(item.Key), got, err, item.Value)
		}
	}
}

func (s *importTarget) putBoard(r ImportedBoard) {
	r.Name, r.Created = "s", 1000
	key, value, err := r.Item()
	s.must(err)
	s.write(ImportedBoards, bulk.Item{Key: key, Value: value})
}

func (s *importTarget) put(records ...ImportedRecord) (items []bulk.Item) {
	for _, r := range records {
		key, value, err := r.Item()
		s.must(err)
		items = append(items, bulk.Item{Key: key, Value: value})
	}
	s.write(ImportedRecords, items...)
	return items
}

func (s *importTarget) want(end int64, want string) {
	s.t.Helper()
	if got := strings.Join(scores(s.t, s.b, end), ", "); got != want {
		s.t.Errorf("period %d has %q, want %q", end, got, want)
	}
}

func (s *importTarget) as(owner byte, kind grid.Kind, r request) error {
	_, err := atLevel{s.b, 3}.write(&grid.Caller{User: grid.ID{15: owner}}, kind, s.now, r)
	return err
}

// oldRecord returns a record to import. The ids of all owners differ only in their last byte.
func oldRecord(end int64, owner byte, score int64) ImportedRecord {
	return ImportedRecord{Board: "s", End: end, Owner: grid.ID{15: owner}, Score: score,
		Created: 2000, Updated: 3000, Writes: 1, Attempts: UnlimitedAttempts}
}

func TestImportBreaksTiesByWholeOwnerID(t *testing.T) {
	s := newImportTarget(t, ImportedBoard{})
	items := s.put(oldRecord(0, 1, 5), oldRecord(0, 3, 5), oldRecord(0, 4, 2))
	s.must(s.as(2, KindWrite, &WriteRequest{Board: "s", Score: 5}))
	s.want(0, "3 5, 2 5, 1 5, 4 2")
	s.putBoard(ImportedBoard{Sort: Ascending})
	s.want(0, "4 2, 1 5, 2 5, 3 5")
	s.write(ImportedRecords, bulk.Item{Key: items[0].Key})
	s.want(0, "4 2, 2 5, 3 5")
}

func TestImportedPeriodsStayAndFireNoCallbacks(t *testing.T) {
	s := newImportTarget(t, ImportedBoard{Schedule: "@hourly"})
	all := []ImportedRecord{oldRecord(0, 1, 1), oldRecord(hour+3600, 2, 2), oldRecord(hour+7200, 3, 3)}
	for i := range int64(2 * PeriodsMax) {
		all = append(all, oldRecord(5000+7*i, 4, i)) // these times do not match the schedule
	}
	s.put(all...)
	s.putBoard(ImportedBoard{Schedule: "@hourly", Metadata: "changed"})
	if s.b.Tick(s.turn()); s.jobs != 0 || len(info(t, s.b, "s").Periods) != PeriodsMax {
		t.Errorf("%d jobs, %d periods listed", s.jobs, len(info(t, s.b, "s").Periods))
	}
	s.want(0, "2 2")

	s.now = minute(61)
	s.b.Tick(s.turn())
	s.want(0, "3 3")
	if s.put(oldRecord(hour+3600, 2, 20), oldRecord(hour+7200, 5, 5)); s.jobs != 1 {
		t.Errorf("%d jobs after one reset and a second import", s.jobs)
	}
	s.now = minute(121)
	s.must(s.as(6, KindWrite, &WriteRequest{Board: "s", Score: 6}))
	s.now = minute(1_000_000)
	s.b.Tick(s.turn())
	s.want(5000, "4 0")
	s.want(hour+3600, "2 20")
	s.want(hour+7200, "5 5, 3 3")
	s.want(hour+10800, "") // a period without imported records expires
}

func TestImportedTournamentContinues(t *testing.T) {
	s := newImportTarget(t, ImportedBoard{Entrants: Period{Records: 4}, // one player was deleted
		Rules: &Rules{Start: hour, Duration: 3600, MaxSize: 5, MaxAttempts: 1, JoinRequired: true}})
	joined, spent, extra := oldRecord(0, 1, 0), oldRecord(0, 2, 0), oldRecord(0, 3, 9)
	joined.Writes, joined.Attempts, spent.Attempts, extra.Attempts = 0, 1, 1, 2
	s.put(joined, spent, extra)
	s.want(0, "3 9, 2 0, 1 0")
	attempt, join := &WriteRequest{Board: "s", Score: 7}, &JoinRequest{Board: "s"}
	got := []error{s.as(1, KindAttempt, attempt), s.as(2, KindAttempt, attempt), s.as(3, KindAttempt, attempt),
		s.as(3, KindAttempt, attempt), s.as(4, KindJoin, join), s.as(5, KindJoin, join),
		s.as(4, KindWithdraw, &RemoveRequest{Board: "s"}), s.as(5, KindJoin, join)}
	want := []error{nil, ErrNoAttempts, nil, ErrNoAttempts, nil, ErrFull, nil, nil}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got %v, want %v", got, want)
	}
	page, err := ask(s.b, &player, KindPage, &PageRequest{Board: "s", Rank: 2}, DecodePageReply)
	if s.must(err); page.Records[0].Created != 2000 || page.Records[0].Writes != 1 {
		t.Errorf("the first attempt after an imported join: %+v", page.Records[0])
	}
}

func TestEditRefusesTheEndOfAnImportedPeriod(t *testing.T) {
	s := newImportTarget(t, ImportedBoard{Rules: &Rules{Start: hour, End: hour + 3600, Duration: 3600}})
	s.put(oldRecord(hour+7200, 1, 1))
	for end, want := range map[int64]fault.Code{hour + 7200: fault.FailedPrecondition, hour + 7201: fault.OK} {
		if _, err := s.b.editRules(s.turn(), EditRequest{Board: "s", End: end}); fault.CodeOf(err) != want {
			t.Errorf("end %d: %v, want %v", end, err, want)
		}
		s.b = gridtest.Recode(t, Decode, s.b)
	}
}

func TestImportKeepsShadowedRecordsHidden(t *testing.T) {
	s := newImportTarget(t, ImportedBoard{Schedule: "@hourly"})
	s.put(oldRecord(5000, 1, 1))
	_ = s.b.place(s.turn(), placeCommand{grid.ID{15: 1}, true})
	s.putBoard(ImportedBoard{Schedule: "@daily"})
	s.put(oldRecord(5000, 1, 3))
	s.want(5000, "")
	_ = s.b.place(s.turn(), placeCommand{grid.ID{15: 1}, false})
	s.want(5000, "1 3")
}

func TestImportedMetadataMayBeLarge(t *testing.T) {
	large := strings.Repeat("x", ImportedMetadataBytesMax)
	s := newImportTarget(t, ImportedBoard{Metadata: large})
	r := oldRecord(0, 1, 1)
	r.Metadata = large
	s.put(r)
	r.Metadata += "x"
	if _, _, err := r.Item(); err == nil {
		t.Error("metadata above the limit was accepted")
	}
}

func FuzzImport(f *testing.F) {
	key, value, _ := new(oldRecord(5000, 1, 1)).Item()
	f.Add(key[slotKeyBytes:], value)
	key, value, _ = (&ImportedBoard{Name: "s", Created: 1, Rules: &Rules{Duration: 1}}).Item()
	f.Add(key[slotKeyBytes:], value)
	f.Fuzz(func(t *testing.T, key, value []byte) {
		s, r := newImportTarget(t, ImportedBoard{}), importBatch{[]importItem{{key, value}}}
		_, _ = s.Repeat(t.Context(), 0, kindImportRecords, r.append(nil))
		_, _ = s.Repeat(t.Context(), 0, kindImportBoards, r.append(nil))
		_, _ = s.Query(t.Context(), 0, kindExportRecords, r.append(nil))
	})
}
