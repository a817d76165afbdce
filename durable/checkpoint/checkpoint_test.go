package checkpoint

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"testing"

	"github.com/klauspost/compress/zstd"
	"pgregory.net/rapid"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
)

// world is a fake cluster state, with a list of strings per shard.
type world [][]string

func (w world) source() *backup.Source {
	s := &backup.Source{Made: int64(len(w)), Node: backup.Node{Version: "test", Number: 1}}
	for i, values := range w {
		values = slices.Clone(values)
		s.Shards = append(s.Shards, backup.Shard{Term: 1, Index: uint64(i), Encode: func(to io.Writer) (uint64, error) {
			z, err := zstd.NewWriter(to, zstd.WithWindowSize(windowBytes))
			if err != nil {
				return 0, err
			}
			e := pack.NewEncoder(z)
			for _, v := range values {
				e.End(pack.AppendString(e.Begin(), v))
			}
			return uint64(len(values)), errors.Join(e.Flush(), z.Close())
		}})
	}
	return s
}

// read decodes a loaded checkpoint into each shard's list of strings.
func read(s *backup.Source) (w world, err error) {
	for _, x := range s.Shards {
		var b bytes.Buffer
		count, err := x.Encode(&b)
		if err != nil {
			return nil, err
		}
		z, err := zstd.NewReader(&b)
		if err != nil {
			return nil, err
		}
		d := pack.NewDecoder(z)
		values := make([]string, count)
		for i := range values {
			values[i] = string(d.Next().String())
		}
		if err := d.Done(); err != nil {
			return nil, err
		}
		w = append(w, values)
	}
	return w, nil
}

// breaking is a record store that returns an error for a chosen transaction, either before or after committing it.
type breaking struct {
	record.Store
	left int
}

var errBroken = errors.New("broken")

func (s *breaking) Update(ctx context.Context, f func(record.Tx) error) error {
	s.left--
	switch {
	case s.left == 0:
		return errBroken
	case s.left == -1: // commit, but report an error as if the reply was lost
		_ = s.Store.Update(ctx, f)
		return errBroken
	}
	return s.Store.Update(ctx, f)
}

func mustOpen(t testing.TB) *memory.Store {
	s, err := memory.New(Tables()...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func saver(s record.Store, number int) *Saver {
	return &Saver{Store: s, Pause: func(context.Context, int) error { return nil },
		Random: func(b []byte) { number++; copy(b, fmt.Sprintf("%016d", number)) }}
}

// TestTheLastCheckpointIsWhole checks that Open returns the last complete checkpoint despite failures and concurrent
// writers. Leftovers of other checkpoints must eventually be deleted.
func TestTheLastCheckpointIsWhole(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		store, err := memory.New(Tables()...)
		if err != nil {
			t.Fatal(err)
		}
		savers := []*Saver{saver(store, 1000), saver(store, 2000)}
		is := make(world, rapid.IntRange(1, 3).Draw(t, "shards"))
		may := []world{nil} // the states that Open may legitimately return
		for range rapid.IntRange(1, 8).Draw(t, "checkpoints") {
			shard := rapid.IntRange(0, len(is)-1).Draw(t, "shard")
			for range rapid.SampledFrom([]int{0, 1, 300}).Draw(t, "changes") {
				at := rapid.IntRange(0, len(is[shard])).Draw(t, "at")
				is[shard] = slices.Insert(is[shard], at, fmt.Sprintf("%d %d", at, len(is[shard])))
			}
			s := savers[rapid.IntRange(0, 1).Draw(t, "who")]
			s.Store = &breaking{store, rapid.SampledFrom([]int{1e9, 1e9, 1, 2, 3, 4, 5, 6, 0}).Draw(t, "breaks")}
			now := world{}
			for _, x := range is {
				now = append(now, slices.Clone(x))
			}
			source := is.source()
			if rapid.IntRange(0, 9).Draw(t, "a node is lost") == 0 {
				last := &source.Shards[len(source.Shards)-1]
				whole := last.Encode
				last.Encode = func(w io.Writer) (uint64, error) {
					_, err := whole(w)
					return 0, errors.Join(err, errBroken)
				}
			}
			if _, err = s.Save(t.Context(), source); err == nil {
				may = nil
			} else if !errors.Is(err, errBroken) {
				t.Fatalf("nothing has broken, and: %v", err)
			}
			may = append(may, now)
			check(t, store, may)
		}
		last := saver(store, 3000)
		for range 2 {
			if _, err := last.Save(t.Context(), is.source()); err != nil {
				t.Fatal(err)
			}
		}
		check(t, store, []world{is})
		checkRest(t, store, last)
	})
}

// TestAWriterIsOvertaken checks that if two checkpoints are written concurrently, the one that started later is kept.
func TestAWriterIsOvertaken(t *testing.T) {
	store := mustOpen(t)
	slow, quick := saver(store, 1000), saver(store, 2000)
	overtake := sync.OnceValue(func() error {
		_, err := quick.Save(t.Context(), world{{"quick"}}.source())
		return err
	})
	slow.Pause = func(context.Context, int) error { return overtake() }
	if _, err := slow.Save(t.Context(), world{{"slow"}}.source()); !errors.Is(err, errOtherWriter) {
		t.Errorf("who was overtaken: %v", err)
	}
	source, err := Open(t.Context(), store)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := read(source.Source); err != nil || got[0][0] != "quick" {
		t.Errorf("loaded is %v, %v", got, err)
	}
}

// check loads the latest checkpoint and verifies that it equals one of the given cluster states.
func check(t *rapid.T, store record.Store, may []world) {
	source, err := Open(t.Context(), store)
	if errors.Is(err, ErrNone) && may[0] == nil {
		return
	}
	var got world
	if err == nil {
		got, err = read(source.Source)
	}
	if err != nil {
		t.Fatal(err)
	}
	same := func(w world) bool {
		return slices.EqualFunc(w, got, func(a, b []string) bool { return slices.Equal(a, b) })
	}
	if !slices.ContainsFunc(may, same) {
		t.Fatalf("loaded is %v, want one of %v", got, may)
	}
}

// checkRest verifies that the checkpoint tables hold only rows of the latest checkpoint.
func checkRest(t *rapid.T, store record.Store, s *Saver) {
	err := store.View(t.Context(), func(r record.Reader) error {
		for _, x := range []*record.Table{chunksTable, looseTable, pagesTable} {
			page, err := r.Scan(x, record.Range{Limit: record.RowsMax})
			if err != nil {
				return err
			}
			want := map[*record.Table]int{chunksTable: len(s.has), looseTable: 0}
			for _, shard := range s.last.shards {
				want[pagesTable] += int(shard.pages)
			}
			if len(page.Rows) != want[x] {
				t.Errorf("%s has %d rows, want %d", x.Name, len(page.Rows), want[x])
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestASmallChangeIsASmallCheckpoint checks that inserting one value into a large shard rewrites only a few chunks.
func TestASmallChangeIsASmallCheckpoint(t *testing.T) {
	s := saver(mustOpen(t), 0)
	is := make(world, 1)
	for i := range 50_000 {
		is[0] = append(is[0], fmt.Sprintf("a value of usual length %08d", i))
	}
	first, err := s.Save(t.Context(), is.source())
	if err != nil {
		t.Fatal(err)
	}
	is[0] = slices.Insert(is[0], 20_000, "one more")
	second, err := s.Save(t.Context(), is.source())
	if err != nil || first.New < 1000 || second.New > 2 {
		t.Errorf("the first wrote %d chunks, the second %d of %d, %v", first.New, second.New, second.Chunks, err)
	}
}
