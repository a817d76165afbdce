package paged

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid/core/gridtest"
)

// texts is a Codec for strings. It tags each with its first letter, and keeps strings that start with "!" in memory.
type texts struct{}

func (texts) Encode(_, v string) ([]byte, []Tag, bool) {
	return []byte(v), []Tag{TagOf(v[:1])}, v[0] != '!'
}
func (texts) Decode(b []byte) string { return string(b) }
func (texts) Size(v string) int64    { return int64(len(v)) }

type textMap = Map[string, texts]

// compare checks m against the model, starting at the given key. If letter is not empty, it checks only the values that
// start with it.
func compare(t *rapid.T, m *textMap, model map[string]string, from, letter string) {
	var got []string
	var swapped Usage
	tag := Any
	if letter != "" {
		tag = TagOf(letter)
	}
	m.Ascend(from, tag, func(i Item[string, texts]) bool {
		if i.Value() != model[i.Key] {
			t.Fatalf("key %s has an outdated value", i.Key)
		}
		if strings.HasPrefix(i.Value(), letter) {
			got = append(got, i.Key)
		}
		if i.Swapped {
			swapped = Usage{swapped.Count + 1, swapped.Freed + int64(len(i.Data)), 0}
		}
		return true
	})
	want := slices.DeleteFunc(slices.Sorted(maps.Keys(model)),
		func(k string) bool { return k < from || !strings.HasPrefix(model[k], letter) })
	swapped.Index = m.Swapped().Index
	if !slices.Equal(got, want) || m.Len() != len(model) || from+letter == "" && swapped != m.Swapped() {
		t.Fatalf("got %v of %d, want %v; usage %v, want %v", got, m.Len(), want, m.Swapped(), swapped)
	}
}

func TestMapAgainstModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var m, clone textMap
		var cloned map[string]string
		model, disk, sweep := map[string]string{}, new(gridtest.Disk), uint32(0)
		var late []*Miss // loads that finish after other steps
		for range 300 {
			key := fmt.Sprint(rapid.IntRange(0, 40).Draw(t, "key"))
			letter := rapid.SampledFrom([]string{"a", "b", "c", "!"}).Draw(t, "letter")
			was, had := model[key]
			set := func() {
				model[key] = strings.Repeat(letter, rapid.SampledFrom([]int{1, 9, 3000, 20_000}).Draw(t, "size"))
				if m.Set(key, model[key]) == had {
					t.Fatal("wrong result of Set")
				}
			}
			disk.Full = rapid.IntRange(0, 9).Draw(t, "full") == 9
			switch rapid.IntRange(0, 11).Draw(t, "step") {
			case 10:
				reads := disk.Reads.Load()
				if miss := m.Missing(key); miss != nil {
					late = append(late, miss)
				} else {
					m.Get(key)
				}
				if disk.Reads.Load() != reads {
					t.Fatal("the disk was read without a miss")
				}
			case 11:
				if len(late) > 0 {
					late[rapid.IntRange(0, len(late)-1).Draw(t, "load")].Load()
				}
			case 0, 1:
				set()
			case 2:
				m.Maintain(disk, key, set)
			case 3:
				if delete(model, key); m.Delete(key) != had {
					t.Fatal("wrong result of Delete")
				}
			case 4:
				if v, found := m.Get(key); v != was || found != had {
					t.Fatal("wrong result of Get")
				}
			case 5, 6:
				sweep += rapid.Uint32Range(0, 1).Draw(t, "next sweep")
				m.now += uint32(rapid.IntRange(0, 5).Draw(t, "pause") / 5 * outdatedSweepsMax)
				m.SwapIdle(Sweep{disk, sweep, rapid.SampledFrom([]uint32{2, 2, 1000}).Draw(t, "idle")})
			case 7:
				m.SwapAll(disk)
			case 8:
				compare(t, &clone, cloned, "", "")
				clone, cloned = m.Clone(), maps.Clone(model)
			case 9:
				compare(t, &m, model, key, letter)
			}
		}
		compare(t, &m, model, "", "")
		for key := range model {
			m.Delete(key)
		}
		if m.SwapAll(new(gridtest.Disk)); m.disk != nil || m.entries.Len() > 0 {
			t.Fatal("deleted entries are kept")
		}
	})
}

// An entry that is always in use, or has become too large to swap, must not leave its old value on disk.
func TestOutdatedRowsLeaveTheDisk(t *testing.T) {
	var m textMap
	disk := new(gridtest.Disk)
	for _, key := range []string{"busy", "idle", "large"} {
		m.Set(key, "old")
	}
	m.SwapAll(disk)
	m.Set("large", "!new")
	for sweep := range uint32(outdatedSweepsMax) {
		m.Set("busy", "new")
		m.SwapIdle(Sweep{disk, sweep + 1, 2})
	}
	var onDisk []string
	m.disk.ascend("", Any, func(r row) bool {
		onDisk = append(onDisk, r.key)
		return true
	})
	busy, _ := m.Get("busy")
	large, _ := m.Get("large")
	if !slices.Equal(onDisk, []string{"idle"}) || busy != "new" || large != "!new" {
		t.Errorf("the disk has %v, and the values are %q and %q", onDisk, busy, large)
	}
}

func TestOnlyIdleEntriesNeedTheDisk(t *testing.T) {
	var m textMap
	disk := new(gridtest.Disk)
	for i := range 10_000 {
		m.Set(fmt.Sprint(i), "a value")
	}
	for sweep, want := range []int64{0, 0, 9999, 9999} {
		m.Get("7")
		for m.SwapIdle(Sweep{disk, uint32(sweep + 1), 3}) {
			continue
		}
		if got := m.Swapped().Count; got != want {
			t.Fatalf("%d entries are on disk after sweep %d, want %d", got, sweep+1, want)
		}
	}
	disk.Reads.Store(0)
	var readers sync.WaitGroup
	for i := range 1000 {
		readers.Go(func() {
			m.Get("8")
			m.Get(fmt.Sprint(i, " is missing"))
			m.Ascend("", TagOf("b"), func(Item[string, texts]) bool { return true })
		})
	}
	if readers.Wait(); disk.Reads.Load() > 5 {
		t.Errorf("%d pages were read for one entry", disk.Reads.Load())
	}
}
